package integration_test

import (
	"errors"
	"flag"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
)

var shortPause = flag.Duration("shortpause", 490*time.Millisecond, "how long BenchmarkShortPause pauses the leader's host")

// BenchmarkShortPause counts the failovers that pauses of an idle leader's host cause on the standard profile.
func BenchmarkShortPause(b *testing.B) {
	r := rig.New(b, rig.Options{Binary: rig.Binary(b), Heartbeat: 500 * time.Millisecond, Settings: rig.Settings(nil)})
	failovers := 0
	for b.Loop() {
		r.AwaitFull(time.Minute)
		leader := r.Leader()
		time.Sleep(time.Second)
		began := time.Now()
		thaw, err := r.Freeze(leader, rig.Both)
		if err != nil {
			b.Fatal(err)
		}
		isolated := r.Lab.Isolate(leader)
		time.Sleep(time.Until(began.Add(*shortPause)))
		if err := errors.Join(isolated, r.Lab.Rejoin(leader), thaw()); err != nil {
			b.Fatal(err)
		}
		took := time.Since(began)
		time.Sleep(time.Second)
		r.AwaitFull(time.Minute)
		if r.Leader() != leader {
			failovers++
			b.Logf("a pause of %s caused a failover", took.Round(time.Millisecond))
		}
	}
	b.ReportMetric(float64(failovers), "failovers")
}
