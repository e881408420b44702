package coordinator_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// pairSite has the pairs files and web, a spare node fs3, and a model of futago-groups on each node.
type pairSite struct {
	*tasktest.Sim
	ops *tasktest.Receiver
	ctx context.Context
	// withoutPairs is a backup that has only the nodes and their agents.
	withoutPairs []byte

	running sync.WaitGroup
	mu      sync.Mutex          // guards the nodes
	nodes   map[string]*simNode // by the ID of their agent, or of its copy
}

// simNode follows its orders for one group by the real rules of leases and promises.
type simNode struct {
	agent   futago.Agent
	machine string
	// cut is from the managers only.
	off, cut bool
	network  []futago.CheckStatus

	orders   futago.GroupOrders
	err      error
	lease    grant.Lease
	promises grant.Promises
	// runs is the grant under which the group runs, or 0.
	runs          uint64
	starts, boots int
}

// tokenAgents serve the nodes of their tokens.
type tokenAgents struct{}

func (tokenAgents) Presence(futago.FacilityID) monitoring.Presence { return monitoring.Presence{} }
func (tokenAgents) News(...futago.FacilityID)                      {}
func (tokenAgents) Prod(...futago.FacilityID)                      {}
func (tokenAgents) Served(a futago.Agent) (current, former []futago.FacilityID, _ error) {
	return a.Facilities, nil, nil
}

const (
	shareGroup = `{"name":"share","pair":"files","resources":[{"name":"disk","mount":{"device":"//nas/s","path":"/srv","options":"password=hunter22"}}]}`
	siteGroup  = `{"name":"site","pair":"web","resources":[{"name":"nginx","may_overlap":%t,"unit":{"unit":"nginx.service"}}]}`
)

func withPairs(test func(*pairSite)) func(*tasktest.Sim) {
	return func(sim *tasktest.Sim) {
		ctx, stop := context.WithCancel(sim.Context())
		s := &pairSite{Sim: sim, ops: sim.RouteAll(), ctx: ctx, nodes: map[string]*simNode{}}
		defer s.running.Wait()
		defer stop()
		s.SetAgents(tokenAgents{})
		for i, id := range []futago.FacilityID{"fs1", "fs2", "fs3", "web1", "web2"} {
			address := netip.AddrFrom4([4]byte{192, 0, 2, byte(i + 1)})
			s.Edit(func(e *node.Edit) error {
				return e.PutNode(futago.Node{ID: id, Platform: futago.PlatformLinux, Addresses: []netip.Addr{address}})
			})
			s.boot(string(id), &simNode{agent: s.enrol(string(id), id)})
		}
		s.withoutPairs = s.Backup()
		s.Set(kinds.Pairs, `{"name":"files","nodes":["fs1","fs2"]}`)
		s.Set(kinds.Pairs, `{"name":"web","nodes":["web1","web2"]}`)
		s.Set(kinds.Groups, shareGroup)
		s.Set(kinds.Groups, siteGroup, true)
		s.awaitRuns("fs1")
		s.awaitRuns("web1")
		time.Sleep(20 * time.Second) // no host has forgotten a promise any more
		test(s)
	}
}

func (s *pairSite) enrol(name string, node futago.FacilityID) futago.Agent {
	a := futago.Agent{ID: name, Name: name, Facilities: []futago.FacilityID{node}}
	s.Must(s.Propose(&command.PutAgent{Agent: a, Token: &futago.AgentToken{ID: name, Agents: 1, ExpiresAt: time.Now().Add(time.Hour)}}))
	return a
}

func instant() controllerlink.Instant { return controllerlink.Instant(time.Since(tasktest.Epoch)) }

func (s *pairSite) boot(name string, n *simNode) {
	s.mu.Lock()
	defer s.mu.Unlock()
	n.promises = grant.NewPromises(instant())
	s.nodes[name] = n
	for _, step := range []func(*simNode){s.report, s.work} {
		s.running.Go(func() {
			for ; s.ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
				step(n)
			}
		})
	}
}

// node returns a copy of a node, after a change.
func (s *pairSite) node(name string, changes ...func(*simNode)) simNode {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, change := range changes {
		change(s.nodes[name])
	}
	return *s.nodes[name]
}

func cutOff(n *simNode) { n.cut = true }

func powerOff(n *simNode) {
	*n = simNode{agent: n.agent, machine: n.machine, off: true, boots: n.boots + 1, starts: n.starts}
}

func repair(n *simNode) {
	if n.off {
		n.promises = grant.NewPromises(instant())
	}
	n.off, n.cut, n.network = false, false, nil
}

func (n *simNode) order() *futago.GroupOrder {
	if len(n.orders.Groups) == 0 {
		return &futago.GroupOrder{}
	}
	return &n.orders.Groups[0]
}

func (n *simNode) report() groupdef.NodeReport {
	r := futago.GroupReport{Host: futago.MemberID(n.agent.Facilities[0]), Instance: fmt.Sprintf("%p %d", n, n.boots), Seen: n.orders.Revision, Network: n.network}
	r.Peer = futago.GroupPeer{Host: n.orders.Peer.Host, Agent: n.orders.Peer.Agent}
	for _, o := range n.orders.Groups {
		on := futago.GroupOnHost{Group: o.Group.Name, Grant: o.Grant, Phase: futago.GroupStopped, Held: o.Held, Exempt: o.Exempt}
		if n.runs != 0 {
			on.Revision = o.Group.Revision
			on.Grant, on.Phase, on.Overlaps = n.runs, futago.GroupRunning, groupdef.AllMayOverlap(&o.Group)
			on.Resources = []futago.ResourceOnHost{{Name: o.Group.Resources[0].Name, Phase: futago.GroupRunning}}
		}
		r.Groups = append(r.Groups, on)
	}
	content, _ := json.Marshal(r)
	return groupdef.NodeReport{Host: r.Host, Machine: n.machine, Digest: string(content), Report: &r}
}

func (s *pairSite) report(n *simNode) {
	s.mu.Lock()
	in, was, sent := n.report(), *n, instant()
	s.mu.Unlock()
	term := s.Acting()
	if term == nil || was.off || was.cut {
		return
	}
	ctx, cancel := context.WithTimeout(s.ctx, tasktest.GroupLease/3)
	defer cancel()
	orders, err := term.Groups.ReportNode(ctx, term.Replica, was.agent, in)
	s.mu.Lock()
	defer s.mu.Unlock()
	n.err = err
	if err == nil && n.boots == was.boots && !n.cut {
		if orders.Peer.Host == "" {
			orders.Peer = n.orders.Peer
		}
		if orders.Groups != nil && n.order().Run && orders.Groups[0].Held { // a hold keeps the definition
			orders.Groups[0].Group = n.order().Group
		}
		n.orders = orders
		n.lease.Ordered(n.order(), orders.Lease.D(), sent, instant())
		n.promises.Ordered(n.order())
	}
}

// work renews the lease at the peer, and starts or stops the group. A stop for lack of a lease takes all its time.
func (s *pairSite) work(n *simNode) {
	s.mu.Lock()
	defer s.mu.Unlock()
	o, now, peer := n.order(), instant(), s.nodes[n.orders.Peer.Agent]
	r, due := n.lease.Due(o.Group.Name, now)
	if due && peer != nil && peer.orders.Peer.Agent == n.agent.ID && peer.promises.Give(r, peer.runs != 0, now) {
		n.lease.Renew(r, now)
	}
	end := n.lease.End()
	if !n.lease.MayOverlap && !n.lease.Endless() {
		end = end.After(n.lease.Within - time.Second)
	}
	switch {
	case !o.Run, now >= end, n.runs != 0 && n.runs != o.Grant:
		n.runs = 0
	case n.runs == 0 && now < n.lease.End() && now >= n.promises.StartAt(o):
		for name, other := range s.nodes {
			excludes := other.runs != 0 && (!other.lease.MayOverlap || now < other.lease.End())
			if excludes && other.order().Group.Name == o.Group.Name {
				s.Errorf("%s starts group %s, which runs on %s", n.agent.Name, o.Group.Name, name)
			}
		}
		n.runs = o.Grant
		n.starts++
	}
}

// awaitRuns returns how long it took until one of some nodes ran its group.
func (s *pairSite) awaitRuns(names ...string) time.Duration {
	s.Helper()
	began := time.Now()
	for !slices.ContainsFunc(names, func(name string) bool { return s.node(name).runs != 0 }) {
		if time.Since(began) > time.Minute {
			s.Fatalf("no group runs on %v: %v, %v", names, s.node(names[0]).err, s.Leader().Groups.Status().Problems)
		}
		time.Sleep(100 * time.Millisecond)
	}
	return time.Since(began)
}

// undisturbed checks that nodes have run their groups since their first start.
func (s *pairSite) undisturbed(names ...string) {
	s.Helper()
	for _, name := range names {
		n := s.node(name)
		if n.runs == 0 || n.starts != 1 {
			s.Errorf("%s has started its group %d times, and runs grant %d", name, n.starts, n.runs)
		}
	}
}

func (s *pairSite) refuses(k resource.Kind, doc, want string) {
	s.Helper()
	err := s.Change(k, resource.Change{Set: []json.RawMessage{json.RawMessage(doc)}})
	if err == nil || !strings.Contains(err.Error(), want) {
		s.Errorf("%s: got %v, want %q", doc, err, want)
	}
}
