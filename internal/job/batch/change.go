package batch

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Limits of the changes to a trigger's plan.
const (
	MaxChanges = 100 // planned runs
	MaxMarks   = 100 // held and skipped jobs of one run
	MaxAhead   = 400 * 24 * time.Hour
)

// Change is what operators have changed about one planned run. It is the element type of
// [futago.TriggerState]'s Changes, which the public API does not name.
type Change = struct {
	Due     time.Time      `json:"due"` // by the schedule
	At      time.Time      `json:"at"`  // differs if the run was moved
	Cancel  bool           `json:"cancel,omitempty"`
	Hold    []futago.JobID `json:"hold,omitempty"` // "" is the whole session
	Skip    []futago.JobID `json:"skip,omitempty"`
	By      string         `json:"by"`
	Comment string         `json:"comment,omitempty"`
	Done    bool           `json:"done,omitempty"` // handled, and kept until Due has passed
}

// PlanOperation changes one planned run of a schedule.
type PlanOperation struct {
	Verb    string       `json:"verb" enum:"hold,release,skip,cancel,move,restore" doc:"release removes a hold or skip, and restore every change."`
	At      time.Time    `json:"at,omitzero" doc:"The run's time in the plan. Default: the next run."`
	Until   time.Time    `json:"until,omitzero" doc:"Selects the only run from at until before this time."`
	Job     futago.JobID `json:"job,omitempty" doc:"For skip, and optionally for hold and release."`
	To      time.Time    `json:"to,omitzero" doc:"For move: the new time."`
	Comment string       `json:"comment,omitempty" maxLength:"200"`
}

// IndexOf returns the index of a due time's change, or -1.
func IndexOf(changes []Change, due time.Time) int {
	return slices.IndexFunc(changes, func(c Change) bool { return c.Due.Equal(due) })
}

// CheckMarks refuses a change that names a job outside the started part of a unit.
func CheckMarks(u *futago.JobUnit, part futago.JobID, c Change) error {
	for _, id := range slices.Concat(c.Hold, c.Skip) {
		if Find(Find(&u.Job, part), id) == nil {
			return futago.Errorf(futago.CodeInvalid, "this run of unit %s has no job %q to hold or skip", u.ID, id)
		}
	}
	return nil
}

// Mark sets the holds and skips of a change in a session's own copy of its unit.
func Mark(u *futago.JobUnit, part futago.JobID, c Change) error {
	if err := CheckMarks(u, part, c); err != nil {
		return err
	}
	top := Find(&u.Job, part)
	for _, id := range c.Hold {
		Find(top, id).Hold = true
	}
	for _, id := range c.Skip {
		Find(top, id).Skip = true
	}
	return nil
}
