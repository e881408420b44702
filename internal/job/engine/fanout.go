package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// Each input has a budget, in units of about one database row. A job that exhausts it is
// stored as deferred, and only Advance resumes it. These values decide what an entry
// does: changing one needs a new cluster version.
const (
	inputBudget  = 1000
	resultBudget = 100 // one entry can carry many results
	orderCost    = 3
	haltCost     = 5
	bytesPerUnit = 4 << 10 // of an order that is stored or read for each node
)

// bounded reports whether the session splits its fan-out over entries.
func (s *session) bounded() bool { return s.ClusterVersion >= clusterversion.V2 }

// afford charges for up to n steps and returns how many fit. It defers the job unless all do.
func (s *session) afford(i, n, cost int) int {
	if !s.bounded() {
		return n
	}
	fit := min(n, (max(s.e.budget, 0)+cost-1)/cost)
	s.e.budget -= fit * cost
	if fit < n {
		s.jobs[i].Deferred, s.e.deferred[s.ID] = true, true
		s.changed(i)
	}
	return fit
}

// resume continues deferred jobs, by session ID and position, while the budget lasts.
func (e *Engine) resume() {
	for _, id := range slices.Sorted(maps.Keys(e.deferred)) {
		s := e.sessions[id]
		for i := range s.jobs {
			j := &s.jobs[i]
			if !j.Deferred {
				continue
			}
			j.Deferred = e.budget <= 0
			if j.Deferred {
				return
			}
			s.changed(i)
			if j.Stopping {
				s.haltRuns(i)
			}
			s.mark(i)
			e.settle()
		}
		if !slices.ContainsFunc(s.jobs, func(j job) bool { return j.Deferred }) {
			delete(e.deferred, id)
		}
	}
}

// unlisted returns the nodes that get a run of the job now. They follow its last run in
// ID order, so a scope that changes meanwhile yields no node twice.
func (s *session) unlisted(i int, nodes []*futago.Node) ([]*futago.Node, error) {
	if !s.bounded() {
		return nodes, nil
	}
	j := &s.jobs[i]
	limit := int64(cmp.Or(s.RunLimit, limits.OpenJobRuns))
	if j.runs == nil && s.checksRuns(len(nodes)) && !s.mayAddRuns(len(nodes), limit) {
		return nil, fmt.Errorf("open job sessions would exceed the limit of %d runs%s", limit, s.largestUser())
	}
	if t := j.def.Transfer; t != nil && t.Step == futago.JobSend {
		return nodes, nil // stores at most one run
	}
	byID := func(a, b *futago.Node) int { return cmp.Compare(a.ID, b.ID) }
	if !slices.IsSortedFunc(nodes, byID) {
		nodes = slices.SortedFunc(slices.Values(nodes), byID)
	}
	var last futago.FacilityID
	if n := len(j.runs); n > 0 {
		last = j.runs[n-1].Node
	}
	from, _ := slices.BinarySearchFunc(nodes, &futago.Node{ID: last}, byID)
	var next []*futago.Node
	for _, n := range nodes[from:] {
		if n.Unmanaged || n.ID == last {
			continue
		}
		if s.afford(i, 1, 1) == 0 {
			j.Listing = true
			break
		}
		next = append(next, n)
	}
	return next, nil
}

// nextAffordable returns the runs that this input orders.
func (s *session) nextAffordable(i int) []int {
	j := &s.jobs[i]
	if oneByOne(j.def) { // next consumes the turn, so charge first
		if j.busy > 0 || j.Stopping || s.afford(i, 1, orderCost) == 0 {
			return nil
		}
		return s.next(i)
	}
	next, cost := s.next(i), orderCost
	if len(next) > 0 && s.bounded() && s.namesNode(j.def) {
		cost += sizeCost(j.def)
	}
	return next[:s.afford(i, len(next), cost)]
}

func sizeCost(def *futago.Job) int {
	if def.Run == nil {
		return 0
	}
	size := len(def.Run.Script) + len(def.Run.Command)
	for name, value := range def.Run.Env {
		size += len(name) + len(value)
	}
	return size / bytesPerUnit
}

// rewindRuns prepares a repetition and reports whether all runs are ready for it.
func (s *session) rewindRuns(i int) bool {
	j := &s.jobs[i]
	for n := range j.runs {
		if r := &j.runs[n]; slices.Contains(j.def.Repeat.Until, r.Status) || s.bounded() && r.State == futago.JobWaiting {
			continue
		}
		attempts := j.runs[n].Attempts
		if countsAttempts(j.def) && attempts >= j.def.Repeat.Times {
			continue
		}
		if s.afford(i, 1, 1) == 0 {
			return false
		}
		s.rewind(i, n)
		j.runs[n].Attempts = attempts
	}
	return true
}

// haltRuns stops the runs of a stopping job. If the job already has a Reason, it does not
// wait for their results.
func (s *session) haltRuns(i int) {
	j := &s.jobs[i]
	cost := haltCost + sizeCost(j.def)
	for ; j.Halted < len(j.runs); j.Halted++ {
		switch n := j.Halted; {
		case !j.runs[n].active():
		case s.afford(i, 1, cost) == 0:
			return
		case j.runs[n].State == futago.JobQueued:
			s.dequeueRun(i, n)
		case j.Reason != "":
			s.abandonRun(i, n)
		default:
			s.halt(i, n, false)
		}
	}
	j.Halted = 0
}

// wide reports whether a job or net has more active runs than this input can stop.
func (s *session) wide(i int) bool {
	if !s.bounded() {
		return false
	}
	cost := 0
	for k := i; k <= s.jobs[i].last; k++ {
		if j := &s.jobs[k]; j.def.Jobs == nil {
			cost += j.busy * (haltCost + sizeCost(j.def))
		}
	}
	return cost > max(s.e.budget, 0)
}

// terminate ends a job without waiting for results. A wide one is stopping until all of
// its runs have been abandoned.
func (s *session) terminate(i int, how end) {
	if !s.wide(i) {
		s.conclude(i, how)
		return
	}
	for k := i; k <= s.jobs[i].last; k++ {
		if s.jobs[k].State == futago.JobRunning {
			s.jobs[k].Reason = how.reason
		}
	}
	s.stop(i, how)
}

// stopped returns how a stopping job ends. Jobs inside a terminated net get no value.
func (s *session) stopped(i int) end {
	j := &s.jobs[i]
	if p := j.parent; p >= 0 && s.jobs[p].Reason != "" && j.Reason != "" {
		return end{reason: j.Reason, detail: "as " + string(s.jobs[p].def.ID)}
	}
	detail := j.Detail
	inDoubt := slices.ContainsFunc(j.runs, func(r run) bool { return r.End == futago.RunIndeterminate })
	if inDoubt && s.ClusterVersion >= clusterversion.V6 {
		detail = strings.TrimPrefix(detail+"; its outcome is unknown, so check the node", "; ")
	}
	return end{reason: cmp.Or(j.Reason, futago.JobStopped), value: new(j.Value), detail: detail}
}

// declineSlot returns a node's slot if the job was held or stopped while the run was queued.
func (s *session) declineSlot(t ticket) bool {
	j := &s.jobs[t.i]
	if !s.bounded() || !j.Stopping && s.holder(t.i) < 0 {
		return false
	}
	s.dequeueRun(t.i, s.runOn(t.i, t.node))
	s.e.rooms.give(nodeRoom(t.node))
	s.mark(t.i)
	return true
}
