package manager

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// propose sends a change through the log. A standby refuses and names the leader.
func (m *Manager) propose(ctx context.Context, p command.Proposal, a service.Actor) error {
	ses, err := m.session()
	if err != nil {
		return err
	}
	if halted := ses.halted.Load(); halted != nil {
		return haltedError(halted)
	}
	if err := m.standby(ses); err != nil && !a.Local {
		return err
	}
	h := p.Header()
	h.ID, h.At, h.By = a.Proposal, m.now().UTC(), a.Name
	if ses.recordsClaims() {
		h.Claim = a.Claim
	}
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	res, err := ses.raft.Propose(ctx, p)
	ses.await(ctx, res.Index)
	return err
}

// await returns when this manager has applied an entry of the log, or after a while. A
// leader has applied it before it answers.
func (s *session) await(ctx context.Context, index uint64) {
	ctx, cancel := context.WithTimeout(ctx, awaitPatience)
	defer cancel()
	task.AwaitApplied(ctx, s.machine, index)
}

// standby names the leader if it is the other manager.
func (m *Manager) standby(ses *session) error {
	leader, ok := ses.raft.Leader()
	if !ok || leader == m.node.Member {
		return nil
	}
	e := futago.Errorf(futago.CodeNotLeader, "manager %s is the standby", m.node.Member).
		WithAction("send changes to manager %s at %s", leader, m.dir.Node().Members[leader].API)
	e.Leader = leader
	return e
}

const (
	// proposeTimeout bounds a change asked for by a client: longer than a failover.
	proposeTimeout = 10 * time.Second
	// awaitPatience bounds how long whoever made a change by way of a standby waits to see
	// it there.
	awaitPatience = 2 * time.Second
)
