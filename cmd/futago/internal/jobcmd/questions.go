package jobcmd

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// complete has the person at the terminal answer what the unit asks. Whoever gives some
// answers with the command is asked for those alone that must be given. Without a terminal,
// it says which these are.
func (s *startArgs) complete(e *cli.Env, cl *client.Client) error {
	u, err := cl.JobUnit(e.Ctx, s.Unit)
	if err != nil {
		return err
	}
	if err := s.parse(); err != nil {
		return err
	}
	terminal := term.IsTerminal(int(os.Stdin.Fd()))
	var open []futago.JobVariable
	for _, v := range u.Variables {
		if _, ok := s.Set[v.Name]; !ok && v.Ask != "" && (v.Value == nil || terminal && len(s.Set) == 0) {
			open = append(open, v)
		}
	}
	switch {
	case len(open) == 0:
		return nil
	case !terminal:
		return missing(open)
	}
	in := bufio.NewReader(os.Stdin)
	for i := range open {
		text, err := answer(e.Ctx, in, e.Err, &open[i])
		if err != nil {
			return err
		}
		if text != "" { // else its default holds, which may be a secret that is not shown
			s.Set[open[i].Name] = text
		}
	}
	return nil
}

// parse reads the --set flags.
func (s *startArgs) parse() error {
	s.Set = map[string]string{}
	for _, word := range s.Assignments {
		name, value, err := program.Assignment(word)
		if err != nil {
			return futago.Errorf(futago.CodeInvalid, "--set").Wrap(err)
		}
		s.Set[name] = value
	}
	return nil
}

// missing names variables that have no value.
func missing(open []futago.JobVariable) error {
	var list, flags []string
	for i := range open {
		list = append(list, fmt.Sprintf("%s (%s)", open[i].Name, question(&open[i])))
		flags = append(flags, "--set "+open[i].Name+"=…")
	}
	return futago.Errorf(futago.CodeInvalid, "the unit requires a value for %s", strings.Join(list, ", ")).
		WithAction("answer with %s, or run this at a terminal", strings.Join(flags, " "))
}

// question is what a variable asks, and what can be answered.
func question(v *futago.JobVariable) string {
	text := v.Ask
	switch {
	case v.Choices != nil:
		text += ": " + strings.Join(v.Choices, ", ")
	case v.Type == futago.JobTypeNumber:
		text += ": a number"
	case v.Type == futago.JobTypeDate:
		text += ": a date like 2027-01-31"
	case v.Type == futago.JobTypeSecret:
		text += ": a secret, which is not shown"
	}
	return cli.Printable(text)
}

// answer asks until the answer is right; "" takes the default. The end of the input, or of
// ctx, is none.
func answer(ctx context.Context, in *bufio.Reader, out io.Writer, v *futago.JobVariable) (string, error) {
	text := question(v)
	if v.Value != nil {
		text += " [" + cli.Printable(*v.Value) + "]"
	}
	for {
		fmt.Fprintf(out, "%s\n%s = ", text, v.Name)
		secret := v.Type == futago.JobTypeSecret
		line, err := cli.ReadLine(ctx, in, secret)
		if secret {
			fmt.Fprintln(out)
		}
		switch {
		case err != nil:
			fmt.Fprintln(out)
			return "", err
		case line == "" && v.Value != nil:
			return "", nil
		case line == "":
			fmt.Fprintln(out, "It has no default: a value is required.")
			continue
		}
		if err = v.Accepts(line); err == nil {
			return line, nil
		}
		fmt.Fprintln(out, cli.Printable(err.Error()))
	}
}
