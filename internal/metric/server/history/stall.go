package history

import (
	"context"
	"errors"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

const (
	// stallDocument, of [classLost], says when samples were last acknowledged without a commit.
	stallDocument = "stalled"
	// stallInterval is how often a stall that continues is recorded.
	stallInterval = time.Minute
	// stallShown is how long the status shows it.
	stallShown = time.Hour
)

// Commit waits until the samples that are queued now are committed. If the recorder has stalled, it
// commits that they may be lost instead. If the log takes neither, their source must keep them.
func (r *Recorder) Commit(ctx context.Context) error {
	err := r.AwaitQueued(ctx)
	if errors.Is(err, errStalled) {
		return r.recordStall(ctx)
	}
	return err
}

func (r *Recorder) recordStall(ctx context.Context) error {
	last := r.stallRecorded.Load()
	if last != nil && time.Since(*last) < stallInterval {
		return nil
	}
	var b record.Batch
	err := classLost.Put(&b, stallDocument, []savedLoss{{Until: r.env.Now().UTC()}})
	if err == nil {
		err = r.alerts.Submit(ctx, alert.Input{Writes: b.Writes})
	}
	if err != nil {
		return futago.Errorf(futago.CodeUnavailable, "the report may not have been committed").Wrap(err).WithAction("retry")
	}
	r.stallRecorded.Store(new(time.Now()))
	return nil
}

// Report adds a recent stall to a status.
func Report(ctx context.Context, r record.Reader, st *futago.ClusterStatus) {
	stalls, _, _ := classLost.Get(ctx, r, stallDocument) // the replica's failure has its own finding
	for _, s := range stalls {
		if st.Now.Sub(s.Until).Abs() < stallShown {
			clusterfact.Advise(st, clusterfact.SamplesStalled.New(s.Until))
		}
	}
}
