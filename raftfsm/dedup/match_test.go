package dedup

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
)

// copies makes an event of so many copies for each manager; times are in
// seconds, and further copies follow 100 ms apart.
func copies(id uint64, a, b int, atA, atB float64) Group {
	g := Group{ID: id, Key: futago.Key{1}}
	for slot, n := range [2]int{a, b} {
		at := int64([2]float64{atA, atB}[slot] * float64(time.Second))
		for i := range n {
			g.count(slot, at+int64(i)*100*ms)
		}
		if n > 0 && g.At == 0 {
			g.At = at
		}
	}
	return g
}

func TestMatcher(t *testing.T) {
	type match struct {
		other Group  // of the other history
		want  uint64 // 0 for none
		left  [2]uint64
	}
	tests := []struct {
		name    string
		rule    futago.DedupRule
		here    []Group
		matches []match
	}{
		{"the other manager's copy", exactRule, []Group{copies(1, 0, 1, 0, 100)}, []match{
			{copies(9, 1, 0, 100.01, 0), 1, [2]uint64{1, 0}},
			{copies(10, 1, 0, 105, 0), 0, [2]uint64{1, 0}}, // it has that one's place taken
		}},
		{"a copy that both histories have", exactRule, []Group{copies(1, 1, 1, 100, 100)}, []match{
			{copies(1, 1, 0, 100, 0), 1, [2]uint64{0, 0}},
		}},
		{"receipts that only the other history got", exactRule, []Group{copies(1, 1, 0, 100, 0)}, []match{
			{copies(1, 3, 1, 100, 100.1), 1, [2]uint64{2, 1}},
			{copies(1, 3, 1, 100, 100.1), 1, [2]uint64{0, 0}}, // once
		}},
		{"a burst stays together", exactRule, []Group{copies(1, 0, 2, 0, 100), copies(2, 0, 1, 0, 105)}, []match{
			{copies(7, 3, 0, 100, 0), 1, [2]uint64{3, 0}},
			{copies(8, 1, 0, 105, 0), 2, [2]uint64{1, 0}},
		}},
		{"too far apart", exactRule, []Group{copies(1, 0, 1, 0, 100)}, []match{
			{copies(9, 1, 0, 131, 0), 0, [2]uint64{1, 0}},
		}},
		{"within the window", windowRule, []Group{copies(1, 0, 1, 0, 100)}, []match{
			{copies(9, 1, 0, 110, 0), 1, [2]uint64{1, 0}},
			{copies(10, 1, 0, 130, 0), 0, [2]uint64{1, 0}},
		}},
		{"a report is itself alone", futago.DedupRule{}, []Group{copies(1, 1, 0, 100, 0)}, []match{
			{copies(1, 1, 0, 100, 0), 1, [2]uint64{0, 0}},
			{copies(2, 1, 0, 100.001, 0), 0, [2]uint64{1, 0}},
			{copies(3, 0, 1, 0, 100.001), 0, [2]uint64{0, 1}},
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			m := NewMatcher()
			for _, g := range tt.here {
				m.Add(g, tt.rule)
			}
			for i, x := range tt.matches {
				id, ok := m.Match(&x.other)
				if id != x.want || ok != (x.want != 0) {
					t.Errorf("match %d: event %d, want %d", i, id, x.want)
				}
				if d := cmp.Diff(x.left, x.other.Count); d != "" {
					t.Errorf("match %d: what is left: %s", i, d)
				}
			}
		})
	}
}

// What has passed takes no room.
func TestMatcher_Pass(t *testing.T) {
	m := NewMatcher()
	for i := range 1000 {
		m.Add(copies(uint64(i+1), 0, 1, 0, float64(i)), exactRule)
		m.Pass(int64(i) * int64(time.Second))
	}
	if n := m.j.mem.len(); n > 40 {
		t.Errorf("%d events are kept", n)
	}
	g := copies(5000, 1, 0, 980, 0)
	if id, ok := m.Match(&g); !ok || id < 970 {
		t.Errorf("event %d, %v", id, ok)
	}
}
