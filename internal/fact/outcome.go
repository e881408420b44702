package fact

import "github.com/futago/futago/internal/futago"

// Outcome returns the outcome of an operation with its reason, which may be nil.
func Outcome(outcome futago.OperationOutcome, reason *futago.Fact) futago.Progress {
	p := futago.Progress{Outcome: outcome, OutcomeFact: reason}
	if reason != nil {
		p.OutcomeReason = Text(reason)
	}
	return p
}
