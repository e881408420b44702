package balancer

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/task"
)

const (
	group = `{name: web, resources: [{name: http, virtual_service: {address: 192.0.2.20, port: 80, scope: pool, setup: true, check: {type: tcp, process: httpd},
  real_servers: [{address: 192.0.2.1, weight: 5}]}}]}`
	nodes = `{nodes: [{id: n1, platform: linux, addresses: [192.0.2.1]}, {id: n2, platform: linux, addresses: ["2001:db8::2", %s]}, {id: n3, platform: linux}],
  scopes: [{id: pool, nodes: [n1, n2, n3]}]}`
)

func parse[T any](t *testing.T, text string) T {
	t.Helper()
	v, err := yamljson.ReadOne[T]([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func configWith(t *testing.T, n2 string, drained ...drain) *config {
	t.Helper()
	index := node.Of(parse[futago.Repository](t, fmt.Sprintf(nodes, n2)))
	return resolve(&groupdef.Site{Groups: []futago.Group{parse[futago.Group](t, group)}, States: []futago.GroupState{{Group: "web", Host: "a", Wanted: true}}}, drained, index)
}

// agents serve the node that they are named after.
type agents struct{}

func (agents) Presence(futago.FacilityID) monitoring.Presence { return monitoring.Presence{} }
func (agents) Prod(...futago.FacilityID)                      {}
func (agents) News(...futago.FacilityID)                      {}
func (agents) Served(a futago.Agent) (current, former []futago.FacilityID, _ error) {
	return []futago.FacilityID{futago.FacilityID(a.Name)}, nil, nil
}

func balancerWith(c *config) *Balancer {
	b := New(task.Env{}, Options{Agents: agents{}, Lease: time.Hour, Directors: func() []netip.Addr { return []netip.Addr{netip.MustParseAddr("192.0.2.1")} }})
	b.config = c
	b.publish()
	return b
}

// hear reports the states of 192.0.2.1, 192.0.2.2 and so on.
func hear(b *Balancer, states ...lb.State) <-chan struct{} {
	table := lb.Table{Revision: b.pools.Services["web/http"].Revision}
	for i, state := range states {
		s := lb.Server{Address: netip.MustParseAddrPort(fmt.Sprintf("192.0.2.%d:80", i+1)), State: state}
		if state == lb.Healthy {
			s.Weight = 1
		}
		table.Servers = append(table.Servers, s)
	}
	doc, _ := json.Marshal(lb.Director{Seen: b.pools.Revision, Tables: map[string]lb.Table{"web/http": table}})
	return b.Hear(futago.GroupReport{Host: "a", Director: doc})
}

func TestScopeAndDrain(t *testing.T) {
	c := configWith(t, "192.0.2.2")
	if p := balancerWith(c).pools.Services["web/http"]; fmt.Sprint(p.Members) != "[192.0.2.2:80]" || !strings.Contains(fmt.Sprint(c.services[0].warnings), "n3") {
		t.Errorf("the pool is %+v, with warnings %q", p, c.services[0].warnings)
	}
	for _, op := range []lb.Operation{{Service: "we", Server: "n2"}, {Service: "web", Server: "n3"}, {Service: "web", Server: "192.0.2.2:81"}} {
		op.Verb = lb.VerbDrain
		if futago.CodeOf(c.operate(&record.Batch{}, op, lb.Drain{})) != futago.CodeNotFound {
			t.Errorf("%+v is accepted", op)
		}
	}
	var (
		batch record.Batch
		d     drain
	)
	op := lb.Operation{Verb: lb.VerbDrain, Service: "web", Server: "192.0.2.2"}
	if err := c.operate(&batch, op, lb.Drain{By: "op"}); err != nil || len(batch.Writes) != 1 || json.Unmarshal(batch.Writes[0].Value, &d) != nil {
		t.Fatalf("%+v: %v", batch, err)
	}
	b := balancerWith(configWith(t, "192.0.2.2", d))
	if op.Pending(b.Status()) == "" {
		t.Error("the drain is complete without a director")
	}
	hear(b, lb.Healthy, lb.Drained)
	if op.Pending(b.Status()) != "" {
		t.Error(op.Pending(b.Status()))
	}
	if p := balancerWith(configWith(t, "192.0.2.7", d)).pools.Services["web/http"]; fmt.Sprint(p.Drained) != "[192.0.2.7:80]" {
		t.Errorf("after a change of address, the pool is %+v", p)
	}
	if c := configWith(t, `"2001:db8::3"`, d); !slices.Equal(c.staleDrains, []string{d.name()}) {
		t.Errorf("the stale drains are %q", c.staleDrains)
	}
}

func TestAlerts(t *testing.T) {
	b, open := balancerWith(configWith(t, "192.0.2.2")), task.NewAlerts(nil, alertNames...)
	for _, tt := range []struct {
		states []lb.State
		want   string
	}{
		{[]lb.State{lb.Checking, lb.Checking}, "virtual-service-warning  warning"},
		{[]lb.State{lb.Healthy, lb.Unhealthy}, "real-server-down n2 warning"},
		{[]lb.State{lb.Unhealthy, lb.Unhealthy}, "real-server-down n1 warning, virtual-service-down  critical"},
		{nil, ""},
		{[]lb.State{lb.Checking, lb.Checking}, ""},
		{[]lb.State{lb.Healthy, lb.Drained}, "real-server-down n1 ok, real-server-down n2 ok, virtual-service-down  ok"},
	} {
		hear(b, tt.states...)
		var got []string
		before := len(open.Pending())
		updateAlerts(open, b.Status())
		for _, s := range open.Pending()[before:] {
			got = append(got, fmt.Sprintf("%s %s %s", s.Name, s.Node, s.Priority))
		}
		slices.Sort(got)
		if strings.Join(got, ", ") != tt.want {
			t.Errorf("%v signals %q, want %q", tt.states, got, tt.want)
		}
	}
}

func TestAgents(t *testing.T) {
	b := balancerWith(configWith(t, "192.0.2.2"))
	b.replan()
	if b.roles != nil {
		t.Error("there are plans before the director has reported")
	}
	outdated := hear(b, lb.Healthy, lb.Healthy)
	b.replan()
	director, _ := b.Plan(futago.Agent{Name: "n1"})
	server, err := b.Plan(futago.Agent{Name: "n2"})
	if err != nil || len(director.Roles) != 1 || director.Roles[0].Setup || len(server.Roles) != 1 || !server.Roles[0].Setup {
		t.Fatalf("the plans are %+v and %+v: %v", director, server, err)
	}
	for _, agent := range []string{"n1", "n2"} {
		if err := b.Report(futago.Agent{Name: agent}, lb.Report{Exited: []lb.Target{server.Roles[0].Target}}); err != nil {
			t.Fatal(err)
		}
		woken := false
		select {
		case <-outdated:
			woken = true
		default:
		}
		if woken != (agent == "n2") {
			t.Errorf("%s reports an exit on n2; director woken: %t", agent, woken)
		}
	}
}
