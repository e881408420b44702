package shim

import (
	"runtime"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/bytetext"
	"github.com/futago/futago/internal/unixscript"
	"github.com/futago/futago/internal/wincmd"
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
func nativeScript(o *futago.RunOrder) (text, command string) {
	if runtime.GOOS == "windows" {
		_, text = wincmd.Script(o.Command, o.Script, codePage())
		return text, ""
	}
	return unixscript.Native(o.Script)
}
