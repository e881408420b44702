package runoutput

import (
	"regexp"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/bytetext"
	"github.com/futago/futago/internal/text/compiled"
)

func FuzzSearch(f *testing.F) {
	f.Add(`id=(\d+)`, []byte("a id=42\n"), 3)
	f.Add(`(?m)^\w+$`, []byte("\xff\nword\n"), 1)
	f.Add(`\Qa)`, []byte("a)"), 0)
	f.Fuzz(func(t *testing.T, pattern string, output []byte, cut int) {
		if compiled.Check(pattern) != nil || len(output) > 4<<10 {
			return
		}
		re, err := regexp.Compile(pattern)
		if err != nil {
			return
		}
		s := NewSearch(Sought{Patterns: map[string]string{"v": pattern}, Whole: cut%2 == 0})
		cut = min(max(cut, 0), len(output))
		s.Add(output[:cut])
		s.Add(output[cut:])
		s.End()
		var res futago.RunResult
		s.Report(&res)
		values, m := res.Captured, re.FindSubmatch(output)
		got, found := values["v"]
		if values != nil && (found != (m != nil) || found && bytetext.Decode(got) != string(m[min(1, len(m)-1)])) {
			t.Errorf("got %q, want %q", values, m)
		}
	})
}
