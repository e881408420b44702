package thirdvote

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/internal/revert"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// Greeting is what two managers tell each other, the leader about once per
// heartbeat time-out. It is small, and goes over the same authenticated
// connection as their other requests.
type Greeting struct {
	From     futago.MemberID   `json:"from"`
	Identity register.Identity `json:"identity"`
	// Term is the sender's current Raft term.
	Term uint64 `json:"term"`
	// Leading: the sender leads Term, by evidence that is younger than a
	// heartbeat time-out.
	Leading bool `json:"leading"`
	// Mark is the highest version of the register the sender knows (R7).
	Mark rules.Mark `json:"mark"`
	// Generation is that of the sender's register (R9). Place is given to a peer
	// whose own is older, and which answers with the reason if it does not take it.
	Generation uint64 `json:"generation,omitempty"`
	Place      *Place `json:"place,omitempty"`
	Refused    string `json:"refused,omitempty"`
	// Last is the end of the sender's log (R12), and Committed the latest entry that
	// it knows to be committed (R11). The first release sends neither.
	Last      revert.Position `json:"last,omitzero"`
	Committed revert.Position `json:"committed,omitzero"`
	// Branch is the first entry of the term in which the sender began to work alone.
	Branch revert.Position `json:"branch,omitzero"`
}

// Peer asks the other manager. The other side answers with its
// [Voter.Greet], and nothing may cache or repeat an answer: it counts as
// evidence that is younger than the request.
type Peer interface {
	Exchange(ctx context.Context, q Greeting) (Greeting, error)
}

// Greet answers the peer's greeting. The version it names is on disk before
// the answer is returned.
func (v *Voter) Greet(ctx context.Context, q Greeting) (Greeting, error) {
	if q.From != v.cfg.Self.Peer() {
		return Greeting{}, futago.Errorf(futago.CodeInvalid, "greeting from %q", q.From)
	}
	if err := v.apart(); err != nil {
		return Greeting{}, err
	}
	if err := v.heardOf(q.Mark); err != nil {
		return Greeting{}, err
	}
	v.noteHistory(q)
	refused := v.follow(ctx, q.Place)
	g := v.greeting()
	g.Place, g.Refused = v.placeFor(q.Generation), refused
	return g, nil
}

// greeting is what this manager says about itself.
func (v *Voter) greeting() Greeting {
	l := v.local()
	v.mu.Lock()
	branch := v.mem.Branch
	v.mu.Unlock()
	return Greeting{
		From: v.cfg.Self, Identity: v.cfg.Identity, Mark: v.mark(), Term: l.Term, Generation: l.Generation, Leading: v.leading(l.Term),
		Last: v.lastEntry(), Committed: v.committed(l), Branch: branch,
	}
}

// exchange sends a greeting and takes the answer in. It is the call that
// v.greetings shares.
func (v *Voter) exchange(ctx context.Context) (Greeting, error) {
	if v.cfg.Peer == nil {
		return Greeting{}, errNoPeer
	}
	if err := v.apart(); err != nil {
		return Greeting{}, err
	}
	q := v.greeting()
	v.mu.Lock()
	last := v.peer
	v.mu.Unlock()
	if last.From != "" {
		q.Place = v.placeFor(last.Generation)
	}
	a, err := v.cfg.Peer.Exchange(ctx, q)
	if err != nil {
		return Greeting{}, err
	}
	if a.From != v.cfg.Self.Peer() {
		return Greeting{}, futago.Errorf(futago.CodeInvalid, "the peer identifies itself as %q", a.From)
	}
	if err := v.heardOf(a.Mark); err != nil {
		return a, err
	}
	v.noteHistory(a)
	v.follow(ctx, a.Place)
	return a, nil
}
