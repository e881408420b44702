package manager_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// put makes a change at a manager, which may be the standby.
func (s *site) put(id futago.MemberID, path string, in any) error {
	return s.client(id, func(c *client.Client) error {
		return c.Do(s.t.Context(), http.MethodPut, path, newKey(), in, nil)
	})
}

func (s *site) putNode(id futago.MemberID, n futago.Node) error {
	return s.put(id, "/api/v1/nodes/"+string(n.ID), n)
}

// TestManager_Repository changes nodes at both managers at once, and looks what that does
// to events that are there already.
func TestManager_Repository(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	s.send("early", futago.MemberA, futago.MemberB)
	if e := s.recorded(futago.MemberA, "early"); !slices.Equal(e.Facilities, []futago.FacilityID{futago.ScopeUnregistered}) {
		t.Errorf("the sender is no node, and yet the event is from %v", e.Facilities)
	}
	const each = 12
	var wg sync.WaitGroup
	errs := make([]error, 2*each)
	for i, id := range slices.Repeat([]futago.MemberID{futago.MemberA, futago.MemberB}, each) {
		wg.Go(func() {
			errs[i] = s.putNode(id, futago.Node{ID: futago.FacilityID(fmt.Sprint("n", i)), Platform: futago.PlatformLinux})
		})
	}
	wg.Wait()
	s.must(errors.Join(errs...))
	s.must(s.putNode(futago.MemberB, futago.Node{ID: "sender", Platform: futago.PlatformLinux, HostNames: []string{"host"}}))
	s.must(s.put(futago.MemberB, "/api/v1/scopes/S", futago.Scope{ID: "S", Nodes: []futago.FacilityID{"sender", "n1"}}))
	for _, id := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		s.require(fmt.Sprintf("manager %s knows the nodes and what is from them", id), func() error {
			return s.client(id, func(c *client.Client) error {
				var nodes []httpapi.NodeView
				if err := c.Get(t.Context(), "/api/v1/nodes", nil, &nodes); err != nil || len(nodes) != 2*each+1 {
					return fmt.Errorf("it has %d nodes, %w", len(nodes), err)
				}
				p, err := c.Events(t.Context(), futago.EventQuery{Facilities: []futago.FacilityID{"S"}})
				if err != nil || len(p.Events) != 1 || !slices.Equal(p.Events[0].Facilities, []futago.FacilityID{"sender"}) {
					return fmt.Errorf("of scope S it has %+v, %w", p.Events, err)
				}
				return nil
			})
		})
	}
	err := s.client(futago.MemberA, func(c *client.Client) error {
		_, err := c.Events(t.Context(), futago.EventQuery{Facilities: []futago.FacilityID{"nowhere"}})
		return err
	})
	if futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("events of an unknown scope: %v", err)
	}
}

// TestManager_Registration has the hosts of many agents become nodes at once.
func TestManager_Registration(t *testing.T) {
	t.Parallel()
	s := newSite(t, "register")
	s.start(futago.MemberA)
	s.eventually("a scope", func() error { return s.put(futago.MemberA, "/api/v1/scopes/AUTO", futago.Scope{ID: "AUTO"}) })
	s.must(s.put(futago.MemberA, "/api/v1/settings/registration", futago.Registration{Rules: []futago.RegistrationRule{{
		Subnet: netip.MustParsePrefix("10.0.0.0/8"), Scopes: []futago.FacilityID{"AUTO"},
	}}}))
	ask := func(i int, subnet byte) (served []futago.FacilityID, problem string, err error) {
		return s.running[futago.MemberA].in.Load().m.AgentFacilities(t.Context(), futago.AgentPoll{
			HostNames: []string{fmt.Sprintf("h%d.example.com", i)}, Addresses: []netip.Addr{netip.AddrFrom4([4]byte{subnet, 0, 0, byte(i)})}, Platform: futago.PlatformLinux,
		})
	}
	const hosts = 50
	var wg sync.WaitGroup
	errs := make([]error, 2*hosts)
	for i := range errs {
		wg.Go(func() { // each host has two polls under way
			served, problem, err := ask(i%hosts, 10)
			if want := fmt.Sprint("h", i%hosts); err == nil && (len(served) != 1 || string(served[0]) != want) {
				err = fmt.Errorf("host %s serves %v: %s", want, served, problem)
			}
			errs[i] = err
		})
	}
	wg.Wait()
	s.must(errors.Join(errs...))
	var r futago.Repository
	s.must(s.client(futago.MemberA, func(c *client.Client) error { return c.Get(t.Context(), "/api/v1/repository", nil, &r) }))
	if len(r.Nodes) != hosts || len(r.Scopes[0].Nodes) != hosts {
		t.Errorf("%d nodes, %d of them in the scope", len(r.Nodes), len(r.Scopes[0].Nodes))
	}
	t.Logf("%d hosts took %d changes", hosts, r.Revision-1)
	if served, problem, err := ask(1, 11); err != nil || len(served) > 0 || !strings.Contains(problem, "node h1 has the name of this host") {
		t.Errorf("a host of the same name elsewhere serves %v (%s), %v", served, problem, err)
	}
	if served, problem, err := ask(99, 11); err != nil || len(served) > 0 || !strings.Contains(problem, "no node is called h99.example.com") {
		t.Errorf("a host elsewhere serves %v (%s), %v", served, problem, err)
	}
}

// TestManager_RegistrationOnTrial: who looks whether an agent would work registers nothing.
func TestManager_RegistrationOnTrial(t *testing.T) {
	t.Parallel()
	s := newSite(t, "register")
	s.start(futago.MemberA)
	s.eventually("a rule", func() error {
		return s.put(futago.MemberA, "/api/v1/settings/registration", futago.Registration{Rules: []futago.RegistrationRule{{Subnet: netip.MustParsePrefix("10.0.0.0/8")}}})
	})
	a, err := simagent.Enrol(t.Context(), s.agentToken(futago.MemberA, map[string]any{}), "new")
	s.must(err)
	defer a.Close()
	p := futago.AgentPoll{Instance: "1", Version: "1", Platform: futago.PlatformLinux, HostNames: []string{"new"}, Addresses: []netip.Addr{netip.MustParseAddr("10.0.0.1")}}
	for _, p.Trial = range []bool{true, false} {
		var o futago.AgentOrders
		s.must(a.Call(t.Context(), "/agent/v1/poll", p, &o))
		if p.Trial != (len(o.Facilities) == 0) || p.Trial != (o.Registers == "new") {
			t.Errorf("on trial %v, it serves %v: %s", p.Trial, o.Facilities, o.Problem)
		}
	}
}

// TestManager_NodeSecrets looks for a password in every file of a manager.
func TestManager_NodeSecrets(t *testing.T) {
	t.Parallel()
	s := newSite(t, "register")
	s.start(futago.MemberA)
	body := map[string]any{"id": "sw", "platform": "network", "snmp": map[string]any{"community": "hunter2hunter2"}}
	s.eventually("a node", func() error { return s.put(futago.MemberA, "/api/v1/nodes/sw", body) })
	s.mustStop(futago.MemberA)
	found := 0
	s.must(filepath.WalkDir(s.dir(futago.MemberA), func(path string, d os.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		b, err := os.ReadFile(path)
		if strings.Contains(string(b), "hunter2") {
			t.Errorf("the community is in %s", path)
		}
		found += strings.Count(string(b), "sealed:")
		return err
	}))
	if found == 0 {
		t.Error("no sealed secret is there: this test finds nothing")
	}
}
