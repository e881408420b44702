package jobservice

import (
	"cmp"
	"context"
	"encoding/base32"
	"fmt"
	"strings"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/site/service"
)

// startLater plans one start, as a trigger that the leader removes afterwards.
func (s Service) startLater(ctx context.Context, a service.Actor, r scheduler.Request, req batch.BusinessDays) (none batch.StartedDays, _ error) {
	if req.Day+req.LastDay+req.Time+req.Trigger != "" || len(req.Skip) > 0 || req.Missing {
		return none, workfact.AtIsNoDay.Error(futago.CodeInvalid)
	}
	at := req.At.Truncate(time.Second)
	if err := checkAhead("at", at, s.Env.Now()); err != nil {
		return none, err
	}
	u, err := r.Replica.ZonedUnit(ctx, req.Unit)
	if err != nil {
		return none, err
	}
	home, err := zone.Load(cmp.Or(u.TimeZone, "UTC"))
	if err != nil {
		return none, err
	}
	at = at.In(home)
	trial := req
	trial.DryRun = true
	_, _, errTrial := s.Scheduler.StartByHand(ctx, r, trial)
	nodes, errNodes := scheduler.Narrowing(r.Replica, &u, req)
	if err := cmp.Or(errTrial, errNodes, access.CheckStart(&u, req.Job, futago.JobTrigger{Kind: "schedule"})); err != nil {
		return none, err
	}
	t := futago.Trigger{
		Name:      fmt.Sprintf("%.50s-once-%s", req.Unit, strings.ToLower(base32.StdEncoding.EncodeToString(a.Proposal[:5]))),
		Start:     req.JobStart,
		Schedule:  &futago.Schedule{At: at, TimeZone: u.TimeZone},
		OnlyOn:    nodes,
		Temporary: true,
	}
	out := batch.StartedDays{Trigger: t.Name, Days: []batch.StartedDay{{
		Day:  at.Format(time.DateOnly),
		Note: fact.Text(workfact.PlannedOnce.New(at.Format(pauseLayout), t.Name)),
	}}}
	if req.DryRun {
		return out, nil
	}
	_, err = s.SetTriggers(ctx, service.Replying(a, out), []futago.Trigger{t})
	return out, err
}

// LaterStart implements [service.Jobs].
func (s Service) LaterStart(ctx context.Context, unit futago.JobID, name string) (none batch.LaterStart, _ error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return none, err
	}
	// The states come first, so a trigger that is removed in between does not pass for one that has not started.
	states, err := replica.Store.TriggerStates(ctx)
	if err != nil {
		return none, err
	}
	t, err := replica.Store.Trigger(ctx, name)
	if futago.CodeOf(err) == futago.CodeNotFound || err == nil && (!t.Temporary || t.Start.Unit != unit) {
		session, err := s.sessionStartedBy(ctx, unit, name)
		return batch.LaterStart{Session: session}, err
	}
	w, errSurroundings := s.surroundings(ctx)
	if err := cmp.Or(err, errSurroundings); err != nil {
		return none, err
	}
	state := triggerState(states, name)
	start := batch.LaterStart{Session: state.Session, Problem: state.Problem}
	t.Disabled = false // it may be enabled in time
	x, err := w.arm(t)
	if x == nil {
		return none, err
	}
	// A time that has passed is still planned until the leader has dealt with it.
	next, _ := x.Outlook(state, cmp.Or(state.Seen, t.Schedule.At.AddDate(-2, 0, 0)))
	start.IsPlanned = !next.IsZero()
	return start, nil
}

// maxSearchedPages bounds the search for the session of a trigger that is gone.
const maxSearchedPages = 20

// sessionStartedBy returns the newest session of a unit that a trigger has started.
func (s Service) sessionStartedBy(ctx context.Context, unit futago.JobID, trigger string) (string, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return "", err
	}
	q := futago.SessionQuery{Unit: unit, Limit: futago.MaxPage}
	for range maxSearchedPages {
		page, err := replica.Store.Sessions(ctx, q)
		if err != nil {
			return "", err
		}
		for _, h := range page.Sessions {
			if h.Trigger.By == trigger {
				return h.ID, nil
			}
		}
		if page.Next == 0 {
			break
		}
		q.Before = page.Next
	}
	return "", futago.Errorf(futago.CodeNotFound, "unit %s has neither a planned start %q nor its session", unit, trigger)
}
