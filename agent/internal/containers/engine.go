package containers

import (
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

const (
	// maxDown is how many services stay listed as down. Beyond it, the oldest faults are forgotten.
	maxDown = 500
	// maxNames bounds the names that events add between two checks.
	maxNames = 5000
)

// engine is the history of one runtime. It outlasts the agent, because a runtime soon forgets its events.
type engine struct {
	Services map[string]*service `json:"services,omitempty"`
	// Cursor is the time of the latest event. It is zero until the runtime is first followed.
	Cursor time.Time `json:"cursor,omitzero"`
	// Unassigned has what an earlier release knew, by container ID, until the first check.
	Unassigned map[string]containerHistory `json:"legacy,omitempty"`

	followed bool
}

// beginFollowing returns the time after which events are news. It reports false if another call listens.
func (e *engine) beginFollowing(now time.Time) (since time.Time, mine bool) {
	if e.followed {
		return since, false
	}
	e.followed = true
	if e.Cursor.IsZero() { // only tests have run, perhaps long ago
		maps.DeleteFunc(e.Services, func(_ string, s *service) bool { return !s.failing() })
	}
	if e.Cursor.IsZero() || e.Cursor.After(now) {
		e.Cursor = now
	}
	return e.Cursor, true
}

func (e *engine) endFollowing(engineExited bool) {
	e.followed = false
	for _, s := range e.Services {
		if engineExited && !s.Run.ended() && !s.Run.stopping(e.Cursor) {
			s.Run.Interrupted = true
		}
	}
}

// apply takes an event, and reports whether it has changed a service.
func (e *engine) apply(v *event, p product, now time.Time) (changed bool) {
	if v.Action == "health_status" { // Podman has one for each health check
		return false
	}
	if v.at().After(e.Cursor) {
		e.Cursor = v.at()
	}
	if v.Action == "start" {
		return e.applyStart(v)
	}
	for _, s := range e.Services { // by ID, because the container may have been renamed
		if s.Run.ID == v.Actor.ID && !s.Run.Settled && !v.at().Before(s.Run.Began) {
			s.Run.apply(v, p, now)
			s.changed, changed = true, true
		}
	}
	return changed
}

func (e *engine) applyStart(v *event) (changed bool) {
	a := &v.Actor.Attributes
	name := serviceName(a.Name, a.Task)
	if e.Services[name] == nil && len(e.Services) >= maxNames {
		return false
	}
	s := e.service(name, a.Task != "")
	seenByCheck := s.Run.ID == v.Actor.ID && !s.Run.ended()
	if seenByCheck || v.at().Before(s.Run.Began) {
		return false
	}
	s.begin(v.Actor.ID, v.at())
	s.changed = true
	return true
}

func (e *engine) service(name string, swarm bool) *service {
	if e.Services[name] == nil {
		e.Services[name] = &service{Swarm: swarm}
	}
	return e.Services[name]
}

// beginCheck returns the names and IDs whose containers matter although they do not run.
func (e *engine) beginCheck() (known map[string]bool) {
	known = map[string]bool{}
	for name, s := range e.Services {
		known[name], s.changed = true, false
	}
	for id := range e.Unassigned {
		known[id] = true
	}
	return known
}

// judge takes what a check has read. It returns an item for the runtime, and one for each service that runs or has failed.
func (e *engine) judge(found *survey, now time.Time) monitoring.Result {
	e.adoptHistories(found)
	for name, seen := range found.newest {
		e.service(name, seen.swarm)
	}
	result := monitoring.Result{monitoring.Item{}.With("containers", float64(found.running))}
	e.limitDown()
	for _, name := range slices.Sorted(maps.Keys(e.Services)) {
		s, seen := e.Services[name], found.newest[name]
		if !s.changed { // otherwise an event is newer than the survey
			s.observe(name, found, now)
		}
		s.advance(now)
		if seen != nil && seen.id != s.Run.ID {
			seen = nil
		}
		if item, listed := s.item(name, seen, now); listed && len(result) < monitoring.MaxItems {
			result = append(result, item)
		}
		if s.over(now) && (seen == nil || !active(seen.State.Status)) {
			delete(e.Services, name)
		}
	}
	return result
}

func (e *engine) limitDown() {
	var down []string
	for name, s := range e.Services {
		if s.Fault != nil && s.Run.ended() {
			down = append(down, name)
		}
	}
	slices.SortFunc(down, func(a, b string) int { return e.Services[b].Fault.At.Compare(e.Services[a].Fault.At) })
	for _, name := range down[min(len(down), maxDown):] {
		delete(e.Services, name)
	}
}
