// Package observe completes the contract of a group's resources: every kind starts, stops and is
// observed. The released interface resource.Resource has the first two.
package observe

import (
	"context"
	"errors"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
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
	// Missing means that the program which would tell cannot be executed.
	Missing bool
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

// Prober is a resource on a host where the group has not started it.
type Prober interface {
	// Probe limits its own time, and changes nothing.
	Probe(ctx context.Context, c Context) Answer
}

// Context is what the resources that start earlier would provide. A probe must not miss those things.
type Context struct {
	// First means that at most addresses start earlier, and Scripted that an exec resource does.
	First, Scripted bool
	// Disks are their mount points.
	Disks []string
}

// Answer is the result of a probe.
type Answer struct {
	Presence futago.Presence
	// Cause explains any presence but stopped.
	Cause *futago.Fact
}

// CannotTell is the answer of a probe that has failed.
func CannotTell(err error) Answer {
	return Answer{Presence: futago.PresenceUnknown, Cause: fact.Of(err)}
}

// Inspector is a resource that its host can be set up to run outside the group.
type Inspector interface {
	// Inspect limits its own time. started says whether the group is started on this host.
	Inspect(ctx context.Context, started bool) Setup
}

// Setup is the result of an inspection.
type Setup struct {
	// SelfStart says how the host would start part of the resource by itself.
	// Refused means that the resource's start fails for that reason.
	SelfStart *futago.Fact
	Refused   bool
	// Warning says why a stop may leave part of the resource running.
	Warning *futago.Fact
}

// Refuser is a resource whose start can refuse to begin. Its stop then leaves the host as it is.
type Refuser interface {
	Refused() bool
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
