package setupcmd

import (
	"context"
	"errors"
	"slices"
	"syscall"
	"testing"

	"github.com/futago/futago/raftfsm/thirdvote/register"
)

// scriptedRegister answers each creation with the next of some errors.
type scriptedRegister struct {
	register.Register
	answers []error
}

func (r *scriptedRegister) Create(_ context.Context, first register.Record) (register.Record, error) {
	err := r.answers[0]
	r.answers = r.answers[1:]
	return first, err
}

func TestFirstRecordOutlastsASlowWitness(t *testing.T) {
	for _, answers := range [][]error{
		{register.ErrAmbiguous, context.DeadlineExceeded, nil},
		{register.ErrAmbiguous, register.ErrExists},
		{syscall.ECONNREFUSED},
		slices.Repeat([]error{register.ErrAmbiguous}, recordAttempts),
	} {
		r := &scriptedRegister{answers: answers}
		err := createFirstRecord(t.Context(), r, register.Identity{1})
		if !errors.Is(err, answers[len(answers)-1]) || len(r.answers) > 0 {
			t.Errorf("%v: got %v with %d answers left", answers, err, len(r.answers))
		}
	}
}
