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
