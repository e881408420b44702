package textfile

import (
	"cmp"
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/futago/futago/internal/futago"
)

// Row is a line of a table, with trimmed cells.
type Row struct {
	Line  int
	Cells []string
}

// maxTitleLines is how far down the header may be.
const maxTitleLines = 20

// Table reads CSV with commas, semicolons, tabs or bars. The first row returned is the
// header: the first line with a column named key. Title lines, empty rows and empty columns
// are left out.
func Table(file []byte, key string) ([]Row, error) {
	text, err := Decode(file)
	if err != nil {
		return nil, err
	}
	if strings.TrimSpace(text) == "" {
		return nil, invalidf("the table has no header").WithAction("start with a line of column names, including %s", key)
	}
	rest := text
	for skipped := range maxTitleLines {
		for _, comma := range ",;\t|" {
			if header, _ := reader(rest, comma).Read(); slices.ContainsFunc(header, func(s string) bool { return FieldName(s) == key }) {
				return rows(reader(rest, comma), skipped)
			}
		}
		_, rest, _ = strings.Cut(rest, "\n")
	}
	return nil, invalidf("column %s is missing in the first %d lines", key, maxTitleLines)
}

func invalidf(format string, args ...any) *futago.Error {
	return futago.Errorf(futago.CodeInvalid, format, args...)
}

func reader(text string, comma rune) *csv.Reader {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma, r.FieldsPerRecord, r.TrimLeadingSpace = comma, -1, comma != '\t'
	return r
}

func rows(r *csv.Reader, skipped int) (table []Row, _ error) {
	var header []string
	for {
		cells, err := r.Read()
		if errors.Is(err, io.EOF) {
			return table, nil
		} else if e, ok := errors.AsType[*csv.ParseError](err); ok {
			return nil, invalidf("line %d: the table cannot be read: %v", e.StartLine+skipped, e.Err).WithAction(`put the cell in quotes, and double each " in it`)
		}
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		if strings.Join(cells, "") == "" || len(header) > 1 && slices.Equal(cells, header) {
			continue
		}
		if header == nil {
			header = cells
		}
		line, _ := r.FieldPos(0)
		row := Row{Line: line + skipped}
		for i := range max(len(cells), len(header)) {
			switch named := i < len(header) && header[i] != ""; {
			case named && i >= len(cells):
				return nil, invalidf("line %d: the row ends before column %s", row.Line, header[i])
			case named:
				row.Cells = append(row.Cells, unprotect(cells[i]))
			case i < len(cells) && cells[i] != "":
				return nil, invalidf("line %d: column %d has the value %q but no name", row.Line, i+1, cells[i]).
					WithAction("name or remove the column, or put a cell that contains %q in quotes", r.Comma)
			}
		}
		table = append(table, row)
	}
}

// Protect returns text as a cell that no spreadsheet takes for a formula, and that Table
// reads back unchanged. It adds an apostrophe before a formula sign or leading white
// space, and after trailing white space. A spreadsheet that splits at semicolons ignores
// the quotes of a file with commas, so a formula after a semicolon, tab or line break gets one too.
func Protect(text string) string {
	text = mapInnerFormulas(text, func(piece string) string { return "'" + piece })
	if riskyStart(text) {
		text = "'" + text
	}
	if riskyEnd(text) {
		text += "'"
	}
	return text
}

func unprotect(cell string) string {
	if riskyEnd(cell) {
		cell = strings.TrimSuffix(cell, "'")
	}
	if riskyStart(cell) {
		cell = strings.TrimPrefix(cell, "'")
	}
	return mapInnerFormulas(cell, func(piece string) string { return strings.TrimPrefix(piece, "'") })
}

const formulaSigns = "=+-@＝＋－＠"

// mapInnerFormulas changes each piece of a text that follows a separator and starts like a formula.
func mapInnerFormulas(text string, change func(string) string) string {
	var out strings.Builder
	for text != "" {
		end := cmp.Or(strings.IndexAny(text, ";\t\r\n")+1, len(text))
		piece := text[:end]
		if out.Len() > 0 && strings.IndexAny(strings.TrimLeft(piece, `'" `), formulaSigns) == 0 {
			piece = change(piece)
		}
		out.WriteString(piece)
		text = text[end:]
	}
	return out.String()
}

// Both ignore apostrophes, so that text which looks protected is protected again.
func riskyStart(s string) bool {
	r, _ := utf8.DecodeRuneInString(strings.TrimLeft(s, "'"))
	return unicode.IsSpace(r) || strings.ContainsRune(formulaSigns, r)
}

func riskyEnd(s string) bool {
	r, _ := utf8.DecodeLastRuneInString(strings.TrimRight(s, "'"))
	return unicode.IsSpace(r)
}
