package manager_test

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// remote is a plain HTTPS client of one manager.
type remote struct {
	s             *site
	at            futago.MemberID
	authorization string
}

func (s *site) withToken(at futago.MemberID, role string) remote {
	s.t.Helper()
	var created struct{ Token string }
	reply, _ := s.rest(at, 201, "POST", "/tokens", fmt.Sprintf(`{"name":%q,"role":%q}`, strings.ReplaceAll(role, ",", "-"), role))
	s.must(json.Unmarshal([]byte(reply), &created))
	return remote{s, at, "Bearer " + created.Token}
}

func (s *site) trust() *x509.CertPool {
	ca, err := os.ReadFile(filepath.Join(s.dir(futago.MemberA), "pki", "ca.crt"))
	s.must(err)
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(ca)
	return pool
}

// open sends a request. A path without a leading slash is below /api/v1.
func (r remote) open(method, path, body string, headers ...string) *http.Response {
	r.s.t.Helper()
	if path[0] != '/' {
		path = "/api/v1/" + path
	}
	req, err := http.NewRequestWithContext(r.s.t.Context(), method, "https://"+r.s.addresses(r.at).API+path, strings.NewReader(body))
	r.s.must(err)
	for h := range slices.Chunk(append([]string{"Authorization", r.authorization, "User-Agent", "curl/8"}, headers...), 2) {
		req.Header.Set(h[0], h[1])
	}
	res, err := r.s.transport().RoundTrip(req)
	r.s.must(err)
	return res
}

func (r remote) status(method, path, body string, headers ...string) int {
	res := r.open(method, path, body, headers...)
	defer res.Body.Close()
	if res.ContentLength >= 0 { // no stream
		_, _ = io.Copy(io.Discard, res.Body) // keeps the connection
	}
	return res.StatusCode
}

func (r remote) do(want int, method, path, body string, headers ...string) (string, http.Header) {
	r.s.t.Helper()
	res := r.open(method, path, body, headers...)
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	r.s.must(err)
	if res.StatusCode != want {
		r.s.t.Errorf("%s %s %s: got %d %.600s, want %d", method, path, body, res.StatusCode, b, want)
	}
	return string(b), res.Header
}

// awaitRecords waits until the cluster version allows declared kinds.
func (s *site) awaitRecords(at futago.MemberID) remote {
	admin := s.withToken(at, "admin")
	s.eventually("cluster version 2", func() error {
		if got := admin.status("POST", "jobs?dry_run=true", `[{"id":"u","jobs":[{"id":"j","approval":{"question":"q"}}]}]`); got != 200 {
			return fmt.Errorf("status %d", got)
		}
		return nil
	})
	return admin
}

func TestAutomationThroughStandby(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister).steadyPair()
	c := s.awaitRecords(s.leader(futago.MemberA).Peer())
	const node = `{"id":"n","platform":"linux","name":"@"}`
	c.do(421, "PUT", "nodes/n", node, "Futago-Forward", "false")
	c.do(200, "PUT", "nodes/n", node, "User-Agent", "Go-http-client/2.0")
	c.do(201, "POST", "users", `{"name":"u","role":"viewer","password":"a long password"}`)
	for _, o := range [][2]string{
		{"nodes/n", node},
		{"nodes/m", `{"id":"m","platform":"linux","ssh":{"user":"u","password":"@"}}`},
		{"scopes/S", `{"id":"S","name":"@"}`},
		{"job-queues/q", `{"places":@}`},
		{"jobs/u", `{"id":"u","jobs":[{"id":"j","approval":{"question":"@"}}]}`},
		{"triggers/t", `{"name":"t","start":{"unit":"u"},"event":{"pattern":"never@"}}`},
		{"users/u", `{"password":"a long password @"}`},
		{"settings/registration", `{"revision":@,"rules":[]}`},
	} {
		path, version := o[0], func(n string) string { return strings.ReplaceAll(o[1], "@", n) }
		ok, key := c.status("PUT", path, version("0")), newKey()
		_, h := c.do(200, "GET", path, "")
		c.do(412, "PUT", path, version("1"), "If-None-Match", "*")
		for range 2 {
			c.do(ok, "PUT", path, version("1"), "If-Match", h.Get("ETag"), "Idempotency-Key", key)
		}
		c.do(412, "PUT", path, version("2"), "If-Match", h.Get("ETag"))
		s.rest(c.at, 412, "PUT", "/"+path, version("2"), "If-Match", h.Get("ETag"))
	}
	c.do(412, "DELETE", "triggers/t", "", "If-Match", `"stale"`)

	_, h := c.do(200, "GET", "job-queues/q", "")
	var winners atomic.Int32
	var wg sync.WaitGroup
	for i := range 6 {
		wg.Go(func() {
			if c.status("PUT", "job-queues/q", fmt.Sprintf(`{"places":%d}`, 10+i), "If-Match", h.Get("ETag")) == 204 {
				winners.Add(1)
			}
		})
	}
	wg.Wait()
	if winners.Load() != 1 {
		t.Errorf("%d changes of one revision succeeded", winners.Load())
	}

	key := newKey()
	first, _ := c.do(201, "POST", "sessions", `{"unit":"u"}`, "Idempotency-Key", key)
	if second, _ := c.do(201, "POST", "sessions", "{ \"unit\": \"u\" }\n", "Idempotency-Key", key); second != first {
		t.Errorf("one key started %s and %s", first, second)
	}

	for list := range strings.FieldsSeq("agents groups group-hosts guest-status job-queues jobs nodes replays scopes tokens triggers users virtual-services") {
		c.do(200, "GET", list+"?limit=1", "")
		var all, page []json.RawMessage
		whole, _ := c.do(200, "GET", list, "")
		s.must(json.Unmarshal([]byte(whole), &all))
		seen := map[string]bool{}
		for next := list + "?limit=1"; next != "" && len(all) > 0; {
			reply, h := c.do(200, "GET", next, "")
			s.must(json.Unmarshal([]byte(reply), &page))
			if len(page) != 1 || seen[reply] {
				t.Fatalf("%s returned %s", next, reply)
			}
			seen[reply] = true
			next, _, _ = strings.Cut(strings.TrimPrefix(h.Get("Link"), "<"), ">")
		}
		c.do(422, "GET", list+"?limit=0", "")
		if len(seen) != len(all) {
			t.Errorf("the pages of %s have %d of %d objects", list, len(seen), len(all))
		}
	}

	c.do(204, "POST", "switch", "")
}

var transports sync.Map // by *site

func (s *site) transport() *http.Transport {
	t, known := transports.Load(s)
	if !known {
		created := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: s.trust()}}
		s.t.Cleanup(created.CloseIdleConnections)
		t, _ = transports.LoadOrStore(s, created)
	}
	return t.(*http.Transport)
}

// steadyPair starts both managers with a timeout that keeps the leader on a busy host.
func (s *site) steadyPair() *site {
	s.change = func(_ futago.MemberID, c *config.Config) { c.Timing.Heartbeat = futago.Duration(time.Second) }
	s.pair()
	return s
}
