package cli

import (
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/futago/futago/internal/text/aligned"
)

// table prints aligned columns. Only a terminal gets lines that are cut.
func (e *Env) table(show func(t *aligned.Writer)) error {
	var text strings.Builder
	out, columns := e.Out, TerminalWidth(e.Out)
	if e.Fit && columns > 0 {
		out = &text
	}
	t := aligned.NewWriter(out)
	show(t)
	err := t.Flush()
	for line := range strings.Lines(text.String()) {
		if err == nil {
			_, err = io.WriteString(e.Out, fitted(strings.TrimRight(line, " \n"), columns)+"\n")
		}
	}
	return err
}

// TerminalWidth is 0 for anything else.
func TerminalWidth(w io.Writer) int {
	f, ok := w.(*os.File)
	if !ok {
		return 0
	}
	columns, _, err := term.GetSize(int(f.Fd()))
	if err != nil {
		return 0
	}
	return columns
}

func fitted(line string, columns int) string {
	used, cut := 0, 0
	for i, r := range line {
		if used < columns {
			cut = i
		}
		used += aligned.Cells(r)
	}
	if used <= columns {
		return line
	}
	return line[:cut] + "…"
}
