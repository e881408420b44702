package eventrule

import (
	"path"
	"strings"

	"github.com/futago/futago/internal/futago"
)

const wildcards = `*?[\`

// SelectsTag reports whether a tag meets the condition on tags. Unlike in a path, a wildcard matches slashes too.
func (m *Match) SelectsTag(tag string) bool {
	if m.Tag == "" || m.Tag == tag {
		return true
	}
	if tag == "" || !strings.ContainsAny(m.Tag, wildcards) {
		return false
	}
	matches, _ := path.Match(strings.ReplaceAll(m.Tag, "/", "\x00"), strings.ReplaceAll(tag, "/", "\x00")) // an invalid pattern is literal
	return matches
}

// hasTag also accepts the program of a syslog tag such as postfix/smtpd, as rsyslog's programname does.
func (m *Match) hasTag(v view) bool {
	if m.SelectsTag(v.tag) {
		return true
	}
	program, _, _ := strings.Cut(v.tag, "/")
	return v.Kind == futago.KindSyslog && program == m.Tag
}

// tagLiteral returns a text that every selected tag contains.
func (m *Match) tagLiteral() string {
	literal := strings.TrimLeft(m.Tag, "*?")
	if i := strings.IndexAny(literal, wildcards); i >= 0 {
		return literal[:i]
	}
	return literal
}
