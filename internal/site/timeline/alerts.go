package timeline

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

func (b *builder) readAlerts(ctx context.Context) error {
	if b.Alerts == nil {
		return nil
	}
	seen := map[uint64]bool{} // an alert may resolve between the two lists
	if b.focus != nil {
		seen[b.focus.ID] = true
		for _, line := range b.focus.History {
			b.Entries = append(b.Entries, historyEntry(b.focus, line))
		}
		b.Entries = slices.DeleteFunc(b.Entries, func(e Entry) bool { return !b.wants(e.Kind) })
	}
	open := alert.Query{On: string(b.on), From: b.From, To: b.To, History: true, Limit: b.firstPage()}
	if b.unregistered || b.places != nil { // add selects them instead
		open.On = ""
	}
	resolved := open
	resolved.Resolved = true
	open.Cursor = math.MaxUint64 // with a cursor, no monitor is asked for its status
	for _, q := range []alert.Query{open, resolved} {
		err := b.pages(func() (bool, error) {
			q.ActiveFrom = b.floor
			page, err := b.Alerts(ctx, q)
			for i := range page.Alerts {
				if a := &page.Alerts[i]; !seen[a.ID] {
					seen[a.ID] = true
					b.addAlert(a)
				}
			}
			q.Cursor, q.Limit = page.Next, futago.MaxPage
			return page.Next != 0, err
		}, Alert, Note)
		if err != nil {
			return err
		}
	}
	return nil
}

// addAlert adds an alert's changes of state and what people did, but not its notifications.
// Below cluster version 4, lines have no priority, and so all but those are added.
func (b *builder) addAlert(a *alert.Alert) {
	marked := len(a.History) > 0 && a.History[0].Priority != ""
	for _, line := range a.History {
		if line.Priority != "" || line.Request != "" || !marked && line.Delivery == 0 {
			b.add(historyEntry(a, line))
		}
	}
}

func historyEntry(a *alert.Alert, line alert.Entry) Entry {
	e := Entry{
		At: line.At, Kind: Alert, Node: a.Node, Who: line.By, Subject: alert.Subject{Name: a.Name, Key: a.Shown().Key}.Title(),
		State: string(line.Priority), Text: line.Text, Fact: line.Said(a.Source), Alert: a.ID, Source: a.Source, Open: a.Open(),
	}
	e.ByHand = a.Ending == alert.Closed
	if line.Request != "" {
		e.Kind = Note
	}
	return e
}

// readSilences adds when silences begin and end. Who set or removed one is among the changes.
func (b *builder) readSilences(ctx context.Context) error {
	if b.Silences == nil || !b.wants(Silence) {
		return nil
	}
	var within record.Range
	if b.members != nil {
		within = resource.On(alert.Silences, b.reach()...)
	}
	list, err := b.Silences(ctx, within)
	for i := range list {
		s := &list[i]
		if !b.concernsAny(s.Places()) {
			continue
		}
		applies := func(at time.Time) bool { return !at.After(b.Now) && b.concernedAt(s.Places(), at) }
		e := Entry{At: s.From, Kind: Silence, Who: s.Author, Subject: alert.Silences.Plural + "/" + s.Name, State: "began", Text: s.Comment, Node: b.onlyNode(s)}
		if applies(e.At) {
			b.add(e)
		}
		e.At, e.State, e.Who = s.Until, "ended", "" // the user who ended it early is among the changes
		if applies(e.At) {
			b.add(e)
		}
	}
	return err
}

// onlyNode returns the node of a silence that names no other place.
func (b *builder) onlyNode(s *alert.Silence) string {
	if len(s.Places()) != 1 {
		return ""
	}
	n, _ := b.Nodes.Node(s.Places()[0])
	return string(n.ID)
}

// concernsAny reports whether something that names these nodes and scopes concerns the timeline.
// One that names none applies everywhere.
func (b *builder) concernsAny(places []futago.FacilityID) bool {
	return b.concernedAt(places, time.Time{})
}

// concernedAt is concernsAny without the scopes that the timeline's nodes had left by a time.
func (b *builder) concernedAt(places []futago.FacilityID, at time.Time) bool {
	return b.members == nil || len(places) == 0 || slices.ContainsFunc(places, func(id futago.FacilityID) bool {
		if id == b.on || b.former[id].After(at) {
			return true
		}
		return slices.ContainsFunc(b.Nodes.Nodes(id), func(node futago.FacilityID) bool { return b.members[node] })
	})
}
