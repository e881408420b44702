package containers

import (
	"time"

	"github.com/futago/futago/agent/internal/crashloop"
)

const (
	// lasting is how long a container must run for its name to be a service, and not a job.
	// It is also how long a service awaits its next container after a planned stop.
	lasting = 10 * time.Minute
	// proving is how long a container must run to end the fault of its predecessor.
	proving = 30 * time.Second
)

// service is the history of one name, or of one slot of Swarm.
type service struct {
	Swarm bool `json:"swarm,omitempty"`
	// Established says that the name is no job's.
	Established bool `json:"established,omitempty"`
	// Run is that of the newest container.
	Run run `json:"run"`
	// Fault stays until a later run has proved itself.
	Fault *fault `json:"fault,omitempty"`

	crashloop.Counter
	// Crashes come from events, and Restarts from the runtime's count. Both may have the same exit, so the greater counts.
	Crashes  int `json:"crashes,omitempty"`
	Restarts int `json:"policy_restarts,omitempty"`
	// RestartCount is the runtime's count for the container CountOf.
	RestartCount int    `json:"restart_count,omitempty"`
	CountOf      string `json:"count_of,omitempty"`

	// changed says that it has had an event since the latest check began.
	changed bool
	// The latest sample of CPU time.
	cpu       time.Duration
	sampledAt time.Time
}

// fault is an end of a run that nobody has planned.
type fault struct {
	Cause cause     `json:"cause"`
	Code  int       `json:"code,omitempty"`
	Error string    `json:"error,omitempty"`
	At    time.Time `json:"at"`
}

func (s *service) failing() bool { return s.Fault != nil || s.Looping }

// begin replaces the run.
func (s *service) begin(id string, at time.Time) {
	if s.Run.ended() {
		s.Run.Abandoned = false // it was only between two starts
		s.settle()
		s.Established = s.Established && (s.failing() || at.Sub(s.Run.Noticed) < lasting)
	}
	s.Run = run{ID: id, Began: at}
	s.sampledAt = time.Time{}
}

// observe takes what a check has read. It only adds to what events have said.
func (s *service) observe(name string, found *survey, now time.Time) {
	seen := found.newest[name]
	if seen == nil || s.ignores(seen) {
		if current, exists := found.names[s.Run.ID]; exists && current != name && !s.Run.ended() {
			s.Run.Stopped, s.Run.Unhealthy = true, false // it was renamed, and its new name has its health
		}
		s.Run.end(time.Time{}, 0, now)
		return
	}
	state := &seen.State
	runs := alive(state.Status)
	newError := state.Error != "" && !runs && (seen.id != s.Run.ID || state.Error != s.Run.StartError)
	newRun := seen.id != s.Run.ID || state.StartedAt.After(s.Run.Began) || runs && s.Run.ended()
	switch {
	case newError && (newRun || s.Run.Settled):
		s.begin(seen.id, now)
	case newRun:
		s.begin(seen.id, state.StartedAt)
	}
	s.countRestarts(seen, now)
	r := &s.Run
	r.Kept = !seen.HostConfig.AutoRemove
	if runs {
		r.Interrupted = false
		r.notePause(state.Status == "paused", now)
		r.noteHealth(state.Health.Status == "unhealthy", now)
		return
	}
	r.end(state.FinishedAt, state.ExitCode, now)
	r.StartError = state.Error
	r.Abandoned = seen.hasRestartPolicy() && !active(state.Status)
	r.Stopped = r.Stopped || state.StoppedByUser
	if state.OOMKilled && state.ExitCode == exitKilled {
		r.OutOfMemory = r.Ended
	}
}

// ignores reports whether a container says nothing about the service: it has yet to start, or is an earlier task of its slot.
func (s *service) ignores(seen *sighting) bool {
	state := &seen.State
	if state.StartedAt.IsZero() {
		return state.Error == ""
	}
	earlierTask := s.Swarm && seen.id != s.Run.ID && state.StartedAt.Before(s.Run.Began)
	successorIsOver := s.Run.Settled && s.Fault == nil
	return earlierTask && (!successorIsOver || !alive(state.Status))
}

func (s *service) countRestarts(seen *sighting, now time.Time) {
	if s.CountOf == seen.id {
		for range min(seen.RestartCount-s.RestartCount, crashloop.Limit) {
			s.count(&s.Restarts, now)
		}
	}
	s.CountOf, s.RestartCount = seen.id, seen.RestartCount
}

// count raises Crashes or Restarts.
func (s *service) count(tally *int, at time.Time) {
	s.expireCrashes(at)
	counted := max(s.Crashes, s.Restarts)
	*tally++
	if *tally > counted {
		s.Add(at)
	}
	s.Established = s.Established || s.Looping
}

func (s *service) expireCrashes(now time.Time) {
	s.Expire(now)
	if !s.Recent(now) {
		s.Crashes, s.Restarts = 0, 0
	}
}

// advance applies what the passing of time decides.
func (s *service) advance(now time.Time) {
	r := &s.Run
	if !r.ended() {
		s.credit(now.Sub(r.Began))
	} else if now.Sub(r.Noticed).Abs() >= eventLag {
		s.settle()
	}
	s.expireCrashes(now)
	if s.Swarm && s.Fault != nil && now.Sub(s.Fault.At) >= crashloop.Window { // its successor may run on another host
		s.Fault = nil
	}
}

// credit takes how long the newest container has run.
func (s *service) credit(ran time.Duration) {
	s.Established = s.Established || ran >= lasting
	if ran >= proving {
		s.Fault = nil
	}
}

// settle draws the conclusion from the end of the run, once.
func (s *service) settle() {
	r := &s.Run
	if r.Settled {
		return
	}
	r.Settled = true
	why, ran := r.cause(), max(0, r.Ended.Sub(r.Began))
	if why != notStarted {
		s.credit(ran)
	}
	// However young it is, nobody has meant it to end.
	shouldRun := r.Abandoned && why != unexplained || why == leftDown && r.Kept && ran >= proving
	switch {
	case why == planned:
		s.Fault = nil
		return
	case why == finished && (ran >= proving || !s.Established): // only a replacement must not exit at once
		s.Established = s.Looping
		return
	case why == stoppedUnhealthy, shouldRun:
		s.Established = true
	case !s.Established && (!s.Swarm || why == unexplained): // a job
		return
	}
	if why != unexplained && why != leftDown {
		s.count(&s.Crashes, r.Noticed)
	}
	if why != unexplained || s.Fault == nil {
		s.Fault = &fault{Cause: why, Code: r.Code, Error: r.StartError, At: r.Noticed}
	}
}

// over reports whether nothing is left to remember.
func (s *service) over(now time.Time) bool {
	awaitsSuccessor := s.Established && now.Sub(s.Run.Noticed) < lasting
	return s.Run.Settled && s.Fault == nil && !s.Recent(now) && !awaitsSuccessor
}
