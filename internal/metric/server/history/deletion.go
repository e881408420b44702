package history

import (
	"context"
	"math"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
)

// classDeleted counts the series that operators have deleted.
const classDeleted record.Class[int] = "deleted series"

// deletion is a request to the recorder, which must forget the series as their rows go.
type deletion struct {
	series []uint32
	done   chan error
}

// Delete removes series. Their samples can no longer be read, and free their disk space when their blocks expire.
func (r *Recorder) Delete(ctx context.Context, series []uint32) error {
	request := deletion{series, make(chan error, 1)}
	interrupted := futago.Errorf(futago.CodeUnavailable, "some of the series may not have been deleted").WithAction("retry")
	for pending := r.deletions; ; {
		select {
		case pending <- request:
			pending = nil
		case err := <-request.done:
			if err != nil {
				return interrupted.Wrap(err)
			}
			return nil
		case <-ctx.Done():
			return interrupted
		case <-r.ended:
			return interrupted
		}
	}
}

func (a *appender) delete(ctx context.Context, series []uint32) error {
	s, err := openSequence(ctx, a.log, classDeleted, samples.Deletions)
	if err != nil {
		return err
	}
	a.census = nil
	for part := range slices.Chunk(series, samples.MaxRows) {
		s.doc += len(part)
		if err := s.write(ctx, samples.Change{DropSeries: part, DropBefore: math.MaxInt32}); err != nil {
			return err
		}
	}
	return nil
}
