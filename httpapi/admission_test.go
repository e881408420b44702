package httpapi_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/cpuqueue"
)

type slowSearch struct{ *fake }

func (slowSearch) Events(context.Context, futago.EventQuery) (futago.EventPage, error) {
	time.Sleep(10 * time.Second)
	return futago.EventPage{}, nil
}

func TestAdmission_ShedsSearches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api := newAPI(t, slowSearch{newFake()}, time.Now)
		defer api.Close()
		h := api.LocalHandler()
		// Turns belong to the process, so waiting for one would stop the simulated clock.
		hasTurn := cpuqueue.MarkReader(t.Context(), true)
		get := func(path string, want int) {
			w := httptest.NewRecorder()
			h.ServeHTTP(w, httptest.NewRequestWithContext(hasTurn, http.MethodGet, path, nil))
			if w.Code != want || (w.Header().Get("Retry-After") != "") != (want != http.StatusOK) {
				t.Errorf("%s: %d, Retry-After %q, want %d", path, w.Code, w.Header().Get("Retry-After"), want)
			}
		}
		var wg sync.WaitGroup
		start := func(n int, path string, want int) {
			for range n {
				wg.Go(func() { get(path, want) })
			}
			synctest.Wait()
		}
		for range 2 { // the second round needs all slots back
			start(2, "/api/v1/events", http.StatusOK)
			start(2, "/events", http.StatusOK)
			start(64, "/api/v1/events", http.StatusServiceUnavailable)
			began := time.Now()
			get("/events", http.StatusServiceUnavailable)
			get("/api/v1/status", http.StatusOK)
			if time.Since(began) > 0 {
				t.Error("a request waited behind a full queue")
			}
			wg.Wait()
		}
	})
}
