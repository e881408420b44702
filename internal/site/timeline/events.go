package timeline

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
)

func (b *builder) readFailovers(ctx context.Context) error {
	if b.Switches == nil {
		return nil
	}
	const step = 100
	var before uint64
	return b.pages(func() (bool, error) {
		list, err := b.Switches(ctx, before, step)
		for _, s := range list {
			withoutPhases := futago.Switch{From: s.From, To: s.To, Cause: s.Cause, Detail: s.Detail, Drill: s.Drill, Fenced: s.Fenced}
			b.add(Entry{At: s.At, Kind: Failover, Subject: string(s.To), State: string(s.Cause), Text: withoutPhases.String()})
			before = s.Term
		}
		return len(list) == step && !list[step-1].At.Before(b.From), err
	}, Failover)
}

// readLog adds the newest log lines, or those that are nearest to an alert's start.
func (b *builder) readLog(ctx context.Context) error {
	if b.Events == nil || !b.wants(Log) {
		return nil
	}
	q := futago.EventQuery{From: b.From, To: b.To, MaxSeverity: &b.severity, Limit: maxLogLines}
	if b.unregistered { // its addresses are no longer known
		q.Host = string(b.on)
		b.missed(Log)
	} else if b.places != nil {
		q.Facilities = b.places
	} else if b.on != "" {
		q.Facilities = []futago.FacilityID{b.on}
	}
	parts := []futago.EventQuery{q}
	if b.focus != nil {
		q.Limit /= 2
		parts = []futago.EventQuery{q, q}
		parts[0].To, parts[1].From, parts[1].Ascending = b.focus.Since, b.focus.Since, true
	}
	for _, part := range parts {
		page, err := b.Events(ctx, part)
		if err != nil {
			return err
		}
		if !part.Ascending {
			slices.Reverse(page.Events)
		}
		for i := range page.Events {
			b.add(logEntry(&page.Events[i]))
		}
		if !page.Complete || len(page.Events) == part.Limit {
			b.missed(Log)
		}
	}
	return nil
}

func logEntry(event *futago.Event) Entry {
	t := &event.Trap
	e := Entry{At: event.At, Kind: Log, State: t.Severity.String(), Text: trapview.Line(t), Event: event.ID}
	if len(event.Facilities) > 0 && event.Facilities[0] != futago.ScopeUnregistered {
		e.Node = string(event.Facilities[0])
	} else {
		e.Subject = t.Host
	}
	if t.Own != nil {
		e.Fact = t.Own.Fact
	}
	return e
}
