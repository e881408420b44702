package manager_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

func TestManager_Switches(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	at := time.Date(2026, 11, 22, 3, 0, 0, 0, time.UTC)
	want := futago.Switch{Term: 9000, From: "a", To: "b", At: at, Cause: futago.CauseDied, Elect: futago.Duration(90 * time.Millisecond)}
	recorded := func(id futago.MemberID, want futago.Switch) {
		t.Helper()
		s.require("the switch is recorded", func() error {
			return s.client(id, func(c *client.Client) error {
				list, err := c.Switches(t.Context(), 0, 1)
				if d := cmp.Diff([]futago.Switch{want}, list); err == nil && d != "" {
					err = fmt.Errorf("newest: %s", d)
				}
				return err
			})
		})
	}
	standby := s.leader(futago.MemberA).Peer() // reports from there travel to the leader
	s.running[standby].in.Load().m.RecordSwitch(want)
	recorded(futago.MemberA, want)
	s.running[standby].in.Load().m.RecordSwitch(futago.Switch{Term: 9000, To: "b", Address: futago.Duration(7 * time.Millisecond)})
	want.Address = futago.Duration(7 * time.Millisecond)
	recorded(futago.MemberA, want)
	recorded(futago.MemberB, want)
	s.must(s.client(standby, func(c *client.Client) error {
		if got, err := c.Switch(t.Context(), 9000); err != nil || got != want {
			t.Errorf("by its term: %+v, %v", got, err)
		}
		if _, err := c.Switch(t.Context(), 9001); futago.CodeOf(err) != futago.CodeNotFound {
			t.Errorf("of no term: %v", err)
		}
		return nil
	}))
	s.require("the forecast is made of what was measured", func() error {
		return s.client(standby, func(c *client.Client) error {
			f, err := c.WhatIf(t.Context())
			o, ok := f.Outcome(futago.Fault{Part: futago.PartProcess, Member: standby.Peer()})
			if err == nil && (!ok || o.Leader != standby || o.Writes.About != want.Writes()) {
				err = fmt.Errorf("if the leader's process died: %+v", o)
			}
			return err
		})
	})
}

// maintain begins or, with until zero, ends a manager's maintenance, asked for
// on the host of at.
func (s *site) maintain(at, id futago.MemberID, until time.Time, force bool) error {
	return s.client(at, func(c *client.Client) error {
		path := "/api/v1/maintenance/" + string(id)
		if until.IsZero() {
			return c.Do(s.t.Context(), http.MethodDelete, path, newKey(), nil, nil)
		}
		return c.Do(s.t.Context(), http.MethodPut, path, newKey(), map[string]any{"until": until, "reason": "a new disk", "force": force}, nil)
	})
}

// TestManager_Maintenance works on the leader's host: it hands over, is not
// missed, leads while the other one is away, and hands over again.
func TestManager_Maintenance(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister)
	// A leader that takes the other one for dead on a busy machine would be the
	// only holder, and so the only one to come back alone.
	s.change = func(_ futago.MemberID, c *config.Config) { c.Timing.Heartbeat = futago.Duration(time.Second) }
	s.pair()
	worked := s.leader(futago.MemberA)
	other := worked.Peer()
	later := time.Now().Add(time.Hour)
	s.must(s.maintain(worked, worked, later, false))
	if got := s.leader(other); got != other {
		t.Errorf("%s leads after the answer", got)
	}
	const finding = "is in maintenance by local operator until "
	s.awaitWord(other, futago.RedundancyFull, "manager "+string(worked)+" "+finding)
	refused := func(what string, err error, words string) {
		t.Helper()
		if futago.CodeOf(err) != futago.CodeConflict || !strings.Contains(fmt.Sprint(err), words) {
			t.Errorf("%s: %v", what, err)
		}
	}
	refused("both", s.maintain(other, other, later, false), finding)
	refused("a switch back", s.client(other, func(c *client.Client) error {
		return c.Do(t.Context(), http.MethodPost, "/api/v1/switch", newKey(), nil, nil)
	}), finding)
	if err := s.maintain(other, worked, later.Add(31*24*time.Hour), false); futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("for ever: %v", err)
	}

	s.mustStop(worked)
	st := s.awaitWord(other, futago.RedundancyNoSpare, finding)
	if all := strings.Join(st.Findings, "\n"); strings.Contains(all, "does not answer") {
		t.Errorf("its absence is told as a fault: %s", all)
	}
	s.start(worked)
	s.awaitWord(other, futago.RedundancyFull)

	// While the other one is away it leads, and no longer.
	s.mustStop(other)
	s.eventually("the one in maintenance leads alone", func() error { return s.custom(worked, "alone") })
	handovers := func() int { return strings.Count(s.running[worked].log.String(), "handing leadership over") }
	before := handovers()
	time.Sleep(1500 * time.Millisecond) // it looks twice a second, and each try would hold up writes
	if n := handovers(); n != before {
		t.Errorf("it tried to hand over to nobody %d times", n-before)
	}
	s.start(other)
	s.awaitWord(worked, futago.RedundancyFull)
	s.eventually("the other one leads again", func() error {
		if st, err := s.status(worked); err != nil || st.Leader != other {
			return fmt.Errorf("%q leads, %w", st.Leader, err)
		}
		return nil
	})

	s.must(s.maintain(worked, worked, time.Time{}, false))
	if err := s.maintain(other, worked, time.Time{}, false); futago.CodeOf(err) != futago.CodeNotFound {
		t.Errorf("ended twice: %v", err)
	}
	// Without the other one it cannot be spared, unless somebody insists.
	s.mustStop(worked)
	s.awaitWord(other, futago.RedundancyNoSpare, "manager "+string(worked)+" does not answer")
	refused("the only one", s.maintain(other, other, later, false), "without manager "+string(other)+" the service would stop now: manager "+string(worked)+" does not answer")
	s.must(s.maintain(other, other, later, true))
	s.must(s.custom(other, "still here"))
}
