package controller

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/controller/peer"
)

func TestSharedFaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		outside := []string{"outside"}
		s := sharedFaults{grace: 10 * time.Second}
		for _, step := range []struct {
			what   string
			here   []string
			heard  *peer.State
			then   time.Duration
			shared bool
		}{
			{"only the peer fails", nil, &peer.State{Ill: outside}, 0, false},
			{"this host fails after losing contact", outside, nil, 0, false},
			{"the peer fails another check", outside, &peer.State{Ill: []string{"disk"}}, 0, false},
			{"both fail for a second", outside, &peer.State{Ill: outside}, time.Second, true},
			{"that excuses only a second", outside, &peer.State{}, time.Second, false},
			{"both fail, and the peer is lost", outside, &peer.State{Ill: outside}, time.Hour, true},
			{"the peer starts", outside, &peer.State{Unchecked: outside}, time.Minute, true},
			{"its gateway stays silent", outside, &peer.State{Unanswered: outside}, time.Minute, true},
			{"the peer recovers first", outside, &peer.State{}, 9 * time.Second, true},
			{"this host does not follow", outside, &peer.State{}, time.Second, false},
			{"both fail again", outside, &peer.State{Ill: outside}, 0, true},
			{"this host recovers alone", nil, nil, 0, false},
			{"its next failure is its own", outside, nil, 0, false},
		} {
			if step.heard != nil {
				s.compare(step.here, *step.heard)
			}
			time.Sleep(step.then)
			shared := len(s.among(step.here)) > 0
			if shared != step.shared {
				t.Errorf("%s: shared is %t, want %t", step.what, shared, step.shared)
			}
		}
	})
}
