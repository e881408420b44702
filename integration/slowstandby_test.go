package integration_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago"
)

// A standby whose disk fails its check is left behind until it passes again.
func TestDisk_StandbyTooSlow(t *testing.T) {
	t.Parallel()
	s := newHalfDeadSite(t, halfDeadOptions{faultyDisk: "b"})
	level := func(want futago.Redundancy) {
		s.require(time.Minute, string(want), func() error {
			s.writes("a")
			out, _ := s.Output("a", "status", "--dir", s.Path("a"))
			if !strings.Contains(out, string(want)) {
				return errors.New(out)
			}
			return nil
		})
	}
	repair := s.slowDisk("b")
	level(futago.RedundancyNoSpare)
	start := time.Now()
	for range 10 {
		s.writes("a")
	}
	t.Logf("10 writes one after another in %s", time.Since(start).Round(time.Millisecond))
	repair()
	level(futago.RedundancyFull)
	s.same()
}
