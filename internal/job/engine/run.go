package engine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// spread lays down where a job runs: one run for each node, or a single one without a node.
func (s *session) spread(i int) {
	j := &s.jobs[i]
	if !j.def.OnNodes() {
		j.runs = []run{{SessionRun: futago.SessionRun{Session: s.ID, Job: j.def.ID, State: futago.JobWaiting}}}
		s.changedRun(i, 0)
		return
	}
	if j.Listing = s.afford(i, 1, 1) == 0; j.Listing {
		return
	}
	on, err := s.expand(i, nil, j.def.On)
	if err != nil {
		j.Detail = err.Error()
		return
	}
	nodes := s.e.world.Nodes(futago.FacilityID(on))
	isScope := len(nodes) != 1 || nodes[0].ID != futago.FacilityID(on)
	if isScope && len(s.Trigger.Nodes) > 0 {
		nodes = slices.DeleteFunc(slices.Clone(nodes), func(n *futago.Node) bool { return !s.Trigger.Reaches(n.ID) })
	}
	next, err := s.unlisted(i, nodes)
	if err != nil {
		j.Detail = err.Error()
		return
	}
	listed := len(j.runs)
	for _, n := range next {
		if !n.Unmanaged {
			j.runs = append(j.runs, run{SessionRun: futago.SessionRun{
				Session: s.ID, Job: j.def.ID, Node: n.ID, State: futago.JobWaiting, Priority: n.JobPriority,
			}})
		}
	}
	if t := j.def.Transfer; t != nil && t.Step == futago.JobSend && len(j.runs) > 1 {
		j.Detail = fmt.Sprintf("%q has %d nodes, and files come from one", on, len(j.runs))
		j.runs = nil
		return
	}
	slices.SortFunc(j.runs[listed:], byNode)
	for n := listed; n < len(j.runs); n++ {
		s.changedRun(i, n)
	}
	switch {
	case j.Listing, listed > 0:
	case len(nodes) == 0:
		j.Detail = fmt.Sprintf("there is no node %q, or none in that scope", on)
	case len(j.runs) == 0:
		j.Detail = fmt.Sprintf("no node of %q is managed", on)
	}
}

// next returns the runs that are to be ordered now.
func (s *session) next(i int) (next []int) {
	j := &s.jobs[i]
	if j.Stopping {
		return nil
	}
	if oneByOne(j.def) {
		return s.turn(i)
	}
	if rolls(j.def) {
		return nextRolling(j)
	}
	for n := range j.runs {
		if j.runs[n].State == futago.JobWaiting {
			next = append(next, n)
		}
	}
	return next
}

// oneByOne reports whether a job runs on one node after the other, if on several at all.
func oneByOne(def *futago.Job) bool {
	return def.Nodes == futago.JobOnFailover || def.Nodes == futago.JobOnAny
}

// turn takes the run out of the job's turns that is to be ordered now, if any: the first,
// or for any node the first with a free slot, when there is one. There may be thousands, and
// none of them may come to an order, so that a step takes no look at all.
func (s *session) turn(i int) []int {
	j := &s.jobs[i]
	if j.busy > 0 {
		return nil
	}
	if j.turns == nil {
		j.turns = turns(j)
	}
	if len(j.turns) == 0 {
		return nil
	}
	at := 0
	if j.def.Nodes == futago.JobOnAny {
		at = max(0, slices.IndexFunc(j.turns, func(n int) bool {
			room := nodeRoom(j.runs[n].Node)
			return s.e.rooms.free(room, s.e.limit(room))
		}))
	}
	n := j.turns[at]
	j.turns = slices.Delete(j.turns, at, at+1)
	return []int{n}
}

// turns returns the runs that were not tried, by their priority; none when one was good
// enough. It is not nil.
func turns(j *job) []int {
	list := []int{}
	for n := range j.runs {
		switch r := &j.runs[n]; {
		case r.State == futago.JobEnded && settles(j.def.Nodes, r):
			return []int{}
		case r.State == futago.JobWaiting:
			list = append(list, n)
		}
	}
	slices.SortStableFunc(list, func(a, b int) int { return cmp.Compare(j.runs[b].Priority, j.runs[a].Priority) })
	return list
}

// settles reports whether no further node is tried after a run.
func settles(mode futago.JobNodes, r *run) bool {
	switch {
	case r.End == futago.RunIndeterminate:
		return true
	case mode == futago.JobOnAny:
		return r.End != futago.RunNotStarted
	default:
		return r.Status == futago.JobNormal
	}
}

// ask orders runs, or has them stand in line where the node is full.
func (s *session) ask(i int, runs []int) {
	j := &s.jobs[i]
	var now []int
	for _, n := range runs {
		r := &j.runs[n]
		j.busy++
		if r.Node != "" {
			room := nodeRoom(r.Node)
			if !j.Forced && !s.e.rooms.free(room, s.e.limit(room)) {
				r.State, r.QueuedAt = futago.JobQueued, s.e.now
				s.e.rooms.stand(room, s.ticket(i, r.Node))
				s.changedRun(i, n)
				continue
			}
			s.e.rooms.take(room)
		}
		now = append(now, n)
	}
	s.order(i, now)
}

// runOn returns the run of a job on a node, -1 for none.
func (s *session) runOn(i int, node futago.FacilityID) int {
	n, ok := slices.BinarySearchFunc(s.jobs[i].runs, node, func(r run, id futago.FacilityID) int {
		return strings.Compare(string(r.Node), string(id))
	})
	if !ok {
		return -1
	}
	return n
}

// find returns the run with a name, as an [Order] gave it, or a nil session.
func (e *Engine) find(name string) (s *session, i, n int) {
	batch, node, _ := strings.Cut(name, ":")
	id, job, _ := strings.Cut(batch, "~")
	job, _, _ = strings.Cut(job, "~")
	s = e.sessions[id]
	if s == nil {
		return nil, 0, 0
	}
	i, ok := s.index[futago.JobID(job)]
	if !ok {
		return nil, 0, 0
	}
	if n = s.runOn(i, futago.FacilityID(node)); n < 0 || s.jobs[i].runs[n].Run != name {
		return nil, 0, 0
	}
	return s, i, n
}

// ended takes the end of a run.
func (e *Engine) ended(res *futago.RunResult) {
	s, i, n := e.find(res.Run)
	if s == nil || s.jobs[i].runs[n].State != futago.JobRunning {
		return
	}
	j := &s.jobs[i]
	r := &j.runs[n]
	timedOut := s.timedOut(r, res)
	if timedOut {
		res = s.afterTimeout(j.def, *res)
	}
	if res.End == futago.RunIndeterminate && j.def.IfUnknown == nil && !j.Stopping {
		if r.End == "" {
			r.End, r.Detail = res.End, res.Detail
			s.changedRun(i, n)
			s.report(futago.SeverityError, i, fmt.Sprintf("whether %s has run%s is not known: %s; start it again, or end it with a value",
				s.title(i), where(r), res.Detail))
		}
		return
	}
	value, status, detail := -1, futago.JobAbnormal, explain(res)
	switch {
	case timedOut && res.End != futago.RunIndeterminate:
		detail = res.Detail
	case res.End == futago.RunExited && s.tooSlowToCapture(j.def.ID, res):
		detail = fmt.Sprintf("exited with %d, but the patterns of its variables are too costly for its kept output; simplify them, or lower keep_output", res.ExitCode)
	case res.End == futago.RunExited && s.ClusterVersion >= 3 && outputIncomplete(res):
		detail = fmt.Sprintf("exited with %d, but %s", res.ExitCode, res.Detail)
	case res.End == futago.RunExited:
		value = res.ExitCode
		status = s.statusOf(j.def, value)
		detail = s.explainExit(j.def, status, res, detail)
		r.Output = s.capture(i, n, res)
	case res.End == futago.RunIndeterminate && j.def.IfUnknown != nil:
		value = *j.def.IfUnknown
		status = s.statusOf(j.def, value)
	}
	r.Interrupted = j.Stopping && r.Node != "" && s.recovers()
	s.finish(i, n, res.End, status, value, detail)
	s.backdate(i, n, res)
	s.reportRound(i, n, res)
}

// finish ends a run that is under way, and gives its place on the node back.
func (s *session) finish(i, n int, how futago.RunEnd, status futago.JobStatus, value int, detail string) {
	j := &s.jobs[i]
	r := &j.runs[n]
	r.State, r.EndedAt, r.End, r.Status, r.Value, r.Detail = futago.JobEnded, s.e.now, how, status, value, detail
	s.changedRun(i, n)
	if settles(j.def.Nodes, r) {
		j.turns = nil
	}
	if r.Node != "" {
		s.e.rooms.give(nodeRoom(r.Node))
	}
	if j.busy--; j.busy == 0 {
		s.mark(i)
	}
	if rolls(j.def) {
		s.rollOn(i, n)
	}
}

// explain says how a run ended, when there is more to say than its value.
func explain(res *futago.RunResult) string {
	switch res.End {
	case futago.RunSignalled:
		return strings.TrimSuffix("ended by signal "+res.Signal+", "+res.Detail, ", ")
	case futago.RunNotStarted:
		return strings.TrimSuffix("not started: "+res.Detail, ": ")
	default:
		return res.Detail
	}
}

func where(r *run) string {
	if r.Node == "" {
		return ""
	}
	return " on " + string(r.Node)
}

// runsResult is how a job ends by its runs: as the worst of all, or as the best of those
// that were tried one after another.
func (s *session) runsResult(i int) end {
	j := &s.jobs[i]
	out := end{reason: futago.JobFailed, status: futago.JobAbnormal, detail: j.Detail}
	failed, value := 0, -1
	if allLeftOut(j) {
		out.detail, out.value = "none of its nodes is managed any more", &value
		return out
	}
	first := true
	for n := range j.runs {
		r := &j.runs[n]
		if r.State != futago.JobEnded {
			continue
		}
		if r.End != futago.RunNotStarted {
			out.reason = futago.JobRan
		}
		out.unknown = out.unknown || r.End == futago.RunIndeterminate
		if r.Status != futago.JobNormal {
			failed++
		}
		better := rank(r.Status) > rank(out.status)
		if j.def.Nodes == futago.JobOnFailover || j.def.Nodes == futago.JobOnAny {
			better = rank(r.Status) < rank(out.status)
		}
		if first || better {
			first = false
			out.status, value = r.Status, r.Value
			out.detail = strings.Trim(where(r)+": "+r.Detail, ": ")
		}
	}
	if out.status == futago.JobNormal {
		out.detail = ""
	} else if failed > 1 {
		out.detail += fmt.Sprintf(", and %d more", failed-1)
	}
	notes := slices.DeleteFunc([]string{out.detail, unreached(j), s.differences(i)}, func(note string) bool { return note == "" })
	out.detail = strings.Join(notes, "; ")
	out.value = &value
	return out
}

// rewind makes a run one that has not been tried.
func (s *session) rewind(i, n int) {
	r := &s.jobs[i].runs[n]
	s.jobs[i].turns = nil
	r.SessionRun = futago.SessionRun{
		Session: r.Session, Job: r.Job, Node: r.Node, Run: r.Run, State: futago.JobWaiting, Priority: r.Priority,
	}
	s.changedRun(i, n)
}

// dequeue takes a job, and its runs, out of the lines where they stand.
func (s *session) dequeue(i int) {
	j := &s.jobs[i]
	if j.State == futago.JobQueued {
		s.e.rooms.leave(queueRoom(j.def.Queue), s.ticket(i, ""))
		j.State, j.QueuedAt = futago.JobWaiting, time.Time{}
		s.wakeWaiting(i)
		s.changed(i)
	}
	for n := range j.runs {
		if j.runs[n].State == futago.JobQueued {
			s.dequeueRun(i, n)
		}
	}
}

func (s *session) dequeueRun(i, n int) {
	node := s.jobs[i].runs[n].Node
	s.e.rooms.leave(nodeRoom(node), s.ticket(i, node))
	s.rewind(i, n)
	s.jobs[i].busy--
}

// vacate gives up a job's place in its queue, be it in line or not.
func (s *session) vacate(i int) {
	s.dequeue(i)
	if q := s.jobs[i].def.Queue; q != "" && s.jobs[i].State == futago.JobRunning {
		s.e.rooms.give(queueRoom(q))
	}
}

// abandon ends all that a job has under way, without waiting for it.
func (s *session) abandon(i int) {
	s.dequeue(i)
	for n := range s.jobs[i].runs {
		if s.jobs[i].runs[n].State == futago.JobRunning {
			s.abandonRun(i, n)
		}
	}
}

func (s *session) abandonRun(i, n int) {
	s.halt(i, n, true)
	if s.jobs[i].runs[n].State == futago.JobRunning {
		s.finish(i, n, futago.RunIndeterminate, futago.JobAbnormal, -1, "not waited for")
	}
}

// halt stops a run that is under way. One that no agent has in hand ends at once.
func (s *session) halt(i, n int, force bool) {
	j := &s.jobs[i]
	r := &j.runs[n]
	if child := s.e.sessions[r.Child]; child != nil {
		how := end{reason: futago.JobStopped, value: new(-1), detail: "with the job that started it"}
		if force {
			child.terminate(0, how)
		} else {
			child.stop(0, how)
		}
		return
	}
	if j.def.Approval == nil {
		s.e.act(Action{Stop: &Stop{Run: r.Run}})
	}
	if r.Node == "" || r.End == futago.RunIndeterminate {
		s.finish(i, n, cmp.Or(r.End, futago.RunNotStarted), futago.JobAbnormal, -1, cmp.Or(r.Detail, "stopped"))
	}
}
