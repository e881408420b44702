package httpapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/cpuqueue"
	"github.com/futago/futago/internal/site/service/servicetest"
	"github.com/futago/futago/internal/test/tier"
)

// smallManager serves requests in simulated time, with the budget of 1 GiB.
type smallManager struct {
	*httpapi.API
	t *testing.T
}

func newSmallManager(t *testing.T, services servicetest.All) smallManager {
	t.Helper()
	api, err := httpapi.New(httpapi.Options{
		Services: servicetest.Of(services), Gatherer: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler), Memory: 1 << 30,
		ReplyDir: t.TempDir(), SpareDisk: func() int64 { return 1 << 40 },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = api.Close() })
	return smallManager{api, t}
}

func (m smallManager) request(method, path string, body io.Reader) *http.Request {
	// Turns belong to the process, so waiting for one would stop the simulated clock.
	return httptest.NewRequestWithContext(cpuqueue.MarkReader(m.t.Context(), true), method, path, body)
}

// local returns the status of the local operator's request, and how long that took.
func (m smallManager) local(method, path, body string) (int, time.Duration) {
	w, began := httptest.NewRecorder(), time.Now()
	m.LocalHandler().ServeHTTP(w, m.request(method, path, strings.NewReader(body)))
	return w.Code, time.Since(began)
}

type slowSearch struct{ *fake }

func (slowSearch) Events(context.Context, futago.EventQuery) (futago.EventPage, error) {
	time.Sleep(11 * time.Second)
	return futago.EventPage{}, nil
}

func TestAdmission_ShedsSearches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newSmallManager(t, slowSearch{newFake()})
		get := func(path string, want int) {
			w := httptest.NewRecorder()
			m.LocalHandler().ServeHTTP(w, m.request(http.MethodGet, path, nil))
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
		for range 2 { // the second round needs all memory back
			start(2, "/api/v1/events", http.StatusOK)
			start(2, "/events", http.StatusOK)
			start(8, "/api/v1/events", http.StatusOK) // their turns come within the wait
			start(56, "/api/v1/events", http.StatusServiceUnavailable)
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

// stalledClient neither sends its body nor reads its reply, until a deadline in the past disconnects it.
type stalledClient struct {
	header http.Header
	gone   chan struct{}
	leave  func()
}

func newStalledClient() stalledClient {
	gone := make(chan struct{})
	return stalledClient{http.Header{}, gone, sync.OnceFunc(func() { close(gone) })}
}

// call serves a request, whose handler aborts the connection once the client is gone.
func (c stalledClient) call(h http.Handler, r *http.Request) {
	defer func() { _ = recover() }()
	h.ServeHTTP(c, r)
}

func (c stalledClient) Header() http.Header { return c.header }

func (stalledClient) WriteHeader(int) {}

func (c stalledClient) Read([]byte) (int, error) {
	<-c.gone
	return 0, os.ErrDeadlineExceeded
}

func (c stalledClient) Write(p []byte) (int, error) { return c.Read(p) }

func (c stalledClient) SetReadDeadline(t time.Time) error {
	if !t.IsZero() && t.Before(time.Now()) {
		c.leave()
	}
	return nil
}

func (c stalledClient) SetWriteDeadline(t time.Time) error { return c.SetReadDeadline(t) }

var pathParameter = regexp.MustCompile(`\{[^}]*\}`)

// TestStalledClientsHoldUpNoOthers gives each route readers and writers that stall. Another caller must be served at once.
func TestStalledClientsHoldUpNoOthers(t *testing.T) {
	s := newServer(t)
	routes := append(operations(t, s),
		operation{method: http.MethodGet, path: "/api/v2/alerts"}, operation{method: http.MethodGet, path: "/events"},
		operation{method: http.MethodPost, path: "/prometheus/api/v1/query"}, operation{method: http.MethodPost, path: "/editor/preview"})
	synctest.Test(t, func(t *testing.T) {
		f := newFake()
		m := newSmallManager(t, f)
		for _, o := range routes {
			maps.Copy(f.tokens, s.fake.tokens)
			path := pathParameter.ReplaceAllString(o.path, "1")
			ctx, cancel := context.WithCancel(cpuqueue.MarkReader(t.Context(), true))
			var stalled sync.WaitGroup
			for i := range 10 {
				client := newStalledClient()
				context.AfterFunc(ctx, client.leave)
				r := httptest.NewRequestWithContext(ctx, o.method, path, nil)
				if i%2 == 1 && o.changes() {
					r.Body, r.ContentLength = io.NopCloser(client), -1
				}
				r.Header.Set("Authorization", "Bearer "+s.tokens[futago.RoleAdmin])
				stalled.Go(func() { client.call(m.Handler(), r) })
			}
			synctest.Wait()
			for _, other := range []string{"/api/v1/status", "/api/v1/events", "/api/v1/nodes"} {
				if status, took := m.local(http.MethodGet, other, ""); status != http.StatusOK || took > 0 {
					t.Errorf("beside %s %s, %s got %d after %s", o.method, o.path, other, status, took)
				}
			}
			if status, took := m.local(http.MethodPut, "/api/v1/jobs/x", "[]"); status != http.StatusUnprocessableEntity || took > 0 {
				t.Errorf("beside %s %s, a body got %d after %s", o.method, o.path, status, took)
			}
			cancel()
			stalled.Wait()
		}
	})
}

type longSearch struct{ *fake }

func (longSearch) Events(context.Context, futago.EventQuery) (futago.EventPage, error) {
	return futago.EventPage{Events: make([]futago.Event, 1000)}, nil
}

// slowReader takes some seconds for each write, as a steady client does whose socket's buffer is full.
type slowReader struct {
	*httptest.ResponseRecorder
	deadline *atomic.Pointer[time.Time]
}

func (c slowReader) SetWriteDeadline(t time.Time) error {
	c.deadline.Store(&t)
	return nil
}

func (c slowReader) Write(p []byte) (int, error) {
	time.Sleep(25 * time.Second)
	if c.deadline.Load().Before(time.Now()) {
		return 0, os.ErrDeadlineExceeded
	}
	return c.ResponseRecorder.Write(p)
}

func TestSlowReadersGetTheirListsAndHoldUpNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newSmallManager(t, longSearch{newFake()})
		var readers sync.WaitGroup
		for range 20 {
			readers.Go(func() {
				w, began := slowReader{httptest.NewRecorder(), new(atomic.Pointer[time.Time])}, time.Now()
				m.LocalHandler().ServeHTTP(w, m.request(http.MethodGet, "/api/v1/events?limit=1000", nil))
				var page struct{ Events []struct{} }
				err := json.Unmarshal(w.Body.Bytes(), &page)
				if err != nil || len(page.Events) != 1000 || time.Since(began) < 2*time.Minute {
					t.Errorf("a slow reader got %d events after %s: %v", len(page.Events), time.Since(began), err)
				}
			})
		}
		synctest.Wait()
		if status, took := m.local(http.MethodGet, "/api/v1/events", ""); status != http.StatusOK || took > 0 {
			t.Errorf("another request got %d after %s", status, took)
		}
		readers.Wait()
	})
}

// bodySchema is what a test needs of a JSON schema.
type bodySchema struct {
	Ref        string                `json:"$ref"`
	Type       json.RawMessage       `json:"type"`
	Properties map[string]bodySchema `json:"properties"`
}

// repeatedMistakes returns a body of nearly a size: fractions in the schema's first list, or else unknown members.
func repeatedMistakes(s bodySchema, size int) string {
	isList := func(s bodySchema) bool { return strings.Contains(string(s.Type), `"array"`) }
	list := "[" + strings.Repeat("0.5,", size/4-32) + "0.5]"
	if isList(s) {
		return list
	}
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		if isList(s.Properties[name]) {
			return fmt.Sprintf(`{%q:%s}`, name, list)
		}
	}
	var members strings.Builder
	for i := 0; members.Len() < size-64; i++ {
		fmt.Fprintf(&members, `"x%d":0,`, i)
	}
	return "{" + members.String() + `"x":0}`
}

func TestRepeatedMistakesGetAShortRefusal(t *testing.T) { testRepeatedMistakes(t, 32<<10) }

func TestLargestBodiesOfMistakesGetAShortRefusal(t *testing.T) {
	tier.Long(t)
	testRepeatedMistakes(t, 20<<20, 16<<20, 8<<20, 1<<20)
}

// testRepeatedMistakes sends each route the first of the sizes that it accepts.
func testRepeatedMistakes(t *testing.T, sizes ...int) {
	t.Helper()
	s := newServer(t)
	var doc struct {
		Paths map[string]map[string]struct {
			RequestBody struct {
				Content map[string]struct{ Schema bodySchema }
			}
		}
		Components struct{ Schemas map[string]bodySchema }
	}
	if err := json.Unmarshal(s.do(t, request{path: "/openapi.json"}).body, &doc); err != nil {
		t.Fatal(err)
	}
	m, counted := newSmallManager(t, newFake()), 0
	bodies := map[string]string{}
	for _, o := range operations(t, s) {
		content, takesJSON := doc.Paths[o.path][strings.ToLower(o.method)].RequestBody.Content["application/json"]
		if !takesJSON {
			continue
		}
		schema := content.Schema
		if schema.Ref != "" {
			schema = doc.Components.Schemas[strings.TrimPrefix(schema.Ref, "#/components/schemas/")]
		}
		var w *httptest.ResponseRecorder
		for _, size := range sizes {
			key := fmt.Sprint(size, repeatedMistakes(schema, 256))
			if len(bodies) > 8 {
				clear(bodies)
			}
			if bodies[key] == "" {
				bodies[key] = repeatedMistakes(schema, size)
			}
			w = httptest.NewRecorder()
			m.LocalHandler().ServeHTTP(w, m.request(o.method, pathParameter.ReplaceAllString(o.path, "1"), strings.NewReader(bodies[key])))
			if w.Code != http.StatusRequestEntityTooLarge {
				break
			}
		}
		if w.Code/100 != 4 || w.Body.Len() > 16<<10 {
			t.Errorf("%s %s: %d with %d bytes: %.200s", o.method, o.path, w.Code, w.Body.Len(), w.Body)
		}
		if strings.Contains(w.Body.String(), `"many-mistakes"`) {
			counted++
		}
	}
	if counted < 80 {
		t.Errorf("only %d routes have counted their mistakes", counted)
	}
}

func TestRefusalCountsAllMistakes(t *testing.T) {
	m := newSmallManager(t, newFake())
	// Two small bodies, a large one, and one with too many items.
	for count, stated := range map[int]string{21: "21", 500: "at least 100", 10_000: "10000", 1_300_000: "1300000"} {
		w := httptest.NewRecorder()
		body := `{"id":"x","jobs":[` + strings.Repeat("0,", count-1) + "0]}"
		m.LocalHandler().ServeHTTP(w, m.request(http.MethodPut, "/api/v1/jobs/x?dry_run=true", strings.NewReader(body)))
		var p httpapi.Problem
		if err := json.Unmarshal(w.Body.Bytes(), &p); err != nil {
			t.Fatal(err)
		}
		want := fmt.Sprintf("the request has %s mistakes, and these are the first: body.jobs[0]: expected object", stated)
		if p.Status != http.StatusUnprocessableEntity || len(p.Errors) != 20 || !strings.HasPrefix(p.Detail, want) {
			t.Errorf("%d mistakes: %d with %d errors: %.200s", count, p.Status, len(p.Errors), p.Detail)
		}
	}
}
