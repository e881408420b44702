package console

import (
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestTable(t *testing.T) {
	sizes, rows := map[string]float64{"b": 10, "A": math.NaN(), "=c": -2, "d;@x": 9}, []string{"b", "A", "=c", "d;@x"}
	at := func(query string, rows []string) *table[string] {
		return newTable(httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/x?"+query, http.NoBody), rows, "",
			column[string]{Key: "name", Title: "Name", Text: func(s string) string { return s }},
			column[string]{Key: "size", Title: "Size", Number: func(s string) float64 { return sizes[s] }})
	}
	for query, want := range map[string]string{
		"": "b A =c d;@x", "sort=other&page=9": "b A =c d;@x", "sort=name": "=c A b d;@x", "sort=size": "=c d;@x b A", "sort=-size": "b d;@x =c A", "search=X+d": "d;@x", "search=z": "",
	} {
		if got := strings.Join(at(query, rows).Rows, " "); got != want {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
	w := httptest.NewRecorder()
	if err := at("", rows).writeCSV(w, "x"); err != nil || w.Body.String() != "\uFEFFname,size\r\nb,10\r\nA,\r\n'=c,-2\r\nd;'@x,9\r\n" {
		t.Errorf("got %q, %v", w.Body, err)
	}
	if long := at("resolved&page=1&sort=-size", make([]string, 250)); long.Further != "/x?page=2&resolved=&sort=-size" || long.Headings()[1].Link != "/x?resolved=&sort=size" {
		t.Errorf("got %s and %v", long.Further, long.Headings())
	}
}
