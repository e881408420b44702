package console

import (
	"context"
	"net/http"
	"strconv"

	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/event/community"
	"github.com/futago/futago/internal/futago"
)

// mayNote reports whether the caller gets the form that confirms events.
func (c *console) mayNote(who Caller) bool {
	return who.Role.Allows(futago.RoleOperator)
}

func (c *console) eventRows(ctx context.Context, who Caller, events ...futago.Event) (rows []eventRow, err error) {
	selectable := c.mayNote(who)
	notes, err := c.o.Services.Alerts.EventNotes(ctx, events)
	if err != nil {
		return nil, err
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
	by, err := c.actor(r)
	if err != nil {
		return err
	}
	writer := c.o.Services.Alerts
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
	if err := writer.NoteEvents(ctx, by, op); err != nil {
		return err
	}
	http.Redirect(w, r, local(r.PostForm.Get("next")), http.StatusSeeOther)
	return nil
}
