package work

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/replica/record"
)

// What the agents have told of a lost part of the history.
const (
	// Outcomes has the latest run of each job on each node, by [Outcome.Name].
	Outcomes record.Class[Outcome] = "lost outcome"
	// Accounted has, by node and by [AccountOf] an agent, the period for which the agent has named every file.
	Accounted record.Class[futago.Period] = "accounted node"
)

// KeptEvidence is how long after a loss the agents are asked about it, and their answers are kept.
const KeptEvidence = 30 * 24 * time.Hour

// Outcome is a run as its agent remembers it.
type Outcome struct {
	Work    string            `json:"work"`
	Job     futago.JobID      `json:"job"`
	Node    futago.FacilityID `json:"node"`
	Session string            `json:"session"`
	// End is empty if the run has started, and its result is not known.
	End      futago.RunEnd `json:"end,omitempty"`
	ExitCode int           `json:"exit_code,omitempty"`
	Granted  time.Time     `json:"granted"`
	// Lost is the end of the period that the agent was asked about.
	Lost time.Time `json:"lost"`
}

// Name begins with the work and a slash.
func (o *Outcome) Name() string { return o.Work + "/" + string(o.Job) + "/" + string(o.Node) }

// ArrivalID returns the ID of a file's work, which is the same in each history that the agent reports it to.
func ArrivalID(f *futago.FileFound) string {
	return derive("", f.Trigger, f.ModTime.UnixNano(), map[string]string{
		"node": string(f.Facility), "path": f.Path, "journal": f.Journal, "number": strconv.FormatUint(f.Number, 10),
	})
}

// Evidence is what is known of the lost time for one piece of work.
type Evidence struct {
	// Unit is the definition that the jobs have run with, as far as that is known.
	Unit     *futago.JobUnit
	Members  Members
	Outcomes []Outcome
	// Nested has the jobs whose nested work is complete, each with its last session.
	Nested map[futago.JobID]string
}

// Weigh settles the unknown jobs for which there is evidence. A success settles a job on its node,
// and a failure is an ordinary one. A job without a record stays unknown.
func (r *Record) Weigh(e Evidence) {
	r.doubtBranches(e.Unit)
	e.Members = e.Members.within(r.Cause)
	w := weighing{Evidence: e, record: r, byJob: map[futago.JobID][]Outcome{}}
	for _, o := range e.Outcomes {
		w.byJob[o.Job] = append(w.byJob[o.Job], o)
	}
	before := slices.Clone(r.Jobs)
	w.visit(&e.Unit.Job)
	for w.passOver(&e.Unit.Job) {
	}
	if len(r.Left()) > 0 { // the jobs that are left may need values which no agent keeps
		for i := range r.Jobs {
			findsValue := slices.ContainsFunc(e.Unit.Variables, func(v futago.JobVariable) bool { return v.Job == r.Jobs[i].Job })
			if findsValue && r.Jobs[i].State == Done {
				r.Jobs[i] = before[i]
			}
		}
	}
	r.settle()
}

// doubtBranches makes the branches unknown that were not taken after a job of a lost history.
// The lost history may have retried that job with another result.
func (r *Record) doubtBranches(u *futago.JobUnit) {
	later := followers(u, r.jobsWhere(func(j JobRecord) bool { return j.Lost }))
	branches := slices.DeleteFunc(conditionalLeaves(u), func(id futago.JobID) bool { return !later[id] })
	onBranch := followers(u, branches)
	for _, id := range branches {
		onBranch[id] = true
	}
	for i := range r.Jobs {
		j := &r.Jobs[i]
		if onBranch[j.Job] && j.State == Unneeded && !j.Net && !j.Lost {
			j.doubt()
		}
	}
}

// conditionalLeaves returns the error handlers of a unit, and its branches for an end value other than 0.
func conditionalLeaves(u *futago.JobUnit) (list []futago.JobID) {
	batch.First(&u.Job, func(def *futago.Job) bool {
		def.When.Each(func(c *futago.JobCondition) {
			if c.Job != "" && !def.Skip && !acceptsSuccess(c) {
				list = append(list, Leaves(def)...)
			}
		})
		return false
	})
	return list
}

// NoFiles closes the record that stands for a trigger's files, because its agents have named them all.
func (r *Record) NoFiles() {
	for i := range r.Jobs {
		r.Jobs[i].State = Unneeded
	}
	r.settle()
}

type weighing struct {
	Evidence
	record *Record
	byJob  map[futago.JobID][]Outcome
}

func (w *weighing) visit(def *futago.Job) {
	if def.Repeat != nil { // one result says nothing of the other rounds
		return
	}
	for i := range def.Jobs {
		w.visit(&def.Jobs[i])
	}
	steps := leavesOfTransfer(def)
	switch {
	case def.Jobs != nil:
	case steps != nil:
		w.weigh(steps[0], &futago.Job{On: string(def.Transfer.From)})
		w.weigh(steps[1], def)
	default:
		w.weigh(def.ID, def)
	}
}

// weigh settles one job.
func (w *weighing) weigh(id futago.JobID, def *futago.Job) {
	j := w.record.Job(id)
	if j == nil || !j.Lost || !j.left() {
		return
	}
	if w.Nested[id] != "" {
		j.Result = Result{State: Done, Status: futago.JobNormal, Session: w.Nested[id]}
		return
	}
	if w.byJob[id] == nil {
		return
	}
	byNode := w.resultsByNode(j, def)
	if len(byNode) == 0 {
		return
	}
	groups := groupNodes(byNode)
	bySeverity := func(a, b NodeResult) int { return a.severity() - b.severity() }
	result, best := slices.MaxFunc(groups, bySeverity).Result, slices.MinFunc(groups, bySeverity).Result
	oneSuffices := def.Nodes == futago.JobOnAny || def.Nodes == futago.JobOnFailover
	if oneSuffices && best.State == Done {
		result = best
	}
	if result.State != Unknown {
		j.Result = result
	}
	j.Nodes = groups
	if oneSuffices || !j.left() {
		j.Nodes = nil
	}
}

// resultsByNode returns a job's result on each of its nodes, or nil if those are not known.
func (w *weighing) resultsByNode(j *JobRecord, def *futago.Job) map[futago.FacilityID]Result {
	target, known := w.expand(def.On)
	if !known {
		return nil
	}
	byNode := map[futago.FacilityID]Result{}
	for _, node := range w.Members(futago.FacilityID(target)) {
		if !node.Unmanaged {
			byNode[node.ID] = Result{State: Unknown}
		}
	}
	for _, o := range w.byJob[j.Job] {
		_, isTarget := byNode[o.Node]
		if isTarget {
			byNode[o.Node] = o.result(def)
		}
	}
	for _, group := range j.Nodes {
		for _, node := range group.Nodes {
			if group.State == Done && byNode[node].State != Done {
				byNode[node] = group.Result
			}
		}
	}
	return byNode
}

func (o *Outcome) result(def *futago.Job) Result {
	result := Result{State: Owed, Status: futago.JobAbnormal, Value: -1, Session: o.Session}
	switch o.End {
	case futago.RunExited:
		result.Status, result.Value = batch.StatusOf(def, o.ExitCode, true), o.ExitCode
	case futago.RunSignalled:
	default:
		return Result{State: Unknown}
	}
	if result.Status != futago.JobAbnormal {
		result.State = Done
	}
	return result
}

// expand replaces the variables of a job's target, if the work's inputs have them all.
func (w *weighing) expand(text string) (_ string, known bool) {
	var out strings.Builder
	for _, part := range futago.ParseJobText(text) {
		value := part.Literal
		if part.Variable != "" {
			value = w.value(part.Variable)
			if value == "" {
				return "", false
			}
		}
		out.WriteString(value)
	}
	return out.String(), true
}

func (w *weighing) value(name string) string {
	ofTrigger, isOfTrigger := strings.CutPrefix(name, "trigger.")
	if isOfTrigger {
		return w.record.Cause.Values[ofTrigger]
	}
	for _, v := range w.Unit.Variables {
		if v.Name == name && v.Job == "" && v.Value != nil {
			return cmp.Or(w.record.Given[name], *v.Value)
		}
	}
	return w.record.Given[name]
}

// passOver marks the unknown jobs of a branch that the known results rule out. It reports whether there were any.
func (w *weighing) passOver(top *futago.Job) (changed bool) {
	batch.First(top, func(def *futago.Job) bool {
		if def.When == nil || !w.rulesOut(def.When) {
			return false
		}
		for _, leaf := range Leaves(def) {
			j := w.record.Job(leaf)
			if j != nil && j.inDoubt() && w.byJob[leaf] == nil {
				j.Result, changed = Result{State: Unneeded, Session: j.Session}, true
			}
		}
		return false
	})
	return changed
}

// rulesOut reports whether a condition asks for another end than that of a job which has succeeded,
// or for one of a job that was itself ruled out.
func (w *weighing) rulesOut(when *futago.JobCondition) bool {
	rulesOut := func(part futago.JobCondition) bool { return w.rulesOut(&part) }
	def := batch.Find(&w.Unit.Job, when.Job)
	switch {
	case when.All != nil:
		return slices.ContainsFunc(when.All, rulesOut)
	case when.Any != nil:
		return !slices.ContainsFunc(when.Any, func(part futago.JobCondition) bool { return !rulesOut(part) })
	case when.Job == "" || when.Unit != "" || def == nil:
		return false
	}
	succeeded, passedOver, value := true, def.IfUnmet == nil, 0
	for _, leaf := range Leaves(def) {
		j := cmp.Or(w.record.Job(leaf), &JobRecord{})
		succeeded = succeeded && j.State == Done && j.Status == futago.JobNormal
		passedOver = passedOver && j.Lost && j.State == Unneeded
		if leaf == def.ID {
			value = j.Value
		}
	}
	acceptsNormal := when.Ended == nil || slices.Contains(when.Ended, futago.JobNormal) || slices.Contains(when.Ended, futago.JobAny)
	met := acceptsNormal && (when.Values == "" || when.Values.Has(value))
	return (passedOver && when.Ended == nil) || (succeeded && !met)
}

// AccountOf returns an agent's name in [Accounted]. No node's ID has a space.
func AccountOf(agent string) string { return "agent " + agent }
