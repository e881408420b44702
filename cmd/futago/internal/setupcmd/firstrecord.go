package setupcmd

import (
	"context"
	"errors"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote"
	"github.com/futago/futago/raftfsm/thirdvote/register"
)

// recordAttempts lets an unattended setup outlast a slow reply, as nobody is there to repeat the command.
const recordAttempts = 5

// createFirstRecord repeats a request that has no clear outcome. If an earlier one has arrived, it returns [register.ErrExists].
func createFirstRecord(ctx context.Context, r register.Register, id register.Identity) (err error) {
	for range recordAttempts {
		_, err = thirdvote.Create(ctx, r, futago.MemberA, id)
		unanswered := errors.Is(err, register.ErrAmbiguous) || errors.Is(err, context.DeadlineExceeded)
		if !unanswered || ctx.Err() != nil {
			break
		}
	}
	return err
}
