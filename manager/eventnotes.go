package manager

import (
	"context"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/replica/record"
)

// EventNotes returns one view for each event.
func (s service) EventNotes(ctx context.Context, events []futago.Event) ([]eventnote.View, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	names, err := ses.mibs.Get(ctx, ses.replica)
	if err != nil {
		return nil, err
	}
	views := make([]eventnote.View, len(events))
	for i, e := range events {
		v := &views[i]
		if v.Note, _, err = eventnote.Notes.Get(ctx, ses.replica.Records(), alert.DocName(e.ID)); err != nil {
			return nil, err
		}
		v.Event = e.ID
		if e.Trap.SNMP != nil && e.Trap.SNMP.TrapOID != "" {
			v.Named = names.Line(e.Trap.SNMP)
		}
	}
	return views, nil
}

// ListEventNotes returns notes in the order of their events.
func (s service) ListEventNotes(ctx context.Context, within record.Range) ([]eventnote.Note, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	return eventnote.Notes.Scan(ctx, ses.replica.Records(), within)
}

func (s service) NoteEvents(ctx context.Context, a httpapi.Actor, op eventnote.Operation) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	if err := op.Validate(); err != nil {
		return err
	}
	entry := eventnote.Entry{At: s.m.now().UTC(), By: a.Name, Action: op.Action, Comment: op.Comment, Request: a.Proposal.String()}
	return s.writeRecords(ctx, a, "event notes", func(b *record.Batch) error {
		for _, id := range op.IDs {
			if _, err := ses.store.Event(ctx, id); err != nil {
				return err
			}
			if err := eventnote.Add(ctx, ses.replica.Records(), b, id, entry); err != nil {
				return err
			}
		}
		return nil
	})
}
