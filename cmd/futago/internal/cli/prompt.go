package cli

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/textfile"
)

// ReadPassword asks twice at a terminal, and takes one line of anything else.
func ReadPassword(e *Env) (string, error) {
	fd := int(os.Stdin.Fd())
	if !term.IsTerminal(fd) {
		line, err := bufio.NewReader(textfile.SkipBOM(os.Stdin)).ReadString('\n')
		if line == "" && err != nil {
			return "", futago.Errorf(futago.CodeInvalid, "no password on standard input").Wrap(err)
		}
		return textfile.SecretLine([]byte(line))
	}
	first, err := Ask(e, "Password: ")
	if err != nil {
		return "", err
	}
	return first, AskAgain(e, first)
}

// Ask reads a line at the terminal without showing it.
func Ask(e *Env, prompt string) (string, error) {
	fmt.Fprint(e.Err, prompt)
	b, err := term.ReadPassword(int(os.Stdin.Fd()))
	fmt.Fprintln(e.Err)
	return string(b), err
}

// AskAgain wants the same line as before.
func AskAgain(e *Env, first string) error {
	second, err := Ask(e, "Again: ")
	if err == nil && second != first {
		err = futago.Errorf(futago.CodeInvalid, "the passwords do not match").WithAction("run the command again")
	}
	return err
}

// ReadLine reads a line, unless ctx ends first. The read goes on then, and the program ends.
// A terminal does not show what is hidden.
func ReadLine(ctx context.Context, in *bufio.Reader, hidden bool) (string, error) {
	type result struct {
		line string
		err  error
	}
	c := make(chan result, 1)
	fd := int(os.Stdin.Fd())
	shown, err := term.GetState(fd)
	hidden = hidden && err == nil
	go func() {
		if hidden {
			b, err := term.ReadPassword(fd)
			c <- result{string(b), err}
			return
		}
		line, err := in.ReadString('\n')
		c <- result{strings.TrimRight(line, "\r\n"), err}
	}()
	select {
	case <-ctx.Done():
		if hidden {
			_ = term.Restore(fd, shown) // the next program shows what is typed
		}
		return "", ctx.Err()
	case r := <-c:
		if r.err != nil {
			return "", futago.Errorf(futago.CodeInvalid, "no value was entered; nothing was started")
		}
		return r.line, nil
	}
}

// AskLine asks for a line of standard input; its end is an empty one.
func AskLine(e *Env, question string) (string, error) {
	fmt.Fprint(e.Err, question)
	line, _ := bufio.NewReader(os.Stdin).ReadString('\n')
	return strings.TrimSpace(line), e.Ctx.Err()
}

func AtTerminal() bool { return term.IsTerminal(int(os.Stdin.Fd())) }
