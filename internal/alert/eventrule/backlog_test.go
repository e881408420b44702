package eventrule

import (
	"encoding/json"
	"net/netip"
	"testing"
	"time"

	"github.com/futago/futago/internal/text/compiled"
)

func TestLogRecordsCountWhenTheyWereRead(t *testing.T) {
	set := must(NewSet(config(parseRules("{name: burst, event: {pattern: beat}, count: {events: 3, within: 3m}}")...)))
	for name, c := range map[string]struct {
		read, delivered []int // minutes
		alerts          bool
	}{
		"a backlog":            {[]int{0, 2, 4, 6}, []int{9, 9, 9, 9}, false},
		"a burst in a backlog": {[]int{0, 4, 5, 6}, []int{9, 9, 9, 9}, true},
		"a slow clock":         {[]int{0, 1, 2}, []int{30, 31, 32}, true},
		"a fast clock":         {[]int{30, 31, 32}, []int{0, 1, 2}, true},
		"a clock set back":     {[]int{30, 1, 2, 3}, []int{30, 31, 32, 33}, true},
	} {
		s := newState()
		for i, read := range c.read {
			o := Occurrence{Event: uint64(i + 1), Trap: trap("> beat"), At: minute(c.delivered[i]), Count: 1}
			o.Trap.Source = netip.AddrPort{}
			o.Trap.Custom.Timestamp = minute(read)
			for _, h := range set.Match(o, &compiled.Allowance{}) {
				s.Apply(h)
			}
			for _, kept := range s.tallies {
				if i == 1 { // as a new leader loads it
					stored := must(json.Marshal(kept))
					*kept = tally{}
					if err := json.Unmarshal(stored, kept); err != nil {
						t.Fatal(err)
					}
				}
			}
			s.Sweep(set, o.At.Add(time.Second))
		}
		if (len(s.signals) > 0) != c.alerts {
			t.Errorf("%s: got %v, want an alert: %t", name, s.signals, c.alerts)
		}
	}
}
