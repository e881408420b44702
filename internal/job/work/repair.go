package work

import (
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// followers returns the jobs that come after some: those that wait for one or for a net around it,
// or use its output, with all within and after them.
func followers(u *futago.JobUnit, first []futago.JobID) map[futago.JobID]bool {
	outer, waiters := map[futago.JobID]futago.JobID{}, map[futago.JobID][]*futago.Job{}
	batch.First(&u.Job, func(j *futago.Job) bool {
		for _, id := range leavesOfTransfer(j) {
			outer[id] = j.ID
		}
		for i := range j.Jobs {
			outer[j.Jobs[i].ID] = j.ID
		}
		j.When.Each(func(c *futago.JobCondition) {
			if c.Job != "" && c.Unit == "" {
				waiters[c.Job] = append(waiters[c.Job], j)
			}
		})
		for _, v := range foundFor(u, j) {
			waiters[v.Job] = append(waiters[v.Job], j)
		}
		return false
	})
	later, visited := map[futago.JobID]bool{}, map[futago.JobID]bool{}
	for queue := slices.Clone(first); len(queue) > 0; queue = queue[1:] {
		id := queue[0]
		if visited[id] {
			continue
		}
		visited[id] = true
		queue = append(queue, outer[id])
		for _, waiter := range waiters[id] {
			for _, leaf := range Leaves(waiter) {
				later[leaf] = true
				queue = append(queue, leaf)
			}
		}
	}
	return later
}

// Leaves returns what a record lists of a job: itself, or the jobs within a net or transfer. def may be nil.
func Leaves(def *futago.Job) (list []futago.JobID) {
	batch.First(def, func(j *futago.Job) bool {
		steps := leavesOfTransfer(j)
		if steps == nil && j.Jobs == nil {
			steps = []futago.JobID{j.ID}
		}
		list = append(list, steps...)
		return false
	})
	return list
}

// leavesOfTransfer returns the two jobs that a session makes of a transfer, or nil for any other job.
func leavesOfTransfer(j *futago.Job) []futago.JobID {
	if j.Transfer == nil || j.Transfer.Step != "" {
		return nil
	}
	return []futago.JobID{j.ID + "." + futago.JobSend, j.ID + "." + futago.JobReceive}
}

// OweFrom takes a job and all that follow it as not run, for one request.
func (r *Record) OweFrom(u *futago.JobUnit, def *futago.Job) {
	first := Leaves(def)
	later := followers(u, first)
	for i := range r.Jobs {
		j := &r.Jobs[i]
		passedOver := j.State == Unneeded || j.Why == Skipped
		if slices.Contains(first, j.Job) || (later[j.Job] && !passedOver) {
			j.oweAgain()
		}
	}
}

// oweAgain forgets a job's result, but not that it has run: a clean-up has still undone its job.
func (j *JobRecord) oweAgain() {
	*j = JobRecord{Job: j.Job, At: j.At, State: Owed, begun: j.hasRun()}
}

func (j *JobRecord) hasRun() bool { return j.settled() || j.Failed() || j.State == Unknown || j.begun }

// Undo is a clean-up that has run, and the job that it declares to undo.
type Undo struct {
	Cleanup futago.JobID `json:"cleanup"`
	Undoes  futago.JobID `json:"undoes"`
}

// Undone returns the clean-ups that have run, and that follow a job which is still to run.
func (r *Record) Undone(u *futago.JobUnit) (list []Undo) {
	if batch.First(&u.Job, func(j *futago.Job) bool { return j.Undoes != "" }) == nil {
		return nil
	}
	byID := r.index()
	toRun := r.jobsWhere(func(j JobRecord) bool {
		return j.State == Owed && !r.accepted.jobs[j.Job] && !r.accepted.leaves(&j)
	})
	later := followers(u, toRun)
	hasFollowed := func(id futago.JobID) bool {
		j := byID[id]
		return later[id] && j != nil && j.hasRun()
	}
	batch.First(&u.Job, func(j *futago.Job) bool {
		if j.Undoes != "" && slices.ContainsFunc(Leaves(j), hasFollowed) {
			list = append(list, Undo{j.ID, j.Undoes})
		}
		return false
	})
	return list
}

// withRedone returns a copy of the record that owes both jobs of each pair. An unknown outcome stays one.
func (r *Record) withRedone(u *futago.JobUnit, undone []Undo) *Record {
	next := r.Within(func(futago.JobID) bool { return true })
	byID := next.index()
	for _, pair := range undone {
		for _, id := range slices.Concat(Leaves(batch.Find(&u.Job, pair.Undoes)), Leaves(batch.Find(&u.Job, pair.Cleanup))) {
			j := byID[id]
			if j != nil && (j.settled() || (j.State == Owed && j.Failed())) {
				j.oweAgain()
			}
		}
	}
	return next
}

// acceptance is the jobs that an operator counts as done. Its zero value is a retry.
type acceptance struct {
	jobs map[futago.JobID]bool
	by   string
}

// leaves reports whether a job keeps its failure or unknown outcome, because only others are accepted.
func (a acceptance) leaves(j *JobRecord) bool {
	troubled := j.State == Unknown || (j.State == Owed && j.Failed())
	return a.jobs != nil && !a.jobs[j.Job] && troubled
}

// Troubles returns the jobs that have failed, have ended with a warning, or whose outcome is unknown,
// and those whose waived work holds others back.
func (r *Record) Troubles() []futago.JobID {
	return r.jobsWhere(func(j JobRecord) bool { return j.Failed() || j.State == Unknown || r.holdsBack(j) })
}

// Acceptable reports whether a job is left, was given up, or is new to the record.
func (r *Record) Acceptable(id futago.JobID) bool {
	j := r.Job(id)
	return j == nil || j.left() || j.GivenUp()
}

// Accept makes [Record.Continue] count some jobs as done, and run no job that has failed.
func (r *Record) Accept(jobs []futago.JobID, by string) {
	r.accepted = acceptance{map[futago.JobID]bool{}, by}
	for _, id := range jobs {
		r.accepted.jobs[id] = true
	}
}

// untried reports whether a job has not started on these nodes.
func (n NodeResult) untried() bool { return n.State == Owed && n.Status == "" }

// acceptTried accepts a job with at_once on the nodes that it has reached, and runs it on the others.
func (c *continuation) acceptTried(def *futago.Job, j JobRecord) {
	j.State, j.Nodes = Owed, slices.Clone(j.Nodes)
	for i, group := range j.Nodes {
		if group.left() && !group.untried() {
			j.Nodes[i].Result = Result{State: Waived, Why: ResultSet, By: c.accepted.by, Status: futago.JobNormal, Value: NormalValue(def)}
		}
	}
	c.Accepted = append(c.Accepted, def.ID)
	c.owe(def, &j)
}

func (c *continuation) accept(def *futago.Job, j *JobRecord) {
	tried := func(n NodeResult) bool { return !n.untried() }
	if def.AtOnce > 0 && j != nil && slices.ContainsFunc(j.Nodes, NodeResult.untried) && slices.ContainsFunc(j.Nodes, tried) {
		c.acceptTried(def, *j)
		return
	}
	run := futago.SessionRun{
		Job: def.ID, State: futago.JobEnded, End: futago.RunExited, Status: futago.JobNormal, Value: NormalValue(def), Accepted: c.accepted.by,
	}
	if j != nil {
		run.Output = j.Output
	}
	c.Accepted = append(c.Accepted, def.ID)
	c.keep(run)
}

// NormalValue returns an end value that is normal for a job.
func NormalValue(def *futago.Job) int {
	if def.Ends != nil && def.Ends.Normal != "" {
		const highest = 1<<16 - 1
		for value := range highest {
			if def.Ends.Normal.Has(value) {
				return value
			}
		}
	}
	if def.HTTP != nil {
		return 200
	}
	return 0
}
