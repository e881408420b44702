package history

import (
	"math/rand/v2"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/replica/record"
)

func (r *rig) settle() {
	for {
		next, err := report.Settle(r.Context(), r.site(), r.Clock)
		r.Must(err)
		if len(next.Writes) == 0 {
			return
		}
		r.Write(next.Sequence, func(b *record.Batch) error {
			b.Writes = next.Writes
			return nil
		})
	}
}

// playChecks has outages, gaps, a check that flaps, a window of maintenance and results that arrive a day late.
func playChecks(r *rig, seed uint64, settles bool) {
	rng := rand.New(rand.NewPCG(seed, 0))
	for _, name := range []string{"ping", "flaps"} {
		configure(r, monitoring.Monitors, name, &monitoring.Monitor{Name: name, On: "WEB", Confirm: 3, Ping: &monitoring.Ping{}})
	}
	configure(r, alert.Silences, "work", &alert.Silence{Name: "work", From: epoch.Add(23 * time.Hour), Until: epoch.Add(26 * time.Hour)})
	var late []monitoring.Sample
	state := 0
	for hour := range 60 {
		r.run(1, func(at time.Time, n int) (list []monitoring.Sample) {
			at = at.Add(7 * time.Second)
			if rng.IntN([]int{200, 5, 30}[state]) == 0 {
				state = rng.IntN(3)
			}
			if state < 2 {
				list = append(list, checked("a", "ping", at, state == 0))
			}
			if hour > 5 {
				late = append(late, checked("b", "ping", at, n%500 > 9))
			}
			return append(list, checked("b", "flaps", at, hour > 24 || n%2 == 0))
		})
		if hour < 20 || hour > 50 {
			r.add(late...)
			late = nil
		}
		if settles {
			r.settle()
		}
	}
}

func TestStoredDaysGiveTheSameReports(t *testing.T) {
	for seed := range uint64(3) {
		sampled, stored := newRig(t), newRig(t)
		playChecks(sampled, seed, false)
		playChecks(stored, seed, true)
		rng := rand.New(rand.NewPCG(seed, 1))
		for range 20 {
			from := epoch.Add(time.Duration(rng.IntN(3000)-300) * time.Minute)
			p := report.Period{From: from, To: from.Add(time.Duration(rng.IntN(4000)) * time.Minute)}
			q := report.Query{By: report.ByCheck, Confirmed: rng.IntN(2) == 0}
			want, err := report.Available(t.Context(), sampled.site(), p, q)
			sampled.Must(err)
			got, err := report.Available(t.Context(), stored.site(), p, q)
			stored.Must(err)
			if !gocmp.Equal(want, got) {
				t.Fatalf("seed %d, %v, %+v: %s", seed, p, q, gocmp.Diff(want, got))
			}
		}
	}
}

func TestEditChangesNoStoredDay(t *testing.T) {
	r := newRig(t)
	r.monitor("ping", "a", time.Minute)
	r.run(5, func(at time.Time, n int) []monitoring.Sample {
		return []monitoring.Sample{checked("a", "ping", at, n/4 != 20)}
	})
	r.settle()
	configure(r, monitoring.Monitors, "ping", &monitoring.Monitor{Name: "ping", On: "a", Confirm: 10, Ping: &monitoring.Ping{}})
	r.expectMinutes(r.site(), report.Query{Confirmed: true}, "a 296/4/0/0")
}
