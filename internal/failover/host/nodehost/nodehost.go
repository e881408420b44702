// Package nodehost connects futago-groups on the node of a pair with the managers and with the other
// node. It uses the identity of the host's agent, but not its process.
package nodehost

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"sync"
	"time"

	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/grouplink"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/host/report"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/health"
)

const (
	// peerFile keeps the other node's identity, so that promises outlast a restart without managers.
	peerFile = "peer.json"
	// reloadInterval is how often the agent's identity is read while the leader answers.
	reloadInterval = 10 * time.Second
)

// Node is what the groups' host needs of the world outside.
type Node struct {
	grouplink.NodeLink
	route    *route
	client   *report.Client
	links    links
	checks   *health.Checker
	peerPath string
	failed   chan struct{} // signals a report without an answer
	log      *slog.Logger
}

// Open reads the agent's identity and what is known of the other node. It does not connect.
func Open(c Config, log *slog.Logger) (*Node, error) {
	agent, err := config.LoadAgent(c.AgentConfig)
	if err != nil {
		return nil, err
	}
	host := c.Host()
	r := &route{agent: agent, machine: machineID(), lease: host.Timing.Timers().Groups()}
	if err := cmp.Or(r.reload(), os.MkdirAll(c.DataDir, 0o700)); err != nil {
		return nil, err
	}
	n := &Node{
		Listen: c.Listen, Certificate: r.certificate,
		route: r, client: report.Over(r), log: log,
		peerPath: filepath.Join(c.DataDir, peerFile), failed: make(chan struct{}, 1),
	}
	n.checks = health.New(health.Options{Logger: log, Checks: []health.Check{
		controller.InterfaceCheck(host.Health.Interface, n.links.probe),
		controller.OutsideCheck(host.Health, c.DataDir, n.peerAddresses),
	}})
	var peer futago.GroupPeer
	stored, err := atomicfile.ReadSummed(n.peerPath)
	if err == nil && json.Unmarshal(stored, &peer) == nil { // otherwise the leader names it again
		n.Use(peer)
	}
	return n, nil
}

// Run checks the network and follows the agent's identity until ctx ends.
func (n *Node) Run(ctx context.Context) {
	defer n.client.Close()
	var checks sync.WaitGroup
	defer checks.Wait()
	checks.Go(func() { n.checks.Run(ctx) })
	for readable := true; ; {
		select {
		case <-ctx.Done():
			return
		case <-n.failed:
		case <-time.After(reloadInterval):
		}
		err := n.route.reload()
		if err != nil && readable {
			n.log.Warn("cannot read the agent's identity, so the last one stays in use", "err", err)
		}
		readable = err == nil
	}
}

// Report sends the host's report with its network checks and its peer, and returns the leader's orders.
func (n *Node) Report(ctx context.Context, r futago.GroupReport) (futago.GroupOrders, controllerlink.Instant, error) {
	for _, s := range n.checks.Statuses() { // without their times, which would make each report a new one
		r.Network = append(r.Network, futago.CheckStatus{Name: s.Name, State: s.State, Detail: s.Detail, Switch: s.Switch})
	}
	peer := n.Peer()
	r.Peer = futago.GroupPeer{Host: peer.Host, Agent: peer.Agent}
	o, sent, err := n.client.Report(ctx, r)
	if err != nil {
		select {
		case n.failed <- struct{}{}:
		default:
		}
		return o, sent, n.route.explain(err)
	}
	n.links.ordered(&o)
	return o, sent, n.usePeer(o.Peer)
}

// usePeer adopts the other node before the host acknowledges its orders. The leader then relies on
// this host taking no promise from an earlier one, also after a restart. A leader that names
// none may have lost the pair or its change, and the other node's groups then depend on this one's promises.
func (n *Node) usePeer(peer futago.GroupPeer) error {
	if peer.Host == "" || reflect.DeepEqual(peer, n.Peer()) {
		return nil
	}
	content, err := json.Marshal(peer)
	if err != nil {
		return err
	}
	if err := atomicfile.WriteSummed(n.peerPath, content, 0o600); err != nil {
		n.log.Warn("cannot record the other node", "err", err)
		if err := os.RemoveAll(n.peerPath); err != nil {
			return err
		}
	}
	n.Use(peer)
	return nil
}

func (n *Node) peerAddresses() (list []netip.Addr) {
	for _, host := range n.Peer().Addresses {
		if a, err := netip.ParseAddr(host); err == nil {
			list = append(list, a)
		}
	}
	return list
}

// SendEvent gives the leader an event of this host. It fails only if another attempt may succeed.
func (n *Node) SendEvent(ctx context.Context, r controllerlink.Report) error {
	e := groupdef.NodeEvent{What: r.Fact}
	if fact.Is(r.Fact, groupfact.Report) {
		e = groupdef.NodeEvent{Group: fact.Arg(r.Fact, "group"), What: r.Fact.Cause}
	}
	err := n.route.uplink().Try(ctx, groupdef.EventPath, e, nil, 0)
	if err == nil || uplink.Passing(err) {
		return err
	}
	n.log.Warn("the leader has refused an event", "event", r.Message, "err", err)
	return nil
}

// ReportGuests gives the leader the state and the events of this host's virtual machines.
func (n *Node) ReportGuests(ctx context.Context, r guest.Report) (reply guest.Reply, err error) {
	err = n.route.uplink().Try(ctx, groupdef.GuestsPath, r, &reply, 0)
	return reply, err
}
