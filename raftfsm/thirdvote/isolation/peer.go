package isolation

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// Request is what one manager asks the other about its copy.
type Request struct {
	From futago.MemberID `json:"from"`
	// Mine is the sender's copy, and Met what it knows of the other one.
	Mine rules.Copy `json:"mine"`
	Met  bool       `json:"met"`
	// Next, if set, is to be written over Old.
	Old  *rules.Copy `json:"old,omitempty"`
	Next *rules.Copy `json:"next,omitempty"`
	// Instance identifies the sender's process. With Leaving, that has ended.
	Instance uint64 `json:"instance,omitempty"`
	Leaving  bool   `json:"leaving,omitempty"`
	// StepAside asks a manager whose network is faulty to let the sender continue alone.
	StepAside bool `json:"step_aside,omitempty"`
	// Faulty: the sender's network is, and it would step aside.
	Faulty bool `json:"faulty,omitempty"`
}

// Answer is the other manager's copy, after the request was dealt with.
type Answer struct {
	Copy rules.Copy `json:"copy"`
	Met  bool       `json:"met"`
	// Out: its disk takes no copy now, or it steps aside. It has forgotten that it has
	// met the sender, and so will not go on alone.
	Out bool `json:"out,omitempty"`
	// Instance identifies the process that answers.
	Instance uint64 `json:"instance,omitempty"`
	// StepAside takes up [Request.Faulty]. Such an answer has no copy.
	StepAside bool `json:"step_aside,omitempty"`
}

// Peer asks the other manager, whose [Register.Serve] answers. Nothing may cache or
// repeat a request or an answer.
type Peer interface {
	Exchange(ctx context.Context, q Request) (Answer, error)
}

// Serve answers the other manager.
func (r *Register) Serve(ctx context.Context, q Request) (Answer, error) {
	if q.From != r.o.Self.Peer() {
		return Answer{}, futago.Errorf(futago.CodeInvalid, "question from %q", q.From)
	}
	if q.Leaving {
		r.PeerEnded(ctx, q.Instance)
		return Answer{}, nil
	}
	if q.Faulty && r.wantsPeerAside(r.cell.peek()) {
		return Answer{StepAside: true}, nil
	}
	r.contact()
	r.mu.Lock()
	r.contacts++ // before the copy is looked at, see leave
	r.heard = r.now()
	r.fencing.heard(q.Instance)
	instance, left := r.fencing.instance, r.fencing.left
	r.mu.Unlock()
	if left {
		return Answer{}, errLeft
	}
	if q.StepAside && r.wouldStepAside() && r.stayOut() {
		return Answer{Out: true, Instance: instance}, nil
	}
	// The other manager waits for the answer, and for no more than half a heartbeat.
	patient, cancel := context.WithTimeout(ctx, r.cell.patience(r.o.Heartbeat/3))
	defer cancel()
	was, err := r.cell.get(patient)
	own := was
	if err == nil && q.Old != nil && q.Next != nil && q.Next.Standing == rules.Together && own.Standing != rules.GivenUp {
		own, err = r.cell.swap(patient, *q.Old, *q.Next, nil)
	}
	if err != nil {
		if !r.stayOut() {
			return Answer{}, err
		}
		r.o.Logger.Warn("the copy of the third vote cannot be written: this manager will not continue alone", "error", err)
		return Answer{Out: true, Instance: instance}, nil
	}
	theirs := rules.Side{Copy: q.Mine, Met: q.Met}
	if rules.Meet(r.o.switches, r.side(own), theirs).Step == rules.StepGiveUp {
		if own, err = r.giveUp(ctx, own); err != nil {
			return Answer{}, err
		}
	}
	if was.IsAlone() {
		// It is not any more, and goes on knowing what it knew. Nothing else is learned
		// from a question: who asked may have had no answer, and think itself alone.
		r.compare(instance, own, q.Mine)
	}
	return Answer{Copy: own, Met: r.side(own).Met, Instance: instance}, nil
}

// stayOut has this manager forget that it has met the other one, and reports whether
// that keeps it from going on alone: it does not, if it was alone already.
func (r *Register) stayOut() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.met, r.fencing.instance = false, newInstance()
	return r.cell.together()
}
