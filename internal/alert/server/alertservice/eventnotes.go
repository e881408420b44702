package alertservice

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
)

// EventNotes returns one view for each event.
func (s Service) EventNotes(ctx context.Context, events []futago.Event) ([]eventnote.View, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	names, err := s.mibs.Get(ctx, replica)
	if err != nil {
		return nil, err
	}
	notes, err := notesOf(ctx, replica.Records(), events)
	if err != nil {
		return nil, err
	}
	views := make([]eventnote.View, len(events))
	for i, e := range events {
		v := &views[i]
		v.Note = notes[e.ID]
		v.Event = e.ID
		if e.Trap.SNMP != nil && e.Trap.SNMP.TrapOID != "" {
			v.Named = names.Line(e.Trap.SNMP)
		}
	}
	return views, nil
}

// notesOf returns at least the notes of some events. Few events have one, so it goes from note to note.
func notesOf(ctx context.Context, r record.Reader, events []futago.Event) (map[uint64]eventnote.Note, error) {
	ids := make([]uint64, len(events))
	for i := range events {
		ids[i] = events[i].ID
	}
	slices.Sort(ids)
	notes := map[uint64]eventnote.Note{}
	var reached uint64
	for _, id := range ids {
		if id <= reached {
			continue
		}
		next, err := eventnote.Notes.Scan(ctx, r, record.Range{After: alert.DocName(id - 1), Limit: 1})
		if err != nil || len(next) == 0 {
			return notes, err
		}
		reached = next[0].Event
		notes[reached] = next[0]
	}
	return notes, nil
}

// ListEventNotes returns notes in the order of their events.
func (s Service) ListEventNotes(ctx context.Context, within record.Range) ([]eventnote.Note, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return eventnote.Notes.Scan(ctx, replica.Records(), within)
}

func (s Service) NoteEvents(ctx context.Context, a service.Actor, op eventnote.Operation) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	if err := op.Validate(); err != nil {
		return err
	}
	entry := eventnote.Entry{At: s.Env.Now().UTC(), By: a.Name, Action: op.Action, Comment: op.Comment, Request: a.Proposal.String()}
	return s.WriteRecords(ctx, a, "event notes", func(b *record.Batch) error {
		for _, id := range op.IDs {
			if _, err := replica.Store.Event(ctx, id); err != nil {
				return err
			}
			if err := eventnote.Add(ctx, replica.Records(), b, id, entry); err != nil {
				return err
			}
		}
		return nil
	})
}
