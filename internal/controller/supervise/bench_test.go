package supervise_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/host/controllerlink"
)

// BenchmarkDeath measures from the kill of a process with 256 MiB to the news that
// it is gone, and that it has ended: medians.
func BenchmarkDeath(b *testing.B) {
	for name, kill := range map[string]func(p *supervise.Process) error{
		"by Kill":    (*supervise.Process).Kill,
		"by another": func(p *supervise.Process) error { return unix.Kill(p.PID(), unix.SIGKILL) },
	} {
		b.Run(name, func(b *testing.B) {
			var gone, done []time.Duration
			for b.Loop() {
				out := &log{}
				o := role("large")
				o.Output = out
				p, err := supervise.Start(o)
				if err != nil {
					b.Fatal(err)
				}
				for !strings.Contains(out.String(), "ready") {
					time.Sleep(time.Millisecond)
				}
				begin := controllerlink.Now()
				if err := kill(p); err != nil {
					b.Fatal(err)
				}
				<-p.Gone()
				gone = append(gone, controllerlink.Now().Sub(begin))
				<-p.Done()
				done = append(done, controllerlink.Now().Sub(begin))
			}
			slices.Sort(gone)
			slices.Sort(done)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(float64(gone[len(gone)/2].Microseconds()), "µs-gone")
			b.ReportMetric(float64(done[len(done)/2].Microseconds()), "µs-done")
		})
	}
}
