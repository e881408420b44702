package runcmd

import (
	"io"
	"os"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/run/runshell"
	"github.com/futago/futago/internal/text/lazy"
	"github.com/futago/futago/internal/text/unixscript"
)

// readInput returns the caller's standard input.
func readInput() ([]byte, error) {
	input, err := io.ReadAll(io.LimitReader(os.Stdin, limits.CommandInput+1))
	if err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "standard input cannot be read").Wrap(err)
	}
	if len(input) > limits.CommandInput {
		return nil, futago.Errorf(futago.CodeInvalid, "standard input exceeds the limit of %d KiB", limits.CommandInput>>10).WithAction("copy larger files with a transfer job")
	}
	return input, nil
}

// splitByShell matches a word with white space, or with an operator inside it, such as a|b. It spares 2>&1 and >file.
var splitByShell = lazy.MustCompile(`\s|^([^<>|;&\d]|[^<>|;&]{2,})[<>|;&]+[^<>|;&]`)

// shellOperator matches a word that was typed for the node's shell, such as && or 2>&1.
var shellOperator = lazy.MustCompile(`^(\d?[<>|;&]+\d?|\d?[<>]+[\w/.-]+)$`)

// checkInput refuses what would not reach the command as it was typed.
func (c *RunCmd) checkInput() error {
	spaced := slices.IndexFunc(c.Command, splitByShell.MatchString)
	isBareShell := len(c.Command) == 1 && c.Script == "" && runshell.IsBourne(c.Command[0])
	switch {
	case spaced >= 0 && len(c.Command) > 1:
		words := make([]string, len(c.Command))
		for i, word := range c.Command {
			words[i] = word
			if !shellOperator.MatchString(word) {
				words[i] = unixscript.Word(word)
			}
		}
		return futago.Errorf(futago.CodeInvalid, "the node's shell would split %q into words", c.Command[spaced]).
			WithAction("quote the whole command: -- %s", quoteLine(strings.Join(words, " ")))
	case c.Stdin || c.Script == "-":
	case isBareShell:
		return futago.Errorf(futago.CodeInvalid, "%s would get no input, and run nothing", c.Command[0]).WithAction("add --stdin to send standard input, or use --script")
	case hasUnreadFile(os.Stdin):
		return futago.Errorf(futago.CodeInvalid, "standard input would not be sent").WithAction("add --stdin to send it, or </dev/null")
	}
	return nil
}

// quoteLine makes a line one word for the caller's shell, in double quotes if they change nothing in it.
func quoteLine(line string) string {
	if strings.ContainsAny(line, "\"$`\\!") {
		return unixscript.Quote(line)
	}
	return `"` + line + `"`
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
