package address

import (
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/host/controllerlink"
)

// BenchmarkTake measures a Take and a Release of one IPv4 and one IPv6 address
// without the time for which it listens for others.
func BenchmarkTake(b *testing.B) {
	s := newSite(b)
	a := s.mustOpen("a", Options{ProbeTime: 1})
	var take, release []time.Duration
	for b.Loop() {
		start := time.Now()
		a.mustTake(b, time.Minute)
		taken := time.Now()
		if err := a.Release(); err != nil {
			b.Fatal(err)
		}
		take, release = append(take, taken.Sub(start)), append(release, time.Since(taken))
	}
	report(b, take, "take")
	report(b, release, "release")
}

func report(b *testing.B, d []time.Duration, what string) {
	slices.Sort(d)
	b.ReportMetric(float64(d[len(d)/2].Microseconds()), what+"-p50-µs")
	b.ReportMetric(float64(d[len(d)*99/100].Microseconds()), what+"-p99-µs")
}

// BenchmarkHold measures what the caller pays for a renewal.
func BenchmarkHold(b *testing.B) {
	s := newSite(b)
	a := s.mustOpen("a", Options{})
	a.mustTake(b, time.Minute)
	for b.Loop() {
		a.Hold(controllerlink.Now().After(time.Minute))
	}
}

// BenchmarkGate measures how long the kernel takes to learn of a new deadline,
// and to fall silent.
func BenchmarkGate(b *testing.B) {
	s := newSite(b)
	g := s.mustOpen("a", Options{}).gate
	b.Run("renew", func(b *testing.B) {
		for b.Loop() {
			g.kernel.Lock()
			err := g.tell(controllerlink.Now().After(time.Minute))
			g.kernel.Unlock()
			if err != nil {
				b.Fatal(err)
			}
		}
	})
	b.Run("shut", func(b *testing.B) {
		for b.Loop() {
			if err := g.shut(); err != nil {
				b.Fatal(err)
			}
		}
	})
}

// BenchmarkProbe measures how long another holder takes to answer a probe, which
// is what the probe time must allow for.
func BenchmarkProbe(b *testing.B) {
	s := newSite(b)
	for _, p := range floating {
		b.Run(p.Addr().String(), func(b *testing.B) {
			s.configure("b", p)
			w := s.wire("a", p.Addr())
			defer w.close()
			var buf [1]byte
			var took []time.Duration
			for b.Loop() {
				start := time.Now()
				if err := w.send(w.probe); err != nil {
					b.Fatal(err)
				}
				if _, _, err := w.conn.ReadFrom(buf[:]); err != nil {
					b.Fatal(err)
				}
				took = append(took, time.Since(start))
			}
			s.unconfigure("b", p)
			report(b, took, "answer")
			b.ReportMetric(float64(took[len(took)-1].Microseconds()), "answer-max-µs")
		})
	}
}
