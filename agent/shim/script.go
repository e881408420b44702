package shim

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/bytetext"
	"github.com/futago/futago/internal/text/unixscript"
	"github.com/futago/futago/internal/text/wincmd"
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

// nativeLine returns a command as this system needs it, unless it was quoted for the other system.
func nativeLine(o *futago.RunOrder) (string, error) {
	if runtime.GOOS == "windows" {
		line := wincmd.WithPowerShell(o.Command, o.Env)
		return line, cmp.Or(wincmd.CheckLine(line, o.Env), wincmd.CheckLine(o.StopCommand, o.Env))
	}
	if _, bound := o.Env["FUTAGO_ARG_1"]; bound && strings.Contains(o.Command, "%FUTAGO_ARG_") {
		return "", errors.New("the command's variables were quoted for cmd.exe, because the node's platform is windows; run futago node set NODE --platform linux")
	}
	return o.Command, nil
}

// ownProgram returns the path by which an upgrade's script runs this version.
func ownProgram() string {
	if runtime.GOOS == "windows" {
		path, _ := os.Executable() // without it, the script uses the new program
		return path
	}
	return fmt.Sprint("/proc/", os.Getpid(), "/exe")
}
