package guests_test

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/server/guests"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest"
)

var (
	own      = guests.Host{ID: "1", Name: "agent n1", Nodes: []futago.FacilityID{"n1"}}
	foreign  = guests.Host{ID: "2", Name: "agent n2", Nodes: []futago.FacilityID{"n2"}}
	nodeless = guests.Host{ID: "3", Name: "agent new"}
	manager  = guests.Host{ID: "b", Name: "manager b", Manager: true}
)

func define(s *tasktest.Sim) {
	s.AddNodes("n1", "n2", "vm")
	s.Set(kinds.Guests, `{"name":"vm","hypervisor":"n1","probes":[{"name":"disk","disk":{}}]}`)
}

func report(s *tasktest.Sim, h guests.Host, r guest.Report, hold bool) guest.Reply {
	s.Helper()
	reply, err := s.Leader().Guests.Report(s.Context(), h, r, hold)
	s.Must(err)
	return reply
}

func in(state string) guest.Report {
	return guest.Report{Guests: []guest.Status{{Guest: "vm", State: state}}}
}

func wantStatus(s *tasktest.Sim, state, host, problem string) {
	s.Helper()
	list, err := s.Leader().Guests.Status(s.Context(), "vm")
	s.Must(err)
	if got := list[0]; got.State != state || got.Host != host || !strings.Contains(got.Problem, problem) {
		s.Errorf("got %+v, want %s on %q with %q", got, state, host, problem)
	}
}

func TestSimOnlyItsHypervisorHostsAGuest(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		define(s)
		for _, plan := range report(s, foreign, in(guest.Running), false).Plans {
			if len(plan.Probes) > 0 {
				s.Errorf("another hypervisor gets %+v", plan)
			}
		}
		wantStatus(s, guest.Absent, "", "serves no node of hypervisor n1")
		if plans := report(s, own, in(guest.Running), false).Plans; len(plans) != 1 || len(plans[0].Probes) != 1 {
			s.Errorf("its hypervisor gets %+v, want the probe", plans)
		}
		time.Sleep(time.Second)
		report(s, manager, in(guest.Silent), false) // as during a migration
		wantStatus(s, guest.Running, own.Name, "")
		time.Sleep(20 * time.Second)
		wantStatus(s, guest.Absent, "", "")
	})
}

func TestSimRecordsAreStoredOnce(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		define(s)
		record := func(number uint64, text string) guest.Report {
			return guest.Report{Stream: "s", Number: number, Events: []guest.Event{{Guest: "vm", At: time.Now(), Probe: "disk", Text: text}}}
		}
		report(s, manager, record(1, "once"), false)
		s.Kill(s.Leader().Env.Member)
		report(s, manager, record(1, "once"), false)
		report(s, foreign, record(1, "foreign"), false)
		if !report(s, own, record(1, "disk full"), true).Hold || !report(s, nodeless, record(1, "no node"), false).Hold {
			s.Error("records that are not stored must stay with their host")
		}
		report(s, manager, record(2, "next"), false)
		page, err := s.Replica().Store.Events(s.Context(), futago.EventQuery{Ascending: true})
		s.Must(err)
		var got []string
		for _, e := range page.Events {
			text, ours := strings.CutPrefix(e.Trap.Message, "disk: ")
			if ours {
				got = append(got, text)
			}
		}
		if strings.Join(got, " ") != "once next" {
			s.Errorf("got %q, want once and next", got)
		}
		tooMany := guest.Report{Events: make([]guest.Event, guest.MaxEvents+1)}
		if _, err := s.Leader().Guests.Report(s.Context(), own, tooMany, false); futago.CodeOf(err) != futago.CodeInvalid {
			s.Errorf("an oversized report: %v", err)
		}
	})
}
