package runoutput

import (
	"bytes"
	"encoding/json"
	"net/url"
	"slices"
	"strings"

	"github.com/futago/futago"
)

// minLine is the shortest line of a multi-line secret that is masked by itself.
const minLine = 8

// Masker replaces secrets in a stream, however the stream is split into writes.
type Masker struct {
	forms   map[byte][][]byte // by first byte
	pending []byte            // may be the start of a secret
	covered int               // bytes of pending that the last mask already stands for
}

// NewMasker masks secrets as they are, and as shell traces, JSON and URLs spell them.
func NewMasker(secrets []string) *Masker {
	var forms []string
	for _, s := range secrets {
		quoted, _ := json.Marshal(s) // strings cannot fail
		forms = append(forms, strings.TrimSpace(s), strings.ReplaceAll(s, "'", `'\''`), strings.ReplaceAll(s, "'", `'"'"'`),
			string(quoted[1:len(quoted)-1]), strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(s), url.QueryEscape(s), url.PathEscape(s),
			strings.ReplaceAll(s, `"`, `""`))
		for line := range strings.Lines(s) {
			if line = strings.TrimSpace(line); len(line) >= minLine {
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

// match returns the length of the longest secret that b starts with, and whether more input could complete another.
func (m *Masker) match(b []byte) (length int, partial bool) {
	for _, f := range m.forms[b[0]] {
		if bytes.HasPrefix(b, f) {
			length = max(length, len(f))
		} else if bytes.HasPrefix(f, b) {
			partial = true
		}
	}
	return length, partial
}
