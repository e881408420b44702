package work

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/replica/record"
)

// The stored records, each by its ID. A record is stored once its work has failed or was missed.
const (
	// Active has the records that are unfinished or have an alert. They outlive their sessions.
	Active record.Class[Record] = "active work"
	// Closed has the others, for as long as their latest session is kept.
	Closed record.Class[Record] = "closed work"
	// Missed has the starts that triggers have missed, until the leader makes them active.
	Missed record.Class[Record] = "missed work"
	// Restored has the time up to which each schedule is known, by trigger, from a restore until its next step.
	Restored record.Class[time.Time] = "restored schedule"
	// Waivers has the operators' waivers that the leader has yet to enter.
	Waivers record.Class[Waiver] = "work waiver"
)

// MaxUnfinished bounds the unfinished records of a unit. Beyond it, the oldest is waived, unless it is an arrival.
const MaxUnfinished = 5000

// MaxMissed is how many of the due times that a schedule misses at once get a record: the latest.
const MaxMissed = 100

// MaxSkipped is how many of the starts that a trigger skips between two totals get a record: the first.
const MaxSkipped = 1000

// State is how far a job has come for a piece of work.
type State string

// The states.
const (
	Owed    State = "owed"
	Unknown State = "unknown" // it may or may not have run
	Done    State = "done"    // normal, or with a warning
	Waived  State = "waived"
	// Unneeded is a job that the plan skips, or a branch that was not taken.
	Unneeded State = "unneeded"
)

// Why is the reason of a waiver.
type Why string

// The reasons.
const (
	ByOperator   Why = "operator"     // futago jobs waive
	AlertClosed  Why = "alert-closed" // futago alert resolve
	ResultSet    Why = "result-set"   // an operator ended the job as normal
	Skipped      Why = "skipped"      // by an operator or a deadline
	Assumed      Why = "if-unknown"   // the definition gave an unknown outcome a value
	NotNeeded    Why = "not-needed"   // it failed, and its branch was not taken again
	JobRemoved   Why = "job-removed"  // from the unit
	NodeRemoved  Why = "node-removed" // from the job's target
	UnitRemoved  Why = "unit-removed"
	NestedWaived Why = "nested-waived" // the work that the job started was waived
	TooMany      Why = "limit"         // see MaxUnfinished
	Superseded   Why = "superseded"    // by a later success; on an owed job, its nested work was
)

// Result is the state of a job, or of a job on some nodes.
type Result struct {
	State State `json:"state" enum:"owed,unknown,done,waived,unneeded"`
	// Status and Value are those of its last end, if it has had one.
	Status  futago.JobStatus `json:"status,omitempty"`
	Value   int              `json:"value,omitempty"`
	Session string           `json:"session,omitempty" doc:"The session that this result is from."`
	Why     Why              `json:"why,omitempty" doc:"Why it was waived."`
	By      string           `json:"by,omitempty" doc:"Who waived it, with their comment."`
}

// left reports whether the result keeps its work unfinished.
func (r Result) left() bool {
	return r.State == Owed || r.State == Unknown || r.Status == futago.JobWarning
}

// Failed reports whether the job's last end was abnormal or a warning.
func (r Result) Failed() bool { return r.Status == futago.JobAbnormal || r.Status == futago.JobWarning }

// JobRecord is one job of a record. A net is listed only if it ended worse than its jobs.
type JobRecord struct {
	Job futago.JobID `json:"job"`
	Result
	At  time.Time `json:"at,omitzero"`
	Net bool      `json:"net,omitempty"`
	// Pending says that an open session has yet to end it.
	Pending bool `json:"pending,omitempty"`
	// Blocker is the job whose end kept it from running.
	Blocker futago.JobID `json:"blocker,omitempty"`
	// Nodes has the results by node, unless the job is done on all of them.
	Nodes []NodeResult `json:"nodes,omitempty"`
	// Output has the variables that its output gave.
	Output map[string]string `json:"output,omitempty"`
	// Nested is the unit that it started, while it follows that work because it failed.
	Nested futago.JobID `json:"nested,omitempty"`
	// Lost says that a lost part of the history may have run it. It is then unknown, or as its agents remember it.
	Lost bool `json:"lost,omitzero" doc:"A lost part of the history may have run it, so it is unknown or as its agents remember it."`

	// begun says that a session has started the job, which has no result of that yet.
	begun bool
}

// NodeResult is the nodes on which a job has the same result.
type NodeResult struct {
	Result
	Nodes []futago.FacilityID `json:"nodes"`
}

// Waiver gives up all that is left of a piece of work.
type Waiver struct {
	Work    string    `json:"work"`
	Why     Why       `json:"why"`
	By      string    `json:"by,omitempty"`
	Comment string    `json:"comment,omitempty"`
	At      time.Time `json:"at"`
	// Session is the one that has superseded the work. Recovery says that it did all of it, on the same business day.
	Session  string `json:"session,omitzero"`
	Recovery bool   `json:"recovery,omitzero"`
}

// Record is one piece of work.
type Record struct {
	futago.JobWork
	Unit futago.JobID `json:"unit"`
	// Part is what was started of the unit, "" for all.
	Part     futago.JobID      `json:"part,omitempty"`
	Revision uint64            `json:"revision,omitempty"`
	Cause    futago.JobTrigger `json:"cause"`
	Given    map[string]string `json:"given,omitempty"` // with sealed secrets
	Inputs   map[string]string `json:"inputs,omitempty"`
	// Found has the values from the output of its jobs that the jobs which are left use.
	Found map[string]string `json:"found,omitempty"`
	Day   string            `json:"day"`
	Due   time.Time         `json:"due"`
	// Since and Number are the time and the log entry of its first session or missed start.
	Since  time.Time `json:"since"`
	Number uint64    `json:"number,omitempty"`
	// Exact work is not settled by other work with the same inputs.
	Exact bool `json:"exact,omitempty"`
	// Start is [Owed] for a missed start, and [Unknown] for one between a backup and its restore.
	Start State `json:"start,omitempty"`
	// Obstacle is why the start was missed.
	Obstacle *futago.Fact `json:"obstacle,omitzero"`

	// First and Latest are its own sessions.
	First  string `json:"first,omitempty"`
	Latest string `json:"latest,omitempty"`
	// LatestNumber orders them.
	LatestNumber uint64      `json:"latest_number,omitempty"`
	Jobs         []JobRecord `json:"jobs,omitempty"`
	// Held and Skips are the marks that the plan gave the first session, and that still apply.
	Held  []futago.JobID `json:"held,omitempty"`
	Skips []futago.JobID `json:"skips,omitempty"`
	// Troubled is set from a failure or missed start until nothing is left.
	Troubled bool    `json:"troubled,omitempty"`
	Waiver   *Waiver `json:"waiver,omitempty"`
	// RanAfter are the jobs that have run after a failure in the latest session, and name no job that they undo.
	RanAfter []futago.JobID `json:"ran_after,omitzero"`

	Alerts Alerts `json:"alerts,omitzero"`

	// owesUnknown is set by [Record.OweUnknown], for one request.
	owesUnknown bool
	// accepted is set by [Record.Accept], for one request.
	accepted acceptance
	// secrets is set by [Record.HideSecrets], until the record is read again.
	secrets []string
}

// Alerts is what has been notified of a record. Only the task that raises the alerts uses it.
type Alerts struct {
	// Priority is that of its job-failed alert, while that is open.
	Priority string `json:"priority,omitempty"`
	// Failure describes the failure that was notified last, which was in Session.
	Failure     string       `json:"failure,omitempty"`
	FailureFact *futago.Fact `json:"failure_fact,omitzero"`
	// Message is the alert's.
	Message string `json:"message,omitempty"`
	Session string `json:"session,omitempty"`
	// NotStarted is the message of its job-not-started alert, while that is open.
	NotStarted string `json:"not_started,omitempty"`
	// Results has the time of the failure of each job whose job-result alert is open.
	Results map[futago.JobID]time.Time `json:"results,omitempty"`
	// Shared says that its alerts are those of the whole unit, as below cluster version 4.
	Shared bool `json:"shared,omitempty"`
	// Unproven says that other work has left the shared alert without a success.
	Unproven bool `json:"unproven,omitempty"`

	// Owner and StartOwner name its job-failed and job-not-started alerts, if other work opened those.
	Owner      string `json:"owner,omitzero"`
	StartOwner string `json:"start_owner,omitzero"`
	// Inner is the unit of its job-failed alert, if that is the alert of nested work.
	Inner futago.JobID `json:"inner,omitzero"`
	// Problems are the jobs that have failed, each with its kind of cause. Nodes are where.
	Problems []string            `json:"problems,omitzero"`
	Nodes    []futago.FacilityID `json:"nodes,omitzero"`
}

// New returns the empty record of a session's work.
func New(s *futago.JobSession) *Record {
	r := &Record{
		ID: s.Work.ID, Uses: s.Work.Uses, LogNames: s.Work.LogNames, Parent: s.Work.Parent, Arrived: s.Work.Arrived,
		Unit: s.Unit.ID, Revision: s.Unit.Revision, Cause: s.Trigger, Given: s.Given, Inputs: Inputs(s),
		Day: s.Day, Due: s.Due(), Since: s.StartedAt,
	}
	r.Exact = s.Work.MakeUp || r.CountsItself(&s.Unit, ByHand(s))
	if whole(s) != s.Unit.ID {
		r.Part = s.Job
	}
	return r
}

// OfFile reports whether the work is the arrival of a file that its unit uses, itself or through
// the trigger's variables. Another arrival under the same name has other content.
func (r *Record) OfFile() bool {
	if r.Cause.Kind != "file" {
		return false
	}
	for name, value := range r.Inputs {
		if name == "trigger.size" || name == "trigger.changed" || strings.Contains(value, r.Cause.Values["file"]) {
			return true
		}
	}
	return false
}

// Miss is a start that a trigger did not make, or is not known to have made.
type Miss struct {
	Cause    futago.JobTrigger
	Obstacle *futago.Fact
}

// NewMissed returns the record of a session that did not start, or is not known to have started.
// [Record.OweAll] completes it.
func NewMissed(s *futago.JobSession, start State, obstacle *futago.Fact) *Record {
	r := New(s)
	r.Obstacle = fact.Bounded(obstacle)
	r.Start, r.Exact, r.Troubled = start, true, true
	return r
}

// OweAll lists the jobs of a missed start. If the unit lacks its part, that stands for them.
func (r *Record) OweAll(u *futago.JobUnit) {
	top := batch.Find(&u.Job, r.Part)
	if top == nil {
		top = &futago.Job{ID: r.Part}
	}
	var owe func(*futago.Job)
	owe = func(j *futago.Job) {
		switch {
		case j.Skip:
		case j.Transfer != nil:
			owe(&futago.Job{ID: j.ID + "." + futago.JobSend})
			owe(&futago.Job{ID: j.ID + "." + futago.JobReceive})
		case j.Jobs == nil:
			r.Jobs = append(r.Jobs, JobRecord{Job: j.ID, State: r.Start, At: r.Since})
		default:
			for i := range j.Jobs {
				owe(&j.Jobs[i])
			}
		}
	}
	owe(top)
	r.settle()
}

// OweNew lists the jobs that a unit has gained, which a retry runs.
func (r *Record) OweNew(u *futago.JobUnit) {
	all := Record{Part: r.Part, Start: Owed, Since: r.Since}
	all.OweAll(u)
	byID := r.index()
	r.Jobs = append(r.Jobs, slices.DeleteFunc(all.Jobs, func(j JobRecord) bool { return byID[j.Job] != nil })...)
}

// Job returns a job of the record, or nil.
func (r *Record) Job(id futago.JobID) *JobRecord {
	i := slices.IndexFunc(r.Jobs, func(j JobRecord) bool { return j.Job == id })
	if i < 0 {
		return nil
	}
	return &r.Jobs[i]
}

func (r *Record) index() map[futago.JobID]*JobRecord {
	byID := make(map[futago.JobID]*JobRecord, len(r.Jobs))
	for i := range r.Jobs {
		byID[r.Jobs[i].Job] = &r.Jobs[i]
	}
	return byID
}

// Within returns a copy of the record that has only some of its jobs.
func (r *Record) Within(has func(futago.JobID) bool) *Record {
	part := *r
	part.Jobs = slices.DeleteFunc(slices.Clone(r.Jobs), func(j JobRecord) bool { return !has(j.Job) })
	return &part
}

// Left returns the jobs that are owed or unknown, or have ended with a warning.
func (r *Record) Left() []JobRecord {
	return slices.DeleteFunc(slices.Clone(r.Jobs), func(j JobRecord) bool { return !j.left() })
}

// Unfinished reports whether the work has failed or was missed, and is neither complete nor waived.
func (r *Record) Unfinished() bool { return r.Troubled && r.Waiver == nil }

// Complete reports whether every job that was needed has ended normal.
func (r *Record) Complete() bool {
	return !slices.ContainsFunc(r.Jobs, func(j JobRecord) bool { return j.left() || j.State == Waived })
}

// Runnable returns the jobs that are owed or unknown, except those that a warning keeps from running.
func (r *Record) Runnable() (list []JobRecord) {
	byID := r.index()
	for _, j := range r.Jobs {
		if (j.State == Owed || j.State == Unknown) && !behindWarning(&j, byID) {
			list = append(list, j)
		}
	}
	return list
}

func behindWarning(j *JobRecord, byID map[futago.JobID]*JobRecord) bool {
	blocker := byID[j.Blocker]
	return blocker != nil && blocker.State == Done && blocker.Status == futago.JobWarning
}

// Worst returns how bad the rest is: abnormal while a job has to run again, and otherwise
// a warning if there is one. It returns "" if jobs only await their turn.
func (r *Record) Worst() futago.JobStatus {
	if slices.ContainsFunc(r.Runnable(), func(j JobRecord) bool { return !j.Pending || j.Status == futago.JobAbnormal }) {
		return futago.JobAbnormal
	}
	if slices.ContainsFunc(r.Jobs, func(j JobRecord) bool { return j.Status == futago.JobWarning }) {
		return futago.JobWarning
	}
	return ""
}

// Last returns the latest result of the record's jobs that came from a session.
func (r *Record) Last() (last JobRecord) {
	for _, j := range r.Jobs {
		if j.Session != "" && j.State != Unneeded && !j.At.Before(last.At) {
			last = j
		}
	}
	return last
}

// MadeUpBy returns the other session that did the last of what a failed one left, or "".
// That may have ended with a warning, which the record then still shows.
func (r *Record) MadeUpBy(session string) string {
	var last JobRecord
	for _, j := range r.Jobs {
		if j.State != Done && j.State != Unneeded {
			return ""
		}
		if j.State == Done && j.Session != session && j.At.After(last.At) {
			last = j
		}
	}
	if r.Last().Session == session && !r.Last().Lost {
		return ""
	}
	if r.SpansLoss() && r.Last().Lost && r.Latest != session { // the session that did it is gone
		return r.Latest
	}
	return last.Session
}

// Waive gives up what is left. A later failure of one of its own sessions makes it owed again.
func (r *Record) Waive(w Waiver) {
	// The leader may enter that failure before an operator's waiver.
	overtaken := w.Why == ByOperator && slices.ContainsFunc(r.Jobs, func(j JobRecord) bool { return j.failedAfter(w.At) })
	if r.Unfinished() && !overtaken {
		r.Waiver = &w
	}
}

// DropRemoved waives what is left of the jobs that a unit no longer has.
// One that is in doubt stays until the next attempt, because it may only have been renamed.
func (r *Record) DropRemoved(has func(futago.JobID) bool, now time.Time) {
	r.drop(func(j *JobRecord) bool { return j.Session != "" && !j.inDoubt() && !has(j.Job) }, now)
}

func (r *Record) drop(removed func(*JobRecord) bool, now time.Time) {
	for i := range r.Jobs {
		j := &r.Jobs[i]
		if j.left() && !j.Pending && removed(j) {
			*j = JobRecord{Job: j.Job, Net: j.Net, State: Waived, Why: JobRemoved, At: now}
		}
	}
	r.settle()
}

// settle updates Troubled.
func (r *Record) settle() {
	failed := slices.ContainsFunc(r.Jobs, func(j JobRecord) bool { return j.Failed() })
	left := slices.ContainsFunc(r.Jobs, func(j JobRecord) bool { return j.left() })
	r.Troubled = failed || r.Doubted() || (r.Troubled && left)
	if !r.Troubled {
		r.Waiver = nil
	}
}

// NewLost returns the record of a failure whose session has expired.
func NewLost(unit futago.JobID, day string, failure JobRecord) *Record {
	failure.State, failure.Net = Owed, failure.Job == unit
	if failure.Status == futago.JobWarning {
		failure.State = Done
	}
	id := failure.Session
	return &Record{
		ID: id, Unit: unit, Day: day, Due: failure.At, Since: failure.At,
		First: id, Latest: id, Jobs: []JobRecord{failure}, Troubled: true,
	}
}

// Counts reports whether a session's results count for the record. Its own do. Those of other
// work do if no input differs, because the jobs then did the same.
func (r *Record) Counts(s *batch.Session) bool {
	w := s.Start.Work
	switch {
	case w.ID == r.ID:
		return true
	case (!r.Troubled || r.Superseded()) && len(r.Alerts.Results) == 0, s.Start.Unit.ID != r.Unit, s.Number < r.Number, s.Start.Day < r.Day:
		return false
	case r.Exact && w.Helps != r.ID:
		return false
	}
	return maps.Equal(Inputs(&s.Start), r.Inputs)
}

// MayCount is a cheap test of a listed session, which is true if [Record.Counts] can be.
func (r *Record) MayCount(h *futago.SessionStart) bool {
	if h.Work == r.ID {
		return true
	}
	if r.Superseded() {
		return false
	}
	for name, value := range r.Inputs {
		given, isVariable := h.Given[name]
		if isVariable && given != value {
			return false
		}
	}
	for name, value := range h.Trigger.Values {
		input, used := r.Inputs["trigger."+name]
		if used && input != value {
			return false
		}
	}
	return h.Work == "" || !r.Exact || h.Trigger.Kind == "manual" || h.Trigger.Run != ""
}
