package alert

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/replica/record"
)

// Releases up to 0.3.0 stored alerts and messages without facts, and some fields only as text.
// The wording here is that of those releases.

const awaitingParents = "waiting for the next check of the node's parents"

// endingInText returns how an alert ended that was stored below version 3, if it was without a recovery.
func endingInText(message string) string {
	switch message {
	case "expired: no further occurrence was reported":
		return Expired
	case "closed by hand; no recovery was observed":
		return Closed
	}
	return ""
}

// CompletedFromText returns the live alerts and queued messages that lack fields which their texts imply, with these fields.
func CompletedFromText(ctx context.Context, r record.Reader) ([]record.Doc, error) {
	var b record.Batch
	errAlerts := convertEach(ctx, r, &b, Live, func(a *Alert) uint64 {
		a.completeLive()
		return a.ID
	})
	errOutbox := convertEach(ctx, r, &b, Outbox, func(d *Delivery) uint64 {
		d.completeFromText()
		return d.Number
	})
	return b.Writes, errors.Join(errAlerts, errOutbox)
}

// convertEach adds the documents that convert changes to a batch. convert returns a document's number.
func convertEach[T any](ctx context.Context, r record.Reader, b *record.Batch, class record.Class[T], convert func(*T) uint64) error {
	return eachDoc(ctx, r, string(class), record.Range{}, func(doc []byte) error {
		var stored, next T
		if err := errors.Join(json.Unmarshal(doc, &stored), json.Unmarshal(doc, &next)); err != nil {
			return err
		}
		number := convert(&next)
		if reflect.DeepEqual(stored, next) {
			return nil
		}
		return class.Put(b, DocName(number), next)
	})
}

// completeLive also sets what only the state machine reads.
func (a *Alert) completeLive() {
	a.completeFromText()
	a.restoreWithheldFrom()
	if a.Source == FromMonitor && a.Flapping && a.Open() && !a.ExpiresAt.IsZero() { // it expires for no other reason
		a.Healthy = true
	}
}

// completeFromText sets the fields that an earlier release kept only in an alert's texts.
func (a *Alert) completeFromText() {
	if a.Ending == "" && !a.Open() {
		a.Ending = endingInText(a.Message)
	}
	a.restoreHold()
	if a.WithheldBy == "" {
		a.restoreWithheldBy()
	}
	if a.Ack != nil && a.Ack.At.IsZero() {
		a.Ack.At = a.ackTimeInHistory()
	}
	for i, e := range a.History {
		if reason, withheld := strings.CutPrefix(e.Text, "withheld: "); withheld && e.Parent == "" {
			a.History[i].Parent = parentInText(reason, a.Node)
		}
	}
	if a.Unit == "" {
		return
	}
	a.Session = cmp.Or(a.Session, sessionInText(a.Subject, a.Message))
	for _, p := range a.problems() {
		p.Session = cmp.Or(p.Session, sessionInText(a.Subject, p.Message))
	}
}

// ackTimeInHistory returns when an alert was acknowledged, which only its history has.
func (a *Alert) ackTimeInHistory() time.Time {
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
	} else if parent := parentInText(a.Withheld, a.Node); parent != "" {
		a.Hold, a.WithheldBy = holdParentDown, parent
	}
}

// parentInText returns the other node that a reason for withholding says is down, or "".
func parentInText(reason, node string) string {
	rest, down := strings.CutSuffix(reason, " is down")
	parent := rest[strings.LastIndexByte(rest, ' ')+1:]
	if !down || !strings.HasPrefix(rest, "dependency ") || parent == node {
		return ""
	}
	return parent
}

// sessionInText returns the session that a job alert names in its key, or at the end of its message.
func sessionInText(s Subject, message string) (id string) {
	const pointer = "; see futago session show "
	switch _, after, ok := strings.CutLast(message, pointer); {
	case s.Name == "job-late" && !ok || s.Name == "job-waiting":
		id, _, _ = strings.Cut(s.Key, "/")
	case ok:
		id, _, _ = strings.Cut(after, ";")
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

// completeFromText sets the fields that an earlier release kept only in the texts of a queued message.
func (d *Delivery) completeFromText() {
	for i := range d.Alerts {
		n := &d.Alerts[i]
		if n.Unit != "" && n.Session == "" {
			n.Session = sessionInText(n.Subject, n.Message)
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
