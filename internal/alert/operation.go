package alert

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// The actions of an Operation.
const (
	ActionAck     = "acknowledge"
	ActionUnack   = "unacknowledge"
	ActionComment = "comment"
	ActionResolve = "resolve"
	ActionSilence = "silence"
	// ActionUnsilence ends the silences that ActionSilence created.
	ActionUnsilence = "unsilence"
)

// Operation is an operator's action on open alerts.
type Operation struct {
	Action  string          `json:"action" enum:"acknowledge,unacknowledge,comment,resolve,silence,unsilence"`
	IDs     []uint64        `json:"ids" minItems:"1" maxItems:"200"`
	Owner   string          `json:"owner,omitempty" doc:"Who takes care of it. Default: the caller."`
	Comment string          `json:"comment,omitempty"`
	For     futago.Duration `json:"for,omitempty" doc:"How long the acknowledgement or silence lasts."`
}

// Validate names what is wrong with the operation.
func (o *Operation) Validate() error {
	switch {
	case !slices.Contains([]string{ActionAck, ActionUnack, ActionComment, ActionResolve, ActionSilence, ActionUnsilence}, o.Action):
		return invalidf("action: %q is not a valid action", o.Action)
	case len(o.IDs) == 0 || len(o.IDs) > MaxSignals:
		return invalidf("select 1 to %d alerts", MaxSignals)
	case clip(o.Comment, MaxText) != o.Comment || clip(o.Owner, maxKey) != o.Owner:
		return invalidf("the comment must be UTF-8 of at most %d bytes, and the owner of at most %d", MaxText, maxKey)
	case o.Action == ActionComment && o.Comment == "":
		return invalidf("comment: is empty")
	case o.For < 0 || o.Action == ActionSilence && o.For == 0:
		return invalidf("for: must be a positive duration")
	}
	return nil
}

// LinkUser and a channel's name stand for the reader who has used the link in one of its messages. No user's name has a space.
const LinkUser = "link "

// Request is an operation on its way from either manager to the leader's engine.
type Request struct {
	Operation
	ID string    `json:"id"`
	By string    `json:"by"`
	At time.Time `json:"at"`
	// ByLink says that it came from the link in a message.
	ByLink bool `json:"by_link,omitzero"`
	// Channel stands instead of an operation. It names a channel that must send what waits, because it has passed a test.
	Channel string `json:"channel,omitzero" since:"9"`
}

// Requests holds the requests that the engine has not processed yet.
const Requests record.Class[Request] = "alert request"

// DocName orders requests by time.
func (r *Request) DocName() string { return DocName(uint64(r.At.UnixMicro())) + "/" + r.ID }

// Done reports whether the request was already applied to an alert.
func (r *Request) Done(a *Alert) bool {
	return slices.ContainsFunc(a.History, func(e Entry) bool { return e.Request == r.ID })
}

// CommentPeriod is how long after its end an alert still takes comments.
const CommentPeriod = time.Hour

// changes reports whether the request has an effect on an alert that it has not been applied to.
func (r *Request) changes(a *Alert) bool {
	if !a.Open() {
		return r.Action == ActionComment && r.At.Sub(a.ChangedAt) < CommentPeriod
	}
	return r.Action != ActionUnack || a.Ack != nil
}

// repeatsAck reports whether the request's user has acknowledged an open alert in the same way already.
// That of a [PartCondition] may have new peers to cover.
func (r *Request) repeatsAck(a *Alert) bool {
	if r.Action != ActionAck || r.For > 0 || a.Ack == nil || !a.Open() || a.Condition != "" {
		return false
	}
	a.NameAcknowledger()
	wanted := Ack{Owner: cmp.Or(r.Owner, r.By), By: a.Ack.By, Comment: r.Comment, At: a.Ack.At, ByLink: r.ByLink}
	return *a.Ack == wanted && a.Ack.Author() == r.By
}

// Targets returns the alerts that the request has yet to change, and how many it has changed already.
func (r *Request) Targets(ctx context.Context, from record.Reader) (list []Alert, done int, _ error) {
	for _, id := range slices.Compact(slices.Sorted(slices.Values(r.IDs))) {
		a, err := Get(ctx, from, id)
		switch {
		case err != nil:
			return nil, 0, err
		case r.Done(&a):
			done++
		case r.repeatsAck(&a):
		case r.changes(&a):
			list = append(list, a)
		case len(r.IDs) == 1 && !a.Open():
			return nil, 0, futago.Errorf(futago.CodeConflict, "alert %d is already resolved", id)
		}
	}
	return list, done, nil
}

// CommentArchived adds a request's comment to those of its alerts that are in the archive.
func (s *State) CommentArchived(ctx context.Context, from record.Reader, now time.Time, r Request) error {
	for _, id := range r.IDs {
		if r.Action != ActionComment || s.live[id] != nil {
			continue
		}
		a, found, err := Archive.Get(ctx, from, DocName(id))
		if err != nil {
			return err
		}
		if found && r.changes(&a) && !r.Done(&a) {
			a.Note = &Note{r.By, r.Comment, now}
			a.addLine(Entry{At: now, Text: "comment by " + r.By + ": " + r.Comment, By: r.By, Request: r.ID})
			put(s, Archive, DocName(id), a)
		}
	}
	return nil
}

// Operate processes a request and removes it.
func (s *State) Operate(now time.Time, r Request) {
	Requests.Delete(&s.batch, r.DocName())
	if r.Channel != "" {
		s.reopen(now, r.Channel)
		return
	}
	var targets []*Alert
	for _, id := range r.IDs {
		a := s.live[id]
		switch {
		case a == nil:
		case a.Open() && r.coversPeers():
			targets = append(targets, s.withPeers(a)...)
		default:
			targets = append(targets, a)
		}
	}
	for _, a := range targets {
		if r.changes(a) && !r.Done(a) {
			s.operate(a, now, r)
		}
	}
}

// coversPeers reports whether the action is repeated on the other alerts of a [PartCondition]. A silence covers them by itself.
func (r *Request) coversPeers() bool {
	return r.Action == ActionAck || r.Action == ActionUnack || r.Action == ActionResolve
}

func (s *State) operate(a *Alert, now time.Time, r Request) {
	text := "comment by " + r.By
	switch r.Action {
	case ActionAck:
		a.Ack, text = &Ack{Owner: cmp.Or(r.Owner, r.By), Comment: r.Comment, At: now, ByLink: r.ByLink}, "acknowledged by "+r.By
		if r.Owner != "" {
			text += " for " + r.Owner
		}
		if r.For > 0 {
			a.Ack.Until = now.Add(r.For.D())
		}
	case ActionUnack:
		a.Ack, text = nil, "acknowledgement removed by "+r.By
	case ActionSilence:
		a.Renewed = false
		s.policy.forget(a)
		text = "silenced for " + r.For.D().String() + " by " + r.By
	case ActionUnsilence:
		text = "silence ended by " + r.By
	case ActionResolve:
		text = "resolved by " + r.By
		s.closeUnsignalled(a, now, Closed, alertfact.ClosedByHand.New())
		s.noteClosing(a, now, r)
	}
	if r.Comment != "" {
		text += ": " + r.Comment
		a.Note = &Note{r.By, r.Comment, now}
	}
	line := s.log(a, now, text)
	line.Request, line.By = r.ID, r.By
}

// Closing is an operator's resolution of an alert about a job unit's work.
type Closing struct {
	Subject
	Alert   uint64    `json:"alert"`
	By      string    `json:"by"`
	Comment string    `json:"comment,omitempty"`
	At      time.Time `json:"at"`
}

// Closings holds those that the job alerts have yet to enter in their records, by the alert's ID.
const Closings record.Class[Closing] = "alert closing"

func (s *State) noteClosing(a *Alert, now time.Time, r Request) {
	if a.Source == FromSystem && slices.Contains([]string{"job-failed", "job-result", "job-not-started"}, a.Name) {
		put(s, Closings, DocName(a.ID), Closing{a.Subject, a.ID, r.By, r.Comment, now})
	}
}
