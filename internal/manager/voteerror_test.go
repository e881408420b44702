package manager

import (
	"context"
	"fmt"
	"testing"

	"github.com/futago/futago/raftfsm/thirdvote/register"
)

func TestPlainVoteError(t *testing.T) {
	err := fmt.Errorf("%w: witness w:7702: %w", register.ErrUnavailable, context.DeadlineExceeded)
	if got := plainVoteError(err.Error()); got != "witness w:7702: timed out" {
		t.Error(got)
	}
}
