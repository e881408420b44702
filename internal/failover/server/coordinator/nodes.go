package coordinator

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/failover/server/fencing"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// node is a host of a pair other than the managers'.
type pairNode struct {
	pair      *pair
	paired    time.Time // when this leader learned of it
	state     futago.GroupHostState
	addresses []string

	// report is its latest whole one, masked.
	report futago.GroupReport
	digest string
	// refusal is why the latest report with another identity was refused, at refusedAt.
	refusal   *futago.Fact
	refusedAt time.Time

	fencer       *fencing.Fencer // nil without a fence device
	cancelFencer context.CancelFunc
}

// sender is the identity with which a node reports.
type sender struct{ agent, machine string }

func (n *pairNode) is(s sender) bool { return s == sender{n.state.Agent, n.state.Machine} }

// maxMachine limits [groupdef.NodeReport.Machine], which enters the log.
const maxMachine = 64

var (
	errWholeReport = futago.Errorf(futago.CodeNotFound, "the leader needs the whole report")
	errNewIdentity = futago.Errorf(futago.CodeUnavailable, "the node's pair or identity has changed")
)

// ReportNode is [Coordinator.Report] for futago-groups on a node, which uses its agent's identity.
func (c *Coordinator) ReportNode(ctx context.Context, replica *task.Replica, a futago.Agent, in groupdef.NodeReport) (o futago.GroupOrders, _ error) {
	at, from := time.Now(), sender{a.ID, in.Machine}
	otherHost := in.Report != nil && in.Report.Host != in.Host
	invalidPeer := in.Report != nil && in.Report.Peer.Host != "" && !futago.FacilityID(in.Report.Peer.Host).Valid()
	if !groupdef.IsNode(in.Host) || otherHost || invalidPeer || in.Digest == "" || len(in.Machine) > maxMachine {
		return o, futago.Errorf(futago.CodeInvalid, "the report cannot be read")
	}
	if err := c.awaitLoad(ctx); err != nil {
		return o, err
	}
	c.mu.Lock()
	n := c.nodes[in.Host]
	admitted := n != nil && n.is(from)
	r, heard := futago.GroupReport{}, false
	if admitted {
		r, heard = c.hearNode(n, in, at)
	}
	c.mu.Unlock()
	switch {
	case n == nil:
		if err := c.hearUnpaired(ctx, replica, in, at); err != nil {
			return o, err
		}
		return c.answer(ctx, replica, groupdef.Unpaired, nil, func() (futago.GroupOrders, error) { return c.nodeOrders(replica, in.Host, nil, from) })
	case heard:
		if err := c.recordLostGroups(ctx, replica, n.pair, &r); err != nil {
			return o, err
		}
		return c.answer(ctx, replica, r.Seen, c.opts.Balancer.Hear(r), func() (futago.GroupOrders, error) { return c.nodeOrders(replica, in.Host, n, from) })
	case in.Report == nil:
		return o, errWholeReport
	}
	return o, cmp.Or[error](c.admit(ctx, replica, n, a, in), errNewIdentity)
}

// hearNode records the report of an admitted node, unless it repeats an unknown one. The caller holds mu.
func (c *Coordinator) hearNode(n *pairNode, in groupdef.NodeReport, at time.Time) (_ futago.GroupReport, heard bool) {
	p, repeated := n.pair, in.Digest == n.digest
	if !repeated {
		if in.Report == nil {
			return n.report, false
		}
		maskReport(p.masker, in.Report)
		n.report, n.digest = *in.Report, in.Digest
	}
	steady := func(h futago.MemberID) bool { return at.Sub(p.world.Heard(h).At) < c.opts.Lease/2 }
	if !repeated || !steady(in.Host) || !steady(p.Other(in.Host)) {
		c.replan(p)
	}
	c.hear(p, n.report, at)
	return n.report, true
}

// nodeOrders returns the orders for a host that was heard as n, which is nil outside a pair. The caller holds mu.
func (c *Coordinator) nodeOrders(replica *task.Replica, h futago.MemberID, n *pairNode, from sender) (futago.GroupOrders, error) {
	switch {
	case n != c.nodes[h], n != nil && !n.is(from):
		return futago.GroupOrders{}, errNewIdentity
	case n == nil:
		return futago.GroupOrders{Lease: futago.Duration(c.opts.Lease), Revision: groupdef.Unpaired}, nil
	}
	o, err := c.orders(n.pair, h)
	if n.state.LostPeer != "" {
		return o, err
	}
	peer := c.nodes[n.pair.Other(h)]
	o.Peer = futago.GroupPeer{Host: peer.state.Host, Issuer: c.opts.AgentIssuer, Addresses: peer.addresses}
	_, enrolled := replica.Machine.Agent(peer.state.Agent)
	if enrolled {
		o.Peer.Agent = peer.state.Agent
	}
	return o, err
}

// admit records the identity with which a node reports. From then on its groups do not depend on
// the agent's process, and no other host gets its orders.
func (c *Coordinator) admit(ctx context.Context, replica *task.Replica, n *pairNode, a futago.Agent, in groupdef.NodeReport) error {
	served, _, unknown := c.opts.Served(a)
	c.mu.Lock()
	state := n.state
	continues := n.pair.world.Continues(in.Report)
	refusal := n.pair.world.RefuseSuccessor(in.Report, time.Now())
	c.mu.Unlock()
	predecessor, enrolled := replica.Machine.Agent(state.Agent)
	switch {
	case continues, state.Agent == a.ID:
	case unknown != nil:
		return unknown
	case !slices.Contains(served, futago.FacilityID(in.Host)):
		refusal = groupfact.NodeNotServed.New(in.Host, a.Name)
	case enrolled:
		refusal = groupfact.NodeTaken.New(in.Host, a.Name, predecessor.ID) // both often have one name
	}
	c.mu.Lock()
	n.refusal, n.refusedAt = refusal, time.Now()
	c.mu.Unlock()
	if refusal != nil {
		return futago.Errorf(futago.CodeForbidden, "%s", fact.Text(refusal))
	}
	state.Step++
	bringsGroups := state.Agent == "" && slices.ContainsFunc(in.Report.Groups, runs) // from a lost history
	state.Unconfirmed = state.Unconfirmed || bringsGroups
	state.Agent, state.Machine = a.ID, in.Machine
	news := groupfact.NodeAdmitted.New(state.Pair, a.Name)
	step := placement.Step{Host: &state, Reports: []string{fact.Text(news)}, Facts: []*futago.Fact{groupfact.HostReport.New(in.Host, news)}}
	return c.commit(ctx, replica, []placement.Step{step})
}

// nodeOf returns the node that reports with an agent's identity, or nil. The caller holds mu.
func (c *Coordinator) nodeOf(a futago.Agent) *pairNode {
	for _, n := range c.nodes {
		if n.state.Agent == a.ID {
			return n
		}
	}
	return nil
}

var errNoNode = futago.Errorf(futago.CodeUnavailable, "this host is not a node of a pair")

// NodeOf returns the ID of the node that reports with an agent's identity.
func (c *Coordinator) NodeOf(a futago.Agent) (futago.FacilityID, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.nodeOf(a)
	if n == nil {
		return "", errNoNode
	}
	return futago.FacilityID(n.state.Host), nil
}

// RecordEvent records what a node has done by itself. It can only be about that node, or a group of its pair.
func (c *Coordinator) RecordEvent(ctx context.Context, replica *task.Replica, a futago.Agent, e groupdef.NodeEvent) error {
	if e.Message != nil {
		return c.recordMessage(ctx, replica, a, e.Message)
	}
	report, err := c.eventOf(a, e)
	if err != nil {
		return err
	}
	event := &command.Report{Member: c.env.Member, Topic: futago.GroupTopic, Severity: futago.SeverityWarning, Message: fact.Text(report), Fact: report}
	return c.env.Propose(ctx, replica, task.NewID(), event)
}

func (c *Coordinator) eventOf(a futago.Agent, e groupdef.NodeEvent) (*futago.Fact, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.nodeOf(a)
	if n == nil {
		return nil, errNoNode
	}
	what := fact.EditArgs(e.What, n.pair.masker.Text)
	own := slices.ContainsFunc(n.pair.world.Groups, func(g futago.Group) bool { return g.Name == e.Group })
	switch {
	case fact.Is(what, clusterfact.HostReset):
		return groupfact.HostReport.New(n.state.Host, what), nil
	case own && what != nil && !fact.Is(what, groupfact.HostGivesUp): // that one names a group of its own
		return groupfact.Report.New(e.Group, what), nil
	}
	return nil, futago.Errorf(futago.CodeForbidden, "group %q does not belong to this node's pair", e.Group)
}
