package groupdef

import (
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/operationfact"
	"github.com/futago/futago/internal/futago"
)

// maxOperations is how many starts, stops and moves a group's state keeps.
const maxOperations = 20

// Begin records an order in the state that it leads to.
func (o Order) Begin(s *futago.GroupState) {
	kept := s.Operations[max(0, len(s.Operations)+1-maxOperations):]
	s.Operations = append(slices.Clone(kept), futago.GroupOperation{Verb: o.Verb, Host: o.Host, Step: o.Step})
}

// IsForgotten reports whether later orders have taken the place of its record.
func (o Order) IsForgotten(s *futago.GroupState) bool {
	return len(s.Operations) == maxOperations && o.Step < s.Operations[0].Step
}

// recorded returns the order's outcome, if the state has it.
func (o Order) recorded(s *futago.GroupState) (_ futago.Progress, found bool) {
	for _, op := range s.Operations {
		if op.Step == o.Step && op.Verb == o.Verb && op.Outcome != "" {
			return fact.Outcome(op.Outcome, op.Reason), true
		}
	}
	return futago.Progress{}, false
}

// Pending returns the latest order, if the state lacks its outcome.
func Pending(s *futago.GroupState) (_ Order, found bool) {
	if len(s.Operations) == 0 {
		return Order{}, false
	}
	op := s.Operations[len(s.Operations)-1]
	return Order{Verb: op.Verb, Host: op.Host, Step: op.Step}, op.Outcome == ""
}

// Conclude records the outcome of the pending order. It reports false for one that may still change.
func Conclude(s *futago.GroupState, p futago.Progress) bool {
	if p.Outcome != futago.OutcomeSucceeded && p.Outcome != futago.OutcomeFailed {
		return false
	}
	s.Operations = slices.Clone(s.Operations)
	last := &s.Operations[len(s.Operations)-1]
	last.Outcome, last.Reason = p.Outcome, p.OutcomeFact
	return true
}

// Supersede ends the pending order, because another is given. p is how far it has come.
func Supersede(s *futago.GroupState, p futago.Progress) {
	if !Conclude(s, p) {
		Conclude(s, fact.Outcome(futago.OutcomeFailed, operationfact.GroupOrderReplaced.New(s.Group)))
	}
}
