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

const (
	// readingLife is how long a reading stands against lower ones.
	readingLife = 10 * time.Minute
	// clockStep is the least fall from one reading to the next that counts as a change of the clock.
	clockStep = time.Second
)

// clockReading is the best recent measurement of an agent's clock offset.
// A poll's time in transit and in queues lowers the offset, so the highest is the most accurate.
type clockReading struct {
	offset time.Duration
	at     time.Time
}

func (r *clockReading) add(offset time.Duration, now time.Time) {
	isOutdated := now.Sub(r.at) > readingLife || r.offset-offset >= clockStep
	if isOutdated || offset >= r.offset {
		*r = clockReading{offset, now}
	}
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
