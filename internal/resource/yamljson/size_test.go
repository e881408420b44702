package yamljson

import (
	"runtime"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
	"pgregory.net/rapid"

	"github.com/futago/futago/internal/text/errplace"
)

func countValues(nodes []*yaml.Node) int {
	count := len(nodes)
	for _, n := range nodes {
		count += countValues(n.Content)
	}
	return count
}

func TestMeasureIsAnUpperBound(t *testing.T) {
	parts := []string{"a", `"a"`, ",", ":", ": ", "- ", "-\n", "-\u0085", "? ", "?", "[", "]", "{", "}", "{}", "[]", "\n", " ", "---\n", "a: b", "{a}", "[a: b]"}
	frames := [][2]string{{"", ""}, {"[", "]"}, {"{", "}"}}
	rapid.Check(t, func(t *rapid.T) {
		item := strings.Join(rapid.SliceOfN(rapid.SampledFrom(parts), 1, 4).Draw(t, "item"), "")
		for _, frame := range frames {
			for _, separator := range []string{"", ",", "\n"} {
				text := frame[0] + strings.Repeat(item+separator, 20) + frame[1]
				docs, _ := parse(text) // most are not valid
				if got, bound := countValues(docs), Measure([]byte(text)).values+1; got > bound {
					t.Fatalf("%q has %d values, and its bound is %d", text, got, bound)
				}
			}
		}
	})
}

func TestRead_CountsMistakes(t *testing.T) {
	_, err := ReadOne[thing]([]byte("things:\n" + strings.Repeat("- mode: a\n- colour: red\n", 30)))
	if err == nil {
		t.Fatal("the file was accepted")
	}
	hasCount := strings.HasPrefix(err.Error(), "the file has 30 mistakes, and these are the first: line 3: ")
	if !hasCount || strings.Count(err.Error(), `"colour"`) != maxListed || errplace.LineOf(err) != 3 {
		t.Errorf("got %v", err)
	}
}

// BenchmarkRead reports the heap that a file's tree keeps, as a percentage of the estimate.
func BenchmarkRead(b *testing.B) {
	const count = 50_000
	for name, text := range map[string]string{
		"objects":  "things:\n" + strings.Repeat("- mode: a\n", count),
		"empty":    "things: [" + strings.Repeat("{},", count) + "]",
		"keys":     "env: {" + strings.Repeat("a,", count) + "}",
		"nested":   strings.Repeat("- - - - a\n", count),
		"comments": strings.Repeat("- a #\n", count),
		"JSON":     "[" + strings.Repeat(`{"a":"b"},`, count) + "{}]",
	} {
		b.Run(name, func(b *testing.B) {
			var before, after runtime.MemStats
			for b.Loop() {
				runtime.GC()
				runtime.ReadMemStats(&before)
				docs, _ := parse(text) // the tree is built in any case
				runtime.GC()
				runtime.ReadMemStats(&after)
				runtime.KeepAlive(docs)
			}
			estimate := float64(Measure([]byte(text)).Memory())
			b.ReportMetric(100*float64(after.HeapAlloc-before.HeapAlloc)/estimate, "%kept")
			b.ReportMetric(100*float64(after.TotalAlloc-before.TotalAlloc)/estimate, "%allocated")
		})
	}
}
