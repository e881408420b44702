package console

import (
	"context"
	"net/http"
	"strconv"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/trap/community"
)

// noteReader and noteWriter are optional parts of Backend and Changes.
type (
	noteReader interface {
		EventNotes(ctx context.Context, events []futago.Event) ([]eventnote.View, error)
	}
	noteWriter interface {
		NoteEvents(ctx context.Context, op eventnote.Operation) error
	}
)

// mayNote reports whether the caller gets the form that confirms events.
func (c *console) mayNote(who Caller) bool {
	_, supported := c.o.Backend.(noteReader)
	return supported && who.Role.Allows(futago.RoleOperator)
}

func (c *console) eventRows(ctx context.Context, who Caller, events ...futago.Event) (rows []eventRow, err error) {
	notes, selectable := make([]eventnote.View, len(events)), c.mayNote(who)
	if reader, ok := c.o.Backend.(noteReader); ok {
		if notes, err = reader.EventNotes(ctx, events); err != nil {
			return nil, err
		}
	}
	for i, e := range events {
		row := rowOf(community.Event(who.Role, e))
		row.Note, row.Selectable = notes[i], selectable
		rows = append(rows, row)
	}
	return rows, nil
}

func (c *console) noteEvents(w http.ResponseWriter, r *http.Request, _ Caller) error {
	if err := readForm(w, r, maxForm); err != nil {
		return err
	}
	by, err := c.o.Changes(r, r.PostForm.Get("key"))
	if err != nil {
		return err
	}
	writer, ok := by.(noteWriter)
	if !ok {
		return futago.Errorf(futago.CodeNotFound, "this server has no event notes")
	}
	op := eventnote.Operation{Action: r.PostForm.Get("verb"), Comment: r.PostForm.Get("comment")}
	for _, text := range r.PostForm["event"] {
		id, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return futago.Errorf(futago.CodeNotFound, "event %q does not exist", text)
		}
		op.IDs = append(op.IDs, id)
	}
	ctx, cancel := context.WithTimeout(r.Context(), changeLimit)
	defer cancel()
	if err := writer.NoteEvents(ctx, op); err != nil {
		return err
	}
	http.Redirect(w, r, local(r.PostForm.Get("next")), http.StatusSeeOther)
	return nil
}
