package download

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// finishedWriter counts the deadlines that are set after its handler has returned.
type finishedWriter struct {
	http.ResponseWriter
	finished atomic.Bool
	late     atomic.Int32
}

func (w *finishedWriter) SetWriteDeadline(deadline time.Time) error {
	if time.Until(deadline) == downloadGrace {
		time.Sleep(time.Millisecond)
	}
	if w.finished.Load() {
		w.late.Add(1)
	}
	return nil
}

func TestDownloaderLeavesTheWriterAloneAfterStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &finishedWriter{ResponseWriter: httptest.NewRecorder()}
		d := New(w)
		ctx, cancel := context.WithCancel(t.Context())
		d.Begin(ctx, "backup")
		cancel()
		d.Stop()
		w.finished.Store(true)
		time.Sleep(time.Second)
		if w.late.Load() != 0 {
			t.Error("a deadline was set after the handler returned")
		}
	})
}
