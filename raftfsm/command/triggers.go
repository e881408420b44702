package command

import (
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
)

// PutTrigger creates a trigger, or replaces it; the revision is as with [PutJobUnit]. It is
// refused with CodeConflict while there is no such unit or calendar. What its schedule had
// due, and which events there were, up to now counts for nothing, unless it was enabled
// before and goes by the same.
type PutTrigger struct {
	Meta
	Trigger futago.Trigger `json:"trigger"`
}

// DeleteTrigger removes a trigger. Sessions that it started go on.
type DeleteTrigger struct {
	Meta
	Name string `json:"name"`
}

// StepTrigger takes a trigger a step on, and starts the session that belongs to it. It is
// refused with CodeConflict, and starts nothing, unless the trigger is at the step before.
type StepTrigger struct {
	Meta
	State futago.TriggerState `json:"state"`
	// Session is as in [StartSession], nil for none.
	Session *futago.JobSession `json:"session,omitempty"`
	// File is what an agent has found, and will not be taken again.
	File *FileMark `json:"file,omitempty"`
	// Reports become events.
	Reports []string `json:"reports,omitempty"`
	// Facts has the fact of each report, in the same order.
	Facts []*futago.Fact `json:"facts,omitzero"`
	// Missed are the records of the starts that did not take place.
	Missed []work.Record `json:"missed,omitzero"`
	// Arrived is the record of File, which waits for its session.
	Arrived *work.Record `json:"arrived,omitzero"`
	// Takes is the waiting arrival that this step starts, misses or replaces by Arrived. The step is refused if that no longer waits.
	Takes string `json:"takes,omitzero"`
}

// FileMark is up to which number the reports in an agent's journal were taken.
type FileMark struct {
	Journal string `json:"journal"`
	Number  uint64 `json:"number"`
	// Consumed adds the file to its node's record.
	Consumed *record.Doc `json:"consumed,omitzero"`
	// History adds it to the arrivals at its path.
	History *record.Doc `json:"history,omitzero"`
}

// PassEvents says that triggers have dealt with all events up to one, so that nobody looks
// at these again. It is for triggers that are still at the given steps.
type PassEvents struct {
	Meta
	Event uint64            `json:"event"`
	Steps map[string]uint64 `json:"steps"`
}

func (e *StepTrigger) toUTC() {
	s := &e.State
	s.Seen = utc(s.Seen)
	for i := range s.Done {
		s.Done[i].From, s.Done[i].Until = utc(s.Done[i].From), utc(s.Done[i].Until)
	}
	for i := range s.Started {
		s.Started[i] = utc(s.Started[i])
	}
	if s.LeftOut != nil {
		s.LeftOut.Since = utc(s.LeftOut.Since)
	}
	if e.Session != nil {
		sessionToUTC(e.Session)
	}
}

// EntryType implements [Entry].
func (*PutTrigger) EntryType() Type { return TypePutTrigger }

// EntryType implements [Entry].
func (*DeleteTrigger) EntryType() Type { return TypeDeleteTrigger }

// EntryType implements [Entry].
func (*StepTrigger) EntryType() Type { return TypeStepTrigger }

// EntryType implements [Entry].
func (*PassEvents) EntryType() Type { return TypePassEvents }
