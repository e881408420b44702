// Package eventnote keeps operators' confirmations of events and their comments.
package eventnote

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// MaxEvents bounds the events of one request.
const MaxEvents = 200

const maxEntries = 50

// Note is what operators have recorded about an event.
type Note struct {
	Event       uint64  `json:"event"`
	ConfirmedBy string  `json:"confirmed_by,omitempty"`
	History     []Entry `json:"history,omitempty"`
}

// Entry is one action on an event.
type Entry struct {
	At      time.Time `json:"at"`
	By      string    `json:"by"`
	Action  string    `json:"action" enum:"confirm,unconfirm,comment"`
	Comment string    `json:"comment,omitempty"`
	// Request is the ID of the request, so that a retry has no effect.
	Request string `json:"request"`
}

// Notes are named by [alert.DocName] of the event's ID.
const Notes record.Class[Note] = "event note"

// View is what is displayed beside a stored event.
type View struct {
	Note
	Named string `json:"named,omitempty" doc:"An SNMP trap with the names of the current MIBs."`
}

// IsEmpty reports whether the view adds nothing to its event.
func (v View) IsEmpty() bool { return v.Named == "" && len(v.History) == 0 }

// The actions.
const (
	Confirm   = "confirm"
	Unconfirm = "unconfirm"
	Comment   = "comment"
)

// Operation applies an action to events, all or none.
type Operation struct {
	Action  string   `json:"action" enum:"confirm,unconfirm,comment"`
	IDs     []uint64 `json:"ids"`
	Comment string   `json:"comment,omitempty"`
}

// Validate checks the operation by itself.
func (o Operation) Validate() error {
	switch {
	case !slices.Contains([]string{Confirm, Unconfirm, Comment}, o.Action):
		return futago.Errorf(futago.CodeInvalid, "action: %q is not confirm, unconfirm or comment", o.Action)
	case len(o.IDs) == 0 || len(o.IDs) > MaxEvents:
		return futago.Errorf(futago.CodeInvalid, "select 1 to %d events", MaxEvents)
	case len(o.Comment) > alert.MaxText || o.Action == Comment && strings.TrimSpace(o.Comment) == "":
		return futago.Errorf(futago.CodeInvalid, "comment: must have 1 to %d bytes", alert.MaxText)
	}
	return nil
}

// Add adds an entry to an event's note, unless it would change nothing.
func Add(ctx context.Context, r record.Reader, b *record.Batch, event uint64, e Entry) error {
	n, _, err := Notes.Get(ctx, r, alert.DocName(event))
	switch {
	case err != nil:
		return err
	case e.Comment == "" && (e.Action == Confirm) == (n.ConfirmedBy != ""),
		slices.ContainsFunc(n.History, func(old Entry) bool { return old.Request == e.Request }):
		return nil
	case len(n.History) < maxEntries:
		n.History = append(n.History, e)
	case e.Comment != "":
		return futago.Errorf(futago.CodeInvalid, "event %d already has %d notes", event, maxEntries)
	}
	n.Event = event
	switch e.Action {
	case Confirm:
		n.ConfirmedBy = e.By
	case Unconfirm:
		n.ConfirmedBy = ""
	}
	return Notes.Put(b, alert.DocName(event), n)
}
