package runoutput_test

import (
	"encoding/base64"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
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
		s := runoutput.NewSearch(runoutput.Sought{Patterns: map[string]string{"value": `n=(\d+)`, "start": `^\w+`, "never": `^[.\d]`, "end": `n=(\d+)$`}})
		in := "go" + strings.Repeat(".", at-2) + "n=1234567" + strings.Repeat(".", 1<<20) + "n=9"
		for p := range slices.Chunk([]byte(in), write) {
			s.Add(p)
		}
		if got := result(s).Captured; !maps.Equal(got, map[string]string{"value": "1234567", "start": "go", "end": "9"}) {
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

func result(s *runoutput.Search) (res futago.RunResult) {
	s.End()
	s.Report(&res)
	return res
}

func TestValueIsWholeOrLeftOut(t *testing.T) {
	for _, c := range []struct {
		whole          bool
		printed, found int
	}{{false, 5000, 4096}, {true, 5000, 5000}, {true, 64 << 10, 64 << 10}, {true, 64<<10 + 1, 0}, {true, 3 << 20, 0}} {
		s := runoutput.NewSearch(runoutput.Sought{Patterns: map[string]string{"V": `(?s)(.*)`}, Whole: c.whole})
		for p := range slices.Chunk([]byte(strings.Repeat("x", c.printed)), 32<<10) {
			s.Add(p)
		}
		res := result(s)
		if len(res.Captured["V"]) != c.found || res.WholeValues != c.whole || (len(res.TooLong) == 1) != (c.found == 0) {
			t.Errorf("%+v: %d bytes, whole %v, too long %v", c, len(res.Captured["V"]), res.WholeValues, res.TooLong)
		}
	}
}

func TestWithheldMasksWhatIsFoundLater(t *testing.T) {
	for name, c := range map[string]struct{ printed, want string }{
		"before and after": {"+ login abc123\ntoken=abc123\ndone\n", "+ login ********\ntoken=********\ndone\n"},
		"none":             {"refused\n", "refused\n"},
		"too long":         {"token=" + strings.Repeat("s", 70<<10), "[futago: the output is not kept, because its secret is too long to mask]\n"},
	} {
		s := runoutput.NewSearch(runoutput.Sought{Patterns: map[string]string{"T": `token=(\S+)`}, Whole: true})
		var w runoutput.Withheld
		for p := range slices.Chunk([]byte(c.printed), 3) {
			s.Add(p)
			w.Add(p)
		}
		s.End()
		if got := string(w.Release([]string{"T"}, s)); got != c.want {
			t.Errorf("%s: got %.100q", name, got)
		}
	}
}
