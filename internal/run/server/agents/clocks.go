package agents

import (
	"time"
)

// now is the time that agents' clocks are compared with.
func (l *List) now() time.Time {
	if l.o.Now == nil {
		return time.Now()
	}
	return l.o.Now()
}

// skew is zero for an offset that a delayed poll could explain.
func (s *session) skew() time.Duration {
	if s.offset.Abs() <= clockTolerance || s.poll.Now.IsZero() {
		return 0
	}
	return s.offset.Round(time.Second)
}

// Skew returns how far an agent's clock was ahead at its last poll, or zero if it was about right.
func (l *List) Skew(id string) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if s := l.all[id]; s != nil {
		return s.skew()
	}
	return 0
}

// Skews returns [List.Skew] by name, for the connected agents whose clocks were measured.
func (l *List) Skews() map[string]time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := make(map[string]time.Duration, len(l.all))
	for _, s := range l.all {
		if !s.missed && s.timed && all[s.agent.Name] == 0 {
			all[s.agent.Name] = s.skew()
		}
	}
	return all
}
