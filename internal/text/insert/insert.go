// Package insert puts values into a URL, JSON, a form or XML, so that each stays data.
package insert

import (
	"encoding/json"
	"html"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

// Syntax is the language of a text.
type Syntax string

// The syntaxes. A Plain text takes every value as it is.
const (
	Plain Syntax = ""
	URL   Syntax = "url"
	JSON  Syntax = "json"
	Form  Syntax = "form"
	XML   Syntax = "xml"
)

// OfType returns the syntax of a Content-Type.
func OfType(contentType string) Syntax {
	kind, _, _ := strings.Cut(strings.ToLower(contentType), ";")
	kind = strings.TrimSpace(kind)
	switch {
	case kind == "application/x-www-form-urlencoded":
		return Form
	case strings.HasSuffix(kind, "json"):
		return JSON
	case strings.HasSuffix(kind, "xml"):
		return XML
	}
	return Plain
}

var jsonStart = lazy.MustCompile(`^\s*(\[|\{\s*")`)

// OfBody returns the syntax of a request's body. Without a Content-Type, it is JSON or XML if it begins so, and otherwise a form.
func OfBody[S ~string](headers map[string]S, body string) Syntax {
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		if strings.EqualFold(name, "Content-Type") {
			return OfType(string(headers[name]))
		}
	}
	switch {
	case jsonStart.MatchString(body):
		return JSON
	case strings.HasPrefix(strings.TrimSpace(body), "<"):
		return XML
	case strings.Contains(body, "="):
		return Form
	}
	return Plain
}

// Encoding is how a value is written at one place of a text.
type Encoding string

// The encodings.
const (
	AsIs      Encoding = ""
	InPath    Encoding = "path"
	InField   Encoding = "field"
	InString  Encoding = "string"
	InElement Encoding = "element"
)

// Encode returns a value as it is written.
func (e Encoding) Encode(value string) string {
	switch e {
	case InPath:
		segments := strings.Split(value, "/")
		for i := range segments {
			segments[i] = url.PathEscape(segments[i])
		}
		return strings.Join(segments, "/")
	case InField:
		return strings.ReplaceAll(url.QueryEscape(value), "+", "%20")
	case InString:
		quoted, _ := json.Marshal(value) // strings always encode
		return string(quoted[1 : len(quoted)-1])
	case InElement:
		return html.EscapeString(value)
	case AsIs:
	}
	return value
}

// Part is a piece of a text: the author's own, or a value.
type Part struct {
	Text    string
	IsValue bool
}

// Fill joins the parts of a text, and passes each value through encode, which is usually [Encoding.Encode].
// A value that supplies the server, or a whole URL, query or body, or stands outside JSON's quotes, stays as it is.
func Fill(syntax Syntax, parts []Part, encode func(Encoding, string) string) string {
	var out strings.Builder
	var quotes jsonQuotes
	for i, p := range parts {
		text := p.Text
		if p.IsValue {
			text = encode(encodingAt(syntax, out.String(), quotes.open, parts[i+1:]), text)
		}
		quotes.read(text)
		out.WriteString(text)
	}
	return out.String()
}

func encodingAt(syntax Syntax, before string, inQuotes bool, rest []Part) Encoding {
	isLast := len(rest) == 0 || len(rest) == 1 && !rest[0].IsValue && strings.TrimSpace(rest[0].Text) == ""
	switch {
	case isLast && strings.TrimSpace(before) == "":
		return AsIs
	case syntax == URL:
		return encodingInURL(before, isLast, rest)
	case syntax == Form:
		return InField
	case syntax == XML:
		return InElement
	case syntax == JSON && inQuotes:
		return InString
	}
	return AsIs
}

func encodingInURL(before string, isLast bool, rest []Part) Encoding {
	_, afterScheme, _ := strings.Cut(before, "://")
	_, query, inQuery := strings.Cut(before, "?")
	switch {
	case inQuery && query == "" && isLast:
		return AsIs
	case inQuery, strings.Contains(before, "#"):
		return InField
	case strings.Contains(afterScheme, "/"):
		return InPath
	case precedesHost(rest):
		return InField
	}
	return AsIs
}

// precedesHost reports whether the rest of a URL has the @ that ends a user and password.
func precedesHost(rest []Part) bool {
	for _, p := range rest {
		if i := strings.IndexAny(p.Text, "@/?#"); i >= 0 && !p.IsValue {
			return p.Text[i] == '@'
		}
	}
	return false
}

// jsonQuotes follows whether a JSON text has a string open.
type jsonQuotes struct{ open, escaped bool }

func (q *jsonQuotes) read(text string) {
	for _, c := range []byte(text) {
		switch {
		case q.escaped:
			q.escaped = false
		case c == '\\':
			q.escaped = q.open
		case c == '"':
			q.open = !q.open
		}
	}
}

// prepared matches what an author has written for its place: an escape, or fields and a query of its own.
var prepared = map[Encoding]lazy.Regexp{
	InPath:    lazy.MustCompile(`%[0-9A-Fa-f]{2}|\?.*=`),
	InField:   lazy.MustCompile(`%[0-9A-Fa-f]{2}|^[^=&]+=|\w\+\w`),
	InString:  lazy.MustCompile(`\\["\\/nrtu]`),
	InElement: lazy.MustCompile(`&(\w+|#\w+);|<\w[^<>]*>`),
}

// IsPrepared reports whether a value looks as if its author has encoded it already.
func (e Encoding) IsPrepared(value string) bool { return e != AsIs && prepared[e].MatchString(value) }

// MarkRaw adds |raw to each variable in a URL or body for which isPrepared reports true, given the encoding of its place.
func MarkRaw(syntax Syntax, text string, isPrepared func(variable string, at Encoding) bool) string {
	pieces := futago.ParseJobText(text)
	parts := make([]Part, len(pieces))
	for i, p := range pieces {
		switch {
		case p.Variable == "":
			parts[i].Text = p.Literal
		case p.Raw:
			parts[i].Text = "{{" + p.Variable + "|raw}}"
		default:
			parts[i] = Part{Text: p.Variable, IsValue: true}
		}
	}
	changed := false
	marked := Fill(syntax, parts, func(at Encoding, name string) string {
		if isPrepared(name, at) {
			changed, name = true, name+"|raw"
		}
		return "{{" + name + "}}"
	})
	if !changed {
		return text
	}
	return marked
}
