package work

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/run/found"
)

// Plan is what a session that continues a piece of work does.
type Plan struct {
	Runs []futago.JobID `json:"runs,omitempty" doc:"The jobs that are owed. Some may be left out by their conditions."`
	Kept []futago.JobID `json:"kept,omitempty" doc:"The jobs that do not run again."`
	// Unknown are the jobs that may or may not have run. Nothing continues while there are any.
	Unknown []futago.JobID `json:"unknown,omitempty"`

	Accepted []futago.JobID `json:"accepted,omitempty" doc:"The jobs that now count as done."`
	Left     []futago.JobID `json:"left,omitempty" doc:"The other failed jobs, which accept does not run."`
	Undone   []Undo         `json:"undone,omitempty" doc:"The clean-ups that run again, each with the job that it has undone."`
	// GivenUp are the jobs whose nested work was waived. They count as failed.
	GivenUp []futago.JobID `json:"-"`
}

// Members returns the nodes of a node or scope.
type Members func(futago.FacilityID) []*futago.Node

// within returns the members that a session with this cause reaches.
func (all Members) within(cause futago.JobTrigger) Members {
	if len(cause.Nodes) == 0 {
		return all
	}
	return func(target futago.FacilityID) []*futago.Node {
		return slices.DeleteFunc(slices.Clone(all(target)), func(n *futago.Node) bool { return n.ID != target && !cause.Reaches(n.ID) })
	}
}

// Continue makes a prepared session an attempt at the record that runs only what is owed. The
// session begins with the results and values of the other jobs.
func (r *Record) Continue(s *futago.JobSession, members Members) Plan {
	members = members.within(s.Trigger)
	r.Repeat(s)
	s.Work.Continues = true
	undone := r.Undone(&s.Unit)
	redone := r.withRedone(&s.Unit, undone)
	c := continuation{Undone: undone, session: s, byID: redone.index(), accepted: r.accepted, members: members}
	top := batch.Find(&s.Unit.Job, s.Job)
	c.add(top)
	c.dropBlocked(top)
	return c.Plan
}

// Repeat makes a prepared session an attempt at the record that runs every job. One for a part
// of the unit is given the values that the jobs outside it have found.
func (r *Record) Repeat(s *futago.JobSession) {
	s.Work = &futago.JobWork{
		ID: r.ID, Parent: r.Parent, Arrived: r.Arrived,
		Uses: s.Work.Uses, LogNames: s.Work.LogNames, MakeUp: s.Work.MakeUp, ByHand: s.Work.ByHand,
	}
	top, given := batch.Find(&s.Unit.Job, s.Job), map[string]string{}
	for _, v := range s.Unit.Variables {
		source := r.Job(v.Job)
		if source == nil || source.State != Done || batch.Find(top, v.Job) != nil {
			continue
		}
		if _, replaced := s.Given[v.Name]; !replaced {
			maps.Copy(given, found.Of(source.Output, v.Name))
		}
	}
	if len(given) > 0 {
		maps.Copy(given, s.Given)
		s.Given = given
	}
}

type continuation struct {
	Plan
	session  *futago.JobSession
	byID     map[futago.JobID]*JobRecord
	accepted acceptance
	members  Members
}

// add plans a job, and all within it.
func (c *continuation) add(def *futago.Job) {
	j := c.byID[def.ID]
	switch {
	case def.Jobs != nil && !def.Skip:
		runs, kept := len(c.Runs), len(c.session.Kept)
		for i := range def.Jobs {
			c.add(&def.Jobs[i])
		}
		if len(c.Runs) == runs && len(c.session.Kept) > kept {
			c.keep(futago.SessionRun{Job: def.ID}) // so that it does not repeat
		}
	case def.Jobs != nil:
		for i := range def.Jobs { // a skipped job still gives the values that it found earlier
			inner := def.Jobs[i]
			inner.Skip = true
			c.add(&inner)
		}
	case c.accepted.jobs[def.ID]:
		c.accept(def, j)
	case j != nil && c.accepted.leaves(j):
		c.Left = append(c.Left, def.ID)
		c.keepFailed(j)
	case j != nil && j.GivenUp():
		c.GivenUp = append(c.GivenUp, def.ID)
		c.keepFailed(j)
	case j != nil && c.stands(def, j):
		c.Kept = append(c.Kept, def.ID)
		c.keep(keptRun(def.ID, "", j.Result, j.Output))
	case def.Skip:
	case j != nil && j.State == Waived && j.Why == Skipped:
		def.Skip = true
	case j != nil && j.State == Unknown:
		c.Unknown = append(c.Unknown, def.ID)
	default:
		c.owe(def, j)
	}
}

// stands reports whether a job's result is kept.
func (c *continuation) stands(def *futago.Job, j *JobRecord) bool {
	switch {
	case def.Approval != nil && def.Approval.Binding: // it is for one session
		return false
	case def.Transfer != nil && def.Transfer.Step == futago.JobSend: // the staged files are gone
		receive := c.byID[futago.JobID(strings.TrimSuffix(string(def.ID), futago.JobSend)+futago.JobReceive)]
		return receive != nil && receive.settled()
	}
	return j.settled()
}

// settled reports whether a result is final, so that no repair runs the job unasked.
func (r Result) settled() bool {
	return r.State == Done || (r.State == Waived && slices.Contains([]Why{ResultSet, Assumed, NodeRemoved, NestedWaived}, r.Why))
}

func (c *continuation) owe(def *futago.Job, j *JobRecord) {
	if j == nil || (j.State == Owed && (!behindWarning(j, c.byID) || c.accepted.jobs[j.Blocker])) {
		c.Runs = append(c.Runs, def.ID)
	}
	if def.Start != nil && j != nil && j.Nested != "" { // its session continues the nested work
		c.keep(futago.SessionRun{Job: def.ID, State: futago.JobWaiting, Resume: true})
	}
	sends := def.Transfer != nil && def.Transfer.Step == futago.JobSend
	isKept := func(n NodeResult) bool { return n.State == Done || n.Why == ResultSet }
	if j == nil || sends || !onEachNode(def) || !slices.ContainsFunc(j.Nodes, isKept) {
		return
	}
	// The job is done on some nodes, so the session begins with a run for each node.
	listed, output := map[futago.FacilityID]bool{}, j.Output
	var owed []*futago.Node
	for _, group := range j.Nodes {
		for _, node := range group.Nodes {
			listed[node] = group.settled() && group.Why != NodeRemoved
			switch run := keptRun(def.ID, node, group.Result, output); {
			case !listed[node]:
				owed = append(owed, c.members(node)...)
			case group.Why == ResultSet:
				run.From, run.Output, run.Accepted, run.Detail = "", nil, group.By, "accepted "+group.By
				c.keep(run)
			default:
				c.keep(run)
				output = nil
			}
		}
	}
	if !strings.Contains(def.On, "{{") {
		owed = c.members(futago.FacilityID(def.On))
	}
	for _, node := range owed {
		if !listed[node.ID] && !node.Unmanaged {
			c.keep(futago.SessionRun{Job: def.ID, Node: node.ID, State: futago.JobWaiting, Priority: node.JobPriority})
		}
	}
}

func (c *continuation) keep(r futago.SessionRun) { c.session.Kept = append(c.session.Kept, r) }

func (c *continuation) keepFailed(j *JobRecord) {
	c.keep(keptRun(j.Job, "", Result{Status: futago.JobAbnormal, Value: cmp.Or(j.Value, -1), Session: j.Session}, nil))
}

func keptRun(job futago.JobID, node futago.FacilityID, from Result, output map[string]string) futago.SessionRun {
	return futago.SessionRun{
		Job: job, Node: node, State: futago.JobEnded, End: futago.RunExited,
		Status: cmp.Or(from.Status, futago.JobNormal), Value: from.Value, Output: output, From: cmp.Or(from.Session, "-"),
	}
}

// Mark gives a session the skips and holds that the plan gave the record's first one, and returns
// them. After an edit of the unit, a skip may have been its own setting, so the job is held instead.
func (r *Record) Mark(s *futago.JobSession) (skipped, held []futago.JobID) {
	top := batch.Find(&s.Unit.Job, s.Job)
	for _, id := range slices.Concat(r.Skips, r.Held) {
		j, state := batch.Find(top, id), r.Job(id)
		switch {
		case j == nil || j == top || j.Skip || j.Hold || (state != nil && state.State == Done):
		case slices.Contains(r.Skips, id) && r.Revision == s.Unit.Revision:
			j.Skip, skipped = true, append(skipped, id)
		default:
			j.Hold, held = true, append(held, id)
		}
	}
	return skipped, held
}

// Overtaken returns a job that one of the record's sessions has left, and that another session
// has done since, wholly or on some nodes. Going on in that session would repeat it.
func (r *Record) Overtaken(s *batch.Session) (_ futago.JobID, by string) {
	a := newAttempt(s)
	for i := range r.Jobs {
		recorded := &r.Jobs[i]
		j := a.byID[recorded.Job]
		if j == nil || recorded.Net || !j.mayRun() {
			continue
		}
		if recorded.settled() && recorded.Session != s.Start.ID {
			return j.Job, recorded.Session
		}
		good := map[futago.FacilityID]bool{}
		for n := range j.runs {
			good[j.runs[n].Node] = a.resultOfRun(&j.runs[n]).State == Done
		}
		for _, group := range recorded.Nodes {
			if group.State == Done && slices.ContainsFunc(group.Nodes, func(node futago.FacilityID) bool { return !good[node] }) {
				return j.Job, group.Session
			}
		}
	}
	return "", ""
}

// mayRun reports whether a repair of its session may run a job. That includes a failure which the session has only kept.
func (j *job) mayRun() bool {
	if j.skipper() != nil || !j.ended() {
		return false
	}
	if j.kept() {
		return j.runs[0].Status == futago.JobAbnormal
	}
	return j.Reason == futago.JobUnmet || j.Status == futago.JobAbnormal || j.Status == ""
}

// Nested is a job that starts a unit, and the session that it started last, if any.
type Nested struct {
	Job, Unit futago.JobID
	Session   string
}

// NestedLeft returns the jobs that start a unit, and that a repair of a session may run.
func NestedLeft(s *batch.Session) (list []Nested) {
	for _, j := range newAttempt(s).jobs {
		running := j.State == futago.JobRunning && s.Child(j.Job) != ""
		if j.def.Start != nil && (j.mayRun() || running) {
			list = append(list, Nested{j.Job, j.def.Start.Unit, s.Child(j.Job)})
		}
	}
	return list
}

// Progress returns a job that is done, wholly or on some nodes, and the session that did it.
func (r *Record) Progress() (_ futago.JobID, by string) {
	for _, j := range r.Jobs {
		for _, result := range append([]NodeResult{{Result: j.Result}}, j.Nodes...) {
			if result.State == Done && !j.Net {
				return j.Job, result.Session
			}
		}
	}
	return "", ""
}

// Covers reports whether a session has every job that is owed, and whether resuming it also gives each a turn.
func (r *Record) Covers(s *batch.Session) (has, resumes bool) {
	a := newAttempt(s)
	handles := func(k *job) bool {
		return k.outer != nil && k.inner != nil && k.Reason == futago.JobRan && k.Status != futago.JobAbnormal
	}
	resumes = true
	for _, owed := range r.Runnable() {
		j := a.byID[owed.Job]
		if j == nil || j.skipper() != nil {
			return false, false
		}
		getsTurn := !j.ended() || (j.mayRun() && !j.kept()) // a kept failure lacks its results by node
		resumes = resumes && j.around(handles) == nil && getsTurn
	}
	return true, resumes
}

// OweUnknown takes the jobs of unknown outcome as not run.
func (r *Record) OweUnknown() {
	r.owesUnknown = true
	for i := range r.Jobs {
		if r.Jobs[i].State == Unknown {
			r.Jobs[i].State = Owed
		}
	}
}

// Renamed returns the jobs of a plan that the record lacks, and the done jobs that the session's
// unit lacks. If there are both, they may be the same under new names.
func (r *Record) Renamed(s *futago.JobSession, plan Plan) (added, gone []futago.JobID) {
	byID := r.index()
	for _, id := range plan.Runs {
		if byID[id] == nil && !r.owesUnknown {
			added = append(added, id)
		}
	}
	for i := 0; added != nil && i < len(r.Jobs); i++ {
		j := &r.Jobs[i]
		mayHaveRun := j.State == Done || j.State == Unknown || slices.ContainsFunc(j.Nodes, func(n NodeResult) bool { return n.State == Done })
		if mayHaveRun && !j.Net && batch.Find(&s.Unit.Job, j.Job) == nil {
			gone = append(gone, j.Job)
		}
	}
	return added, gone
}
