package manager_test

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// A leader on a lossy link is often re-elected. If that counted as a failover, it would
// delay the real one, and use up the hourly limit.
func TestControllerCountsOnlyMovesOfLeadership(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	leader := s.leader(futago.MemberA)
	m := s.running[leader].in.Load().m
	history := []futago.Switch{
		{Term: 9000, From: "b", To: "a", Cause: futago.CauseDied},
		{Term: 9001, From: "a", To: "a", Cause: futago.CauseStepped},
		{Term: 9002, From: "a", To: "a", Cause: futago.CauseHealth},
		{Term: 9003, To: "a", Cause: futago.CauseStarted},
		{Term: 9004, From: "a", To: "b", Cause: futago.CauseHealth},
		{Term: 9005, From: "b", To: "a", Cause: futago.CauseHung},
	}
	for _, w := range history {
		w.At = time.Now()
		m.RecordSwitch(w)
		s.require("the switch is recorded", func() error {
			return s.client(leader, func(c *client.Client) error {
				_, err := c.Switch(t.Context(), w.Term)
				return err
			})
		})
	}

	controller, file, err := controllerlink.Pair()
	s.must(err)
	defer controller.Close()
	link, err := controllerlink.Open(file)
	s.must(err)
	var sender sync.WaitGroup
	defer sender.Wait()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	sender.Go(func() {
		defer link.Close()
		m.ShowSwitches(ctx, link)
	})

	var counted []futago.Cause
	for !slices.Contains(counted, futago.CauseHung) {
		msg, err := controller.Receive()
		s.must(err)
		if msg.Switched.Cause == futago.CauseDied {
			counted = nil // earlier ones are the site's own
		}
		counted = append(counted, msg.Switched.Cause)
	}
	want := []futago.Cause{futago.CauseDied, futago.CauseHealth, futago.CauseHung}
	if !slices.Equal(counted, want) {
		t.Errorf("the controller counts %v, want %v", counted, want)
	}
}
