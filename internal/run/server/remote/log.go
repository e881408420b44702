package remote

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runlog"
)

// record begins to record the run's output, and returns the function that deletes the recording.
func (w *worker) record() (discard func()) {
	if w.o.Logs == nil {
		return func() {}
	}
	w.recording = w.o.Logs.Record()
	w.out.log = w.recording.Recorder
	if !w.session.detached() { // a detached run is read again from its start
		for i, saved := range w.session.Output {
			w.recording.Add(streamNames[i], saved.Size-uint64(len(saved.Tail)), saved.Tail)
		}
	}
	return w.recording.Discard
}

// keepLog stores the log of a run whose result is committed.
func (w *worker) keepLog(ctx context.Context, result *futago.RunResult) {
	if w.recording == nil || !runlog.Needed(result) {
		return
	}
	run, err := w.replica.Store.Run(ctx, w.name)
	if err == nil {
		err = w.recording.Keep(ctx, &run)
	}
	if err != nil && ctx.Err() == nil {
		w.env.Log.Warn("cannot store the log of a run", "run", w.name, "err", err)
	}
}
