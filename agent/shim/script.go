package shim

import (
	"encoding/binary"
	"runtime"
	"strings"
	"unicode/utf16"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/bytetext"
)

// restoreBytes decodes the strings of an order, except its task.
func restoreBytes(o *futago.RunOrder) {
	o.Script = bytetext.DecodeScript(o.Script)
	for _, s := range []*string{&o.Command, &o.StopCommand, &o.Directory, &o.OutputFile} {
		*s = bytetext.Decode(*s)
	}
	for name, value := range o.Env {
		o.Env[name] = bytetext.Decode(value)
	}
}

// nativeScript returns a script as this system needs it, and the command in its #! line, if any.
func nativeScript(script string) (text, command string) {
	if runtime.GOOS == "windows" {
		return script, ""
	}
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
	if line = strings.TrimSpace(line); !ok || line == "" {
		return ""
	}
	quote := func(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }
	if i := strings.IndexAny(line, " \t"); i >= 0 {
		return quote(line[:i]) + " " + quote(strings.TrimSpace(line[i:]))
	}
	return quote(line)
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
