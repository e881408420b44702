package alert

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/replica/record"
)

// The states of an [Outcome], from the best to the worst.
const (
	StateNotified = "notified"
	StateSkipped  = "did not run"
	StateWithheld = "withheld"
	StatePending  = "pending"
	StateQueued   = "queued"
	StatePartial  = "partly notified"
	StateFailing  = "failing"
	StateLost     = "not delivered"
)

// Outcome is what became of an alert's latest message on one channel.
type Outcome struct {
	Channel string `json:"channel"`
	State   string `json:"state" enum:"notified,did not run,withheld,pending,queued,partly notified,failing,not delivered"`
	Error   string `json:"error,omitempty"`
}

// deliveryStatus summarises the outcomes, or returns "" without any. It names the channels unless all
// have the same state and no error.
func (a *Alert) deliveryStatus() string {
	if len(a.Outcomes) == 0 {
		return ""
	}
	first := a.stateText(a.Outcomes[0])
	if !slices.ContainsFunc(a.Outcomes, func(o Outcome) bool { return o.Error != "" || a.stateText(o) != first }) {
		return first
	}
	var parts []string
	for _, state := range []string{StateNotified, StateSkipped, StateWithheld, StatePending, StateQueued, StatePartial, StateFailing, StateLost} {
		for _, o := range a.Outcomes {
			if o.State == state {
				parts = append(parts, strings.TrimSuffix(a.stateText(o)+" on "+o.Channel+": "+o.Error, ": "))
			}
		}
	}
	return strings.Join(parts, ", ")
}

// stateText adds what a channel was notified of, if the open alert has another priority or text now.
func (a *Alert) stateText(o Outcome) string {
	switch i := a.notified(o.Channel); {
	case i < 0 || o.State != StateNotified || !a.Open():
	case a.Notified[i].Priority != a.Priority:
		return o.State + " as " + string(a.Notified[i].Priority)
	case a.Notified[i].Outdated:
		return o.State + " earlier"
	}
	return o.State
}

// deliveries reads each message once. Read the alerts before, so that their messages exist.
type deliveries struct {
	from  record.Reader
	known map[uint64]*Delivery
}

// get returns the message that carries an alert, following splits, or nil if it has expired.
func (ds deliveries) get(ctx context.Context, number, alert uint64) (*Delivery, error) {
	d, read := ds.known[number]
	if !read {
		stored, found, err := firstOf(ctx, ds.from, number, Outbox, Sent)
		if err != nil {
			return nil, err
		}
		if found {
			d = &stored
		}
		ds.known[number] = d
	}
	switch {
	case d == nil || d.Split == nil:
		return d, nil
	case slices.Contains(d.Split.IDs, alert):
		return ds.get(ctx, d.Split.First, alert)
	}
	return ds.get(ctx, d.Split.First+1, alert)
}

// assess sets an alert's Outcomes, and leaves in Notified and Closed only the channels that
// accepted a message. As stored, they also have those whose message is queued.
func (ds deliveries) assess(ctx context.Context, a *Alert) error {
	var numbers []uint64
	for _, e := range a.History {
		numbers = append(numbers, e.Delivery)
	}
	for _, n := range a.Notified {
		numbers = append(numbers, n.Delivery)
	}
	slices.Sort(numbers)
	latest, accepted, idleEnd := map[string]Outcome{}, map[string]bool{}, map[string]bool{}
	for _, number := range slices.Backward(slices.Compact(numbers)) {
		if number == 0 || len(accepted) == len(a.Notified)+len(a.Closed) {
			break
		}
		d, err := ds.get(ctx, number, a.ID)
		if err != nil {
			return err
		} else if d == nil {
			continue
		}
		o := d.outcomeFor(a.ID)
		if o.State == StateNotified || o.State == StatePartial {
			accepted[d.Channel] = true
		}
		reminder := slices.ContainsFunc(d.Alerts, func(n Notice) bool { return n.ID == a.ID && n.Reason == "reminder" })
		// An end that starts no job leaves the outcome of the problem's message.
		if _, known := latest[d.Channel]; (!known || idleEnd[d.Channel]) && (o.State != StateQueued || !reminder) {
			latest[d.Channel], idleEnd[d.Channel] = o, !known && o.State == StateSkipped && slices.Contains(a.Closed, d.Channel)
		}
	}
	a.Notified = slices.DeleteFunc(a.Notified, func(n Notified) bool {
		o, known := latest[n.Channel]
		if !known && n.Lost != nil {
			o = Outcome{n.Channel, StateLost, n.Lost.Error}
		} else if !known { // its messages ended so long ago that they have expired
			o, accepted[n.Channel] = Outcome{Channel: n.Channel, State: cmp.Or(n.State, StateNotified)}, n.State != StateSkipped
		}
		a.Outcomes = append(a.Outcomes, o)
		return !accepted[n.Channel]
	})
	a.Closed = slices.DeleteFunc(a.Closed, func(channel string) bool {
		o, known := latest[channel]
		if known {
			a.Outcomes = append(a.Outcomes, o)
		}
		return known && o.State != StateNotified && o.State != StatePartial
	})
	a.addPending()
	return nil
}

func (d *Delivery) outcomeFor(alert uint64) Outcome {
	o, n := Outcome{d.Channel, StateQueued, d.Error}, Notice{ID: alert}
	switch {
	case slices.Contains(d.Parts, n.Skipped()):
		o.State, o.Error = StateSkipped, ""
	case slices.Contains(d.Parts, n.Part()) || !d.EndedAt.IsZero() && d.Error == "":
		o.State, o.Error = StateNotified, ""
	case d.Partial || d.recipients() != nil:
		o.State = StatePartial
	case !d.EndedAt.IsZero():
		o.State = StateLost
	case d.Error != "":
		o.State = StateFailing
	}
	return o
}

// FirstMessage returns the ID of the first message about an alert, before m, that a recipient on
// m's channel has. It returns "" if there is none, or it cannot be read.
func FirstMessage(ctx context.Context, r record.Reader, id uint64, m *Message) string {
	a, _ := Get(ctx, r, id)
	ds := deliveries{r, map[uint64]*Delivery{}}
	for _, e := range a.History {
		if e.Delivery == 0 {
			continue
		}
		switch d, _ := ds.get(ctx, e.Delivery, id); {
		case d == nil || d.Channel != m.Channel:
		case d.ID == m.ID:
			return ""
		case slices.Contains([]string{StateNotified, StatePartial}, d.outcomeFor(id).State):
			return d.ID
		}
	}
	return ""
}

// Explain returns an alert whose history includes the outcome of each notification.
func Explain(ctx context.Context, r record.Reader, id uint64) (Alert, error) {
	a, err := Get(ctx, r, id)
	if err != nil {
		return a, err
	}
	ds := deliveries{r, map[uint64]*Delivery{}}
	for i, e := range a.History {
		if e.Delivery == 0 {
			continue
		}
		if d, err := ds.get(ctx, e.Delivery, id); err != nil {
			return a, err
		} else if d != nil {
			a.History[i].Text += ": message " + d.ID + " " + d.describe(id)
		}
	}
	err = ds.assess(ctx, &a)
	return a, err
}

func (d *Delivery) describe(alert uint64) string {
	switch state := d.outcomeFor(alert).State; {
	case state == StateQueued:
		return "is queued"
	case state == StateSkipped:
		return "started no job"
	case state == StateFailing:
		return fmt.Sprintf("is being retried; attempt %d failed: %s", d.Attempts, d.Error)
	case state == StateLost:
		return fmt.Sprintf("was abandoned at attempt %d: %s", d.Attempts, d.Error)
	case state == StatePartial && d.EndedAt.IsZero():
		return strings.TrimSuffix("reached some recipients, and is queued for the others: "+d.Error, ": ")
	case state == StatePartial:
		return "reached some recipients, and was abandoned for the others: " + d.Error
	case d.EndedAt.IsZero() || d.Error != "":
		return "was delivered for this alert"
	}
	return fmt.Sprintf("was delivered after %s", d.EndedAt.Sub(d.At).Round(time.Millisecond))
}
