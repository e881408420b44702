package work

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// credit enters a session of other work in a record, each job after those that it depends on.
// A job settles nothing if the record still owed one of those when it began, because the work
// would then be complete without that job having followed them.
type credit struct {
	*attempt
	recorded map[futago.JobID]*JobRecord
	defs     map[futago.JobID]*futago.Job // of the whole unit, also if the session ran a part
	outer    map[futago.JobID]futago.JobID
	// starts and ends have what is known of the turn of each job, and of those that follow it.
	starts, ends map[futago.JobID]turn
}

// turn is how far a record has come with the jobs before one.
type turn struct {
	owed bool      // one of them is owed or unknown
	at   time.Time // when the last was settled, unless the session itself had ended it by then
}

func (t turn) and(other turn) turn {
	t.owed = t.owed || other.owed
	if other.at.After(t.at) {
		t.at = other.at
	}
	return t
}

// addOther enters a session of other work with the same inputs.
func (r *Record) addOther(a *attempt) {
	c := credit{
		attempt: a, recorded: r.index(), defs: map[futago.JobID]*futago.Job{}, outer: map[futago.JobID]futago.JobID{},
		starts: map[futago.JobID]turn{}, ends: map[futago.JobID]turn{},
	}
	c.list(&a.Start.Unit.Job)
	c.after(a.Start.Unit.ID)
}

func (c *credit) list(def *futago.Job) {
	c.defs[def.ID] = def
	for i := range def.Jobs {
		c.outer[def.Jobs[i].ID] = def.ID
		c.list(&def.Jobs[i])
	}
}

// before enters the jobs that one depends on, itself or through the nets around it.
func (c *credit) before(id futago.JobID) turn {
	t, known := c.starts[id]
	if known || c.defs[id] == nil {
		return t
	}
	c.starts[id] = t // ends a cycle
	t = c.before(c.outer[id])
	c.defs[id].When.Each(func(w *futago.JobCondition) {
		needsSuccess := acceptsSuccess(w) && !slices.Contains(w.Ended, futago.JobAbnormal)
		if w.Job != "" && w.Unit == "" && needsSuccess {
			t = t.and(c.after(w.Job))
		}
	})
	c.starts[id] = t
	return t
}

// after enters a job, with those before and within it.
func (c *credit) after(id futago.JobID) turn {
	t, known := c.ends[id]
	if known || c.defs[id] == nil {
		return t
	}
	c.ends[id] = t // ends a cycle
	t = c.before(id)
	t = t.and(c.enter(id, t))
	for i := range c.defs[id].Jobs {
		t = t.and(c.after(c.defs[id].Jobs[i].ID))
	}
	c.ends[id] = t
	return t
}

// enter enters one job, and returns what its own result means for its successors.
func (c *credit) enter(id futago.JobID, before turn) (t turn) {
	j, old := c.byID[id], c.recorded[id]
	if old == nil {
		return t
	}
	if j != nil {
		seen, says := c.observeAny(j, old)
		if says && !c.foundOtherwise(j.def) {
			c.improve(j, old, seen, before)
		}
	}
	t.owed = old.State == Owed || old.State == Unknown
	if j == nil || old.At.After(j.EndedAt) {
		t.at = old.At
	}
	return t
}
