package httpapi_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// BenchmarkConsole measures the pages of a large site, beside the database: 10,000 agents and
// nodes, a session of 1,000 jobs, and 1,000 open sessions.
func BenchmarkConsole(b *testing.B) {
	f := newFake()
	play(f, "why")
	for i := range 10_000 {
		id := futago.FacilityID(fmt.Sprintf("node%05d", i))
		f.nodes.Nodes = append(f.nodes.Nodes, futago.Node{ID: id, Name: "A host", Platform: futago.PlatformLinux})
		f.agents = append(f.agents, agentOf(string(id), id))
	}
	f.nodes.Scopes = []futago.Scope{{ID: "SITE"}}
	x := f.index()
	var nets []futago.SessionTree
	for n := range 20 {
		var jobs []futago.SessionTree
		for i := range 50 {
			j := part("big", futago.JobID(fmt.Sprintf("job-%d-%d", n, i)), futago.JobWaiting)
			j.Name, j.Waits = "Something to do", []futago.JobWait{{For: "job", Detail: "before"}}
			jobs = append(jobs, j)
		}
		nets = append(nets, part("big", futago.JobID(fmt.Sprintf("net-%d", n)), futago.JobRunning, jobs...))
	}
	f.jobs.sessions = append(f.jobs.sessions, sessionOf(9, "big", part("big", "big", futago.JobRunning, nets...)))
	for i := range 1000 {
		f.jobs.sessions = append(f.jobs.sessions, sessionOf(uint64(i+10), fmt.Sprint("open", i), part("", "tidy", futago.JobRunning)))
	}
	now := at
	h := newAPI(b, indexed{f, x}, func() time.Time { now = now.Add(time.Minute); return now }).LocalHandler() // nothing is fresh
	for _, path := range []string{"/agents", "/agents?search=node0999", "/nodes", "/nodes?search=node0999", "/nodes/node00001", "/sessions", "/sessions/big", "/sessions/big/jobs/job-1-1", "/part/alarm"} {
		b.Run(path, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				f.work(func() {})
				w := httptest.NewRecorder()
				h.ServeHTTP(w, httptest.NewRequestWithContext(b.Context(), http.MethodGet, path, http.NoBody))
				if w.Code != http.StatusOK {
					b.Fatal(w.Body)
				}
				b.ReportMetric(float64(w.Body.Len()), "bytes")
			}
		})
	}
}

// indexed has the index of its nodes ready, as a manager has.
type indexed struct {
	*fake
	x *node.Index
}

func (i indexed) Repository(context.Context) (*node.Index, error) { return i.x, nil }

// BenchmarkPages measures what a page of events costs beside the database.
func BenchmarkPages(b *testing.B) {
	f := newFake()
	for i := range 100 {
		f.add(trap(futago.KindSyslog, fmt.Sprintf("kernel: eth%d: link is down, carrier lost \x1b[0m データベース接続", i)))
	}
	h := newAPI(b, f, time.Now).LocalHandler()
	for _, path := range []string{"/api/v1/events", "/part/events", "/part/status"} {
		b.Run(path, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				w := httptest.NewRecorder()
				h.ServeHTTP(w, httptest.NewRequestWithContext(b.Context(), http.MethodGet, path, http.NoBody))
				if w.Code != http.StatusOK {
					b.Fatal(w.Body)
				}
			}
		})
	}
}
