package eventcmd

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

const eventNotesPath = "/api/v1/event-notes"

// noteFlags make a command change the events that it would show.
type noteFlags struct {
	Confirm   bool   `xor:"confirm" help:"Mark the selected events as confirmed."`
	Unconfirm bool   `xor:"confirm" help:"Remove their confirmation."`
	Comment   string `short:"m" help:"Add a comment to them."`
}

func (f noteFlags) given() bool { return f != noteFlags{} }

func (f noteFlags) send(e *cli.Env, cl *client.Client, ids []uint64) error {
	op := eventnote.Operation{Action: eventnote.Comment, Comment: f.Comment}
	if f.Confirm {
		op.Action = eventnote.Confirm
	} else if f.Unconfirm {
		op.Action = eventnote.Unconfirm
	}
	done := 0
	for op.IDs = range slices.Chunk(ids, eventnote.MaxEvents) {
		if err := cl.Do(e.Ctx, http.MethodPost, eventNotesPath, cli.NewKey(), op, nil); err != nil && done > 0 {
			return futago.Errorf(futago.CodeUnknown, "stopped after %d of %d events", done, len(ids)).Wrap(err)
		} else if err != nil {
			return err
		}
		done += len(op.IDs)
	}
	return nil
}

// note changes the events that the command names.
func (c *EventCmd) note(e *cli.Env) error {
	if !c.given() {
		return futago.Errorf(futago.CodeInvalid, "several events need --confirm, --unconfirm or --comment")
	}
	return cli.Call(e, func(cl *client.Client, ids *[]uint64) error {
		*ids = append([]uint64{c.ID}, c.More...)
		return c.send(e, cl, *ids)
	}, func(t *aligned.Writer, ids []uint64) { cli.Row(t, fmt.Sprint("Events updated: ", len(ids))) })
}

func eventIDs(events []futago.Event) (ids []uint64) {
	for _, ev := range events {
		ids = append(ids, ev.ID)
	}
	return ids
}

// readPage returns a page of events, and their notes by ID if they are wanted.
func readPage(ctx context.Context, cl *client.Client, q futago.EventQuery, withNotes bool) (futago.EventPage, map[uint64]eventnote.View, error) {
	query := client.QueryValues(q)
	if withNotes {
		query.Set("notes", "true")
	}
	var p httpapi.EventPage
	err := cl.Get(ctx, client.EventsPath, query, &p)
	notes := map[uint64]eventnote.View{}
	for _, n := range p.Notes {
		notes[n.Event] = n
	}
	return p.EventPage, notes, err
}

// page reads one page, applies the flags to it, and prepares its messages for the table.
func (c *EventsCmd) page(e *cli.Env, cl *client.Client, q futago.EventQuery) (futago.EventPage, error) {
	isTable := e.Global.Output != "json"
	p, notes, err := readPage(e.Ctx, cl, q, isTable)
	if err == nil && c.given() {
		err = c.send(e, cl, eventIDs(p.Events))
	}
	if err != nil || !isTable {
		return p, err
	}
	for i := range p.Events {
		n := notes[p.Events[i].ID]
		isConfirmed := c.Confirm || n.ConfirmedBy != "" && !c.Unconfirm
		applyNote(&p.Events[i].Trap, n.Named, isConfirmed)
	}
	return p, nil
}

// applyNote prepares a trap's message for the table.
func applyNote(t *futago.Trap, named string, isConfirmed bool) {
	t.Message = cmp.Or(named, t.Message)
	if isConfirmed {
		stamp := &futago.SyslogFields{Timestamp: trapview.SenderTime(t)}
		*t = futago.Trap{Kind: t.Kind, Source: t.Source, Severity: t.Severity, Host: t.Host, Custom: t.Custom, Syslog: stamp, Message: "[confirmed] " + trapview.Marked(t)}
	}
}

// notedEvent is the output of futago event.
type notedEvent struct {
	futago.Event
	Note eventnote.View `json:"note,omitzero"`
}

func (c *EventCmd) fetch(e *cli.Env, cl *client.Client, out *notedEvent) error {
	if err := cl.Get(e.Ctx, fmt.Sprintf("%s/%d", client.EventsPath, c.ID), nil, &out.Event); err != nil {
		return err
	}
	var err error
	out.Note, err = fetchNote(e, cl, c.ID)
	return err
}

// fetchNote returns the view of one event. It is empty if the event has expired.
func fetchNote(e *cli.Env, cl *client.Client, id uint64) (eventnote.View, error) {
	var views []eventnote.View
	err := cl.Get(e.Ctx, eventNotesPath, url.Values{"id": {fmt.Sprint(id)}}, &views)
	if err != nil || len(views) == 0 {
		return eventnote.View{}, err
	}
	return views[0], nil
}

func noteRows(t *aligned.Writer, n eventnote.View) {
	if n.Named != "" {
		cli.Row(t, "With names", cli.Printable(n.Named))
	}
	if n.ConfirmedBy != "" {
		cli.Row(t, "Confirmed by", cli.Printable(n.ConfirmedBy))
	}
	for _, h := range n.History {
		cli.Row(t, "Note", cli.Printable(fmt.Sprintf("%s %s (%s) %s", h.At.Local().Format(time.DateTime), h.By, h.Action, h.Comment)))
	}
}
