package jobalerts

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
)

// session is a stored job session as a tree.
type session struct {
	id     string
	number uint64
	unit   futago.JobID
	parent string // the session that started it, if any
	whole  *job   // nil if the session has expired
	jobs   []*job // each before those within it

	stored   *batch.Session
	zone     string   // of the unit
	repairs  uint64   // the alert that started it, if any
	event    uint64   // that led to it, if any
	reported *failure // of the whole, according to that event
}

// job is a job of a session with its definition.
type job struct {
	futago.SessionJob
	def      *futago.Job
	runs     []futago.SessionRun
	inner    []*job
	repeated bool // a net around it repeats
}

// session reads a session. It returns nil if there is none.
func (w *watch) session(ctx context.Context, id string) (*session, error) {
	stored, err := w.ledger().Session(ctx, id)
	if stored == nil || err != nil {
		return nil, err
	}
	byID := map[futago.JobID]*job{}
	for _, j := range stored.Jobs {
		byID[j.Job] = &job{SessionJob: j}
	}
	for _, run := range stored.Runs {
		if j := byID[run.Job]; j != nil {
			j.runs = append(j.runs, run)
		}
	}
	s := &session{id: id, number: stored.Number, unit: stored.Start.Unit.ID, repairs: repairedAlert(stored.Start.Trigger)}
	s.stored, s.zone = stored, stored.Start.Unit.TimeZone
	s.parent, _, _ = strings.Cut(stored.Start.Trigger.Run, "~")
	if top := findJob(&stored.Start.Unit.Job, cmp.Or(stored.Start.Job, s.unit)); top != nil {
		s.whole = s.grow(top, byID, false)
	}
	return s, nil
}

func (s *session) grow(def *futago.Job, byID map[futago.JobID]*job, repeated bool) *job {
	j := cmp.Or(byID[def.ID], &job{})
	j.Job, j.def, j.repeated = def.ID, def, repeated
	s.jobs = append(s.jobs, j)
	for i := range def.Jobs {
		j.inner = append(j.inner, s.grow(&def.Jobs[i], byID, repeated || def.Repeat != nil))
	}
	return j
}

func findJob(j *futago.Job, id futago.JobID) *futago.Job {
	if j.ID == id || j.Transfer != nil && (id == j.ID+"."+futago.JobSend || id == j.ID+"."+futago.JobReceive) {
		return j
	}
	for i := range j.Jobs {
		if found := findJob(&j.Jobs[i], id); found != nil {
			return found
		}
	}
	return nil
}

func (s *session) over() bool { return s.whole.State == futago.JobEnded }

// lost reports whether a lost part of the history may have continued the session.
func (s *session) lost() bool { return s.whole != nil && !s.whole.Lost.IsZero() }

// onlyStopped reports whether a job of such a session was ended without a result of its own.
func (s *session) onlyStopped(j *job) bool {
	return s.lost() && j.EndedAt.After(s.whole.Lost) && !work.OwnEnd(&j.SessionJob, j.def, s.whole.Lost)
}

func (s *session) notifies() bool {
	return slices.ContainsFunc(s.jobs, func(j *job) bool { return len(j.def.Notify) > 0 })
}

func (s *session) job(id futago.JobID) *job {
	if i := slices.IndexFunc(s.jobs, func(j *job) bool { return j.Job == id }); i >= 0 {
		return s.jobs[i]
	}
	return nil
}

func (s *session) title(j *job) *futago.Fact { return titleOf(s.unit, j.Job) }

func titleOf(unit, job futago.JobID) *futago.Fact {
	if job == unit {
		return jobfact.Unit.New(unit)
	}
	return jobfact.OfUnit.New(job, unit)
}

// kept reports whether the session took the job's result from an earlier one, and did not run it.
func (j *job) kept() bool { return len(j.runs) == 1 && j.runs[0].From != "" && j.runs[0].Node == "" }

func failed(s futago.JobStatus) bool { return s == futago.JobWarning || s == futago.JobAbnormal }

// endedNormally reports whether a job had its turn and ended normally, or an operator ended it so.
func (j *job) endedNormally() bool {
	return j.State == futago.JobEnded && j.Status == futago.JobNormal && (j.Reason == futago.JobRan || j.Reason == futago.JobSet)
}

// succeeded reports whether a job ran and ended normally. A net must contain such a job.
func (j *job) succeeded() bool {
	unknown := func(r futago.SessionRun) bool {
		return r.End == futago.RunIndeterminate && r.Status == futago.JobNormal
	}
	return j.endedNormally() && j.Reason == futago.JobRan && !slices.ContainsFunc(j.runs, unknown) && (len(j.inner) == 0 || slices.ContainsFunc(j.inner, (*job).succeeded))
}

// overruled reports whether an operator ended the job as normal.
func (j *job) overruled() bool { return j.Reason == futago.JobSet && j.endedNormally() }

// causes returns the innermost jobs that have failed. A net is among them only if it ended
// worse than they did, and a job that never had its turn only if it is the whole session.
func (s *session) causes(j *job) (list []*job) {
	worst := 0
	for _, k := range j.inner {
		list = append(list, s.causes(k)...)
	}
	for _, k := range list {
		worst = max(worst, jobPriority[k.Status].Rank())
	}
	passedOver := j != s.whole && (j.Reason == futago.JobUnmet || j.Reason == futago.JobSkipped)
	if j.State == futago.JobEnded && !passedOver && !s.onlyStopped(j) && jobPriority[j.Status].Rank() > worst {
		list = append(list, j)
	}
	return list
}

// failedRuns returns the runs of a job that have failed, the worst first.
func (j *job) failedRuns() []futago.SessionRun {
	runs := slices.DeleteFunc(slices.Clone(j.runs), func(r futago.SessionRun) bool { return !failed(r.Status) })
	slices.SortStableFunc(runs, func(a, b futago.SessionRun) int { return jobPriority[b.Status].Rank() - jobPriority[a.Status].Rank() })
	return runs
}

// stoppedRuns returns the runs on nodes of a stopped job, or of those within it. The last to end,
// which are those that the stop interrupted, come first.
func (j *job) stoppedRuns() (runs []futago.SessionRun) {
	if j.Reason != futago.JobStopped {
		return nil
	}
	for _, r := range j.runs {
		if r.Node != "" && r.State == futago.JobEnded && r.End != futago.RunNotStarted {
			runs = append(runs, r)
		}
	}
	for _, k := range j.inner {
		runs = append(runs, k.stoppedRuns()...)
	}
	slices.SortStableFunc(runs, func(a, b futago.SessionRun) int { return b.EndedAt.Compare(a.EndedAt) })
	return runs
}

// stopFact calls a job stopped only if each run that the stop interrupted is known to have ended.
func (j *job) stopFact() *fact.Kind {
	if slices.ContainsFunc(j.stoppedRuns(), func(r futago.SessionRun) bool { return r.End == futago.RunIndeterminate }) {
		return jobfact.InDoubt
	}
	return jobfact.Stopped
}

// maxNamed is how many jobs, and how many nodes of each, a message names.
const maxNamed = 3

// describe says where and how a job failed.
func (s *session) describe(j *job) *futago.Fact {
	if j.denied() {
		return jobfact.Denied.New(s.title(j), jobfact.Detail(j.runs[0].Detail))
	}
	how, runs := jobfact.Failed, j.failedRuns()
	switch {
	case j.Reason == futago.JobStopped:
		how = j.stopFact()
	case j.Status == futago.JobWarning:
		how = jobfact.Warned
	}
	end := how.New(s.title(j))
	var parts []*futago.Fact
	if j.Reason == futago.JobStopped || j.Reason == futago.JobSet || len(runs) == 0 {
		seen := map[futago.FacilityID]bool{}
		for _, r := range j.stoppedRuns() {
			switch {
			case seen[r.Node]:
			case r.End == futago.RunIndeterminate: // the stop may not have reached it
				doubt := jobfact.RunEnded.New("", j.detail(cmp.Or(r.Detail, string(r.End))))
				parts = append(parts, jobfact.InRuns.New(fact.Output(string(r.Node)), doubt))
			default:
				parts = append(parts, fact.Output(string(r.Node)))
			}
			seen[r.Node] = true
		}
		said := jobfact.WithValue.New(end, j.Value, jobfact.Detail(j.Detail), few(parts))
		left := j.owedNodes()
		if len(left) != len(seen) || slices.ContainsFunc(left, func(n futago.FacilityID) bool { return !seen[n] }) {
			return withOwedNodes(said, left)
		}
		return said
	}
	for i := range runs {
		parts = append(parts, j.describeRun(&runs[i]))
	}
	return jobfact.InRuns.New(end, few(parts))
}

func (j *job) describeRun(r *futago.SessionRun) *futago.Fact {
	switch {
	case r.Child != "":
		return jobfact.RunNested.New(r.Node, r.Child, j.def.Start.Unit)
	case r.End != futago.RunExited || r.Node == "":
		return jobfact.RunEnded.New(r.Node, j.detail(cmp.Or(r.Detail, string(r.End))))
	case j.def.Run != nil && r.Detail == "":
		return jobfact.RunExited.New(r.Node, r.Value)
	case j.def.Run != nil && r.Value != -1:
		cause := jobfact.RunEnded.New("", j.detail(r.Detail))
		return jobfact.InRuns.New(jobfact.RunExited.New(r.Node, r.Value), cause)
	}
	return jobfact.RunValue.New(r.Node, r.Value, j.detail(r.Detail))
}

// detail returns the detail of one of the job's runs. That of a monitor may be a plugin's output.
func (j *job) detail(text string) *futago.Fact {
	if j.def.Monitor != nil {
		return fact.Output(text)
	}
	return jobfact.Detail(text)
}

// few returns the first parts, and a count of the rest.
func few(parts []*futago.Fact) []*futago.Fact {
	if len(parts) <= maxNamed {
		return parts
	}
	return append(parts[:maxNamed:maxNamed], jobfact.More.New(len(parts)-maxNamed))
}

func withOwedNodes(said *futago.Fact, nodes []futago.FacilityID) *futago.Fact {
	if len(nodes) == 0 {
		return said
	}
	return fact.All(said, workfact.OnNodes.New(work.Names(nodes)))
}

func (j *job) denied() bool {
	return j.def.Approval != nil && j.Reason == futago.JobRan && len(j.runs) == 1 && j.runs[0].Value == 1
}

// owedNodes returns the nodes on which a job, or one within it, has not ended normal.
func (j *job) owedNodes() (nodes []futago.FacilityID) {
	for _, run := range j.runs {
		if run.Node != "" && j.Status != futago.JobNormal && (run.Status != futago.JobNormal || run.Interrupted) {
			nodes = append(nodes, run.Node)
		}
	}
	for _, k := range j.inner {
		nodes = append(nodes, k.owedNodes()...)
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}
