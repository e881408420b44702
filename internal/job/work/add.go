package work

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// Add enters the results of a session, if they count. Adding a session again changes nothing.
//
// Among the record's own sessions, a job's latest result stands. A session of other work can
// only settle what was left before its job began, or supersede it: see [credit] and [Record.doneBy].
func (r *Record) Add(s *batch.Session) {
	if !r.Counts(s) {
		return
	}
	a := newAttempt(s)
	switch {
	case s.Start.Work.ID == r.ID:
		r.addOwn(a)
	case r.doneBy(&s.Start):
		r.addOther(a)
	default:
		r.supersede(s)
	}
	if whole(&s.Start) == r.Unit && s.Start.Unit.Revision > r.Revision {
		isOwn := s.Start.Work.ID == r.ID
		r.drop(func(j *JobRecord) bool {
			if j.inDoubt() {
				return isOwn && a.byID[j.Job] == nil
			}
			return j.Session != "" && a.byID[j.Job] == nil
		}, s.Start.StartedAt)
	}
	r.settle()
}

// addOwn enters one of the record's own sessions.
func (r *Record) addOwn(a *attempt) {
	r.noteSession(a)
	byID := r.index()
	var added []JobRecord
	for _, j := range a.jobs {
		old := byID[j.Job]
		seen, says := a.observeAny(j, old)
		inDoubt := says && a.doubts(j, &seen)
		switch {
		case inDoubt && seen.Net: // it was only stopped
		case inDoubt && old == nil:
			added = append(added, a.inDoubt(j, seen, nil))
		case inDoubt:
			a.addDoubt(j, old, seen)
		case old == nil && (says || !seen.Net):
			seen.Nodes = a.mergeNodes(j, &seen, nil, true)
			added = append(added, seen)
			r.noteFailure(&seen)
		case old != nil && says:
			a.replace(j, old, seen)
			r.noteFailure(old)
		}
	}
	r.Jobs = append(r.Jobs, added...)
	if a.Number == r.LatestNumber {
		r.noteFound(a)
		r.noteRanAfter(a)
	}
}

func (a *attempt) observeAny(j *job, old *JobRecord) (seen JobRecord, says bool) {
	if j.def.Jobs == nil {
		seen, says = a.observe(j)
		if j.kept() { // this is for a record that is rebuilt after its first sessions have expired
			seen.Result, seen.Output = a.resultOfRun(&j.runs[0]), j.runs[0].Output
		}
		return seen, says
	}
	seen, failed := a.observeNet(j)
	return seen, failed || (old != nil && j.hadTurn() && j.Reason != futago.JobSkipped)
}

// noteSession notes one of the record's own sessions.
func (r *Record) noteSession(a *attempt) {
	s := &a.Start
	if r.First == "" {
		r.First, r.Number = s.ID, a.Number
	}
	if a.Number >= r.LatestNumber {
		r.Latest, r.LatestNumber = s.ID, a.Number
		r.noteCorrections(s)
	}
	if r.Part != "" && batch.Find(batch.Find(&s.Unit.Job, r.Part), whole(s)) == nil {
		r.Part = "" // its sessions cover more than one part
	}
	if s.ID != r.First || s.Work.MakeUp { // --skip is for one session
		return
	}
	r.Held, r.Skips = nil, nil
	for _, j := range a.jobs {
		switch {
		case j.outer == nil:
		case j.def.Skip && j.skipper() != nil:
			r.Skips = append(r.Skips, j.Job)
		case j.def.Hold && j.WasHeld:
			r.Held = append(r.Held, j.Job)
		}
	}
}

// noteCorrections takes over the inputs that a retry has corrected, so that the next one uses them too.
func (r *Record) noteCorrections(s *futago.JobSession) {
	for _, v := range s.Unit.Variables {
		value, given := s.Given[v.Name]
		if !given || !IsInput(&v) || value == r.Given[v.Name] {
			continue
		}
		r.Given, r.Inputs = with(r.Given, v.Name, value), maps.Clone(r.Inputs)
		delete(r.Inputs, v.Name)
		if input, isInput := Inputs(s)[v.Name]; isInput {
			r.Inputs = with(r.Inputs, v.Name, input)
		}
	}
}

// IsInput reports whether a variable is given at the start of a session, and is no secret.
func IsInput(v *futago.JobVariable) bool {
	return v.Ask != "" && v.Job == "" && v.Type != futago.JobTypeSecret
}

// Correct replaces an input for one request.
func (r *Record) Correct(name, value string) { r.Given = with(r.Given, name, value) }

// with returns a copy of some values that has one more.
func with(values map[string]string, name, value string) map[string]string {
	next := map[string]string{name: value}
	for other, value := range values {
		if other != name {
			next[other] = value
		}
	}
	return next
}

// noteFailure ends a waiver that precedes a failure.
func (r *Record) noteFailure(j *JobRecord) {
	if r.Waiver != nil && j.failedAfter(r.Waiver.At) {
		r.Waiver = nil
	}
}

func (j *JobRecord) failedAfter(t time.Time) bool { return j.Failed() && !j.Pending && j.At.After(t) }

// replace enters a result of one of the record's own sessions.
func (a *attempt) replace(j *job, old *JobRecord, seen JobRecord) {
	another := old.Session != seen.Session
	if another && seen.At.After(old.At) && !a.Start.Work.Continues {
		old.Nested = "" // the session repeats everything, so what the job started earlier does not count
	}
	endsWithNested := j.def.Start != nil && seen.State == Done && seen.At.Equal(old.At) // see Follow
	switch {
	case another && !seen.At.After(old.At) && !endsWithNested:
	case another && old.State == Done && old.Status == futago.JobNormal && (seen.State == Waived || seen.State == Unneeded):
	case seen.State == Unneeded && old.State == Waived && old.Why == NotNeeded:
	case seen.State == Unneeded && old.Failed() && !seen.Net:
		*old = JobRecord{Job: seen.Job, At: seen.At, State: Waived, Why: NotNeeded, Session: seen.Session}
	case seen.Pending && (old.State == Owed || old.State == Unknown): // its failure stands until it ends
		old.State, old.Pending, old.Session, old.Lost = seen.State, true, seen.Session, false
		old.begun = seen.begun
		if another {
			old.At = seen.At
		}
	default:
		seen.Nodes = a.mergeNodes(j, &seen, old.Nodes, true)
		if seen.State != Waived && j.def.Start != nil {
			seen.Nested = cmp.Or(seen.Nested, old.Nested)
		}
		*old = seen
	}
}

// improve enters a result of other work with the same inputs, if the job's turn had come in the record.
func (a *attempt) improve(j *job, old *JobRecord, seen JobRecord, before turn) {
	began := cmp.Or(j.StartedAt, j.EndedAt)
	if !old.left() || old.Pending || old.Nested != "" || !j.ended() || began.Before(old.At) {
		return
	}
	if before.owed || began.Before(before.at) {
		return
	}
	switch {
	case seen.State == Unneeded && seen.Net:
		if j.Status == futago.JobNormal {
			*old = seen
		}
	case seen.State == Unneeded && j.Reason == futago.JobUnmet:
		if old.Failed() {
			seen.State, seen.Why = Waived, NotNeeded
		}
		*old = seen
	case old.Nodes != nil && !j.StartedAt.IsZero() && j.Reason != futago.JobSet && onEachNode(j.def):
		next := *old
		next.Nodes = a.mergeNodes(j, &next, old.Nodes, false)
		if !slices.EqualFunc(next.Nodes, old.Nodes, func(a, b NodeResult) bool { return a.Result == b.Result && slices.Equal(a.Nodes, b.Nodes) }) {
			next.Session, next.At = seen.Session, seen.At
			if next.State == Done || next.Output == nil {
				next.Output = seen.Output
			}
			*old = next
		}
	case seen.State == Done && (old.State != Done || seen.Status == futago.JobNormal):
		*old = seen
	case seen.State == Owed && old.Nodes == nil && old.State == Owed:
		nodes := a.mergeNodes(j, &seen, nil, true)
		if slices.ContainsFunc(nodes, func(n NodeResult) bool { return n.State == Done }) {
			seen.Nodes = nodes
			*old = seen
		}
	}
}

// mergeNodes returns a job's results by node after a session, and makes the job as far as the
// least of them. Unless the session is the record's own, only its successes count.
func (a *attempt) mergeNodes(j *job, seen *JobRecord, before []NodeResult, own bool) []NodeResult {
	if !onEachNode(j.def) || len(j.runs) == 0 || j.kept() || seen.Why == ResultSet || seen.Why == Skipped {
		return nil
	}
	byNode, tried := map[futago.FacilityID]Result{}, map[futago.FacilityID]bool{}
	for _, group := range before {
		for _, node := range group.Nodes {
			byNode[node] = group.Result
		}
	}
	added := 0
	for i := range j.runs {
		node, result := j.runs[i].Node, a.resultOfRun(&j.runs[i])
		tried[node] = true
		if _, known := byNode[node]; !known {
			added++
		}
		better := result.State == Done && byNode[node].left() && (byNode[node].State != Done || !result.left())
		if own || better {
			byNode[node] = result
		}
	}
	complete := j.Reason == futago.JobRan || j.Reason == futago.JobFailed // it has reached all its nodes
	var removed []futago.FacilityID
	for node, result := range byNode {
		if complete && !tried[node] && result.left() {
			removed = append(removed, node)
		}
	}
	for _, node := range removed {
		byNode[node] = Result{State: Waived, Why: NodeRemoved, Session: a.Start.ID}
		if own && added >= len(removed) { // the job has moved
			delete(byNode, node)
		}
	}
	groups := groupNodes(byNode)
	if complete {
		seen.Result = slices.MaxFunc(groups, func(a, b NodeResult) int { return a.severity() - b.severity() }).Result
		seen.Session = a.Start.ID
	}
	if seen.State == Done && seen.Status == futago.JobNormal {
		return nil
	}
	return groups
}

// severity orders results by how much they leave.
func (r Result) severity() int {
	switch {
	case r.State == Unknown:
		return 5
	case r.State == Owed:
		return 3 + rank(r.Status)/2
	case r.left():
		return 2
	case r.State == Waived:
		return 1
	}
	return 0
}

func groupNodes(byNode map[futago.FacilityID]Result) (groups []NodeResult) {
	place := map[Result]int{}
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		result := byNode[node]
		i, known := place[result]
		if !known {
			i = len(groups)
			place[result], groups = i, append(groups, NodeResult{Result: result})
		}
		groups[i].Nodes = append(groups[i].Nodes, node)
	}
	return groups
}

// Follow makes a job that failed with the unit that it started as far as that unit's work.
func (r *Record) Follow(id futago.JobID, nested *Record) {
	j := r.Job(id)
	last := nested.Last()
	at := last.At
	if at.Before(j.At) {
		at = j.At
	}
	j.Why = ""
	waivedWithin := len(nested.Left()) == 0 && slices.ContainsFunc(nested.Jobs, JobRecord.GivenUp)
	switch {
	case nested.Superseded():
		j.Why = Superseded
	case r.Waiver != nil && !nested.Complete(): // the job is owed again if the work is continued after all
	case nested.Waiver != nil, waivedWithin:
		*j = JobRecord{Job: id, State: Waived, Why: NestedWaived, At: at}
		if nested.Waiver != nil {
			j.By = nested.Waiver.By
		}
	case nested.Doubted() && j.Lost:
	case nested.Troubled && nested.Worst() == futago.JobWarning:
		j.State, j.Status, j.Value = Done, futago.JobWarning, 1
	case nested.Troubled:
		j.State, j.Status = Owed, futago.JobAbnormal
	case len(nested.Left()) > 0: // it runs again
	case nested.Complete():
		*j = JobRecord{Job: id, State: Done, Status: futago.JobNormal, Session: last.Session, At: at}
	default:
		*j = JobRecord{Job: id, State: Waived, Why: NestedWaived, Session: last.Session, At: at}
	}
	r.settle()
}
