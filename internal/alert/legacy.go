package alert

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
)

// Below cluster version 4, alerts and their messages are stored without facts, and their texts are
// all that a later leader has. The wording here is that of those releases.

const awaitingParents = "waiting for the next check of the node's parents"

// legacyEnding returns how an alert ended that was stored below version 3, if it was without a recovery.
func legacyEnding(message string) string {
	switch message {
	case "expired: no further occurrence was reported":
		return Expired
	case "closed by hand; no recovery was observed":
		return Closed
	}
	return ""
}

// Restore sets the fields that a stored alert lacks because an earlier version kept them only in its texts.
func (a *Alert) Restore() {
	a.restoreHold()
	if a.WithheldBy == "" {
		a.restoreWithheldBy()
	}
	if a.Ack != nil && a.Ack.At.IsZero() {
		a.Ack.At = a.legacyAckTime()
	}
	for i, e := range a.History {
		if reason, withheld := strings.CutPrefix(e.Text, "withheld: "); withheld && e.Parent == "" {
			a.History[i].Parent = legacyParent(reason, a.Node)
		}
	}
	if a.Unit == "" {
		return
	}
	a.Session = cmp.Or(a.Session, legacySession(a.Subject, a.Message))
	for _, p := range a.problems() {
		p.Session = cmp.Or(p.Session, legacySession(a.Subject, p.Message))
	}
}

// legacyAckTime returns when an alert was acknowledged, which only its history has.
func (a *Alert) legacyAckTime() time.Time {
	for _, e := range slices.Backward(a.History) {
		if e.Request != "" && strings.HasPrefix(e.Text, "acknowledged by ") {
			return e.At
		}
	}
	return a.ChangedAt
}

// allChannels stands in WithheldFrom until the next Plan, for an alert that was stored without that field.
const allChannels = "*"

// restoreWithheldFrom has a new leader continue the wait after a cause has ended.
func (a *Alert) restoreWithheldFrom() {
	unknownHold := a.Hold == "" && a.Withheld != "" && a.Withheld != awaitingParents && !a.HoldUntil.IsZero()
	if a.Open() && a.WithheldFrom == nil && (a.Hold.ofCause() || unknownHold) {
		a.WithheldFrom = []string{allChannels}
	}
}

// restoreHold reads an alert that was stored below version 3, which has only the text. Plan
// works out the hold of an open alert again.
func (a *Alert) restoreHold() {
	switch {
	case a.Hold != "" || a.Open():
	case a.Withheld == awaitingParents:
		a.Hold = holdParentCheck
	case a.Blocked && strings.HasSuffix(a.Withheld, ": "+a.Node+" is down"):
		a.Hold = holdNodeDown
	}
}

func (a *Alert) restoreWithheldBy() {
	if name, silenced := strings.CutPrefix(a.Withheld, "silence "); silenced {
		a.Hold, a.WithheldBy = holdSilence, name
	} else if parent := legacyParent(a.Withheld, a.Node); parent != "" {
		a.Hold, a.WithheldBy = holdParentDown, parent
	}
}

// legacyParent returns the other node that a reason for withholding says is down, or "".
func legacyParent(reason, node string) string {
	rest, down := strings.CutSuffix(reason, " is down")
	parent := rest[strings.LastIndexByte(rest, ' ')+1:]
	if !down || !strings.HasPrefix(rest, "dependency ") || parent == node {
		return ""
	}
	return parent
}

// legacySession returns the session that a job alert names in its key, or at the end of its message.
func legacySession(s Subject, message string) (id string) {
	const pointer = "; see futago session show "
	switch i := strings.LastIndex(message, pointer); {
	case s.Name == "job-late" && i < 0 || s.Name == "job-waiting":
		id, _, _ = strings.Cut(s.Key, "/")
	case i >= 0:
		id, _, _ = strings.Cut(message[i+len(pointer):], ";")
	}
	if strings.HasSuffix(id, "…") { // the message was cut
		return ""
	}
	return id
}

// problems returns the earlier states that an alert keeps.
func (a *Alert) problems() (list []*Problem) {
	if a.Problem != nil {
		list = append(list, a.Problem)
	}
	if a.Peak != nil {
		list = append(list, &a.Peak.Problem)
	}
	for i := range a.Earlier {
		list = append(list, &a.Earlier[i].Problem)
	}
	return list
}

// restore is [Alert.Restore] for a queued message.
func (d *Delivery) restore() {
	for i := range d.Alerts {
		n := &d.Alerts[i]
		if n.Unit != "" && n.Session == "" {
			n.Session = legacySession(n.Subject, n.Message)
		}
		switch {
		case n.Fact != nil || n.Source == FromPrometheus:
		case strings.HasPrefix(n.Message, "it has since failed again, as alert "):
			n.Fact = alertfact.FailedAgain.Recorded(n.Message)
		case n.Message == "the check has data again; some of its items are not healthy, and have their own alerts":
			n.Fact = alertfact.PartlyOK.New()
		}
	}
}

// belowV4 returns a copy that a cluster below version 4 can store.
func (a *Alert) belowV4() Alert {
	c := *a
	c.Labels, c.WithheldFrom, c.Relapse, c.Notified = nil, nil, 0, slices.Clone(a.Notified)
	for i := range c.Notified {
		c.Notified[i].NoData, c.Notified[i].Owner = false, ""
	}
	if a.Ack != nil {
		c.Ack = &Ack{Owner: a.Ack.Owner, Comment: a.Ack.Comment, Until: a.Ack.Until}
	}
	if a.Hold == holdDisplaced {
		c.Hold = ""
	}
	c.Message = fact.AsReleased(c.Message, c.Fact)
	c.Fact, c.Session, c.WithheldBy = nil, "", ""
	c.Earlier, c.History = slices.Clone(a.Earlier), slices.Clone(a.History)
	if a.Problem != nil {
		c.Problem = new(*a.Problem)
	}
	if a.Peak != nil {
		c.Peak = new(*a.Peak)
	}
	for _, p := range c.problems() {
		p.Message = fact.AsReleased(p.Message, p.Fact)
		p.Fact, p.Session = nil, ""
	}
	for i := range c.History {
		c.History[i].Fact, c.History[i].Parent = nil, ""
		c.History[i].Priority, c.History[i].By = "", ""
	}
	c.Note = nil
	return c
}

func noticesBelowV6(list []Notice) []Notice {
	list = slices.Clone(list)
	for i := range list {
		list[i].Reopens = false
	}
	return list
}

func noticesBelowV4(list []Notice) []Notice {
	list = slices.Clone(list)
	for i := range list {
		list[i].Message = fact.AsReleased(list[i].Message, list[i].Fact)
		list[i].Fact, list[i].Session, list[i].Labels, list[i].Owner = nil, "", nil, ""
	}
	return list
}
