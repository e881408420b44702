// Package aligned writes tables whose columns line up in a terminal, where a Japanese character takes two cells.
package aligned

import (
	"bytes"
	"io"
	"text/tabwriter"

	"golang.org/x/text/width"
)

// filler precedes each wide character while the columns are measured, because tabwriter gives every
// character one cell. It is a noncharacter, which no text contains.
const filler = "\uFFFF"

// Writer aligns the cells of lines, which tabs separate. Each write must have whole characters.
type Writer struct{ tabs *tabwriter.Writer }

// NewWriter returns a table that leaves two spaces between its columns.
func NewWriter(out io.Writer) *Writer {
	return &Writer{tabwriter.NewWriter(withoutFillers{out}, 0, 8, 2, ' ', 0)}
}

func (w *Writer) Write(text []byte) (int, error) {
	var filled bytes.Buffer
	written := 0
	for i, r := range string(text) {
		if Cells(r) == 2 {
			filled.Write(text[written:i])
			filled.WriteString(filler)
			written = i
		}
	}
	filled.Write(text[written:])
	_, err := w.tabs.Write(filled.Bytes())
	return len(text), err
}

// Flush writes the lines so far.
func (w *Writer) Flush() error { return w.tabs.Flush() }

// Cells returns the width of a character in a terminal.
func Cells(r rune) int {
	if kind := width.LookupRune(r).Kind(); kind == width.EastAsianWide || kind == width.EastAsianFullwidth {
		return 2
	}
	return 1
}

type withoutFillers struct{ out io.Writer }

func (w withoutFillers) Write(text []byte) (int, error) {
	_, err := w.out.Write(bytes.ReplaceAll(text, []byte(filler), nil))
	return len(text), err
}
