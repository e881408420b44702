package client

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
)

// A standby that cannot reach its leader is asked again for as long as a manager waits for an election.
const (
	failoverPatience = 10 * time.Second
	failoverPause    = 100 * time.Millisecond
)

// leaderless reports whether a request has reached no leader, and so has changed nothing.
func leaderless(err error) bool {
	code := futago.CodeOf(unwrapProblem(err))
	return code == futago.CodeUnavailable || code == futago.CodeNotLeader
}

// throughFailover repeats a forwarded request while it reaches no leader.
func throughFailover(ctx context.Context, send func() error) error {
	deadline := time.Now().Add(failoverPatience)
	for {
		err := send()
		if !leaderless(err) || time.Now().After(deadline) {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(failoverPause):
		}
	}
}
