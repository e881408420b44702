// Package unixscript prepares a job's script for a Unix host, with or without an agent.
package unixscript

import (
	"encoding/binary"
	"strings"
	"unicode/utf16"

	"github.com/futago/futago/internal/text/bytetext"
)

// Quote makes s one word for sh.
func Quote(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// Native undoes what Windows editors do to a script, and returns the command in its #! line, if any.
func Native(script string) (text, command string) {
	text = strings.TrimPrefix(fromUTF16(script), "\ufeff")
	first, _, _ := strings.Cut(text, "\n")
	if strings.HasSuffix(first, "\r") { // otherwise a later CR is data
		text = strings.ReplaceAll(text, "\r\n", "\n")
	}
	return text, shebang(first)
}

// shebang reads a #! line as Linux does: a program and at most one argument. The script is
// not executed directly, because the agent's directory may be mounted noexec.
func shebang(line string) string {
	line, ok := strings.CutPrefix(line, "#!")
	line = strings.TrimSpace(line)
	if !ok || line == "" {
		return ""
	}
	if i := strings.IndexAny(line, " \t"); i >= 0 {
		return Quote(line[:i]) + " " + Quote(strings.TrimSpace(line[i:]))
	}
	return Quote(line)
}

func fromUTF16(script string) string {
	if !bytetext.IsUTF16(script) || len(script)%2 != 0 {
		return script
	}
	var order binary.ByteOrder = binary.LittleEndian
	if script[0] == 0xfe {
		order = binary.BigEndian
	}
	raw, units := []byte(script), make([]uint16, len(script)/2)
	for i := range units {
		units[i] = order.Uint16(raw[2*i:])
	}
	return string(utf16.Decode(units))
}
