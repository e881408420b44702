package command

// Claim ties a caller's idempotency key to one request. It is recorded with the entry that gives
// the request its effect, and forgotten with the results of proposals.
type Claim struct {
	// Key is a digest of the caller and its key, and Request one of what was asked.
	Key     ID `json:"key"`
	Request ID `json:"request"`
	// Proposal is the ID with which the request began.
	Proposal ID `json:"proposal"`
	// Reply is what a repetition needs to give the same answer, if the state does not show that.
	Reply []byte `json:"reply,omitempty"`
	// Released frees the key, because the request has had no effect after all.
	Released bool `json:"released,omitzero"`
}
