package machine

import (
	"encoding/json"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/nodeuse"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/tzdata"
	"github.com/futago/futago/raftfsm/command"
)

func (t *transaction) position(sequence string) (at record.Position, err error) {
	stored, err := t.tx.Records().Get(string(record.Positions), sequence)
	if err == nil && stored != nil {
		err = json.Unmarshal(stored, &at)
	}
	return at, err
}

// writeRecords applies a batch if its sequence is still at the step that the writer read.
func (t *transaction) writeRecords(meta *command.Meta, b record.Batch) (refused *futago.Error, err error) {
	if at, err := t.position(b.Sequence); err != nil || at.Proposal == meta.ID.String() {
		return nil, err
	}
	if refused, err = t.checkStep(b); refused == nil && err == nil {
		refused, err = t.checkUses(b)
	}
	if refused != nil || err != nil {
		return refused, err
	}
	return nil, t.putRecords(meta, b)
}

func (t *transaction) checkStep(b record.Batch) (refused *futago.Error, err error) {
	at, err := t.position(b.Sequence)
	if err == nil && at.Step != b.Step {
		refused = futago.Errorf(futago.CodeConflict, "another change to %s came first", b.Sequence).WithAction("repeat the change")
	}
	return refused, err
}

// checkUses refuses a batch that conflicts with state outside its sequence.
func (t *transaction) checkUses(b record.Batch) (refused *futago.Error, err error) {
	if refused, err := t.checkCalendars(b); refused != nil || err != nil {
		return refused, err
	}
	return t.checkPairs(b)
}

// checkCalendars refuses to remove a calendar that a trigger uses.
func (t *transaction) checkCalendars(b record.Batch) (refused *futago.Error, err error) {
	for _, w := range b.Writes {
		if w.Class != resource.ClassCalendar || len(w.Value) > 0 {
			continue
		}
		// Below cluster version 3, triggers are written outside the sequence, so one may have been added since.
		uses := func(x *futago.Trigger) bool { return x.Schedule != nil && x.Schedule.Calendar == w.Name }
		if refused, err := t.startedBy(uses, "calendar "+w.Name); refused != nil || err != nil {
			return refused, err
		}
	}
	return nil, nil
}

func (t *transaction) putRecords(meta *command.Meta, b record.Batch) error {
	if err := record.Positions.Put(&b, b.Sequence, record.Position{Step: b.Step + 1, Proposal: meta.ID.String()}); err != nil {
		return err
	}
	if err := t.followPairs(b); err != nil {
		return err
	}
	for _, w := range b.Writes {
		if w.Class == tzdata.Releases.Class {
			t.zones = &w.Value
		}
		if err := t.putRecord(w); err != nil {
			return err
		}
	}
	for _, e := range b.Events {
		if err := t.recordEvent(meta.At, e); err != nil {
			return err
		}
	}
	return nil
}

// putRecord counts the write of a use as a change of the monitors, so that none of their followers misses it.
func (t *transaction) putRecord(w record.Doc) error {
	if w.Class == nodeuse.Class {
		t.touchDocument(nodeuse.Monitors, w.Name)
	} else {
		t.touchDocument(w.Class, w.Name)
	}
	if w.Class == nodeuse.Monitors && t.m.version >= clusterversion.V9 {
		return t.tx.WriteMonitor(w)
	}
	return t.tx.Records().Write(w)
}
