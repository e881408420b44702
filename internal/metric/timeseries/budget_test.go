package timeseries

import (
	"testing"

	"github.com/futago/futago/internal/host/memlimit"
)

func TestLargeQueryNeedsItsBudgetAndFreeMemory(t *testing.T) {
	all := float64(memlimit.Capacity())
	isFree := true
	r := reservation{pool: &pool{limit: memlimit.Capacity()}, budget: func(int64) bool { return isFree }}
	if err := r.raise(all / 5); err != nil {
		t.Errorf("with free memory: %v", err)
	}
	if r.raise(all/4*3) == nil {
		t.Error("a query has outgrown the heap")
	}
	isFree = false
	if r.raise(all/4) == nil || r.used.Load() != r.bytes {
		t.Errorf("without a budget, it has %d of %d bytes", r.bytes, r.used.Load())
	}
}
