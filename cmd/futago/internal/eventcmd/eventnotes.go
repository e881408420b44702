package eventcmd

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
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

// fetchNotes returns none from a manager that is too old to have them.
func fetchNotes(e *cli.Env, cl *client.Client, ids ...uint64) (map[uint64]eventnote.View, error) {
	notes := map[uint64]eventnote.View{}
	for chunk := range slices.Chunk(ids, eventnote.MaxEvents) {
		q := url.Values{}
		for _, id := range chunk {
			q.Add("id", fmt.Sprint(id))
		}
		var views []eventnote.View
		if err := cl.Get(e.Ctx, eventNotesPath, q, &views); err != nil && futago.CodeOf(err) != futago.CodeNotFound {
			return nil, err
		}
		for _, v := range views {
			notes[v.Event] = v
		}
	}
	return notes, nil
}

// page reads one page, applies the flags to it, and prepares its messages for the table.
func (c *EventsCmd) page(e *cli.Env, cl *client.Client, q futago.EventQuery) (futago.EventPage, error) {
	p, err := cl.Events(e.Ctx, q)
	if err == nil && c.given() {
		err = c.send(e, cl, eventIDs(p.Events))
	}
	if err != nil || e.Global.Output == "json" {
		return p, err
	}
	notes, err := fetchNotes(e, cl, eventIDs(p.Events)...)
	for i := range p.Events {
		applyNote(&p.Events[i].Trap, notes[p.Events[i].ID])
	}
	return p, err
}

// applyNote prepares a trap's message for the table.
func applyNote(t *futago.Trap, n eventnote.View) {
	t.Message = cmp.Or(n.Named, t.Message)
	if n.ConfirmedBy != "" {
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
	notes, err := fetchNotes(e, cl, c.ID)
	out.Note = notes[c.ID]
	return err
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
