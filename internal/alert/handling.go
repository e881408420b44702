package alert

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Handling has the parts of an alert's status, so that a client can word some of them itself.
type Handling struct {
	// Leading and Trailing are the remarks before and after the others.
	Leading, Trailing []string
	// Ending is how the alert ended, and Lasted how long it was open. Ending is empty while it is open.
	Ending string
	Lasted time.Duration
	// Acknowledged says by whom, and Withheld why no channel gets it. At most one of them and Ending is set.
	Acknowledged, Withheld string
	// Delivery says what became of its messages.
	Delivery []string
}

// Handling describes an alert that [ArchiveIndex.List] or [Explain] returned.
func (a *Alert) Handling() (h Handling) {
	switch {
	case a.Priority.Closes():
		h.Ending, h.Lasted = a.ending(), a.ChangedAt.Sub(a.Since).Round(time.Second)
	case a.Ack != nil && a.Ack.By != "":
		h.Acknowledged = "acknowledged by " + a.Ack.By + " for " + a.Ack.Owner
	case a.Ack != nil:
		h.Acknowledged = "acknowledged by " + a.Ack.Owner
	case a.Withheld != "":
		h.Withheld = "withheld: " + a.Withheld
	}
	delivery, isUnhandled := a.deliveryStatus(), h.Ending+h.Acknowledged+h.Withheld == ""
	unsent := slices.ContainsFunc(a.Outcomes, func(o Outcome) bool { return o.State != StateNotified })
	switch {
	case delivery != "" && (isUnhandled || unsent):
		h.Delivery = []string{delivery}
	case delivery != "" && a.Open() && a.Ack == nil:
		h.Delivery = []string{"notified earlier"}
	case delivery == "" && a.Priority.Closes() && a.Withheld != "" && len(a.Notified)+len(a.Closed) == 0:
		h.Delivery = []string{"not notified"}
	}
	if a.Delayed != "" {
		h.Delivery = append(h.Delivery, "delayed: "+a.Delayed)
	}
	if !a.Open() {
		return h
	}
	if a.NoData && a.Priority != Unknown { // what was notified is the earlier problem
		h.Trailing = []string{"no data now"}
	} else if a.NoData {
		h.Leading = []string{"no data"}
	}
	if a.Flapping {
		h.Leading = append(h.Leading, "flapping")
	}
	return h
}

// String returns the status in one line.
func (h Handling) String() string {
	state := cmp.Or(h.Acknowledged, h.Withheld)
	if h.Ending != "" {
		state = h.Ending + " after " + h.Lasted.String()
	}
	if len(h.Delivery) == 0 {
		state = cmp.Or(state, StatePending)
	}
	parts := slices.Concat(h.Leading, []string{state}, h.Delivery, h.Trailing)
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", ")
}
