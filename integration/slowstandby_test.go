package integration_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// A standby whose disk fails its check is left behind until it passes again.
func TestDisk_StandbyTooSlow(t *testing.T) {
	t.Parallel()
	s := newHalfDeadSite(t, halfDeadOptions{faultyDisk: "b"})
	shows := func(want string) {
		s.require(time.Minute, want, func() error {
			s.writes("a")
			out, _ := s.Output("a", "status", "--dir", s.Path("a"))
			if !strings.Contains(out, want) {
				return errors.New(out)
			}
			return nil
		})
	}
	repair := s.slowDisk("b")
	shows("the leader works alone")
	shows(string(futago.RedundancySurvivesOne))
	start := time.Now()
	for range 10 {
		s.writes("a")
	}
	t.Logf("10 writes one after another in %s", time.Since(start).Round(time.Millisecond))
	repair()
	shows(string(futago.RedundancyFull))
	s.same()
}
