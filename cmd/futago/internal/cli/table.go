package cli

import (
	"io"
	"os"
	"strings"
	"text/tabwriter"

	"golang.org/x/term"
	"golang.org/x/text/width"
)

// table prints aligned columns. Only a terminal gets lines that are cut.
func (e *Env) table(show func(t *tabwriter.Writer)) error {
	var text strings.Builder
	out, columns := e.Out, TerminalWidth(e.Out)
	if e.Fit && columns > 0 {
		out = &text
	}
	t := tabwriter.NewWriter(out, 0, 8, 2, ' ', 0)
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
		used++
		if kind := width.LookupRune(r).Kind(); kind == width.EastAsianWide || kind == width.EastAsianFullwidth {
			used++
		}
	}
	if used <= columns {
		return line
	}
	return line[:cut] + "…"
}
