package cli

import (
	"fmt"
	"strings"
	"time"
	"unicode"
)

// Dash stands for an empty cell within a line.
func Dash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}

// Printable keeps what a sender wrote from steering the operator's terminal.
func Printable(s string) string { return strings.Map(Visible, s) }

// Visible is a character in whose place the terminal shows something, and does nothing.
func Visible(r rune) rune {
	switch {
	case r < 0x20:
		return '\u2400' + r // its picture, U+2400 to U+241F
	case r == 0x7f:
		return '\u2421'
	case r >= 0x80 && r < 0xa0, unicode.Is(unicode.Bidi_Control, r), r == '\u2028', r == '\u2029':
		return '\ufffd'
	default:
		return r
	}
}

// Wrap breaks a paragraph into lines that fit 80 columns, each after an indent.
func Wrap(text, indent string) string {
	var b strings.Builder
	line := indent
	for word := range strings.FieldsSeq(text) {
		if line != indent && len(line)+len(word) >= 80 {
			b.WriteString(line + "\n")
			line = indent
		}
		if line != indent {
			line += " "
		}
		line += word
	}
	return b.String() + line + "\n"
}

// Spaced writes a list in one cell.
func Spaced[T any](list []T) string {
	if len(list) == 0 {
		return "-"
	}
	return Printable(strings.Trim(fmt.Sprint(list), "[]"))
}

// Short cuts what would fill the screen.
func Short(s string) string {
	const most = 160
	if r := []rune(s); len(r) > most {
		return string(r[:most]) + " …"
	}
	return s
}

func Since(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.Local().Format(time.DateTime)
}

func Size(n uint64) string {
	for _, u := range []struct {
		name string
		n    uint64
	}{{"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}} {
		if n >= u.n {
			return fmt.Sprintf("%.1f%s", float64(n)/float64(u.n), u.name)
		}
	}
	return fmt.Sprintf("%dB", n)
}

// Shortly writes a time by this host's clock.
func Shortly(t time.Time) string { return t.Local().Format("Mon 2006-01-02 15:04 MST") }
