package httpapi_test

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

func (f *fake) Agents(context.Context) ([]futago.AgentStatus, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.agents, f.readErr
}

func (f *fake) RemoveAgent(ctx context.Context, a service.Actor, id string) error {
	return f.propose(ctx, a, func() error {
		n := len(f.agents)
		if f.agents = slices.DeleteFunc(f.agents, func(s futago.AgentStatus) bool { return s.ID == id }); len(f.agents) == n {
			return futago.Errorf(futago.CodeNotFound, "agent %q does not exist", id)
		}
		return nil
	})
}

func (f *fake) IssueAgentToken(_ context.Context, t futago.AgentToken) (string, error) {
	t.ID = "" // it is random
	grant, err := json.Marshal(t)
	if err != nil {
		return "", err
	}
	return enrol.Token{Managers: []string{"host-a:7700"}, Pin: "pin", Grant: string(grant)}.Encode()
}

func (f *fake) ClusterCA() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: []byte("ca")})
}

func (f *fake) EnrolAgent(_ context.Context, e futago.Enrolment) (futago.Enrolled, error) {
	return futago.Enrolled{ID: "new " + e.Name}, nil
}

func (f *fake) RenewAgent(_ context.Context, a futago.Agent, _ futago.Enrolment) (futago.Enrolled, error) {
	return futago.Enrolled{ID: a.ID}, nil
}

func (f *fake) Agent(_ context.Context, chain []*x509.Certificate) (a futago.Agent, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, s := range f.agents {
		if len(chain) > 0 && s.ID == chain[0].Subject.CommonName {
			return s.Agent, nil
		}
	}
	return a, futago.Errorf(futago.CodeUnauthorized, "no agent")
}

// PollAgent tells what it was asked.
func (f *fake) PollAgent(a futago.Agent, p futago.AgentPoll, from netip.Addr, answer func(futago.AgentOrders, error)) (left func(silent bool)) {
	answer(futago.AgentOrders{Problem: strings.Join([]string{a.Name, p.Instance, p.Hold.D().String(), from.String()}, " ")}, nil)
	return func(bool) {}
}

func (f *fake) StartAgentRun(_ context.Context, a futago.Agent, s futago.RunStart) (futago.RunGrant, error) {
	return futago.RunGrant{Reason: a.Name + " " + s.Run}, nil
}

func (f *fake) EndAgentRun(_ context.Context, a futago.Agent, r futago.RunResult) error {
	if r.Run == "" {
		return futago.Errorf(futago.CodeForbidden, "%s may not", a.Name)
	}
	return nil
}

func (f *fake) AgentOutput(context.Context, futago.Agent, []futago.OutputPart) error { return nil }

// PutAgentFile and AgentFile know one part.
func (f *fake) PutAgentFile(_ context.Context, a futago.Agent, run, part string, size, whole int64, data io.Reader) error {
	f.mu.Lock()
	f.putting++
	f.together = max(f.together, f.putting)
	f.mu.Unlock()
	b, err := io.ReadAll(data)
	time.Sleep(20 * time.Millisecond) // others may come
	f.mu.Lock()
	defer f.mu.Unlock()
	f.putting--
	f.part = fmt.Sprintf("%s %s %s %d %d %s", a.Name, run, part, size, whole, b)
	return err
}

func (f *fake) AgentFile(_ context.Context, a futago.Agent, run, part string) (io.ReadCloser, int64, error) {
	if part == "none" {
		return nil, 0, futago.Errorf(futago.CodeForbidden, "%s may not", a.Name)
	}
	text := run + " " + part
	return io.NopCloser(strings.NewReader(text)), int64(len(text)), nil
}

func TestAgents(t *testing.T) {
	s := newServer(t)
	s.fake.agents = []futago.AgentStatus{{
		Agent:     futago.Agent{ID: "1", Name: "web1", EnrolledAt: at, EnrolledBy: "mai", ExpiresAt: at.Add(time.Hour)},
		Connected: true, Since: at, Address: netip.MustParseAddr("192.0.2.1"), Version: "0.1.0", Serves: []futago.FacilityID{"WEB1"}, ClockOffset: futago.Duration(time.Second),
	}, {Agent: futago.Agent{ID: "2", Name: "web2"}, Problem: "no node fits"}}
	c := s.client(t)
	got, err := c.Agents(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(s.fake.agents, got, cmp.Comparer(func(a, b netip.Addr) bool { return a == b })); d != "" {
		t.Error(d)
	}
	if err := c.RemoveAgent(t.Context(), "2", aKey); err != nil {
		t.Error(err)
	}
	if err := c.RemoveAgent(t.Context(), "2", ""); futago.CodeOf(err) != futago.CodeNotFound {
		t.Errorf("removed twice: %v", err)
	}
}

// One agent cannot take the room of all others, whatever it names in its requests.
func TestAgentAPI_Greedy(t *testing.T) {
	s := newServer(t)
	s.fake.agents = []futago.AgentStatus{{Agent: futago.Agent{ID: "1", Name: "web1"}}}
	tr := s.Client().Transport.(*http.Transport).Clone()
	defer tr.CloseIdleConnections()
	tr.TLSClientConfig.Certificates = []tls.Certificate{certificate(t, "1")}
	tr.ForceAttemptHTTP2 = false
	var all sync.WaitGroup
	for i := range 24 {
		all.Go(func() {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodPut, fmt.Sprintf("%s/agent/v1/files/r%d/p%d?whole=1", s.URL, i, i), strings.NewReader("x"))
			if err != nil {
				t.Error(err)
				return
			}
			res, err := tr.RoundTrip(r)
			if err != nil {
				t.Error(err)
				return
			}
			_ = res.Body.Close()
			if res.StatusCode != http.StatusNoContent {
				t.Errorf("status %d", res.StatusCode)
			}
		})
	}
	all.Wait()
	if s.fake.together > 4 {
		t.Errorf("%d parts were taken at once", s.fake.together)
	}
}

func TestAgentToken(t *testing.T) {
	s := newServer(t)
	post := func(body string) answer {
		return s.do(t, request{method: http.MethodPost, path: "/api/v1/agent-tokens", token: s.tokens[futago.RoleOperator], body: body})
	}
	issued := func(body string) (token futago.AgentToken) {
		t.Helper()
		a := post(body)
		wantStatus(t, a, http.StatusCreated)
		parsed, err := enrol.Parse(decode[httpapi.JoinToken](t, a).Token)
		if err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal([]byte(parsed.Grant), &token); err != nil {
			t.Fatal(err)
		}
		return token
	}
	want := futago.AgentToken{Agents: 1, CreatedBy: "token operator", ExpiresAt: at.Add(time.Hour)}
	if d := cmp.Diff(want, issued(`{}`)); d != "" {
		t.Error(d)
	}
	want.Agents, want.Facilities, want.ExpiresAt = 12, []futago.FacilityID{"A", "b-1"}, at.Add(24*time.Hour)
	if d := cmp.Diff(want, issued(`{"agents":12,"facilities":["A","b-1"],"valid":"24h"}`)); d != "" {
		t.Error(d)
	}
	for _, body := range []string{`{"valid":"1s"}`, `{"valid":"43801h"}`, `{"agents":-1}`, `{"agents":1000000}`, `{"facilities":["a b"]}`, `{"facilities":[""]}`} {
		wantProblem(t, post(body), http.StatusUnprocessableEntity, futago.CodeInvalid)
	}
}

// certificate is one that any agent may have made itself.
func certificate(t *testing.T, id string) tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	tmpl := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: id}, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, tmpl, tmpl, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}

func TestAgentAPI(t *testing.T) {
	s := newServer(t)
	s.fake.agents = []futago.AgentStatus{{Agent: futago.Agent{ID: "1", Name: "web1"}}}
	post := func(id, path, body string) answer {
		t.Helper()
		tr := s.Client().Transport.(*http.Transport).Clone()
		defer tr.CloseIdleConnections()
		if id != "" {
			tr.TLSClientConfig.Certificates = []tls.Certificate{certificate(t, id)}
		}
		method, rest, other := strings.Cut(path, " ")
		if !other {
			method, rest = http.MethodPost, path
		}
		r, err := http.NewRequestWithContext(t.Context(), method, s.URL+rest, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		res, err := (&http.Client{Transport: tr}).Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		b, err := io.ReadAll(res.Body)
		if err != nil {
			t.Fatal(err)
		}
		return answer{res.StatusCode, res.Header, b}
	}
	const poll, start, end, output, enrol = "/agent/v1/poll", "/agent/v1/runs/start", "/agent/v1/runs/end", "/agent/v1/runs/output", "/agent/v1/enrol"
	for _, tt := range []struct {
		name, id, path, body string
		status               int
		want                 string
	}{
		{"a poll, held for a bounded time", "1", poll, `{"instance":"i","hold":"24h","new":"unknown"}`, 200, "web1 i 15m0s 127.0.0.1"},
		{"a start", "1", start, `{"run":"r"}`, 200, "web1 r"},
		{"an end", "1", end, `{"run":"r"}`, 204, ""},
		{"an end of another's", "1", end, `{}`, 403, "web1 may not"},
		{"output", "1", output, `[{"run":"r"}]`, 204, ""},
		{"no certificate", "", poll, `{}`, 401, "unauthorized"},
		{"a stranger's", "2", end, `{}`, 401, "unauthorized"},
		{"no JSON", "1", poll, `<`, 422, "cannot be read"},
		{"too much", "1", start, `{"run":"` + strings.Repeat("x", 1<<20) + `"}`, 422, "too large"},
		{"an enrolment", "", enrol, `{"token":"t","name":"web2"}`, 200, "new web2"},
		{"a renewal", "1", enrol, `{"csr":"x"}`, 200, `"id":"1"`},
		{"neither", "", enrol, `{"csr":"x"}`, 401, "unauthorized"},
		{"a part of a file", "1", "PUT /agent/v1/files/s~copy.send~1:db1/ab?whole=7", "data", 204, ""},
		{"one of nobody knows how much", "1", "PUT /agent/v1/files/r/ab", "data", 422, "the total size"},
		{"one that is too large", "1", "PUT /agent/v1/files/r/ab?whole=7", strings.Repeat("x", futago.MaxFilePart+1), 422, "at most 4194304 bytes"},
		{"one from a stranger", "2", "PUT /agent/v1/files/r/ab?whole=7", "data", 401, "unauthorized"},
		{"a part to fetch", "1", "GET /agent/v1/files/r:n/cd", "", 200, "r:n cd"},
		{"another's", "1", "GET /agent/v1/files/r:n/none", "", 403, "web1 may not"},
		{"the operators' API", "1", "/api/v1/switch", ``, 401, "no credentials"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			a := post(tt.id, tt.path, tt.body)
			if a.status != tt.status || !bytes.Contains(a.body, []byte(tt.want)) {
				t.Errorf("%d %s, want %d with %q", a.status, a.body, tt.status, tt.want)
			}
		})
	}
	s.fake.mu.Lock()
	if want := "web1 s~copy.send~1:db1 ab 4 7 data"; s.fake.part != want {
		t.Errorf("the part came as %q, want %q", s.fake.part, want)
	}
	s.fake.leader = "b"
	s.fake.mu.Unlock()
	p := wantProblem(t, post("1", poll, `{}`), http.StatusMisdirectedRequest, futago.CodeNotLeader)
	if p.LeaderAddress != "host-b:7700" {
		t.Errorf("%+v", p)
	}
	wantProblem(t, post("1", start, `{"run":"r"}`), http.StatusMisdirectedRequest, futago.CodeNotLeader)
	if a := post("1", poll, `{"instance":"i","park":"10m"}`); a.status != http.StatusOK {
		t.Errorf("a poll that may be parked: %d %s", a.status, a.body)
	}
}
