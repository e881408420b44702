package containers

import (
	"slices"
	"time"
)

// eventLag is how long after an exit the runtime may take to report the rest of a stop.
const eventLag = 5 * time.Second

// The exit codes of a process that a signal has ended.
const exitKilled, exitTerminated = 128 + 9, 128 + 15

// run is the time from a container's start to its exit, with the evidence of why it has exited.
type run struct {
	ID    string    `json:"id"`
	Began time.Time `json:"began,omitzero"`
	// Ended is zero if the container has vanished at an unknown time. Noticed is when the agent has learnt of the end.
	Ended   time.Time `json:"ended,omitzero"`
	Noticed time.Time `json:"noticed,omitzero"`
	// Settled says that the service has taken the end into account.
	Settled bool `json:"settled,omitempty"`

	Code       int    `json:"code,omitempty"`
	StartError string `json:"start_error,omitempty"`
	// OutOfMemory is when the kernel last killed one of its processes.
	OutOfMemory time.Time `json:"out_of_memory,omitzero"`
	// Unhealthy says that it failed its health check before anyone asked it to stop.
	Unhealthy bool `json:"unhealthy,omitempty"`
	// Paused is when a check first found it paused.
	Paused time.Time `json:"paused,omitzero"`
	// Witnessed says that the agent has the event of the exit, and so those that follow it.
	Witnessed bool `json:"witnessed,omitempty"`
	// Signalled is when Docker last sent it a signal for a client.
	Signalled time.Time `json:"signalled,omitzero"`
	// Stopped says that the runtime has recorded a stop.
	Stopped bool `json:"stopped,omitempty"`
	// Interrupted says that Docker has exited while it ran.
	Interrupted bool `json:"interrupted,omitempty"`
	// Abandoned says that a check has found it down although it has a restart policy.
	Abandoned bool `json:"abandoned,omitempty"`
	// Kept says that a check has found that the container does not remove itself.
	Kept     bool `json:"kept,omitempty"`
	Cleanups int  `json:"cleanups,omitempty"`
}

func (r *run) ended() bool { return !r.Noticed.IsZero() }

// end records the exit, unless that is known.
func (r *run) end(at time.Time, code int, now time.Time) {
	if !r.ended() {
		r.Ended, r.Code, r.Noticed = at, code, now
	}
}

func (r *run) notePause(paused bool, now time.Time) {
	switch {
	case !paused:
		r.Paused = time.Time{}
	case r.Paused.IsZero():
		r.Paused = now
	}
}

// stopping reports whether a client's stop may be in progress.
func (r *run) stopping(at time.Time) bool {
	return !r.Signalled.IsZero() && at.Sub(r.Signalled) < lasting
}

func (r *run) noteHealth(unhealthy bool, at time.Time) {
	if !r.ended() && (!unhealthy || !r.stopping(at)) {
		r.Unhealthy = unhealthy
	}
}

func (r *run) apply(v *event, p product, now time.Time) {
	at := v.at()
	switch v.Action {
	case "health_status: healthy":
		r.noteHealth(false, at)
	case "health_status: unhealthy":
		r.noteHealth(true, at)
	case "oom":
		r.OutOfMemory = at
	case "kill":
		r.applySignal(v)
	case "die", "died":
		r.end(at, v.exitCode(), now)
		r.Ended, r.Code, r.Witnessed = at, v.exitCode(), true
		r.Stopped = r.Stopped || v.record.StoppedByUser
		if v.record.OOMKilled {
			r.OutOfMemory = at
		}
	case "stop":
		r.Stopped = true
	case "restart": // Podman reports that of a command before the exit, and that of a policy after it
		r.Stopped = r.Stopped || p.isPodman() && !r.ended()
	case "cleanup":
		r.Cleanups++
		r.Stopped = r.Stopped || p.cleansUpTwice() && r.Cleanups > 1
	case "destroy", "remove":
		r.applyRemoval(p, at)
		r.end(time.Time{}, 0, now)
	}
}

func (r *run) applySignal(v *event) {
	reloads := slices.Contains([]string{"1", "10", "12", "28"}, v.Actor.Attributes.Signal) // HUP, USR1, USR2 and WINCH
	switch {
	case v.byShutdown:
		r.Interrupted = r.Interrupted || !r.stopping(v.at())
	case !reloads:
		r.Signalled = v.at()
		r.Interrupted = r.Interrupted && !v.live // it has outlived the previous engine
	}
}

// applyRemoval decides whether the removal of the container is what has ended it. That need not have a stop event.
func (r *run) applyRemoval(p product, removed time.Time) {
	switch {
	case !r.Witnessed || removed.Sub(r.Ended) > eventLag:
	case !p.isPodman():
		r.Stopped = r.Stopped || r.Ended.Sub(r.Signalled) < eventLag
	case r.Code == exitTerminated, r.Kept && r.Cleanups == 0:
		r.Stopped = true
	case r.Code == exitKilled:
		r.Witnessed = false // podman rm -f can have the same events as a kill that a removal follows
	}
}

// cause is why a run has ended. The values are stored.
type cause string

const (
	planned          cause = "planned"
	finished         cause = "finished" // by itself, with 0
	crashed          cause = "crashed"
	killedForMemory  cause = "memory"
	stoppedUnhealthy cause = "unhealthy"
	notStarted       cause = "not-started"
	leftDown         cause = "left-down" // by a restart of the engine
	unexplained      cause = "unknown"
)

// cause weighs the evidence of a run that has ended.
func (r *run) cause() cause {
	stopped := r.Stopped || !r.Witnessed && r.stopping(r.Ended)
	switch {
	case r.StartError != "":
		return notStarted
	case r.Interrupted:
		return leftDown
	case r.Unhealthy && (stopped || !r.Witnessed):
		return stoppedUnhealthy
	case stopped:
		return planned
	case r.Code != 0 && !r.OutOfMemory.IsZero() && r.Ended.Sub(r.OutOfMemory) < eventLag:
		return killedForMemory
	case !r.Witnessed:
		return unexplained
	case r.Code == 0:
		return finished
	}
	return crashed
}
