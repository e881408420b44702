package insert_test

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/text/insert"
)

func TestFill(t *testing.T) {
	for _, c := range []struct {
		syntax            insert.Syntax
		text, value, want string
	}{
		{insert.URL, "http://h/load?f=$&x=1", "R&D #1+.csv", "http://h/load?f=R%26D%20%231%2B.csv&x=1"},
		{insert.URL, "http://h/files/$", "in/a?b 100%.csv", "http://h/files/in/a%3Fb%20100%25.csv"},
		{insert.URL, "$", "http://h/?a=1&b=2", "http://h/?a=1&b=2"},
		{insert.URL, "http://$/x", "h:8080", "http://h:8080/x"},
		{insert.URL, "http://h/?$", "a=1&b=2", "http://h/?a=1&b=2"},
		{insert.URL, "http://u:$@h/", "p@ss/", "http://u:p%40ss%2F@h/"},
		{insert.JSON, `{"a\"":"$"}`, `C:\"x"`, `{"a\"":"C:\\\"x\""}`},
		{insert.JSON, `{"a":$}`, `["x"]`, `{"a":["x"]}`},
		{insert.Form, "a=$", "x&b=1", "a=x%26b%3D1"},
		{insert.Form, "$", "x&b=1", "x&b=1"},
		{insert.XML, "<a>$</a>", "R&D<", "<a>R&amp;D&lt;</a>"},
		{insert.Plain, "a $", "R&D", "a R&D"},
	} {
		before, after, _ := strings.Cut(c.text, "$")
		parts := []insert.Part{{Text: before}, {Text: c.value, IsValue: true}, {Text: after}}
		if got := insert.Fill(c.syntax, parts, insert.Encoding.Encode); got != c.want {
			t.Errorf("%s with %s: got %s, want %s", c.text, c.value, got, c.want)
		}
	}
}

func TestMarkRawKeepsEncodedValues(t *testing.T) {
	stored := map[string]string{"A": "a%20b", "B": "a b"}
	got := insert.MarkRaw(insert.URL, "http://h/?a={{A}}&b={{B}}", func(name string, at insert.Encoding) bool { return at.IsPrepared(stored[name]) })
	if want := "http://h/?a={{A|raw}}&b={{B}}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
