package runcmd

import (
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/unixscript"
)

// maxInput is what --stdin sends, in bytes. Encoded, it fits in a script.
const maxInput = 128 << 10

// withInput returns a script that runs a command with the caller's standard input.
func withInput(command string) (string, error) {
	input, err := io.ReadAll(io.LimitReader(os.Stdin, maxInput+1))
	if err != nil {
		return "", futago.Errorf(futago.CodeInvalid, "standard input cannot be read").Wrap(err)
	}
	if len(input) > maxInput {
		return "", futago.Errorf(futago.CodeInvalid, "standard input exceeds the limit of %d KiB", maxInput>>10).WithAction("copy larger files with a transfer job")
	}
	return fmt.Sprintf("command -v base64 >/dev/null || { echo 'futago: --stdin needs base64 on this node' >&2; exit 127; }\n"+
		"base64 -d <<'END-OF-INPUT' | /bin/sh -c %s\n%s\nEND-OF-INPUT\n", unixscript.Quote(command), base64.StdEncoding.EncodeToString(input)), nil
}

// warnings names the input that does not reach the command as it was typed.
func (c *RunCmd) warnings(args []string) (list []string) {
	if i := slices.IndexFunc(c.Command, func(word string) bool { return strings.ContainsAny(word, " \t\n") }); i >= 0 && len(c.Command) > 1 {
		list = append(list, fmt.Sprintf("the node's shell splits %q into words again, as with ssh; to keep it whole, quote the entire command", c.Command[i]))
	}
	if slices.ContainsFunc(flagValues(args, "--env"), splitsAtSemicolon) {
		list = append(list, `--env sets a further variable after each ";"; to keep one in a value, write "\;"`)
	}
	if !c.Stdin && c.Script != "-" && hasUnreadFile(os.Stdin) {
		list = append(list, "standard input is not sent; add --stdin to send it")
	}
	return list
}

// flagValues returns a flag's values as they were typed.
func flagValues(args []string, flag string) (values []string) {
	for i := 0; i < len(args) && args[i] != "--"; i++ {
		if value, joined := strings.CutPrefix(args[i], flag+"="); joined {
			values = append(values, value)
		} else if args[i] == flag && i+1 < len(args) {
			values = append(values, args[i+1])
		}
	}
	return values
}

func splitsAtSemicolon(value string) bool {
	return strings.Contains(strings.ReplaceAll(value, `\;`, ""), ";")
}

// hasUnreadFile reports whether a file with content was redirected to f, and nothing has read from it.
func hasUnreadFile(f *os.File) bool {
	info, err := f.Stat()
	if err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return false
	}
	offset, err := f.Seek(0, io.SeekCurrent)
	return err == nil && offset == 0
}
