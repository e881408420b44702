package batch

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// The paths that pause and resume triggers.
const (
	PausePath  = "/api/v1/trigger-pause"
	ResumePath = "/api/v1/trigger-resume"
)

// PauseRequest pauses triggers.
type PauseRequest struct {
	Units   []futago.JobID `json:"units,omitempty" minItems:"1" maxItems:"1000" doc:"The units whose triggers pause. The default is all, also those that are added later."`
	Until   time.Time      `json:"until" doc:"When they resume by themselves, within 400 days."`
	Comment string         `json:"comment,omitempty" maxLength:"200"`
}

// ResumeRequest ends pauses.
type ResumeRequest struct {
	Units []futago.JobID `json:"units,omitempty" minItems:"1" maxItems:"1000" doc:"The units whose pauses end. The default is every pause."`
}

// Pause is a period in which the triggers of one unit, or of all, start nothing.
type Pause struct {
	// Unit is "" for all.
	Unit    futago.JobID `json:"unit,omitempty"`
	From    time.Time    `json:"from"`
	Until   time.Time    `json:"until"`
	By      string       `json:"by"`
	Comment string       `json:"comment,omitempty"`
}

// StoredPauses has the latest pause of each unit, by [Pause.Name]. One that has ended stays,
// so that a leader which is late starts nothing that was due in it.
const StoredPauses record.Class[Pause] = "trigger pause"

// Name is that of the pause's document.
func (p Pause) Name() string { return "unit " + string(p.Unit) }

// Covers reports whether the pause includes a time.
func (p Pause) Covers(t time.Time) bool { return !t.Before(p.From) && t.Before(p.Until) }

// Pauses are the stored pauses.
type Pauses []Pause

// Of returns the pauses that apply to a unit.
func (all Pauses) Of(unit futago.JobID) (own Pauses) {
	for _, p := range all {
		if p.Unit == "" || p.Unit == unit {
			own = append(own, p)
		}
	}
	return own
}

// At returns the pause that includes one of some times and lasts longest, or nil.
func (all Pauses) At(times ...time.Time) (longest *Pause) {
	for i := range all {
		p := &all[i]
		if slices.ContainsFunc(times, p.Covers) && (longest == nil || p.Until.After(longest.Until)) {
			longest = p
		}
	}
	return longest
}

// OfTrigger returns the pauses that hold a trigger. A temporary one is a start by hand, which none holds.
func (all Pauses) OfTrigger(t *futago.Trigger) Pauses {
	if t.Temporary {
		return nil
	}
	return all.Of(t.Start.Unit)
}
