package machine

import (
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

// replay brings in events of another history: a step takes effect once, whole,
// and only behind the one before it. Which events stand for the same occurrence
// was found out by the proposer, for it takes a look at days of history. An
// event that gets receipts here is closed, so that the running judgement
// and this one never meet in it.
func (t *transaction) replay(p *command.Replay, res *Result) (refused *futago.Error, err error) {
	b := &p.Batch
	r, err := t.tx.Replay(b.History)
	if err != nil {
		return nil, err
	}
	switch {
	case b.History == "" || !b.Member.Valid() || b.Through < b.After:
		return futago.Errorf(futago.CodeInvalid, "a replay of history %q of member %q from event %d to %d", b.History, b.Member, b.After, b.Through), nil
	case b.After != r.Through:
		return futago.Errorf(futago.CodeConflict, "that history was brought in up to event %d, and this goes on behind %d", r.Through, b.After).
			WithAction("look how far it is, and go on there"), nil
	case r.Ended && b.Through == b.After:
		return futago.Errorf(futago.CodeConflict, "that history was brought in already"), nil
	}
	if refused, err := t.replayable(b.Events); refused != nil || err != nil {
		return refused, err
	}
	at := p.At.UnixNano()
	for i := range b.Events {
		if err := t.replayEvent(&b.Events[i], at); err != nil {
			return nil, err
		}
	}
	r.Count(b.Events)
	if r.BeganAt.IsZero() {
		r.BeganAt = p.At
	}
	r.History, r.Member, r.Through, r.At, r.By, r.Ended = b.History, b.Member, b.Through, p.At, p.By, b.Summary != ""
	if err := t.tx.PutReplay(r); err != nil || !r.Ended {
		return nil, err
	}
	return t.report(&command.Report{
		Meta: p.Meta, Member: b.Member, Topic: "replay", Severity: futago.SeverityNotice, Message: b.Summary,
	}, res)
}

// replayable refuses what cannot be carried out, before anything is.
func (t *transaction) replayable(events []futago.ReplayedEvent) (refused *futago.Error, err error) {
	for i := range events {
		e := &events[i]
		wrong := slices.ContainsFunc(e.Copies, func(r futago.Copies) bool {
			_, ok := r.Member.Slot()
			return !ok || r.Count == 0
		})
		known := e.Kind >= futago.KindSyslog && e.Kind <= futago.KindInternal
		if wrong || e.Into == 0 && (len(e.Trap) == 0 || !known) {
			return futago.Errorf(futago.CodeInvalid, "event %d of the replay is not whole", i), nil
		}
		if e.Into == 0 {
			continue
		}
		rows, err := t.tx.Rows([]uint64{e.Into})
		if err != nil {
			return nil, err
		}
		if len(rows) == 0 || rows[0].Key != e.Key {
			return futago.Errorf(futago.CodeInvalid, "event %d does not stand for event %d of the replay", e.Into, i), nil
		}
	}
	return nil, nil
}

func (t *transaction) replayEvent(e *futago.ReplayedEvent, at int64) error {
	m := t.m
	row := store.EventRow{
		ID: m.applied.NextEvent, At: e.At.UnixNano(), Kind: e.Kind, Severity: e.Severity, Window: e.Once, Source: e.Source, Key: e.Key,
		Reason: futago.ReasonReplayed, Trap: e.Trap,
	}
	if e.Into != 0 {
		rows, err := t.tx.Rows([]uint64{e.Into})
		if err != nil {
			return err
		}
		row = rows[0]
		switch {
		case row.Reason == futago.ReasonReplayed:
		case row.Window:
			row.Reason = futago.ReasonWindow
		default:
			row.Reason = futago.ReasonPaired
		}
	}
	row.Replayed = at
	for _, r := range e.Copies {
		slot, _ := r.Member.Slot()
		first, last := r.First.UnixNano(), r.Last.UnixNano()
		if row.Count[slot] > 0 {
			first, last = min(first, row.First[slot]), max(last, row.Last[slot])
		}
		row.Count[slot], row.First[slot], row.Last[slot] = row.Count[slot]+r.Count, first, last
	}
	if e.Into != 0 {
		m.closeEvent(row.Key, row.ID)
		t.touched(row.ID)
		return t.tx.UpdateReceipts([]store.Receipts{{
			ID: row.ID, Reason: row.Reason, Count: row.Count, First: row.First, Last: row.Last, Replayed: row.Replayed,
		}})
	}
	m.applied.NextEvent++
	m.counters.Events++
	return t.tx.InsertEvents([]store.EventRow{row})
}
