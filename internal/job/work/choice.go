package work

// Repair is what decides whether a retry or accept can continue in the work's latest session.
type Repair struct {
	// NoSession says that the latest session has expired, lacks an owed job, or began below cluster version 3.
	NoSession bool
	// SpansLoss is [Record.SpansLoss].
	SpansLoss bool
	// Current says that the unit is to be used as it is defined now.
	Current bool
	// NewValues says that the operator has given variables.
	NewValues bool
	// NewFileRule says that an ended session is to take its file as it is.
	NewFileRule bool
	// Repeats says that jobs run again which are done: from a job on, or because a clean-up has undone them.
	Repeats bool
	// Ended says that the latest session has ended, and stays in the history as it is.
	Ended bool
}

// Reason is why a repair needs a session of its own.
type Reason string

// The reasons.
const (
	InLatest     Reason = ""
	NoSession    Reason = "the latest session cannot run what is owed"
	LostHistory  Reason = "the latest session does not know what a lost history has done"
	OtherUnit    Reason = "a session keeps the definition that it began with"
	OtherStart   Reason = "only the start of a session records its values and its file rule"
	RepeatsAJob  Reason = "a session keeps what has succeeded in it"
	EndedAttempt Reason = "an attempt that has ended stays in the history"
)

// NeedsSession returns why a repair starts a new session, or [InLatest]. The earlier rule wins.
func (r Repair) NeedsSession() Reason {
	switch {
	case r.NoSession:
		return NoSession
	case r.SpansLoss:
		return LostHistory
	case r.Current:
		return OtherUnit
	case r.NewValues, r.NewFileRule:
		return OtherStart
	case r.Repeats:
		return RepeatsAJob
	case r.Ended:
		return EndedAttempt
	}
	return InLatest
}
