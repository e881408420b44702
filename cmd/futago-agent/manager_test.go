//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// site is a cluster whose managers speak the agents' protocol and keep runs as the log
// does, in memory.
type site struct {
	t    testing.TB
	keys *member.Keys
	ca   *member.AgentCA

	mu   sync.Mutex // guards what follows
	news *sync.Cond
	runs map[string]*siteRun
	// repeat has orders come again that the agent has acted on.
	repeat bool
	offset time.Duration // of the managers' clocks
	polls  []futago.AgentPoll
	shown  []time.Time // with each poll: until when the agent's certificate is good
	parts  []futago.OutputPart
	follow []futago.Topic
	files  map[string][]byte // parts of transfers, by path
	// enrolled and renewed are the agents' ids in the order of their certificates.
	enrolled, renewed []string
	// reached is called with the path when a request has taken effect and is not answered
	// yet. What it returns is whether the answer is sent.
	reached func(path string) bool
	leader  *siteManager
	parked  int // polls
	// moved are the managers' addresses that agents hear of.
	moved []string
}

type siteRun struct {
	topic   futago.Topic
	request string // granted
	stop    bool
	results []futago.RunResult
}

type siteManager struct {
	*httptest.Server
	site *site
	down bool
	lags bool // it has not heard of the agent yet
	// parks has it keep polls while it does not lead.
	parks bool
}

func newSite(t testing.TB) *site {
	d, err := member.Init(member.InitOptions{
		Dir: filepath.Join(t.TempDir(), "a"), ClusterName: "test", ThirdVote: member.ThirdVoteRegister, Invitation: "fgw1.x",
		Addresses: member.Addresses{Cluster: "127.0.0.1:7701", API: "127.0.0.1:7700"}, Now: time.Now(),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = d.Close() })
	s := &site{t: t, keys: d.Keys(), runs: map[string]*siteRun{}, files: map[string][]byte{}, reached: func(string) bool { return true }}
	s.news = sync.NewCond(&s.mu)
	if s.ca, err = s.keys.AgentCA(); err != nil {
		t.Fatal(err)
	}
	s.leader = s.manager()
	return s
}

// manager starts a manager; the first one leads.
func (s *site) manager() *siteManager {
	m := &siteManager{site: s}
	m.Server = httptest.NewUnstartedServer(m)
	m.TLS = s.keys.ServerTLS()
	m.TLS.ClientAuth = 1 // tls.RequestClientCert
	m.Config.ErrorLog = log.New(discard{}, "", 0)
	m.StartTLS()
	s.t.Cleanup(func() {
		m.CloseClientConnections()
		m.Close()
	})
	return m
}

type discard struct{}

func (discard) Write(p []byte) (int, error) { return len(p), nil }

func (m *siteManager) address() string { return m.Listener.Addr().String() }

// token lets agents in at these managers.
func (s *site) token(managers ...*siteManager) string {
	grant, err := s.ca.Grant(futago.AgentToken{ID: "t", Agents: 1, ExpiresAt: time.Now().Add(time.Hour)})
	if err != nil {
		s.t.Fatal(err)
	}
	t := enrol.Token{Pin: s.keys.Pin(), Grant: grant}
	for _, m := range managers {
		t.Managers = append(t.Managers, m.address())
	}
	text, err := t.Encode()
	if err != nil {
		s.t.Fatal(err)
	}
	return text
}

func refuse(w http.ResponseWriter, status int, code futago.Code, detail, leader string) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(client.Problem{Title: detail, Status: status, Detail: detail, Code: code, LeaderAddress: leader})
}

func (m *siteManager) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s := m.site
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.URL.Path != enrol.Path {
		if _, err := s.ca.Verify(r.TLS.PeerCertificates, time.Now().Add(s.offset)); err != nil || m.lags {
			refuse(w, http.StatusUnauthorized, futago.CodeUnauthorized, fmt.Sprint("unknown agent: ", err), "")
			return
		}
	}
	switch {
	case m.down:
		refuse(w, http.StatusServiceUnavailable, futago.CodeUnavailable, "there is no leader", "")
		return
	case m != s.leader && m.parks && r.URL.Path == "/agent/v1/poll":
		_ = json.NewEncoder(w).Encode(m.park(r.Context(), read[futago.AgentPoll](r)))
		return
	case m != s.leader:
		refuse(w, http.StatusMisdirectedRequest, futago.CodeNotLeader, "this is the standby", s.leader.address())
		return
	}
	out, no := m.answer(r)
	reached := s.reached
	s.mu.Unlock()
	answer := reached(r.URL.Path)
	s.mu.Lock()
	switch {
	case !answer:
		panic(http.ErrAbortHandler)
	case no != nil:
		refuse(w, http.StatusConflict, no.Code, no.Message, "")
	case out == nil:
		w.WriteHeader(http.StatusNoContent)
	default:
		if part, ok := out.([]byte); ok {
			_, _ = w.Write(part)
			return
		}
		b, _ := json.Marshal(out)
		_, _ = w.Write(bytes.ReplaceAll(b, []byte(`"job":"newer"`), []byte(`"job":"newer","only_on":"sundays"`)))
	}
}

func read[T any](r *http.Request) (v T) {
	_ = json.NewDecoder(r.Body).Decode(&v)
	return v
}

func (m *siteManager) answer(r *http.Request) (any, *futago.Error) {
	s := m.site
	switch r.URL.Path {
	case enrol.Path:
		return m.enrol(r, read[futago.Enrolment](r))
	case "/agent/v1/poll":
		s.shown = append(s.shown, r.TLS.PeerCertificates[0].NotAfter)
		return m.poll(r.Context(), read[futago.AgentPoll](r)), nil
	case "/agent/v1/runs/start":
		in := read[futago.RunStart](r)
		x := s.runs[in.Run]
		if x == nil || x.request != "" && x.request != in.Request || x.stop || len(x.results) > 0 {
			return nil, futago.Errorf(futago.CodeConflict, "run %s was granted to another request, is stopped or over", in.Run)
		}
		x.request = in.Request
		return futago.RunGrant{Granted: true}, nil
	case "/agent/v1/runs/end":
		in := read[futago.RunResult](r)
		if x := s.runs[in.Run]; x != nil && (x.request == "" || in.Request == x.request) {
			x.results = append(x.results, in)
		}
		s.news.Broadcast()
		return nil, nil
	case "/agent/v1/runs/output":
		s.parts = append(s.parts, read[[]futago.OutputPart](r)...)
		s.news.Broadcast()
		return nil, nil
	}
	if !strings.HasPrefix(r.URL.Path, "/agent/v1/files/") {
		return nil, futago.Errorf(futago.CodeNotFound, "%s", r.URL.Path)
	}
	part := path.Base(r.URL.Path)
	if r.Method == http.MethodPut {
		b, err := io.ReadAll(r.Body)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		s.files[part] = b
		return nil, nil
	}
	return s.files[part], nil
}

func (m *siteManager) enrol(r *http.Request, in futago.Enrolment) (any, *futago.Error) {
	s := m.site
	now := time.Now().Add(s.offset)
	key, err := member.ParseAgentKey(in.CSR)
	id := ""
	if err == nil && in.Token == "" {
		id, err = s.ca.Verify(r.TLS.PeerCertificates, now)
		s.renewed = append(s.renewed, id)
	} else if err == nil {
		var t enrol.Token
		if t, err = enrol.Parse(in.Token); err == nil {
			_, err = s.ca.Granted(t.Grant, now)
		}
		id = key.AgentID("t")
		s.enrolled = append(s.enrolled, id)
	}
	if err != nil {
		return nil, futago.Errorf(futago.CodeUnauthorized, "%v", err)
	}
	cert, err := s.ca.Sign(key, id, now, now.AddDate(1, 0, 0))
	if err != nil {
		return nil, futago.Errorf(futago.CodeInternal, "%v", err)
	}
	s.news.Broadcast()
	return futago.Enrolled{ID: id, Certificate: cert, CA: string(s.keys.CACertPEM()), Managers: []string{m.address()}}, nil
}

// park holds the request until this manager leads. The caller holds mu.
func (m *siteManager) park(ctx context.Context, p futago.AgentPoll) futago.AgentOrders {
	s := m.site
	if p.Hold > 0 {
		s.parked++
		s.news.Broadcast()
		defer context.AfterFunc(ctx, func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.news.Broadcast()
		})()
		for ctx.Err() == nil && m != s.leader {
			s.news.Wait()
		}
		s.parked--
	}
	if m != s.leader {
		return futago.AgentOrders{Instead: futago.PollParked, Managers: []string{s.leader.address()}}
	}
	p.Hold = 0
	return m.poll(ctx, p)
}

// poll holds the request until there is something to do. The caller holds mu.
func (m *siteManager) poll(ctx context.Context, p futago.AgentPoll) futago.AgentOrders {
	s := m.site
	if !p.Trial {
		s.polls = append(s.polls, p)
	}
	s.news.Broadcast()
	ctx, cancel := context.WithTimeout(ctx, p.Hold.D())
	defer cancel()
	defer context.AfterFunc(ctx, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.news.Broadcast()
	})()
	for {
		o := futago.AgentOrders{Facilities: []futago.FacilityID{"N"}, Now: time.Now().Add(s.offset).UTC(), Topics: slices.Clone(s.follow), Managers: s.moved}
		s.follow = nil
		for _, x := range s.runs {
			switch {
			case x.stop && x.request != "" && len(x.results) == 0:
				o.Topics = append(o.Topics, futago.Topic{Number: x.topic.Number + "s", Facility: "N", Stop: &futago.StopOrder{Run: x.topic.Run.Run}})
			case !x.stop && x.request == "" && len(x.results) == 0, s.repeat:
				o.Topics = append(o.Topics, x.topic)
			}
		}
		if p.Trial {
			o.Topics = nil
			return o
		}
		if m.parks && m != s.leader {
			return m.park(ctx, futago.AgentPoll{})
		}
		if len(o.Topics) > 0 || ctx.Err() != nil || m.down || m != s.leader {
			return o
		}
		s.news.Wait()
	}
}

// order has the agent run something.
func (s *site) order(o futago.RunOrder) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if o.KeepOutput == 0 {
		o.KeepOutput = 1000
	}
	s.runs[o.Run] = &siteRun{topic: futago.Topic{Number: "1." + strconv.Itoa(len(s.runs)), Facility: "N", Run: &o}}
	s.news.Broadcast()
}

func (s *site) stop(run string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.runs[run].stop = true
	s.news.Broadcast()
}

// await waits until something is so.
func (s *site) await(what string, f func() bool) {
	s.t.Helper()
	late := time.AfterFunc(patience, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.news.Broadcast()
	})
	defer late.Stop()
	s.mu.Lock()
	defer s.mu.Unlock()
	for end := time.Now().Add(patience); !f(); s.news.Wait() {
		if time.Now().After(end) {
			tier.Missedf(s.t, "not in time: %s", what)
		}
	}
}

// require is await for an invariant: the test is not rerun after a timeout.
func (s *site) require(what string, f func() bool) {
	s.t.Helper()
	tier.Strict(s.t, func() { s.t.Helper(); s.await(what, f) })
}

// result waits for the end of a run. It came once, or always the same.
func (s *site) result(run string) futago.RunResult {
	s.t.Helper()
	s.require("the result of "+run, func() bool { return len(s.runs[run].results) > 0 })
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.runs[run]
	for _, r := range x.results[1:] {
		if r.End != x.results[0].End || r.ExitCode != x.results[0].ExitCode || r.Request != x.results[0].Request {
			s.t.Errorf("%s ended as %+v and as %+v", run, x.results[0], r)
		}
	}
	return x.results[0]
}

// patience bounds each wait: the machine may be busy.
const patience = 40 * time.Second

// hostPort returns an address where nobody listens.
func hostPort(t *testing.T) string {
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return strings.Clone(l.Addr().String())
}
