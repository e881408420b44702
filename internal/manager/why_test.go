package manager_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// A manager process that leads at once after its start tells whether the cluster has
// started, or it alone.
func TestWhy_LeadsAfterItsStart(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	l := s.leader(futago.MemberA)
	s.mustStop(l.Peer())
	s.awaitWord(l, futago.RedundancyNoSpare)
	first := s.newest(l)
	s.running[l].in.Load().die()
	s.leadsFor(l, first.Term, futago.Switch{From: l, Cause: futago.CauseDied})
	self, err := s.self(l)
	s.must(err)
	s.outageBegan(l, first.At, self.Local.Host.Process.StartedAt)
	again := s.newest(l).Term
	s.mustStop(l)
	s.start(l)
	s.leadsFor(l, again, futago.Switch{From: l, Cause: futago.CauseRestarted})
}

// outageBegan checks that the newest switch counts its outage from between two times.
func (s *site) outageBegan(id futago.MemberID, earliest, latest time.Time) {
	s.t.Helper()
	w := s.newest(id)
	if began := w.At.Add(-w.Writes().D()); began.Before(earliest) || began.After(latest) {
		s.t.Errorf("%q counts from %s, want between %s and %s", w, began, earliest, latest)
	}
}

// newest is the last switch that a manager tells of.
func (s *site) newest(id futago.MemberID) (w futago.Switch) {
	s.t.Helper()
	s.require("a recorded switch", func() error { // the leader records it asynchronously
		return s.client(id, func(c *client.Client) error {
			list, err := c.Switches(s.t.Context(), 0, 1)
			if err != nil {
				return err
			}
			if len(list) == 0 {
				return fmt.Errorf("manager %s has none", id)
			}
			w = list[0]
			return nil
		})
	})
	return w
}

// leadsFor waits until a manager tells of a later switch to itself with that cause.
func (s *site) leadsFor(id futago.MemberID, after uint64, want futago.Switch) {
	s.t.Helper()
	s.require("the cause of its lead", func() error {
		return s.client(id, func(c *client.Client) error {
			list, err := c.Switches(s.t.Context(), 0, 1)
			if err != nil {
				return err
			}
			if w := list[0]; w.Term <= after || w.To != id || w.From != want.From || w.Cause != want.Cause {
				return fmt.Errorf("the newest switch is in term %d, after %d: %s", w.Term, after, w)
			}
			return nil
		})
	})
}

func TestWhy_NamesTheRestartOfBoth(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	l := s.leader(futago.MemberA)
	s.mustStop(l.Peer())
	s.awaitWord(l, futago.RedundancyNoSpare)
	// With equal logs, either manager could win the next election.
	s.must(s.custom(l, "alone"))
	s.recorded(l, "k=alone")
	before := s.newest(l).Term
	s.mustStop(l)
	s.start(l.Peer())
	s.awaitWord(l.Peer(), futago.RedundancyStoppedSafe)
	s.start(l)
	s.leadsFor(l, before, futago.Switch{From: l, Cause: futago.CauseStarted})
}

// Unlike a planned restart of both managers, their loss is notified when one of them leads again.
func TestWhy_ReportsTheLossOfBoth(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	l := s.leader(futago.MemberA)
	await := s.routeAll(l)
	s.mustStop(l.Peer())
	s.awaitWord(l, futago.RedundancyNoSpare)
	s.must(s.custom(l, "alone"))
	s.recorded(l, "k=alone")
	before := s.newest(l)
	s.eventually("a note of its leadership", func() error {
		led, err := os.Stat(filepath.Join(s.dir(l), "led"))
		if err == nil && !led.ModTime().After(before.At) {
			err = fmt.Errorf("it has last led at %s", led.ModTime())
		}
		return err
	})
	// A power loss leaves the file of a running manager behind.
	marker := filepath.Join(s.dir(l), "running")
	s.must(os.Link(marker, marker+".kept"))
	s.mustStop(l)
	stopped := time.Now()
	s.must(os.Rename(marker+".kept", marker))
	s.start(l.Peer())
	s.awaitWord(l.Peer(), futago.RedundancyStoppedSafe)
	s.start(l)
	s.leadsFor(l, before.Term, futago.Switch{From: l, Cause: futago.CauseRestarted})
	s.outageBegan(l, before.At, stopped)
	if n := await("failover", alert.Warning); !strings.Contains(n.Message, "no manager was running") {
		t.Errorf("got %q", n.Message)
	}
}
