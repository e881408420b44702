package console

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"maps"
	"math"
	"mime"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	ja "github.com/futago/futago/internal/fact/japanese"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/textfile"
)

// column describes one column of a [table]. Without a Title it is only searched and exported.
type column[T any] struct {
	Key, Title, Class string
	// Text is searched and exported, and sorts the column unless it has a Number.
	Text func(T) string
	// Number is NaN for a row without a value. Such rows come last in both directions.
	Number func(T) float64
	// NotSearched is for text that would match by accident, such as a time.
	NotSearched bool
	// NotExported keeps it out of the CSV, whose columns scripts read by position.
	NotExported bool
	// A filter also finds what the page shows in the reader's language: the translation of Text if that
	// is Futago's own, or else the sentence of Said.
	Translated bool
	Said       func(T) *futago.Fact
}

// table is a list that the URL filters (search), sorts (sort=key or -key) and pages (page).
type table[T any] struct {
	pager
	Rows     []T // of this page
	Matching []T
	Search   string
	Path     string
	// Form is the ID of the form that acts on selected rows, if there is one.
	Form string

	columns []column[T]
	query   url.Values
	order   string
	// translated has the Japanese of the texts so far. It is nil for English.
	translated map[string]string
}

// maxSearchWords bounds the work of one search. The words after it count as one phrase.
const maxSearchWords = 16

func searchWords(text string) []string {
	words := strings.Fields(strings.ToLower(text))
	if len(words) > maxSearchWords {
		return append(words[:maxSearchWords], strings.Join(words[maxSearchWords:], " "))
	}
	return words
}

// newTable does not modify rows. Their order decides between equal ones.
func newTable[T any](r *http.Request, rows []T, order string, columns ...column[T]) *table[T] {
	return tableAt(r, r.URL, rows, order, columns)
}

func tableAt[T any](r *http.Request, u *url.URL, rows []T, order string, columns []column[T]) *table[T] {
	v := u.Query()
	t := &table[T]{Matching: rows, Search: typed(v.Get("search")), Path: u.Path, columns: columns, query: v, order: cmp.Or(orderOf(r, u), order)}
	if languageOf(r) == "ja" {
		t.translated = map[string]string{}
	}
	if words := searchWords(t.Search); len(words) > 0 {
		t.Matching = slices.DeleteFunc(slices.Clone(rows), func(row T) bool { return !has(t.text(row), words) })
	}
	t.sort()
	t.pager = turn(t.Path, v, len(t.Matching))
	t.Rows = part(t.Matching, t.pager)
	return t
}

// sortCookie has the order that the reader last chose in each list, as a query. table.js sets it.
const sortCookie = "futago-sort"

// orderOf returns the order that an address asks for, or else the one that is remembered for its list.
func orderOf(r *http.Request, u *url.URL) string {
	v := u.Query()
	cookie, err := r.Cookie(sortCookie)
	if v.Has("sort") || err != nil {
		return v.Get("sort")
	}
	remembered, _ := url.ParseQuery(cookie.Value) // what is valid of it still applies
	list := u.Path
	if strings.HasPrefix(list, "/monitors/") {
		list = "/monitors/"
	}
	return remembered.Get(list + v.Get("kind"))
}

func (t *table[T]) text(row T) string {
	var b strings.Builder
	for _, c := range t.columns {
		if c.Text != nil && !c.NotSearched {
			b.WriteString(c.Text(row) + "\n" + t.inJapanese(c, row) + "\n")
		}
	}
	return strings.ToLower(b.String())
}

// inJapanese returns a cell's translation, if the reader sees one.
func (t *table[T]) inJapanese(c column[T], row T) string {
	if t.translated == nil || !c.Translated && c.Said == nil {
		return ""
	}
	if c.Said != nil && c.Said(row) != nil {
		return ja.Language.Text(c.Said(row))
	}
	text := c.Text(row)
	if _, known := t.translated[text]; !known {
		t.translated[text] = japanese().state(text)
	}
	return t.translated[text]
}

func (c column[T]) hasValues() bool { return c.Text != nil || c.Number != nil }

func (t *table[T]) sort() {
	name, descending := strings.CutPrefix(t.order, "-")
	at := slices.IndexFunc(t.columns, func(c column[T]) bool { return c.Key == name && c.hasValues() })
	if at < 0 || name == "" {
		return
	}
	type sortKey struct {
		number float64
		text   string
		row    int
	}
	c, keys := t.columns[at], make([]sortKey, len(t.Matching))
	for i, row := range t.Matching {
		keys[i].row = i
		if c.Number != nil {
			keys[i].number = c.Number(row)
		} else {
			keys[i].text = strings.ToLower(c.Text(row))
		}
	}
	slices.SortFunc(keys, func(a, b sortKey) int {
		order := cmp.Or(cmp.Compare(a.number, b.number), compareNames(a.text, b.text))
		if descending || math.IsNaN(a.number) || math.IsNaN(b.number) { // NaN compares as the smallest
			order = -order
		}
		return cmp.Or(order, a.row-b.row)
	})
	sorted := make([]T, len(keys))
	for i, k := range keys {
		sorted[i] = t.Matching[k.row]
	}
	t.Matching = sorted
}

// With links to the first page of the table with one parameter changed, or removed if the value is empty.
func (t *table[T]) With(name, value string) string {
	v := maps.Clone(t.query)
	v.Del("page")
	v.Del(name)
	if value != "" {
		v.Set(name, value)
	}
	return link(t.Path, v)
}

// Kept returns the parameters that a form with some fields must repeat.
func (t *table[T]) Kept(fields ...string) map[string]string {
	kept := map[string]string{}
	for name := range t.query {
		if !slices.Contains(fields, name) && name != "page" {
			kept[clean(name)] = clean(t.query.Get(name))
		}
	}
	return kept
}

// omit takes the headings from the columns that shown has as false. They are still searched and sorted.
func (t *table[T]) omit(shown map[string]bool) {
	for i := range t.columns {
		needed, optional := shown[t.columns[i].Key]
		if optional && !needed {
			t.columns[i].Title = ""
		}
	}
}

type heading struct{ Title, Class, Link, Sorted string }

// Headings link to the other direction of the sorted column. Numbers start with the largest.
func (t *table[T]) Headings() (list []heading) {
	for _, c := range t.columns {
		h := heading{Title: c.Title, Class: c.Class}
		switch {
		case c.Title == "":
			continue
		case !c.hasValues():
		case t.order == c.Key:
			h.Sorted, h.Link = "ascending", t.With("sort", "-"+c.Key)
		case t.order == "-"+c.Key:
			h.Sorted, h.Link = "descending", t.With("sort", c.Key)
		case c.Number != nil:
			h.Link = t.With("sort", "-"+c.Key)
		default:
			h.Link = t.With("sort", c.Key)
		}
		list = append(list, h)
	}
	return list
}

func wantsCSV(r *http.Request) bool { return r.URL.Query().Get("format") == "csv" }

func wantsExport(r *http.Request) bool { return wantsCSV(r) || r.URL.Query().Get("format") == "ids" }

// export is writeCSV or, for an action on all that match, their first column as JSON.
func (t *table[T]) export(w http.ResponseWriter, r *http.Request, name string) error {
	if wantsCSV(r) {
		return t.writeCSV(w, name)
	}
	ids := make([]string, len(t.Matching))
	for i, row := range t.Matching {
		ids[i] = t.columns[0].Text(row)
	}
	return writeJSON(w, ids)
}

// writeCSV exports the matching rows of all pages, under the keys of the columns.
func (t *table[T]) writeCSV(w http.ResponseWriter, name string) error {
	records := make([][]string, 1+len(t.Matching))
	for _, c := range t.columns {
		if !c.hasValues() || c.NotExported {
			continue
		}
		records[0] = append(records[0], c.Key)
		for i, row := range t.Matching {
			var cell string
			if c.Text != nil {
				cell = c.Text(row)
			} else if n := c.Number(row); !math.IsNaN(n) {
				cell = strconv.FormatFloat(n, 'f', -1, 64)
			}
			records[i+1] = append(records[i+1], cell)
		}
	}
	return writeCSV(w, name, records)
}

// writeCSV sends name.csv. It changes the cells that a spreadsheet would take for formulas.
func writeCSV(w http.ResponseWriter, name string, records [][]string) error {
	for _, record := range records {
		for i, cell := range record {
			if strings.Trim(strings.TrimPrefix(cell, "-"), "0123456789.") != "" { // a negative number stays one
				record[i] = textfile.Protect(cell)
			}
		}
	}
	file := bytes.NewBufferString("\uFEFF") // Excel needs the byte order mark
	out := csv.NewWriter(file)
	out.UseCRLF = true
	if err := out.WriteAll(records); err != nil {
		return err
	}
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name + ".csv"}))
	sendBody(w, http.StatusOK, "text/csv; charset=utf-8", file.Bytes())
	return nil
}

// has reports whether a text in lower case has all words of a search, which is too.
func has(text string, words []string) bool {
	for _, w := range words {
		if !strings.Contains(text, w) {
			return false
		}
	}
	return true
}

// pager is a part of a list of which all is known.
type pager struct {
	From, To, All    int // the first that is shown, from 1, the last, and how many there are
	Earlier, Further string
}

// paged is how many entries such a page has.
const paged = 100

// turn finds the part of a list of n that a query asks for.
func turn(path string, v url.Values, n int) (p pager) {
	last := max(0, (n-1)/paged)
	at, _ := strconv.Atoi(v.Get("page")) // 0 when it is none: the first
	at = min(max(at, 0), last)
	to := func(page int) string {
		w := url.Values{}
		for k := range v {
			if s := typed(v.Get(k)); (s != "" || k == "resolved") && k != "page" {
				w.Set(k, s)
			}
		}
		if page > 0 {
			w.Set("page", strconv.Itoa(page))
		}
		return link(path, w)
	}
	p.All, p.To = n, min(n, (at+1)*paged)
	p.From = min(at*paged+1, p.To)
	if at > 0 {
		p.Earlier = to(at - 1)
	}
	if at < last {
		p.Further = to(at + 1)
	}
	return p
}

// part returns what a page shows of a list.
func part[T any](list []T, p pager) []T { return list[max(p.From-1, 0):p.To] }
