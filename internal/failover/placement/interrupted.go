package placement

import (
	"time"

	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/outage"
	"github.com/futago/futago/internal/text/human"
)

// noteWaitingMoves takes a host's first report to this leader, and finds the groups that it had
// stopped for a move while no manager led. An ordinary change of leader is too short for that.
func (w *World) noteWaitingMoves(h futago.MemberID, at time.Time) {
	if at.Sub(w.Elected) > Patience { // the host was away too
		return
	}
	for _, s := range w.States {
		on := w.on(h, s.Group)
		waited := futago.Period{From: s.Since, Until: w.Elected}
		if on.Since.After(waited.From) {
			waited.From = on.Since
		}
		if s.Host == h && s.Leaving && !live(on) && outage.Counts(waited) {
			w.waitingMoves[s.Group] = waitingMove{s.Grant, s.Since}
		}
	}
}

// waitingMove is the departure from a grant that has waited for a leader.
type waitingMove struct {
	grant uint64
	began time.Time
}

// interruption describes the outage of a group whose move has waited for a leader, or returns nil.
func (p *planner) interruption(s *futago.GroupState) *futago.Fact {
	move, found := p.waitingMoves[s.Group]
	if !found || move.grant != s.Grant || s.Host == "" {
		return nil
	}
	var cause *futago.Fact
	if s.Event == futago.GroupFailover {
		cause = p.cause(s)
	}
	return groupfact.MoveInterrupted.New(human.Duration(p.now.Sub(move.began).Round(time.Second)), cause)
}
