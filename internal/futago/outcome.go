package futago

// OperationOutcome says how far an operation has come, in the same words for every kind of operation.
type OperationOutcome string

// The outcomes.
const (
	OutcomeRunning     OperationOutcome = "running"
	OutcomeNeedsPerson OperationOutcome = "needs-person"
	OutcomeSucceeded   OperationOutcome = "succeeded"
	OutcomeFailed      OperationOutcome = "failed"
)

// Progress is the outcome of an operation.
type Progress struct {
	Outcome       OperationOutcome `json:"outcome,omitempty" enum:"running,needs-person,succeeded,failed" doc:"How far the operation has come."`
	OutcomeReason string           `json:"outcome_reason,omitempty" doc:"Why it has failed, or what it waits for."`
	OutcomeFact   *Fact            `json:"outcome_fact,omitzero" doc:"The fact of outcome_reason."`
	OutcomeURL    string           `json:"outcome_url,omitempty" doc:"The path at which either manager reports the outcome. It takes wait."`
}
