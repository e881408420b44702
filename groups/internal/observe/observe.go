// Package observe completes the contract of a group's resources: every kind starts, stops and is
// observed. The released interface resource.Resource has the first two.
package observe

import (
	"context"
	"errors"
	"time"

	"github.com/futago/futago"
)

// Condition is what an observation has found.
type Condition int

// The conditions.
const (
	// Unknown is no evidence, and changes nothing.
	Unknown Condition = iota
	Running
	// Changing means that an operator is restarting or stopping the resource.
	Changing
	Stopped
	// Failed means that the resource does not work, but part of it may run.
	Failed
)

// Interval is the usual time between two observations.
const Interval = 5 * time.Second

// Result is one observation.
type Result struct {
	Condition Condition
	// Detail explains any condition but Running.
	Detail string
	// PID is a process whose exit is a reason to observe again, or 0.
	PID int
	// Instance changes when an operator restarts the resource, and Crashes rises when something
	// else restarts it after a failure.
	Instance string
	Crashes  int
	// Next is the time until the next observation, or 0 for Interval.
	Next time.Duration
}

// Ended reports whether the resource needs a restart.
func (r Result) Ended() bool { return r.Condition == Stopped || r.Condition == Failed }

// Observer is a resource that the group has started.
type Observer interface {
	// Observe limits its own time, changes nothing, and may be called beside any other method.
	Observe(ctx context.Context) Result
}

// Standby is a resource that can also be observed on a host where the group has not started it.
type Standby interface {
	// ObserveStandby returns an error if the resource cannot be started on this host.
	ObserveStandby(ctx context.Context) (Result, error)
}

// Adjustable is a resource with settings that need no restart, such as a stop script.
type Adjustable interface {
	Adjust(def futago.GroupResource)
}

// Timed is a resource with its own default timeouts.
type Timed interface {
	Timeouts(ctx context.Context) (start, stop time.Duration)
}

// ErrStillRuns is the error of a forced stop when nothing is left to kill, but the resource is not stopped.
var ErrStillRuns = errors.New("the resource does not report that it has stopped")
