package manager_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/agent/polls"
	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// agentToken issues one at a manager.
func (s *site) agentToken(at futago.MemberID, body any) string {
	s.t.Helper()
	var issued struct{ Token string }
	s.must(s.client(at, func(c *client.Client) error {
		return c.Do(s.t.Context(), http.MethodPost, "/api/v1/agent-tokens", "", body, &issued)
	}))
	return issued.Token
}

// agents lists them at a manager.
func (s *site) agents(at futago.MemberID) (list []futago.AgentStatus) {
	s.t.Helper()
	s.must(s.client(at, func(c *client.Client) (err error) {
		list, err = c.Agents(s.t.Context())
		return err
	}))
	return list
}

func TestManager_Agents(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	leader := s.leader(futago.MemberA)
	standby := leader.Peer()
	addr := netip.MustParseAddr("192.0.2.1")
	token := s.agentToken(standby, map[string]any{}) // any manager issues it
	a, err := simagent.Enrol(t.Context(), token, "web1")
	s.must(err)
	defer a.Close()
	if len(a.Managers) != 2 {
		t.Errorf("managers %q", a.Managers)
	}
	s.eventually("room for agents on both managers, before these come", func() error {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.room[leader] == 0 || s.room[standby] == 0 {
			return fmt.Errorf("there is room for %v", s.room)
		}
		return nil
	})
	if _, err := simagent.Enrol(t.Context(), token, "web2"); futago.CodeOf(err) != futago.CodeConflict {
		t.Errorf("a token that is used up: %v", err)
	}
	if _, err := simagent.Enrol(t.Context(), token[:40]+"A"+token[41:], "web2"); err == nil {
		t.Error("a token that was changed is taken")
	}
	o, err := a.Poll(t.Context(), addr, 0)
	if !slices.Equal(o.Managers, a.Managers) {
		t.Errorf("managers %q, and %q at the enrolment", o.Managers, a.Managers)
	}
	if err != nil || o.Problem == "" || time.Since(o.Now).Abs() > time.Minute {
		t.Errorf("%+v, %v", o, err)
	}
	for _, id := range []futago.MemberID{leader, standby} {
		if l := s.agents(id); len(l) != 1 || l[0].Name != "web1" || !l[0].Connected || l[0].Version != "simulated" || l[0].Problem != o.Problem {
			t.Errorf("manager %s lists %+v", id, l)
		}
	}
	s.agentOpens(a)

	// Its poll is held, and ends when it may stay no longer: at a switch, and when removed.
	held := func() chan error {
		done := make(chan error, 1)
		go func() {
			_, err := a.Poll(context.WithoutCancel(t.Context()), addr, time.Minute)
			done <- err
		}()
		time.Sleep(100 * time.Millisecond) // no matter if it has not come yet: then it is refused
		return done
	}
	done, began := held(), time.Now()
	s.must(s.client(leader, func(c *client.Client) error {
		return c.Do(t.Context(), http.MethodPost, "/api/v1/switch", newKey(), nil, nil)
	}))
	t.Logf("the poll ended with %v", <-done) // as the other manager answered by then
	if took := time.Since(began); took > 20*time.Second {
		tier.Latef(t, "the poll was held for %s after the switch", took)
	}
	s.eventually("the agent at the new leader", func() error {
		if l := s.leader(standby); l != standby {
			return fmt.Errorf("%s leads", l)
		}
		_, err := a.Poll(t.Context(), addr, 0)
		return err
	})
	before := s.applied(standby)
	for range 100 {
		s.must(a.Renew(t.Context()))
	}
	if n := s.applied(standby) - before; n > 50 {
		t.Errorf("%d entries of the log for one agent's certificates", n)
	}
	done = held()
	s.must(s.client(standby, func(c *client.Client) error { return c.RemoveAgent(t.Context(), a.ID, newKey()) }))
	if err := <-done; futago.CodeOf(err) != futago.CodeUnauthorized {
		t.Errorf("the held poll of a removed agent: %v", err)
	}
	for _, id := range []futago.MemberID{leader, standby} {
		a.Managers = []string{s.addresses(id).API}
		s.require("the refusal by "+string(id), func() error {
			if _, err := a.Poll(t.Context(), addr, 0); futago.CodeOf(err) != futago.CodeUnauthorized {
				return fmt.Errorf("answered with %w", err)
			}
			return nil
		})
	}
	if err := a.Renew(t.Context()); futago.CodeOf(err) != futago.CodeUnauthorized {
		t.Errorf("a removed agent renews its certificate: %v", err)
	}
	if l := s.agents(standby); len(l) != 0 {
		t.Errorf("%+v", l)
	}
}

// TestManager_Parked: the standby keeps an agent's poll, and answers it when it leads.
func TestManager_Parked(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	leader := s.leader(futago.MemberA)
	a, err := simagent.Enrol(t.Context(), s.agentToken(leader, map[string]any{}), "web1")
	s.must(err)
	defer a.Close()
	up := uplink.New(uplink.Options{Managers: a.Managers, TLS: a.TLS()})
	defer up.Close()
	poll := func(at futago.MemberID, hold time.Duration) (o futago.AgentOrders, err error) {
		p := futago.AgentPoll{
			Instance: "1", Version: "1", HostNames: []string{"web1"}, Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")},
			Hold: futago.Duration(hold), Park: futago.Duration(10 * time.Minute), Interval: futago.Duration(30 * time.Second),
		}
		_, err = up.TryAt(t.Context(), s.addresses(at).API, polls.Path, p, &o, 10*time.Minute)
		return o, err
	}
	type answer struct {
		o   futago.AgentOrders
		err error
	}
	// parked has the standby keep a poll.
	parked := func(at futago.MemberID) chan answer {
		s.eventually("the standby that knows the agent", func() error {
			o, err := poll(at, 0)
			if err == nil && (o.Instead != futago.PollParked || !slices.Equal(o.Managers, []string{s.addresses(at.Peer()).API})) {
				err = fmt.Errorf("answered with %+v", o)
			}
			return err
		})
		c := make(chan answer, 1)
		go func() {
			o, err := poll(at, time.Minute)
			c <- answer{o, err}
		}()
		time.Sleep(100 * time.Millisecond) // no matter if it comes later: then it is answered by the leader
		return c
	}
	turn := func() {
		s.must(s.client(leader, func(c *client.Client) error {
			return c.Do(t.Context(), http.MethodPost, "/api/v1/switch", newKey(), nil, nil)
		}))
		leader = leader.Peer()
	}
	held := parked(leader.Peer())
	select {
	case a := <-held:
		t.Fatalf("the standby answers: %+v", a)
	default:
	}
	turn()
	if a := <-held; a.err != nil || a.o.Instead != "" || a.o.Problem == "" || len(a.o.Managers) != 2 {
		t.Errorf("after the switch: %+v", a)
	}
	if l := s.agents(leader); len(l) != 1 || !l[0].Connected {
		t.Errorf("%+v", l)
	}
	// One that is removed meanwhile hears that.
	held = parked(leader.Peer())
	s.must(s.client(leader, func(c *client.Client) error { return c.RemoveAgent(t.Context(), a.ID, newKey()) }))
	turn()
	if a := <-held; futago.CodeOf(a.err) != futago.CodeUnauthorized {
		t.Errorf("removed: %+v", a)
	}
}

// agentOpens shows that an agent's certificate is good for nothing but the agents' API.
func (s *site) agentOpens(a *simagent.Agent) {
	s.t.Helper()
	if err := a.Call(s.t.Context(), "/api/v1/switch", nil, nil); futago.CodeOf(err) != futago.CodeUnauthorized {
		s.t.Errorf("the operators' API: %v", err)
	}
	for id := range s.hosts {
		if id == futago.MemberW {
			continue
		}
		for _, port := range []string{clusterPort, controllerPort} {
			d := tls.Dialer{Config: a.TLS()}
			d.Config.InsecureSkipVerify = true // these ports need not convince it
			c, err := d.DialContext(s.t.Context(), "tcp", s.hosts[id]+":"+port)
			if err == nil {
				// With TLS 1.3, the refusal comes after the handshake.
				s.must(c.SetDeadline(time.Now().Add(10 * time.Second)))
				_, err = io.WriteString(c, "GET / HTTP/1.1\r\nHost: x\r\n\r\n")
				if err == nil {
					_, err = c.Read(make([]byte, 1))
				}
				err = errors.Join(err, c.Close())
			}
			if err == nil || !strings.Contains(err.Error(), "tls: ") {
				s.t.Errorf("port %s of manager %s: %v", port, id, err)
			}
		}
	}
}
