package credential

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

var (
	// commandName is the beginning of --name=VALUE or NAME=VALUE. A name in lower case must begin a
	// statement, because the arguments of many programs have that form.
	commandName = lazy.MustCompile(`(?m)(?:\s--?([A-Za-z][\w.-]*)|^--([A-Za-z][\w.-]*)|(?:^|[\s;&|('"])([A-Z][A-Z0-9_]*)|(?:^|[;&|(]|\bexport)\s*([A-Za-z_]\w*))=`)
	// commandValue is a word that a shell takes literally.
	commandValue = lazy.MustCompile("^(?:'([^'\\n]+)'|\"([^\"$`\\n]+)\"|([^\\s'\"$`;&|()<>\\\\]+))(?:$|[\\s;&|)])")
	// reference begins a value that names a file, a variable or a switch.
	reference = lazy.MustCompile(`(?i)^(?:[/~@%!]|\.+/|(?:file|env|fd):|stdin$)`)
)

// InCommand returns the passwords that a command line or script has literally, in order.
func InCommand(text string) (list []Span) {
	if strings.Contains(text, "=") {
		for _, m := range commandName().FindAllStringSubmatchIndex(text, -1) {
			start, end := firstGroup(m)
			name := text[start:end]
			if name == "secret" || name == "secret-id" || !futago.IsCredentialName(name) { // these options name a stored one
				continue
			}
			if value := commandValue().FindStringSubmatchIndex(text[m[1]:]); value != nil {
				start, end = firstGroup(value)
				list = append(list, Span{name, m[1] + start, m[1] + end})
			}
		}
	}
	if strings.Contains(text, "://") {
		expands := func(s Span) bool { return strings.ContainsAny(text[s.Start:s.End], "$`") }
		list = append(list, slices.DeleteFunc(unescapedPasswords(text), expands)...)
	}
	return disjoint(slices.DeleteFunc(list, func(s Span) bool {
		value := text[s.Start:s.End]
		return futago.IsSetting(value) || strings.Contains(value, "{{") || reference().MatchString(value)
	}))
}

// firstGroup returns the place of the first group that has matched.
func firstGroup(m []int) (start, end int) {
	i := 2 + slices.IndexFunc(m[2:], func(at int) bool { return at >= 0 })
	return m[i], m[i+1]
}

// CutAssignments moves the passwords that a command begins with, as in PGPASSWORD=x pg_dump, into variables.
func CutAssignments(command string) (rest string, env map[string]string) {
	env = map[string]string{}
	for {
		spans := InCommand(command)
		if len(spans) == 0 {
			return command, env
		}
		s := spans[0]
		before := strings.TrimRight(command[:s.Start], `'"`)
		quotes := s.Start - len(before)
		after := command[s.End+quotes:]
		isLeading := strings.TrimSpace(before) == s.Name+"=" && strings.HasPrefix(after, " ")
		after = strings.TrimLeft(after, " ")
		if !isLeading || after == "" || strings.ContainsAny(after[:1], ";&|") {
			return command, env
		}
		env[s.Name], command = command[s.Start:s.End], after
	}
}
