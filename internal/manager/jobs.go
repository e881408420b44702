package manager

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/job/jobtext"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/text/credential"
	"github.com/futago/futago/store"
)

func (s backend) JobUnits(ctx context.Context) (heads []futago.JobUnitHead, err error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	units, err := ses.store.JobUnits(ctx)
	for i := range units {
		heads = append(heads, units[i].Head())
	}
	return heads, err
}

func (s backend) JobUnit(ctx context.Context, id futago.JobID) (futago.JobUnit, error) {
	u, err := s.sealedUnit(ctx, id)
	if err != nil {
		return u, err
	}
	names, err := s.startedSecrets(ctx, nil, startsOf(u.Job)...)
	if err != nil {
		return futago.JobUnit{}, err
	}
	resource.Mask(&u)
	u.Job = mapStarts(u.Job, func(_ futago.JobID, start futago.JobStart) futago.JobStart { return names.mask(start) })
	return u.WithSecrets(func(*futago.JobVariable) (string, error) { return futago.Masked, nil })
}

func (s backend) sealedUnit(ctx context.Context, id futago.JobID) (futago.JobUnit, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.JobUnit{}, err
	}
	return ses.store.JobUnit(ctx, id)
}

// PutJobUnit implements [httpapi.JobBackend].
func (s backend) PutJobUnit(ctx context.Context, a httpapi.Actor, u futago.JobUnit) ([]string, error) {
	return s.SetJobUnits(ctx, a, []futago.JobUnit{u})
}

// SetJobUnits sets units, all or none. They may start each other.
func (s backend) SetJobUnits(ctx context.Context, a httpapi.Actor, list []futago.JobUnit) ([]string, error) {
	return s.setUnits(ctx, a, list, func(context.Context) error { return nil })
}

// setUnits sets units and returns the warnings. first runs before each attempt, while no other change does.
func (s backend) setUnits(ctx context.Context, a httpapi.Actor, list []futago.JobUnit, first func(context.Context) error) (doubts []string, _ error) {
	err := setObjects(ctx, s, a, kinds.JobUnits, func(ctx context.Context) (sealed []futago.JobUnit, _ error) {
		doubts = nil
		if err := first(ctx); err != nil {
			return nil, err
		}
		if err := checkPatterns(ctx, s, kinds.JobUnits, list, func(u *futago.JobUnit) string { return string(u.ID) }); err != nil {
			return nil, err
		}
		for _, u := range list {
			prepared, err := s.prepareUnit(ctx, a, u, list)
			if err != nil {
				return nil, fmt.Errorf("unit %s: %w", u.ID, err)
			}
			sealed = append(sealed, prepared)
			doubts = append(doubts, s.textDoubts(ctx, &u)...)
		}
		return sealed, checkQueues(ctx, s, list)
	})
	if err != nil {
		return nil, err
	}
	for i := range list {
		doubts = append(doubts, s.doubts(ctx, &list[i])...)
	}
	doubts = append(doubts, queueDoubts(ctx, s, list)...)
	if c, err := s.m.services.Catalog(); err == nil {
		unfit, err := catalog.Unfit(ctx, c.Reader, list...)
		if err != nil {
			doubts = append(doubts, "cannot check its triggers: "+err.Error())
		}
		for _, l := range unfit {
			doubts = append(doubts, "this breaks "+l.Missing())
		}
	}
	early, err := s.scheduleDoubts(ctx, list)
	if err != nil {
		early = append(early, "cannot check its triggers: "+err.Error())
	}
	doubts = append(doubts, early...)
	// These routes have their warnings in the body.
	request := resource.RequestOf(ctx)
	doubts, request.Notes = append(doubts, request.Notes...), nil
	return doubts, nil
}

// prepareUnit validates a unit and seals its secrets.
func (s backend) prepareUnit(ctx context.Context, a httpapi.Actor, u futago.JobUnit, together []futago.JobUnit) (futago.JobUnit, error) {
	stored, err := s.sealedUnit(ctx, u.ID)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return u, err
	}
	if err := u.Validate(); err != nil {
		return u, err
	}
	dates, err := jobtext.Check(&u)
	if err == nil && dates {
		err = s.m.services.RequireVersion(ctx, clusterversion.V2)
	}
	if err = cmp.Or(err, s.checkBindingEdit(ctx, a, u.ID)); err != nil {
		return u, err
	}
	names, err := s.startedSecrets(ctx, together, startsOf(u.Job)...)
	if err != nil {
		return u, err
	}
	if u.Job, err = s.m.sealStarts(names, u.Job, stored.Job); err != nil {
		return u, err
	}
	return s.sealJobs(ctx, u)
}

func calendarOf(j *futago.Job) string { return j.Calendar }

// named returns what a job and those in it name in a field, some perhaps twice.
func named(j *futago.Job, field func(*futago.Job) string) (names []string) {
	if name := field(j); name != "" {
		names = append(names, name)
	}
	for i := range j.Jobs {
		names = append(names, named(&j.Jobs[i], field)...)
	}
	return names
}

func (s backend) DeleteJobUnit(ctx context.Context, a httpapi.Actor, id futago.JobID) error {
	if err := s.checkBindingEdit(ctx, a, id); err != nil {
		return err
	}
	return removeObject(ctx, s, a, kinds.JobUnits, string(id))
}

func (s backend) JobQueues(ctx context.Context) ([]futago.JobQueue, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	return ses.store.JobQueues(ctx)
}

func (s backend) PutJobQueue(ctx context.Context, a httpapi.Actor, q futago.JobQueue) error {
	return setObjects(ctx, s, a, kinds.JobQueues, given(q))
}

func (s backend) DeleteJobQueue(ctx context.Context, a httpapi.Actor, name string) error {
	return removeObject(ctx, s, a, kinds.JobQueues, name)
}

// PlanJobs implements [httpapi.JobBackend].
func (s backend) PlanJobs(ctx context.Context, start futago.JobStart, at time.Time) ([]futago.JobStep, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	u, err := ses.store.JobUnit(ctx, start.Unit)
	if err != nil {
		return nil, err
	}
	x, err := ses.repository(ctx)
	if err != nil {
		return nil, err
	}
	calendars, err := ses.store.Calendars(ctx)
	if err != nil {
		return nil, err
	}
	if err := scheduler.CheckSize(x, &u, start.Job); err != nil {
		return nil, err
	}
	resource.Mask(&u)
	start.Variables = maps.Clone(start.Variables)
	for _, v := range u.Variables {
		if v.Type == futago.JobTypeSecret && start.Variables[v.Name] != "" {
			start.Variables[v.Name] = futago.Masked
		}
	}
	manual, err := scheduler.Unscheduled(&u, start, at)
	if err != nil {
		return nil, err
	}
	w := planWorld{index: x, store: ses.store, ctx: ctx}
	steps, err := engine.Plan(&w, futago.JobSession{
		ID: "plan", Unit: u, Job: start.Job, Given: manual.Variables, StartedAt: at, Trigger: manual.Cause,
	}, calendars)
	if w.err != nil {
		return nil, w.err
	}
	for i := range steps {
		steps[i].Text = credential.MaskSealed(steps[i].Text)
	}
	return steps, err
}

// planWorld is the [engine.World] as of the last commit, where nobody else is in a queue.
type planWorld struct {
	index *node.Index
	store *store.Store
	ctx   context.Context //nolint:containedctx // the life of one plan
	err   error
}

func (w *planWorld) Nodes(id futago.FacilityID) []*futago.Node { return w.index.Members(id) }

func (*planWorld) Places(string) int { return 0 }

func (w *planWorld) Ended(unit, job futago.JobID, since time.Time) []futago.SessionJob {
	ends, err := w.store.JobEnds(w.ctx, unit, job, since)
	if w.err == nil {
		w.err = err
	}
	return ends
}

func (s backend) Sessions(ctx context.Context, q futago.SessionQuery) (futago.SessionPage, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.SessionPage{}, err
	}
	page, err := ses.store.Sessions(ctx, q)
	if err != nil {
		return page, err
	}
	for i := range page.Sessions {
		if page.Sessions[i].AwaitsAgent, err = s.awaitsAgent(ctx, ses, &page.Sessions[i]); err != nil {
			return page, err
		}
	}
	return page, ledger.Ledger{Replica: ses.replica}.MarkMadeUp(ctx, page.Sessions)
}

// agentPatience is how long an agent may take to fetch a run before a list says that the session waits for it.
const agentPatience = 2 * time.Second

// awaitsAgent reports whether nothing in a running session has begun, because its runs are not fetched.
func (s backend) awaitsAgent(ctx context.Context, ses *session, h *futago.SessionHead) (bool, error) {
	now := s.m.now()
	if h.Whole.State != futago.JobRunning || !h.Whole.BeganAt.IsZero() || now.Sub(h.Whole.StartedAt) < agentPatience {
		return false, nil
	}
	v, err := ses.store.Session(ctx, h.ID)
	if err != nil {
		return false, err
	}
	e := engine.New(nil)
	e.Load(v.Start, v.Jobs, v.Runs)
	return slices.ContainsFunc(e.Waits(now, h.ID), func(w futago.JobWait) bool { return w.Agent }), nil
}

func (s backend) Session(ctx context.Context, id string) (d futago.SessionDetail, err error) {
	ses, err := s.m.session()
	if err != nil {
		return d, err
	}
	v, err := ses.store.Session(ctx, id)
	if err != nil {
		return d, err
	}
	if err := s.maskRuns(ctx, v.Runs); err != nil {
		return d, err
	}
	return futago.SessionDetail{SessionStart: v.Start.Head(v.Number), Whole: engine.Tree(s.m.now(), v.Start, v.Jobs, v.Runs)}, nil
}

// StartSession implements [httpapi.JobBackend].
func (s backend) StartSession(ctx context.Context, a httpapi.Actor, start futago.JobStart) (id string, err error) {
	started, err := s.m.services.Jobs.StartDays(ctx, service.Actor(a), batch.BusinessDays{JobStart: start})
	if err != nil {
		return "", err
	}
	return started.Days[0].Session, nil
}

func (s backend) OperateSession(ctx context.Context, a httpapi.Actor, op futago.JobOperation) error {
	if err := s.checkBindingOperation(ctx, a, op); err != nil {
		return err
	}
	_, err := s.m.services.Jobs.OperateSession(ctx, service.Actor(a), op)
	return err
}
