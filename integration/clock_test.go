package integration_test

import (
	"net/netip"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/integration/vm"
	"github.com/futago/futago/internal/futago"
)

// The clock of a host may be set by any time: nobody takes over for it, nothing is
// lost and everything goes on. All hosts of a lab share the machine's clock.
func TestClock(t *testing.T) {
	if !vm.Inside() {
		vm.Run(t, vm.Options{
			Processors: 2,

			Run: "^TestClock$", Env: []string{"FUTAGO_BIN=/futago", "FUTAGO_AGENT_BIN=/agent"},
			Files: map[string]string{"/futago": rig.Binary(t), "/agent": rig.AgentBinary(t)}, Programs: []string{"sh", "sleep"},
		})
		return
	}
	f := newFleet(t, rig.Options{
		Heartbeat: 5 * time.Second, // the machine is emulated
		Floating:  []netip.Prefix{netip.MustParsePrefix("10.77.0.100/24")},
	}, "e1")
	s := f.site
	s.AwaitFull(time.Minute)
	f.hourApart() // first, for the time of jobs never goes back
	leader := s.leads()
	term := s.term(leader)
	year := 365 * 24 * time.Hour
	for _, step := range []time.Duration{time.Hour, -time.Hour, year, -2 * year, year} {
		value := s.writes(leader)
		before := s.send()
		s.only(leader, before, "a", "b") // sent is not yet received: the step must not fall between the copies
		s.must(setClock(step))
		time.Sleep(time.Second) // what is under way at the very moment may show twice
		after := s.send()
		s.holds(leader, value)
		s.writes(leader)
		for _, text := range []string{before, after} {
			s.only(leader, text, "a", "b")
		}
		if now := s.leads(); now != leader || s.term(leader) != term {
			t.Errorf("the clock was set by %s, and %s leads in term %d, not %s in term %d", step, now, s.term(leader), leader, term)
			leader, term = now, s.term(now)
		}
	}
	s.same()
}

func setClock(step time.Duration) error {
	ts := unix.NsecToTimespec(time.Now().Add(step).UnixNano())
	return unix.ClockSettime(unix.CLOCK_REALTIME, &ts)
}

// hourApart has an agent without its network for an hour by the clock. What runs goes on, and
// its end is reported. What was ordered meanwhile runs if an hour is not too late for it, and
// else has certainly not started.
func (f *fleet) hourApart() {
	f.staff(nil, "e1")
	runs := f.begin(twoJobs("e1"))
	f.started(runs, "first")
	f.must(f.Lab.Host("e1").Interface("eth0").Unplug())
	patient := oneJob("patient", "e1", counted+done)
	patient.Jobs[0].StartWithin = futago.Duration(3 * time.Hour)
	waits, late := f.begin(patient), f.begin(oneJob("late", "e1", counted+done))
	f.must(setClock(time.Hour))
	f.open(runs)
	if s := f.ended(late, time.Minute); s.Whole.Jobs[0].Reason != futago.JobFailed {
		f.t.Errorf("%+v", s.Whole.Jobs[0])
	}
	f.must(f.Lab.Host("e1").Interface("eth0").Plug())
	for _, id := range []string{runs, waits} {
		if s := f.ended(id, 2*time.Minute); s.Whole.Status != futago.JobNormal {
			f.t.Errorf("%+v", s.Whole)
		}
	}
	f.must(f.audit())
}
