package machine

import (
	"encoding/json"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/tzdata"
	"github.com/futago/futago/raftfsm/command"
)

func (t *transaction) position(sequence string) (at record.Position, err error) {
	stored, err := t.tx.Records(private.Key{}).Get(string(record.Positions), sequence)
	if err == nil && stored != nil {
		err = json.Unmarshal(stored, &at)
	}
	return at, err
}

// writeRecords applies a batch if its sequence is still at the step that the writer read.
func (t *transaction) writeRecords(meta *command.Meta, b record.Batch) (refused *futago.Error, err error) {
	tx := t.tx.Records(private.Key{})
	at, err := t.position(b.Sequence)
	if err != nil || at.Proposal == meta.ID.String() {
		return nil, err
	}
	if at.Step != b.Step {
		return futago.Errorf(futago.CodeConflict, "another change to %s came first", b.Sequence).WithAction("repeat the change"), nil
	}
	for _, w := range b.Writes {
		if w.Class != resource.ClassCalendar || len(w.Value) > 0 {
			continue
		}
		// Triggers are written outside the sequence, so one may have been added since.
		uses := func(x *futago.Trigger) bool { return x.Schedule != nil && x.Schedule.Calendar == w.Name }
		if refused, err := t.startedBy(uses, "calendar "+w.Name); refused != nil || err != nil {
			return refused, err
		}
	}
	if err := record.Positions.Put(&b, b.Sequence, record.Position{Step: at.Step + 1, Proposal: meta.ID.String()}); err != nil {
		return nil, err
	}
	for _, w := range b.Writes {
		if w.Class == tzdata.Releases.Class {
			t.zones = &w.Value
		}
		t.touch(w.Class)
		if err := tx.Write(w); err != nil {
			return nil, err
		}
	}
	for _, e := range b.Events {
		if err := t.recordEvent(meta.At, e); err != nil {
			return nil, err
		}
	}
	return nil, nil
}
