package runoutput

import (
	"encoding/base64"
	"encoding/json"
	"html"
	"net/url"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/credential"
)

// minLine is the shortest line of a multi-line secret, or start of a cut one, that is masked by itself.
const minLine = 8

var xmlEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;", "'", "&apos;")

// Masker replaces secrets in a stream, however the stream is split into writes.
type Masker struct {
	forms   map[byte][][]byte // by first byte
	pending []byte            // may be the start of a secret
	covered int               // bytes of pending that the last mask already stands for

	keepsLength bool // see [Masker.Overwriting]
}

// NewMasker masks secrets as they are, and as shells, JSON, XML, URLs and base64 spell them. It also
// masks the credentials inside them, such as the password of a URL.
func NewMasker(secrets []string) *Masker {
	var forms, parts []string
	for _, s := range secrets {
		parts = append(parts, credential.Parts(s)...)
	}
	for _, s := range append(parts, secrets...) {
		quoted, _ := json.Marshal(s) // strings cannot fail
		forms = append(forms, strings.TrimSpace(s), strings.ReplaceAll(s, "'", `'\''`), strings.ReplaceAll(s, "'", `'"'"'`),
			string(quoted[1:len(quoted)-1]), strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(s), html.EscapeString(s), xmlEscaper.Replace(s), url.QueryEscape(s), url.PathEscape(s),
			strings.ReplaceAll(s, `"`, `""`), strings.ReplaceAll(url.QueryEscape(s), "+", "%20"), (&url.URL{Path: s}).EscapedPath())
		forms = append(forms, base64Forms(s)...)
		for line := range strings.Lines(s) {
			line = strings.TrimSpace(line)
			if len(line) >= minLine {
				forms = append(forms, line)
			}
		}
	}
	slices.Sort(forms)
	m := &Masker{forms: map[byte][][]byte{}}
	for _, f := range slices.Compact(forms) {
		if f != "" {
			m.forms[f[0]] = append(m.forms[f[0]], []byte(f))
		}
	}
	return m
}

// base64Forms returns the characters that a secret alone decides, at each of its three possible
// offsets in a longer text, such as the user:password of HTTP's Basic scheme.
func base64Forms(secret string) (forms []string) {
	for offset := range 3 {
		text := base64.RawStdEncoding.EncodeToString([]byte(strings.Repeat(" ", offset) + secret))
		if from, to := (8*offset+5)/6, 8*(offset+len(secret))/6; to-from >= minLine {
			forms = append(forms, text[from:to])
		}
	}
	return forms
}

// Next returns the masked output that p completes. Unless p is the last part, it holds
// back a suffix that may be the start of a secret.
func (m *Masker) Next(p []byte, last bool) []byte {
	if len(m.forms) == 0 {
		return p
	}
	rest := slices.Concat(m.pending, p)
	out := make([]byte, 0, len(rest))
	for ; len(rest) > 0; rest = rest[1:] {
		length, partial := m.match(rest)
		if partial && !last {
			break
		}
		switch {
		case m.keepsLength && max(m.covered, length) > 0:
			out = append(out, '*')
		case m.covered > 0:
		case length > 0:
			out = append(out, futago.Masked...)
		default:
			out = append(out, rest[0])
		}
		m.covered = max(m.covered, length, 1) - 1
	}
	m.pending = rest
	return out
}

// Text masks a complete text. Unlike Next, it is safe for concurrent use.
func (m *Masker) Text(s string) string {
	if len(m.forms) == 0 || s == "" {
		return s
	}
	return string((&Masker{forms: m.forms}).Next([]byte(s), true))
}

// Cut is Text for a text that may have been cut off inside a secret.
func (m *Masker) Cut(s string) string {
	stream := &Masker{forms: m.forms}
	out := string(stream.Next([]byte(s), false))
	if len(stream.pending) >= minLine {
		return out + futago.Masked
	}
	return out + string(stream.Next(nil, true))
}

// Err masks the text of an error, which errors.Is and errors.As still find.
func (m *Masker) Err(err error) error {
	if err == nil {
		return nil
	}
	if text := m.Text(err.Error()); text != err.Error() {
		return maskedError{text, err}
	}
	return err
}

type maskedError struct {
	text  string
	cause error
}

func (e maskedError) Error() string { return e.text }
func (e maskedError) Unwrap() error { return e.cause }

// BasicAuth returns a login as HTTP's Basic scheme and SMTP's PLAIN and LOGIN mechanisms
// encode it, which is how a server may quote it.
func BasicAuth(user, password string) []string {
	if password == "" {
		return nil
	}
	encode := func(s string) string { return base64.RawStdEncoding.EncodeToString([]byte(s)) }
	forms := []string{encode(user + ":" + password), encode("\x00" + user + "\x00" + password), encode(password)}
	return slices.DeleteFunc(forms, func(s string) bool { return len(s) < minLine })
}

// match returns the length of the longest secret that b starts with, and whether more input could complete another.
func (m *Masker) match(b []byte) (length int, partial bool) {
	for _, f := range m.forms[b[0]] {
		n, incomplete := escapedPrefix(b, f)
		length, partial = max(length, n), partial || incomplete
	}
	return length, partial
}

// maxEscapes is the backslashes that quoting a character twice puts before it.
const maxEscapes = 3

// escapedPrefix returns the length of a secret at the start of b, or whether b ends inside one.
// Backslashes may stand before its punctuation, because each shell and format escapes its own set.
func escapedPrefix(b, secret []byte) (length int, partial bool) {
	for i, c := range secret {
		escapable := i > 0 && secret[i-1] == '\\' || c < utf8.RuneSelf && !unicode.IsLetter(rune(c)) && !unicode.IsDigit(rune(c))
		for n := 0; escapable && n < maxEscapes && length < len(b) && b[length] == '\\' && c != '\\'; n++ {
			length++
		}
		if length == len(b) {
			return 0, true
		} else if b[length] != c {
			return 0, false
		}
		length++
	}
	return length, false
}
