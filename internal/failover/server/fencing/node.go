package fencing

import (
	"context"
	"time"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

// ForNode returns a fencer for a node of a pair, which only the leader runs. It shares this one's
// manager, and takes each [Fencer.Contact] for a report of the node.
func (f *Fencer) ForNode(host futago.MemberID, devices func() []fence.Device) *Fencer {
	n := &node{Cluster: f.cluster, devices: devices}
	n.fencer = New(n, f.self, f.heartbeat, f.path+"."+string(host))
	n.fencer.peer = host
	return n.fencer
}

// node is the [Cluster] of such a fencer. A node has no vote, and only its reports show that it runs.
type node struct {
	Cluster
	fencer  *Fencer
	devices func() []fence.Device
}

func (n *node) Devices(context.Context) []fence.Device { return n.devices() }

func (*node) VoteNeed() rule.Need { return rule.Need{} }

func (*node) Begin() func(context.Context) { return func(context.Context) {} }

func (n *node) lastReport() time.Time {
	n.fencer.mu.Lock()
	defer n.fencer.mu.Unlock()
	return n.fencer.contactAt
}

// Situation allows two heartbeat timeouts between reports. A node sends about one in each.
func (n *node) Situation() Situation {
	return Situation{ControllerAnswers: time.Since(n.lastReport()) < 2*n.fencer.heartbeat}
}

// PeerAnswers waits for the node's next report, until that is overdue.
func (n *node) PeerAnswers(ctx context.Context) bool {
	last := n.lastReport()
	for ctx.Err() == nil && time.Since(last) < 4*n.fencer.heartbeat {
		if n.lastReport().After(last) {
			return true
		}
		task.Sleep(ctx, n.fencer.heartbeat/5)
	}
	return false
}
