package search

import (
	"math/rand/v2"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestWordFilter_StoredPagesAnswerAsMemoryDoes(t *testing.T) {
	var f wordFilter
	r := rand.New(rand.NewPCG(5, 6))
	for _, off := range []uint16{0, 511, 512, 9000, 16384, segSize - 1} {
		f.addTrap(off, &futago.Trap{Message: "everywhere"})
		for range 20_000 {
			f.set(r.Uint64())
		}
	}
	pages, folded, found := f.interleaved(maxPages), f.folded(), 0
	for range 20_000 {
		w := wordOf(r.Uint64())
		want := f.groups(w)
		if got := pages[w.page%maxPages].groups(w); got != want || want&^folded[w.page%uint64(len(folded))].groups(w) != 0 {
			t.Fatalf("groups %b, want %b", got, want)
		} else if got != 0 {
			found++
		}
	}
	w := wordOf(hashOf([]byte("everywhere")))
	if got, want := pages[w.page%maxPages].groups(w), uint64(1|1<<1|1<<17|1<<32|1<<63); got != want || found == 0 {
		t.Errorf("groups %b, want %b; %d random words found", got, want, found)
	}
}

func TestWordFilter_FoldsToTheSmallestFormThatIsNotTooFull(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 8))
	// Half of a page's bits are set by about 50 words.
	for words, want := range map[int]int{0: 1, 20: 1, 60: 2, 1000: 32, 30_000: maxPages} {
		var f wordFilter
		for _, off := range []uint16{0, 9000} {
			f.addTrap(off, &futago.Trap{})
			for range words {
				f.set(r.Uint64())
			}
		}
		if got := len(f.folded()); got != want {
			t.Errorf("%d words a group have %d pages, want %d", words, got, want)
		}
	}
}

// BenchmarkWords measures what the summaries cost for each event.
func BenchmarkWords(b *testing.B) {
	r := rand.New(rand.NewPCG(1, 1))
	traps := make([]futago.Trap, segSize)
	for i := range traps {
		row, _ := syntheticEvent(r, uint64(i))
		e, err := row.Event()
		noError(b, err)
		traps[i] = e.Trap
	}
	for b.Loop() {
		var f wordFilter
		for i := range traps {
			f.addTrap(uint16(i), &traps[i])
		}
		f.folded()
	}
	b.ReportMetric(float64(b.Elapsed())/float64(b.N)/segSize, "ns/event")
}
