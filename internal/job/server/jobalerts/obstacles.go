package jobalerts

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
)

const (
	// lostGrace lets the agent of a running job restart, or find a new leader.
	lostGrace = time.Minute
	// quietAgent is the age of a long poll from which that agent must send a new one. A dead host's would last for minutes.
	quietAgent = time.Minute
	// longestWait is how long a session without a schedule may wait for another unit.
	longestWait = 24 * time.Hour

	kindLost = "lost"
)

// obstacle is what keeps one job of a session from going on.
type obstacle struct {
	// It names its session and job, and does not keep them: all open sessions together may have a million runs.
	session string
	number  uint64
	unit    futago.JobID
	day     string
	job     futago.JobID
	// problem is the same for the obstacles that share an alert.
	problem string
	// name is that of its alert, and kind tells the obstacles of that alert apart.
	name, kind string
	// stuck says that it is no part of the plan, unlike an approval.
	stuck bool
	fact  *futago.Fact
	nodes []futago.FacilityID
}

func newObstacle(s *session, j *job, name, kind string, said *futago.Fact) obstacle {
	return obstacle{
		session: s.id, number: s.number, unit: s.unit, day: s.stored.Start.Day, job: j.Job,
		problem: problemName(name, s, j), name: name, kind: kind, fact: said,
	}
}

func problemName(name string, s *session, j *job) string { return name + " " + s.key(j) }

func (o *obstacle) key() string { return o.session + "/" + string(o.job) }

// news is the same for the obstacles of an alert that one message covers.
func (o *obstacle) news() string { return o.kind + " " + o.day }

// finder looks for the obstacles of open sessions at one moment.
type finder struct {
	*round
	agentless func(futago.FacilityID) bool
	restores  []futago.Period
	gone      map[futago.FacilityID]time.Time // the next value of absent
	found     []obstacle
}

// obstacles returns all that there are now, those of the oldest session first.
func (r *round) obstacles(ctx context.Context) ([]obstacle, error) {
	heads, err := r.openSessions(ctx)
	if err != nil {
		return nil, err
	}
	f := finder{round: r, agentless: r.Agentless(ctx, r.Env, r.replica.Machine.Index()), gone: map[futago.FacilityID]time.Time{}}
	if f.restores, err = work.Restores.Scan(ctx, r.replica.Records(), record.Range{}); err != nil {
		return nil, err
	}
	for i := range heads {
		s, err := r.session(ctx, heads[i].ID)
		if err == nil && s != nil && s.whole != nil {
			err = f.inSession(ctx, s)
		}
		if err != nil {
			return nil, err
		}
	}
	r.absent = f.gone
	late, err := r.lateJobs(ctx)
	all := slices.Concat(f.found, late)
	slices.SortStableFunc(all, func(a, b obstacle) int { return cmp.Compare(a.number, b.number) })
	return all, err
}

func (f *finder) add(s *session, j *job, kind string, said *futago.Fact, nodes []futago.FacilityID) {
	o := newObstacle(s, j, jobWaiting, kind, said)
	o.stuck, o.nodes = true, nodes
	f.found = append(f.found, o)
}

func (f *finder) inSession(ctx context.Context, s *session) error {
	if ledger.HeldByLoss(&s.whole.SessionJob) { // job-unknown covers it
		return nil
	}
	before := len(f.found)
	for _, j := range s.jobs {
		if j.State != futago.JobRunning {
			continue
		}
		f.inRuns(s, j)
		for _, k := range j.inner {
			if err := f.inConditions(ctx, s, k); err != nil {
				return err
			}
		}
	}
	restored := slices.ContainsFunc(f.restores, func(p futago.Period) bool { return !s.stored.Start.StartedAt.After(p.From) })
	said := slices.ContainsFunc(f.found[before:], func(o obstacle) bool { return o.stuck })
	if s.whole.Held && restored && !said {
		f.add(s, s.whole, "restored", jobfact.Restored.New(s.title(s.whole), s.id), nil)
	}
	return nil
}

// inRuns finds approvals, unknown outcomes and lost hosts.
func (f *finder) inRuns(s *session, j *job) {
	var unknown, lost, unreached []futago.FacilityID
	var cause, lostRun string
	file, unchecked := s.stored.Start.Work.File, false
	for i := range j.runs {
		run := &j.runs[i]
		switch {
		case run.State != futago.JobRunning:
		case j.def.Approval != nil:
			asks := jobfact.Because.New(jobfact.AwaitsApproval.New(s.title(j)), fact.Output(run.Detail))
			f.found = append(f.found, newObstacle(s, j, jobWaiting, "approval", fact.All(asks, jobfact.Answer.New(s.id, j.Job))))
		case run.Node == "":
		case run.End == futago.RunIndeterminate:
			unknown = append(unknown, run.Node)
			cause = cmp.Or(cause, run.Detail)
		case f.isLost(s, j, run):
			lost = append(lost, run.Node)
			lostRun = cmp.Or(lostRun, run.Run)
		case f.isUnreached(j, run, run.Node):
			unreached = append(unreached, run.Node)
		case file != nil && f.isUnreached(j, run, file.Node):
			unchecked = true
		}
	}
	if unknown != nil {
		said := jobfact.Because.New(jobfact.AwaitsDecision.New(s.title(j), work.Names(unknown)), j.detail(cause))
		f.add(s, j, "unknown", fact.All(said, jobfact.Decide.New(s.id, j.Job)), unknown)
	}
	if lost != nil {
		f.add(s, j, kindLost, jobfact.HostLost.New(s.title(j), work.Names(lost), lostRun), lost)
	}
	if unreached != nil {
		f.add(s, j, "unreached", jobfact.HostAwaited.New(s.title(j), work.Names(unreached), s.id, j.Job), unreached)
	} else if unchecked {
		f.add(s, j, "unreached", jobfact.Because.New(s.title(j), workfact.FileUnchecked.New(file.Work, file.Node)), []futago.FacilityID{file.Node})
	}
}

// isUnreached reports whether a run has waited for a node's absent agent for longer than the default
// start_within. A shorter wait ends in a failure, so a second alert for it would page twice.
func (f *finder) isUnreached(j *job, run *futago.SessionRun, node futago.FacilityID) bool {
	open, found := f.replica.Machine.OpenRun(run.Run)
	if !found || open.State != futago.RunStateOrdered || f.Connected == nil {
		return false
	}
	limit := futago.DefaultJobStart.D() + lostGrace
	overdue := j.def.StartWithin.D() > limit && f.Env.Now().Sub(cmp.Or(run.OrderedAt, j.StartedAt)) > limit
	return overdue && !f.Connected(node) && !f.agentless(node)
}

// isLost reports whether a run has begun on a node whose agent has been gone for lostGrace, or was under an earlier leader.
func (f *finder) isLost(s *session, j *job, run *futago.SessionRun) bool {
	open, found := f.replica.Machine.OpenRun(run.Run)
	begun := found && open.State == futago.RunStateGranted
	p := f.Agents.Presence(run.Node)
	if begun && p.Connected && p.Doubt == "" && time.Since(p.Polled) >= quietAgent {
		f.Agents.Prod(run.Node)
	}
	if !begun || f.Connected == nil || f.Connected(run.Node) || f.agentless(run.Node) {
		return false
	}
	f.gone[run.Node] = cmp.Or(f.absent[run.Node], time.Now())
	b := f.blockages.docs[problemName(jobWaiting, s, j)]
	known := slices.Contains(b.Nodes, run.Node) && slices.Contains(b.Told, kindLost+" "+s.stored.Start.Day)
	return known || time.Since(f.gone[run.Node]) >= lostGrace
}

// inConditions finds a job that still waits for another unit when its own is due again.
func (f *finder) inConditions(ctx context.Context, s *session, j *job) error {
	if j.State != futago.JobWaiting || j.Held {
		return nil
	}
	unit := j.awaitedUnit()
	if unit == "" {
		return nil
	}
	next, err := f.nextDue(ctx, s)
	if err == nil && !f.Env.Now().Before(next) {
		f.add(s, j, "unit", jobfact.AwaitsUnit.New(s.title(j), s.stored.Start.Day, unit), nil)
	}
	return err
}

// awaitedUnit returns a unit for which a condition still waits, or "".
func (j *job) awaitedUnit() (unit futago.JobID) {
	links := 0
	j.def.When.Each(func(c *futago.JobCondition) {
		if c.Unit == "" {
			return
		}
		if !slices.Contains(j.Met, links) && c.Values != batch.NoValue {
			unit = cmp.Or(unit, c.Unit)
		}
		links++
	})
	return unit
}

// nextDue returns when the schedule of a session, or of the one around it, is due again.
func (r *round) nextDue(ctx context.Context, s *session) (time.Time, error) {
	top, err := r.outermost(ctx, s)
	if err != nil {
		return time.Time{}, err
	}
	start := &top.stored.Start
	next := start.StartedAt.Add(longestWait)
	list, err := r.jobs.triggers.Get(ctx, r.replica)
	for _, t := range list {
		isOwn := t.Name == start.Trigger.Values["name"] || (start.Trigger.Kind != "schedule" && t.skipsFor(start.Unit.ID))
		if isOwn && t.Schedule != nil && t.compiled != nil {
			next = cmp.Or(t.compiled.After(start.StartedAt), next)
		}
	}
	return next, err
}
