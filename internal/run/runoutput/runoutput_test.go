package runoutput_test

import (
	"encoding/base64"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/run/runoutput"
)

func TestMaskerWithEveryWriteSize(t *testing.T) {
	const in = `abcd abcdef 'it'\''s' it%27s second line abc`
	want := strings.ReplaceAll("# # '#' # # abc", "#", futago.Masked)
	for size := 1; size <= len(in); size++ {
		m := runoutput.NewMasker([]string{"", "abcd", "cdef", "it's", "first line\nsecond line"})
		var got []byte
		for p := range slices.Chunk([]byte(in), size) {
			got = append(got, m.Next(p, false)...)
		}
		got = append(got, m.Next(nil, true)...)
		if string(got) != want {
			t.Errorf("writes of %d bytes: %q", size, got)
		}
	}
}

func TestSearchAcrossWindows(t *testing.T) {
	const write = 32 << 10
	// The value straddles the start of the second window, then the end of the first.
	for _, at := range []int{1<<20 - write - 4, 1<<20 + write - 4} {
		s := runoutput.NewSearch(map[string]string{"value": `n=(\d+)`, "start": `^\w+`, "never": `^[.\d]`, "end": `n=(\d+)$`})
		in := "go" + strings.Repeat(".", at-2) + "n=1234567" + strings.Repeat(".", 1<<20) + "n=9"
		for p := range slices.Chunk([]byte(in), write) {
			s.Add(p)
		}
		if got := s.End(); !maps.Equal(got, map[string]string{"value": "1234567", "start": "go", "end": "9"}) {
			t.Errorf("value at %d: %q", at, got)
		}
	}
}

func TestMaskerFindsEscapedSecrets(t *testing.T) {
	for secret, printed := range map[string]string{
		"pa$$w0rd":    `pa\$\$w0rd`,
		"sp ace!&<x>": `sp\ ace\!\&\<x\>`,
		`a"b$c\d`:     `a\\\"b\\$c\\\\d`,
		"a/b/c":       `a\/b\/c`,
		"R&D<2027>":   "R&amp;D&lt;2027&gt;",
	} {
		m, got := runoutput.NewMasker([]string{secret}), []byte{}
		for _, c := range []byte("=" + printed + ";") {
			got = append(got, m.Next([]byte{c}, false)...)
		}
		if string(got) != "=********;" {
			t.Errorf("%s: got %s", printed, got)
		}
	}
}

func TestMaskerFindsBasicAuthOfAnyUser(t *testing.T) {
	for _, user := range []string{"a", "al", "bob"} {
		header := base64.StdEncoding.EncodeToString([]byte(user + ":s3cret-word"))
		before, after, masked := strings.Cut(runoutput.NewMasker([]string{"s3cret-word"}).Text(header), "********")
		if !masked || len(before) > 6 || len(strings.TrimRight(after, "=")) > 1 {
			t.Errorf("%s: %s and %s are left", user, before, after)
		}
	}
}
