package batch

// LaterStart is what has become of a start that was ordered for a later time.
type LaterStart struct {
	// Session is empty until it has started.
	Session string
	// IsPlanned says that it is still to start.
	IsPlanned bool
	// Problem is why it has not started, if that is known.
	Problem string
}
