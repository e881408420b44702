package manager

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/clusterversion"
	"github.com/futago/futago/internal/jobtext"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/jobs"
	"github.com/futago/futago/manager/internal/scheduler"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/repository"
	"github.com/futago/futago/store"
)

func (s service) JobUnits(ctx context.Context) (heads []futago.JobUnitHead, err error) {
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

func (s service) JobUnit(ctx context.Context, id futago.JobID) (futago.JobUnit, error) {
	u, err := s.sealedUnit(ctx, id)
	if err != nil {
		return u, err
	}
	units, err := s.storedUnits(ctx)
	if err != nil {
		return futago.JobUnit{}, err
	}
	names := secretNamesOf(units)
	u.Job = mapStarts(u.Job, func(_ futago.JobID, start futago.JobStart) futago.JobStart { return names.mask(start) })
	return u.WithSecrets(func(*futago.JobVariable) (string, error) { return futago.Masked, nil })
}

func (s service) sealedUnit(ctx context.Context, id futago.JobID) (futago.JobUnit, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.JobUnit{}, err
	}
	return ses.store.JobUnit(ctx, id)
}

// PutJobUnit implements [httpapi.JobBackend].
func (s service) PutJobUnit(ctx context.Context, a httpapi.Actor, u futago.JobUnit) ([]string, error) {
	if err := u.Validate(); err != nil {
		return nil, err
	}
	if dates, err := jobtext.Check(&u); err != nil {
		return nil, err
	} else if dates {
		if err := s.m.requireVersion(ctx, clusterversion.V2); err != nil {
			return nil, err
		}
	}
	if err := s.checkBindingEdit(ctx, a, u.ID); err != nil {
		return nil, err
	}
	if err := s.checkNames(ctx, &u); err != nil {
		return nil, err
	}
	u, err := s.sealJobs(ctx, u)
	if err == nil {
		err = s.proposeUnit(ctx, a, &command.PutJobUnit{Unit: u})
	}
	if err != nil {
		return nil, err
	}
	return s.doubts(ctx, &u), nil
}

// checkNames wants the queues and calendars to exist that the jobs of a unit name. Other
// units may come later, for two can name each other; so may nodes and scopes, see doubts.
func (s service) checkNames(ctx context.Context, u *futago.JobUnit) error {
	queues, err := s.JobQueues(ctx)
	if err != nil {
		return err
	}
	calendars, err := s.calendars(ctx)
	if err != nil {
		return err
	}
	var check func(j *futago.Job) error
	check = func(j *futago.Job) error {
		switch {
		case j.Queue != "" && !slices.ContainsFunc(queues, func(q futago.JobQueue) bool { return q.Name == j.Queue }):
			return futago.Errorf(futago.CodeInvalid, "job %q: queue %q does not exist", j.ID, j.Queue).WithAction("create it first (futago jobs queue %s SLOTS)", j.Queue)
		case j.Calendar != "" && !slices.ContainsFunc(calendars, func(c futago.Calendar) bool { return c.Name == j.Calendar }):
			return futago.Errorf(futago.CodeInvalid, "job %q: calendar %q does not exist", j.ID, j.Calendar).WithAction("create it first")
		}
		for i := range j.Jobs {
			if err := check(&j.Jobs[i]); err != nil {
				return err
			}
		}
		return nil
	}
	return check(&u.Job)
}

func queueOf(j *futago.Job) string    { return j.Queue }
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

// unitNaming returns a unit with a job that has this name in a field, "" when there is none.
func (s service) unitNaming(ctx context.Context, name string, field func(*futago.Job) string) (futago.JobID, error) {
	ses, err := s.m.session()
	if err != nil {
		return "", err
	}
	units, err := ses.store.JobUnits(ctx)
	for i := range units {
		if slices.Contains(named(&units[i].Job, field), name) {
			return units[i].ID, nil
		}
	}
	return "", err
}

func (s service) DeleteJobUnit(ctx context.Context, a httpapi.Actor, id futago.JobID) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	if err := s.m.catalog(ses).Unreferenced(ctx, resource.ClassJobUnit, string(id)); err != nil {
		return err
	}
	if err := s.checkBindingEdit(ctx, a, id); err != nil {
		return err
	}
	return s.propose(ctx, &command.DeleteJobUnit{Unit: id}, a)
}

func (s service) JobQueues(ctx context.Context) ([]futago.JobQueue, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	return ses.store.JobQueues(ctx)
}

func (s service) PutJobQueue(ctx context.Context, a httpapi.Actor, q futago.JobQueue) error {
	return s.propose(ctx, &command.PutJobQueue{Queue: q}, a)
}

func (s service) DeleteJobQueue(ctx context.Context, a httpapi.Actor, name string) error {
	if unit, err := s.unitNaming(ctx, name, queueOf); err != nil {
		return err
	} else if unit != "" {
		return futago.Errorf(futago.CodeConflict, "jobs of unit %q use queue %q", unit, name).WithAction("change the unit first")
	}
	return s.propose(ctx, &command.DeleteJobQueue{Name: name}, a)
}

// PlanJobs implements [httpapi.JobBackend].
func (s service) PlanJobs(ctx context.Context, start futago.JobStart, at time.Time) ([]futago.JobStep, error) {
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
	w := planWorld{index: x, store: ses.store, ctx: ctx}
	steps, err := jobs.Plan(&w, futago.JobSession{
		ID: "plan", Unit: u, Job: start.Job, Given: start.Variables, StartedAt: at, Trigger: futago.JobTrigger{Kind: "manual"},
	}, calendars)
	if w.err != nil {
		return nil, w.err
	}
	return steps, err
}

// planWorld is the [jobs.World] as of the last commit, where nobody else is in a queue.
type planWorld struct {
	index *repository.Index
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

func (s service) Sessions(ctx context.Context, q futago.SessionQuery) (futago.SessionPage, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.SessionPage{}, err
	}
	return ses.store.Sessions(ctx, q)
}

func (s service) Session(ctx context.Context, id string) (d futago.SessionDetail, err error) {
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
	return futago.SessionDetail{SessionStart: v.Start.Head(v.Number), Whole: jobs.Tree(s.m.now(), v.Start, v.Jobs, v.Runs)}, nil
}

// StartSession implements [httpapi.JobBackend].
func (s service) StartSession(ctx context.Context, a httpapi.Actor, start futago.JobStart) (id string, err error) {
	ses, err := s.m.session()
	if err != nil {
		return "", err
	}
	js, err := s.m.jobScheduler().Prepare(ctx, ses.replica, a.Proposal, start, futago.JobTrigger{Kind: "manual", By: a.Name})
	if err != nil {
		return "", err
	}
	return js.ID, s.propose(ctx, &command.StartSession{Session: js}, a)
}

func (s service) OperateSession(ctx context.Context, a httpapi.Actor, op futago.JobOperation) error {
	if err := s.checkBindingOperation(ctx, a, op); err != nil {
		return err
	}
	return s.propose(ctx, &command.OperateSession{Operation: op}, a)
}
