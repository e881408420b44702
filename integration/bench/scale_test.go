package main

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

func (s *site) startOnAll(jobs int) error {
	u := futago.JobUnit{ID: "u"}
	for i := range jobs {
		u.Jobs = append(u.Jobs, futago.Job{ID: futago.JobID(fmt.Sprint("j", i)), On: string(futago.ScopeAll), Run: &futago.JobCommand{Command: "echo {{node.id}}"}})
	}
	s.must(s.api.Do(s.t.Context(), http.MethodPut, client.JobsPath+"/u", newKey(), u, nil))
	return s.api.Do(s.t.Context(), http.MethodPost, client.SessionsPath, newKey(), httpapi.NewSession{Unit: "u"}, nil)
}

// writeUntilOrdered changes a node until another one has a number of runs.
func (s *site) writeUntilOrdered(node futago.FacilityID, runs int) {
	var slowest time.Duration
	s.must(eventually(s.t.Context(), 3*time.Minute, func() error {
		began := time.Now()
		s.must(s.cli("node", "set", "x000000", "--name", newKey()))
		slowest = max(slowest, time.Since(began))
		p, err := s.api.Runs(s.t.Context(), futago.RunQuery{Facility: node})
		if len(p.Runs) != runs {
			return errors.Join(fmt.Errorf("%s has %d runs", node, len(p.Runs)), err, sleep(s.t.Context(), 500*time.Millisecond))
		}
		return nil
	}))
	s.t.Logf("slowest node set: %s", slowest)
}

func TestScale_TenJobsOn10000Nodes(t *testing.T) {
	s := newSite(t, &options{agents: 1})
	s.must(s.importNodes(t.Context(), 10_000))
	s.must(s.startOnAll(10))
	s.writeUntilOrdered("x009999", 10)
	s.checkUndisturbed()
}

func TestScale_100000Nodes(t *testing.T) {
	s := newSite(t, &options{agents: 1})
	s.must(s.importNodes(t.Context(), 100_000))
	for range 3 {
		s.writeUntilOrdered("x099999", 0)
	}
	if err := s.startOnAll(11); futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("a session above the limit on runs: %v", err)
	}
	if err := s.cli("run", "-d", string(futago.ScopeAll), "--", "true"); err == nil || !strings.Contains(err.Error(), "the limit is") {
		t.Errorf("a command above the limit on nodes: %v", err)
	}
	s.must(s.startOnAll(1))
	s.writeUntilOrdered("x004999", 1) // ordering starts after all nodes are listed
	s.checkUndisturbed()
}

// The checks need many times the available CPU time.
func TestScale_ExpensiveChecks(t *testing.T) {
	var page []byte
	for i := range 2000 {
		page = fmt.Appendf(page, "usage{i=\"%d\"} 1\n", i)
	}
	for name, check := range map[string]string{
		"parsing":  "prometheus: {metric: usage, url: %q}",
		"patterns": "http: {reject: '(?i)[a-z]+.[a-z]+=.[0-9]+.. 2', url: %q}",
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, &options{agents: 1})
			var served atomic.Int64
			target := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				served.Add(1)
				_, _ = w.Write(page)
			}))
			defer target.Close()
			s.must(s.importNodes(t.Context(), 3000))
			s.must(s.cli("monitor", "set", s.file("monitor.yaml", fmt.Sprintf("{name: m, on: ALL, every: 1s, "+check+"}", target.URL))))
			s.must(eventually(t.Context(), time.Minute, func() error {
				if n := served.Load(); n < 1000 {
					return fmt.Errorf("only %d checks ran", n)
				}
				return nil
			}))
			s.must(s.cli("monitor", "remove", "m"))
			s.checkUndisturbed()
		})
	}
}
