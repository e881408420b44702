package work

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// Reverts has the periods that agents have shown to be missing, by [RestoreName].
const Reverts record.Class[Revert] = "reverted period"

// Revert is a part of the history that is gone because the managers were put back to a snapshot.
// Only the units on the nodes of the agents that have shown it are in doubt.
type Revert struct {
	futago.Period
	// Units has the time at which each of those units was put in doubt.
	Units map[futago.JobID]time.Time `json:"units,omitempty"`
}

// Within reports whether a time lies in the period.
func (r *Revert) Within(t time.Time) bool { return t.After(r.From) && !t.After(r.Until) }

// MayHaveRun reports whether some work was due, or its file had arrived, by the end of the period.
// A retry has the times of its work, and a new start by hand has neither. w may be nil.
func (r *Revert) MayHaveRun(w *futago.JobWork, cause futago.JobTrigger) bool {
	byItsEnd := func(t time.Time) bool { return !t.IsZero() && !t.After(r.Until) }
	return byItsEnd(cause.Due) || (w != nil && byItsEnd(w.Arrived))
}

// Losses are the lost parts of a history.
type Losses struct {
	Restores []futago.Period
	Reverts  []Revert
}

// ReadLosses returns those that are stored.
func ReadLosses(ctx context.Context, r record.Reader) (Losses, error) {
	restores, errRestores := Restores.Scan(ctx, r, record.Range{})
	reverts, errReverts := Reverts.Scan(ctx, r, record.Range{})
	return Losses{restores, reverts}, cmp.Or(errRestores, errReverts)
}

// Periods returns them all. A restore has no end until its first leader has added that.
func (l Losses) Periods() []futago.Period {
	list := slices.Clone(l.Restores)
	for _, r := range l.Reverts {
		list = append(list, r.Period)
	}
	return list
}

// Latest returns the period that has ended last, or the zero value.
func (l Losses) Latest() (latest futago.Period) {
	for _, p := range l.Periods() {
		if p.Until.IsZero() {
			return p
		}
		if p.Until.After(latest.Until) {
			latest = p
		}
	}
	return latest
}

// Precedes reports whether some work of a unit existed when a lost part of the history began.
func (l Losses) Precedes(unit futago.JobID, since time.Time) bool {
	restored := func(p futago.Period) bool { return !since.After(p.From) }
	reverted := func(r Revert) bool { return !r.Units[unit].IsZero() && !since.After(r.From) }
	return slices.ContainsFunc(l.Restores, restored) || slices.ContainsFunc(l.Reverts, reverted)
}

// mayHaveRun reports whether a lost part of the history may have run a job that this one owes.
func (l Losses) mayHaveRun(r *Record, j *JobRecord) bool {
	restored := func(p futago.Period) bool { return !r.Since.After(p.From) && !j.At.After(p.From) }
	reverted := func(revert Revert) bool {
		found := revert.Units[r.Unit]
		concerned := !found.IsZero() && (!r.Since.After(revert.From) || revert.MayHaveRun(&r.JobWork, r.Cause))
		return concerned && (j.Session == "" || !j.At.After(found))
	}
	return slices.ContainsFunc(l.Restores, restored) || slices.ContainsFunc(l.Reverts, reverted)
}

// Doubt makes each owed job unknown that a lost part of the history may have run. The jobs of a
// session that was open then get that from the session itself.
func (r *Record) Doubt(losses Losses) {
	for i := range r.Jobs {
		j := &r.Jobs[i]
		switch {
		case !r.Troubled || j.Net || j.Pending || j.Lost:
		case j.State == Unknown && j.Session == "": // its start was in the lost time
			j.doubt()
		case (j.State == Owed || j.State == Unknown) && losses.mayHaveRun(r, j):
			j.doubt()
		}
	}
}

func (j *JobRecord) doubt() {
	j.State, j.Lost, j.Blocker = Unknown, true, ""
	j.Nodes = slices.Clone(j.Nodes)
	for i := range j.Nodes {
		if j.Nodes[i].State == Owed {
			j.Nodes[i].State = Unknown
		}
	}
}

// inDoubt reports whether a job is unknown because of a lost history.
func (j JobRecord) inDoubt() bool { return j.Lost && j.State == Unknown }

// Doubted reports whether a lost history has left any job unknown.
func (r *Record) Doubted() bool { return slices.ContainsFunc(r.Jobs, JobRecord.inDoubt) }

// SpansLoss reports whether the state of any job is that of a lost history: unknown, or as an agent remembers it.
func (r *Record) SpansLoss() bool {
	return slices.ContainsFunc(r.Jobs, func(j JobRecord) bool { return j.Lost })
}

// OwnEnd reports whether a job has ended by itself after a history was lost, so that its result stands.
// A stop is no evidence, and nested work has a record of its own.
func OwnEnd(j *futago.SessionJob, def *futago.Job, lost time.Time) bool {
	ran := j.State == futago.JobEnded && (j.Reason == futago.JobRan || j.Reason == futago.JobFailed)
	return ran && def.Start == nil && j.EndedAt.After(lost)
}

// lostAt returns when the history of the session breaks off, or zero.
func (a *attempt) lostAt() time.Time {
	if len(a.jobs) == 0 {
		return time.Time{}
	}
	return a.jobs[0].Lost
}

// doubts reports whether a job that the session leaves may have run in a lost part of the history.
func (a *attempt) doubts(j *job, seen *JobRecord) bool {
	left := seen.State == Owed || seen.State == Unknown
	return left && !a.lostAt().IsZero() && !OwnEnd(&j.SessionJob, j.def, a.lostAt())
}

// inDoubt returns what the session says about such a job. It is the same before and after a stop.
func (a *attempt) inDoubt(j *job, seen JobRecord, before []NodeResult) JobRecord {
	seen.Nodes = a.mergeNodes(j, &seen, before, true)
	if j.EndedAt.After(a.lostAt()) {
		seen.Status, seen.Value = "", 0
	}
	if a.Child(j.Job) != "" {
		seen.Nested = j.def.Start.Unit
	}
	seen.At, seen.Pending = a.Start.StartedAt, false
	seen.doubt()
	return seen
}

// addDoubt enters such a job. What agents have settled stays.
func (a *attempt) addDoubt(j *job, old *JobRecord, seen JobRecord) {
	later := old.Session != seen.Session && a.Start.StartedAt.After(old.At)
	if later || (old.Session == seen.Session && !old.Lost) {
		*old = a.inDoubt(j, seen, old.Nodes)
	}
}
