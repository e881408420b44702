package manager

import (
	"context"
	"fmt"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/clock"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
)

// hostClock reads the clock of a member's host.
func hostClock(ctx context.Context, m *Manager, id futago.MemberID) (time.Time, error) {
	if id == m.node.Member {
		return m.clock.Host(), nil
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	s, _ := m.session() // asking needs none
	a := m.ask(ctx, s, id)
	return a.hostTime(), a.err
}

// hostTime is the clock of the member's host, whichever time the member acts on.
func (a *answer) hostTime() time.Time {
	if a.local.HostTime.IsZero() { // an older release
		return a.Now
	}
	return a.local.HostTime
}

func newClock(m *Manager, host func() time.Time) *clock.Clock {
	return clock.New(host, func(ctx context.Context) clock.Reading {
		for _, id := range []futago.MemberID{futago.MemberA, futago.MemberB} {
			if id == m.node.Member {
				continue
			}
			if t, err := hostClock(ctx, m, id); err == nil {
				return clock.Read(t)
			}
		}
		return clock.Reading{}
	})
}

// ConfirmClock makes a manager's clock the log's time. It restarts managers that have stopped
// for lack of space, because retention may be waiting for this.
func (s clusterService) ConfirmClock(ctx context.Context, a service.Actor, id futago.MemberID) (now time.Time, _ error) {
	if _, err := s.m.session(); err != nil || s.m.space.isLow() {
		s.m.space.beginPurge()
	}
	ses, err := s.m.awaitLeader(ctx)
	if err != nil {
		return now, err
	}
	err = s.m.services.WriteRecords(ctx, a, clock.Sequence, func(b *record.Batch) (err error) {
		if now, err = hostClock(ctx, s.m, id); err != nil {
			return futago.Errorf(futago.CodeUnavailable, "cannot read the clock of manager %s", id).Wrap(err).WithAction("see futago status")
		}
		b.Events = append(b.Events, record.Event{
			Topic: "clock", Severity: futago.SeverityNotice,
			Message: fmt.Sprintf("%s confirmed the clock of manager %s at %s", a.Name, id, now.UTC().Format(time.RFC3339)),
		})
		return clock.Confirm(ctx, ses.replica.Records(), b, now)
	})
	if err != nil {
		return now, err
	}
	return now.UTC(), s.m.clock.Review(ctx, ses.replica.Records())
}

// correctResult converts the times of a run's result to the leader's. A repeated result
// gets the stored times, so that it is not taken for a second one.
func correctResult(ctx context.Context, m *Manager, a futago.Agent, r *futago.RunResult) {
	skew := m.agents.Skew(a.ID)
	for _, t := range []*time.Time{&r.StartedAt, &r.EndedAt} {
		if !t.IsZero() {
			*t = t.Add(-skew)
		}
	}
	ses, err := m.session()
	if err != nil {
		return
	}
	if _, open := ses.machine.OpenRun(r.Run); open {
		return
	}
	if run, err := ses.store.Run(ctx, r.Run); err == nil && run.Result != nil && r.Elapsed != 0 && run.Result.Elapsed == r.Elapsed && run.Result.Request == r.Request {
		r.StartedAt, r.EndedAt = run.Result.StartedAt, run.Result.EndedAt
	}
}
