package controller

import (
	"slices"
	"sync"
	"time"
)

const (
	// burstSize is the number of pings that measure packet loss.
	burstSize = 40
	// lossyGaps in one burst mean packet loss. A loss of 30 % leaves eight on average, and 1 % rarely two.
	lossyGaps = 4
	// confirmingBursts in a row establish the loss, which single pings follow from then on.
	confirmingBursts = 3
	// quietChecks in a row without a lost ping suggest that an established loss has ended.
	quietChecks = 5
	// limitedPause is the time without bursts after one has met a rate limit.
	limitedPause = 10 * time.Second
)

// burstReplies says which pings of a burst were answered, in the order of sending. A rate limit
// answers the first ones and drops the rest, whereas a faulty link leaves gaps throughout.
type burstReplies []bool

// gaps counts the runs of lost pings that an answered one follows.
func (b burstReplies) gaps() (n int) {
	for i := 1; i < len(b); i++ {
		if b[i] && !b[i-1] {
			n++
		}
	}
	return n
}

func (b burstReplies) complete() bool { return !slices.Contains(b, false) }

func (b burstReplies) lossy() bool { return b.gaps() >= lossyGaps }

func (b burstReplies) limited() bool {
	return b.gaps() == 0 && !slices.Contains(b[len(b)*3/4:], true)
}

// lossMeter decides when a link needs a burst, and keeps the verdict between bursts.
type lossMeter struct {
	mu       sync.Mutex
	measured time.Time // when the last burst began
	limited  bool      // it met a rate limit
	lossy    int       // bursts in a row that showed loss
	lost     bool      // a single ping was lost since the last burst
	quiet    int       // checks since the last burst or lost ping
}

// pinged records whether the first ping of a check was answered in time.
func (m *lossMeter) pinged(answered bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.quiet++
	if !answered {
		m.lost = !m.paused() // otherwise each burst would cause the next
		m.quiet = 0
	}
}

// paused reports whether a burst has just used up a rate limit. The caller holds mu.
func (m *lossMeter) paused() bool { return m.limited && time.Since(m.measured) < limitedPause }

// due reports whether to send a burst, given when the network was last suspected for another reason.
func (m *lossMeter) due(suspected time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case m.paused():
		return false
	case m.lossy >= confirmingBursts:
		return m.quiet >= quietChecks
	default:
		return m.lossy > 0 || m.lost || suspected.After(m.measured)
	}
}

func (m *lossMeter) record(began time.Time, b burstReplies) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.measured = began
	m.limited = b.limited()
	m.lost = false
	m.quiet = 0
	m.lossy++
	if !b.lossy() {
		m.lossy = 0
	}
}

func (m *lossMeter) foundLoss() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.lossy > 0
}
