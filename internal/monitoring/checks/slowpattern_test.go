package checks

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/host/cpuqueue"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// A valid pattern can search for a long time, so it must not wait in or hold the shared queue.
func TestPatternsBypassTheSharedQueue(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("ready")) }))
	defer server.Close()
	var held atomic.Int64
	release, slots := make(chan struct{}), max(1, runtime.GOMAXPROCS(0)-1)
	for range slots {
		go cpuqueue.Run(func() { held.Add(1); <-release })
	}
	defer close(release)
	monitoringtest.Await(t, fmt.Sprintf("^%d$", slots), func() string { return fmt.Sprint(held.Load()) })
	done := make(chan struct{})
	go func() {
		defer close(done)
		expect(t, `^critical .*matches`, `http: {url: %q, reject: ready}`, server.URL)
	}()
	select {
	case <-done:
	case <-time.After(10 * time.Second):
		t.Fatal("the pattern waits for the shared queue")
	}
}

func TestSlowPatternIsUnknownAtTheTimeout(t *testing.T) {
	page := strings.Repeat("a", 1_000_000)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(page)) }))
	t.Cleanup(server.Close)
	for _, field := range []string{"expect", "reject"} {
		t.Run(field, func(t *testing.T) {
			t.Parallel()
			expect(t, `^unknown .*timed out searching 1000000 bytes for the pattern`, `timeout: 1s, http: {url: %q, %s: '(\w{1,1000})\s[xy]\d'}`, server.URL, field)
		})
	}
}
