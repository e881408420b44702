// Package loglimit keeps a log from saying the same thing many times a second.
package loglimit

import (
	"strings"
	"sync"
	"time"
)

// Log remembers which lines were logged lately: a peer that is down for a night is
// one line a minute. It is safe for concurrent use.
type Log struct {
	now func() time.Time

	mu   sync.Mutex // guards seen
	seen map[string]*repeat
}

// repeat is a line that was logged at a time, and how often it came since.
type repeat struct {
	at    time.Time
	since int
}

// Bounds of what is remembered.
const (
	repeatPause = time.Minute
	repeatLimit = 256
)

// New returns a Log with the given clock.
func New(now func() time.Time) *Log {
	return &Log{now: now, seen: map[string]*repeat{}}
}

// Due reports whether a line is due, and how many like it were left out since
// the last one. Digits make no difference: ports and times change each time.
func (l *Log) Due(line string) (left int, ok bool) {
	key := strings.Map(func(c rune) rune {
		if c >= '0' && c <= '9' {
			return -1
		}
		return c
	}, line)
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.now()
	was := l.seen[key]
	if was != nil && now.Sub(was.at) < repeatPause {
		was.since++
		return 0, false
	}
	if was != nil {
		left = was.since
	}
	if len(l.seen) >= repeatLimit {
		clear(l.seen)
	}
	l.seen[key] = &repeat{at: now}
	return left, true
}
