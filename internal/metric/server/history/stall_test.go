package history

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// stallLog commits the documents of an input, unless it has failed.
type stallLog struct {
	*rig
	failure error
	commits int
}

func (l *stallLog) Submit(_ context.Context, in alert.Input) error {
	if l.failure != nil {
		return l.failure
	}
	l.commits++
	l.Write("test", func(b *record.Batch) error {
		b.Writes = in.Writes
		return nil
	})
	return nil
}

func TestStallIsRecordedBeforeAcknowledgement(t *testing.T) {
	log := &stallLog{rig: newRig(t), failure: errors.New("the disk hangs")}
	advice := func(after time.Duration) int {
		st := futago.ClusterStatus{Now: log.Clock.Add(after)}
		Report(t.Context(), log.Records(), &st)
		return len(st.Advice)
	}
	r := NewRecorder(t.Context(), task.Env{Now: log.Now}, log, log.counter)
	log.Must(r.Commit(t.Context()))
	r.Add(sample("n1", "", log.Clock, 1))
	r.progressAt = time.Now().Add(-maxStall)
	if err := r.Commit(t.Context()); futago.CodeOf(err) != futago.CodeUnavailable || advice(0) != 0 {
		t.Errorf("without a log: got %v and %d lines of advice", err, advice(0))
	}
	log.failure = nil
	log.Must(r.Commit(t.Context()))
	log.Must(r.Commit(t.Context()))
	if log.commits != 1 || advice(0) != 1 || advice(stallShown) != 0 {
		t.Errorf("got %d commits, %d lines of advice now and %d later", log.commits, advice(0), advice(stallShown))
	}
}
