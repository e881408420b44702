//go:build linux

package main

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/tier"
)

// A poll that waits at the standby must not hide the leader's refusal.
func TestStatus_RefusedByTheLeader(t *testing.T) {
	s := newSite(t)
	standby := s.manager()
	standby.parks, s.leader.parks = true, true
	s.moved = []string{s.leader.address(), standby.address()}
	h := newHost(t, s, "")
	h.start()
	s.await("a poll at the standby", func() bool { return s.parked == 1 })
	s.mu.Lock()
	s.leader.lags = true
	s.mu.Unlock()
	s.order(futago.RunOrder{Run: "r", Command: "true"}) // ends the leader's poll
	for end := time.Now().Add(patience); !strings.Contains(h.futago("agent", "status", "--config", h.config), "unknown agent"); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			tier.Missedf(t, "the status omits the refusal")
		}
	}
}
