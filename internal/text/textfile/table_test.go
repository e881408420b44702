package textfile_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/futago/futago/internal/text/textfile"
)

func TestTable(t *testing.T) {
	for _, c := range [][2]string{
		{"id,name\r\nj1,\x93\x8c\x8b\x9e\x87\x40\xfb\xfc\x8b\xb4\r\n", "[{1 [id name]} {2 [j1 東京①髙橋]}]"},
		{"sep=;\r\nid;name\r\nm;M\xfcnchen, B\xfcro\r\n", "[{2 [id name]} {3 [m München, Büro]}]"},
		{"id;name\nm;Soci\xe9t\xe9 g\xe9n\xe9rale", "[{1 [id name]} {2 [m Société générale]}]"},
		{"id;name\nm;Gr\xf6\xdfe", "[{1 [id name]} {2 [m Größe]}]"},
		{"id;name\nm;\xc4rzte", "[{1 [id name]} {2 [m Ärzte]}]"},
		{"id;name\nm;Orl\xe9ans", "[{1 [id name]} {2 [m Orléans]}]"},
		{"\xff\xfei\x00d\x00\t\x00x\x00\n\x00\t\x00b\x00", "[{1 [id x]} {2 [ b]}]"},
		{"Servers; 19\" racks\n,,,\n,ID, Name,\n,,,\n,t1, \"a, b\",\n", "[{3 [ID Name]} {5 [t1 a, b]}]"},
		{"id\ra\r", "[{1 [id]} {2 [a]}]"},
		{"id,name\na,b,c", `line 2: column 3 has the value "c" but no name`},
		{"\ufeffid\n\xff", "line 2: the text is in an unknown or mixed encoding"},
		{"id,name\na,\xbd\xc2\xc3\xab", "the text could be Shift_JIS or EUC-JP"},
		{"id,name\na,\xc3\xbd\xc4", "[{1 [id name]} {2 [a ﾃｽﾄ]}]"},
		{"PK\x03\x04", "the file is a workbook"},
	} {
		rows, err := textfile.Table([]byte(c[0]), "id")
		got := fmt.Sprint(rows)
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, c[1]) {
			t.Errorf("%q\n got %s\nwant %s", c[0], got, c[1])
		}
	}
}

func FuzzTable(f *testing.F) {
	for _, s := range []string{"=1+1", "'=1", "'x'", " ", "a \n", "a '", "\t@x", "id;a\n\"b", "a;=1", "a;'=1;\"@x\n-2", ";="} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		_, _ = textfile.Table([]byte(s), "id")
		if !utf8.ValidString(s) || strings.ContainsAny(s, "\x00\r") {
			return
		}
		var b bytes.Buffer
		cell := textfile.Protect(s)
		_ = csv.NewWriter(&b).WriteAll([][]string{{"id", "text"}, {"x", cell}})
		if rows, err := textfile.Table(b.Bytes(), "id"); err != nil || rows[1].Cells[1] != s || strings.IndexAny(cell, "=+-@\t") == 0 || strings.Contains(cell, ";=") {
			t.Fatalf("%q became %q and then %v, %v", s, cell, rows, err)
		}
	})
}
