package guests_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/server/guests"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimPausedGuest(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.AddNodes("web1")
		s.Set(kinds.Guests, `{"name":"web1"}`)
		report := func(state string) {
			in := guest.Report{Guests: []guest.Status{{Guest: "web1", State: state}}}
			_, err := s.Leader().Guests.Report(s.Context(), guests.Host{ID: "a", Name: "a", Manager: true}, in, false)
			s.Must(err)
		}
		report(guest.Paused)
		ops.Await("guest-paused", alert.Warning)
		s.Transfer()
		time.Sleep(time.Minute)
		if len(ops.Notices("guest-paused")) != 1 {
			s.Error("want no message while no host reports the guest")
		}
		report(guest.Running)
		ops.Await("guest-paused", alert.OK)
	})
}
