package expiry_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/clock"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task/tasktest"
)

const years = 5 * 365 * retention.Day

// history is one of everything that expires, and knows what must still be there.
type history struct {
	*tasktest.Sim
	ops     *tasktest.Receiver
	events  []string
	samples int
}

func newHistory(s *tasktest.Sim) *history {
	h := &history{Sim: s, ops: s.RouteAll()}
	s.Set(retention.Policies, `{"name":"default","events":{"days":30},"alerts":{"days":30},"metrics":{"days":30,"summary_days":30}}`)
	s.Set(eventrule.Rules, `{"name":"disk","priority":"warning","expire":"2h","event":{"pattern":"disk"}}`)
	s.Set(alert.Silences, `{"name":"work","alerts":["other"],"until":%q}`, time.Now().Add(retention.Day).Format(time.RFC3339))
	s.Write("test", func(b *record.Batch) error {
		return alert.Archive.Put(b, alert.DocName(900), alert.Alert{ID: 900, ChangedAt: time.Now()})
	})
	s.Syslog("disk")
	h.ops.Await("disk", alert.Warning)
	h.add("before")
	return h
}

// add sends an event and a sample. As on a real host, they get the host's time.
func (h *history) add(event string) {
	acting := h.Now
	h.Now = h.Leader().Env.Clock.Host
	h.Syslog(event)
	h.Measure("n1", event, 1)
	h.Now, h.events, h.samples = acting, append(h.events, event), h.samples+1
	time.Sleep(3 * time.Second)
}

// sweep has retention run now, and gives the compactor time.
func (h *history) sweep() {
	h.Set(retention.Policies, `{"name":"default","events":{"days":30},"alerts":{"days":30,"max_count":%d},"metrics":{"days":30,"summary_days":30}}`, 1000+h.Rand.IntN(1e5))
	time.Sleep(12 * time.Second)
}

// missing lists what was lost.
func (h *history) missing() (lost []error) {
	for _, e := range h.events {
		if eventID(h.Sim, h.Replica(), e) == 0 {
			lost = append(lost, fmt.Errorf("event %q", e))
		}
	}
	source := timeseries.Source{DB: h.Replica().Metrics, Nodes: h.Replica().Machine.Index()}
	if got, err := source.Instant(h.Context(), `last_over_time({monitor="customtrap"}[1h])`, time.Now()); err != nil || len(got) != h.samples {
		lost = append(lost, fmt.Errorf("samples: %v of %d (%w)", got, h.samples, err))
	}
	if _, found, _ := alert.Archive.Get(h.Context(), h.Records(), alert.DocName(900)); !found {
		lost = append(lost, errors.New("the resolved alert"))
	}
	if _, found, _ := alert.Silences.Records().Get(h.Context(), h.Records(), "work"); !found {
		lost = append(lost, errors.New("the silence"))
	}
	if len(h.Alerts(alert.Query{Name: "disk"})) != 1 {
		lost = append(lost, errors.New("the open alert"))
	}
	return lost
}

func (h *history) whole(when string) {
	h.Helper()
	h.sweep()
	if len(h.missing()) > 0 {
		h.Fatalf("%s, lost %v", when, h.missing())
	}
}

func TestSimWrongClockLosesNothing(t *testing.T) {
	t.Parallel()
	for _, wrong := range []futago.MemberID{tasktest.A, tasktest.B} {
		for _, step := range []time.Duration{years, -years} {
			t.Run(fmt.Sprint(wrong, " ", step), func(t *testing.T) {
				tasktest.Run(t, func(s *tasktest.Sim) {
					h := newHistory(s)
					s.StepClock(wrong, step)
					if wrong == tasktest.B {
						s.Restart(wrong)
						s.Transfer()
					}
					h.add("skewed")
					h.whole("with a wrong clock on the leader")
					h.ops.Await("clock-skew", alert.Critical)
					h.ops.Await("clock-unconfirmed", alert.Critical)

					s.Kill(wrong.Peer())
					h.add("alone")
					h.whole("without the peer")

					s.StepClock(wrong, -step)
					s.Heal()
					h.ops.Await("clock-skew", alert.OK)
					h.ops.Await("clock-unconfirmed", alert.OK)
					s.Transfer()
					h.add("after")
					h.whole("with the clock put right")
				})
			})
		}
	}
}

// restartAlone is a shutdown of both managers, after which only a returns.
func restartAlone(s *tasktest.Sim, step time.Duration) {
	s.Kill(tasktest.B)
	s.Kill(tasktest.A)
	s.StepClock(tasktest.A, step)
	s.Start(tasktest.A)
}

func TestSimLongShutdown(t *testing.T) {
	t.Parallel()
	for name, confirm := range map[string]func(*tasktest.Sim){
		"peer": func(s *tasktest.Sim) {
			s.StepClock(tasktest.B, years)
			s.Start(tasktest.B)
		},
		"operator": func(s *tasktest.Sim) {
			s.Write(clock.Sequence, func(b *record.Batch) error {
				return clock.Confirm(s.Context(), s.Records(), b, s.Leader().Env.Clock.Host())
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				h := newHistory(s)
				s.SetFree(tasktest.A, 300<<20)
				restartAlone(s, years)
				if now := s.Now(); now.Sub(time.Now().Add(years)).Abs() > time.Second {
					s.Errorf("after an honest restart, the leader acts on %s", now)
				}
				h.ops.Await("clock-unconfirmed", alert.Critical)
				h.whole("before the confirmation")
				s.Syslog("newest")
				confirm(s)
				h.ops.Await("clock-unconfirmed", alert.OK)
				s.Await("everything to expire", func() error {
					if lost := h.missing(); len(lost) < 5 {
						return fmt.Errorf("only %v", lost)
					}
					return nil
				})
			})
		})
	}
}

func TestSimFutureClockLeavesNoDeadline(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newHistory(s)
		restartAlone(s, years)
		s.Set(eventrule.Rules, `{"name":"beat","priority":"critical","absent":"1m","event":{"pattern":"beat"}}`)
		s.Set(eventrule.Rules, `{"name":"brief","priority":"warning","expire":"1m","event":{"pattern":"brief"}}`)
		s.Set(eventrule.Rules, `{"name":"twice","priority":"warning","count":{"events":2,"within":"1m"},"event":{"pattern":"twice"}}`)
		s.Syslog("beat", "brief", "twice 1")
		h.ops.Await("brief", alert.Warning)
		time.Sleep(3 * time.Second)

		restartAlone(s, -years)
		h.add("after")
		s.Syslog("twice 2", "twice 3")
		h.ops.Await("twice", alert.Warning)
		h.ops.Await("beat", alert.Critical)
		h.ops.Await("brief", alert.OK)
		h.whole("with the clock put right")
	})
}

func TestSimUnconfirmedClockMayBeCorrected(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h, shutdown := newHistory(s), 40*retention.Day
		restartAlone(s, years)
		h.whole("years ahead")
		s.StepClock(tasktest.A, shutdown-years)
		h.whole("after the correction")
		if s.Now().Sub(time.Now().Add(shutdown)).Abs() > time.Second {
			s.Errorf("the leader acts on %s", s.Now())
		}
	})
}
