package integration_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
)

// While its monitors are paused, stopping smbd neither restarts nor moves the group.
// When they continue, they repair it and raise an alert.
func TestGroups_PausedMonitors(t *testing.T) {
	t.Parallel()
	s := newSamba(t)
	host := s.runs(s.leads(), "", time.Minute)
	cli := func(args ...string) string {
		out, err := s.Run(host, append(args, "--dir", s.Path(host))...)
		s.must(err)
		return out
	}
	cli("groups", "pause", s.group.Name)
	s.must(s.signal(host, "smbd", unix.SIGTERM, 1))
	time.Sleep(3 * time.Second)
	g, err := s.status(s.leads())
	s.must(err)
	if on, _ := g.There(); string(on.Host) != host || on.Phase != futago.GroupRunning || on.Restarts > 0 {
		t.Fatalf("the group has reacted: %+v", g)
	}
	t.Log(cli("groups", "show", s.group.Name))
	cli("groups", "continue", s.group.Name)
	s.serves(time.Now(), 30*time.Second)
	s.Await(30*time.Second, "the alert", func() error {
		if out := cli("alerts"); !strings.Contains(out, "group-monitor") {
			return fmt.Errorf("the alerts are\n%s", out)
		}
		return nil
	})
	s.never()
}
