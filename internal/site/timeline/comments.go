package timeline

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

const (
	notesPerPage = 500
	// oldestCommented is how long before the period an event may have arrived for its comments to be found.
	oldestCommented = 35 * 24 * time.Hour
)

// commentKey makes one entry of a comment on many events of a node.
type commentKey struct{ request, node string }

// readEventComments reads the notes of the newest events first.
func (b *builder) readEventComments(ctx context.Context) error {
	if b.Notes == nil {
		return nil
	}
	within, seen := record.Range{Descending: true, Limit: notesPerPage}, map[commentKey]bool{}
	return b.pages(func() (bool, error) {
		notes, err := b.Notes(ctx, within)
		for _, n := range notes {
			if err := b.addComments(ctx, n, seen); err != nil {
				return false, err
			}
			if len(n.History) > 0 && n.History[0].At.Before(b.From.Add(-oldestCommented)) {
				return false, nil // its event and all before it are older still
			}
			within.Before = alert.DocName(n.Event)
		}
		return len(notes) == notesPerPage, err
	}, Note)
}

func (b *builder) addComments(ctx context.Context, n eventnote.Note, seen map[commentKey]bool) error {
	comments := slices.DeleteFunc(slices.Clone(n.History), func(e eventnote.Entry) bool { return e.Comment == "" || !b.within(e.At) })
	if len(comments) == 0 {
		return nil
	}
	event, err := b.Event(ctx, n.Event)
	switch {
	case futago.CodeOf(err) == futago.CodeNotFound, futago.CodeOf(err) == futago.CodeForbidden:
		return nil
	case err != nil:
		return err
	case b.members != nil && !slices.ContainsFunc(event.Facilities, func(id futago.FacilityID) bool { return id == b.on || b.members[id] }):
		return nil
	}
	line := logEntry(&event)
	for _, c := range comments {
		key := commentKey{c.Request, line.Node}
		if !seen[key] {
			seen[key] = true
			b.add(Entry{At: c.At, Kind: Note, Node: line.Node, Who: c.By, Subject: line.Subject, Text: "comment by " + c.By + ": " + c.Comment, Event: event.ID})
		}
	}
	return nil
}
