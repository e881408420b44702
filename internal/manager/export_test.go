package manager

import (
	"context"
	"errors"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/job/server/triggerrunner"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/server/agents"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

// RecordSwitch is recordSwitch, for tests of whole members.
func (m *Manager) RecordSwitch(s futago.Switch) { m.recordSwitch(s) }

// ShowSwitches sends a controller the failovers that it counts, until ctx ends.
func (m *Manager) ShowSwitches(ctx context.Context, controller *controllerlink.Conn) {
	newTether(m, controller).showSwitches(ctx)
}

// Abandoned is what a manager does while its controller hangs.
func (m *Manager) Abandoned(ctx context.Context, lives <-chan struct{}) { m.abandoned(ctx, lives) }

// Orders is what the log has for agents.
func (m *Manager) Orders() agents.Runs { return orders{m} }

// AgentFacilities has the host of an agent registered, and returns what it serves then.
func (m *Manager) AgentFacilities(ctx context.Context, p futago.AgentPoll) (served []futago.FacilityID, problem string, err error) {
	_, err = m.services.Agents.RegisterHost(ctx, p)
	served, problem = roster{m}.Agent(p)
	return served, problem, err
}

// TidyTransfers removes the files that nobody needs, unless they came after a time.
func (m *Manager) TidyTransfers(ctx context.Context, before time.Time) error {
	ses, err := m.session()
	if err != nil {
		return err
	}
	return m.transfers.Prune(ctx, ses.replica, before)
}

// Propose brings an entry into the log, past the checks of the API.
func (m *Manager) Propose(ctx context.Context, p command.Proposal) error {
	return m.propose(ctx, p, service.Actor{Name: "eve", Local: true, Proposal: newProposalID()})
}

// GroupState is what the log has of a group.
func (m *Manager) GroupState(ctx context.Context, name string) (s futago.GroupState, err error) {
	ses, err := m.session()
	if err != nil {
		return s, err
	}
	return ses.store.GroupState(ctx, name)
}

// GroupReports is what the leader has heard of groups on hosts, and their problems.
func (m *Manager) GroupReports(ctx context.Context) ([]futago.GroupOnHostStatus, map[string]string, error) {
	g, err := m.services.Groups.Reports(ctx)
	return g.On, g.Problems, err
}

// InterruptTriggers reads the triggers, is given up where the nodes are read, and reads them again. It returns
// those that may start something, and how many nodes have files to look for.
func (m *Manager) InterruptTriggers(ctx context.Context) (armed []string, nodes int, err error) {
	ses, err := m.session()
	if err != nil {
		return nil, 0, err
	}
	s := triggerrunner.New(m.taskEnv(), m.jobScheduler(), m.agents.News)
	interrupted := *ses.replica
	interrupted.Repository = func(context.Context) (*node.Index, error) { return nil, context.Canceled }
	if _, _, err := s.Load(ctx, &interrupted); err == nil {
		return nil, 0, errors.New("it was not interrupted")
	}
	return s.Load(ctx, ses.replica)
}

// Reseal runs one pass of resealStarts, and returns the stored units and triggers.
func (m *Manager) Reseal(ctx context.Context) ([]futago.JobUnit, []futago.Trigger, error) {
	ses, err := m.session()
	if err != nil {
		return nil, nil, err
	}
	err = m.jobSecrets().ResealStored(ctx, ses.replica)
	units, unitsErr := ses.store.JobUnits(ctx)
	all, triggersErr := ses.store.Triggers(ctx)
	return units, all, errors.Join(err, unitsErr, triggersErr)
}

// Store commits an audit entry and objects as they are, as an earlier release would have.
func (m *Manager) Store(ctx context.Context, e access.Entry, docs ...record.Doc) error {
	m.trail.Add(e)
	for len(docs) > 0 {
		editor, err := m.services.Editor(service.Actor{Name: "eve", Local: true, Proposal: newProposalID()})
		if err != nil {
			return err
		}
		b, err := record.Begin(ctx, editor.Replica.Records(), record.Configuration)
		if b.Writes = docs[:1:1]; err == nil {
			err = editor.Rewrite(ctx, &b)
		}
		if err == nil {
			docs = docs[1:]
		} else if futago.CodeOf(err) != futago.CodeConflict { // the leader may be rewriting the previous object
			return err
		}
	}
	return nil
}

// Stored returns a document as it is stored.
func (m *Manager) Stored(ctx context.Context, class, name string) ([]byte, error) {
	ses, err := m.session()
	if err != nil {
		return nil, err
	}
	return ses.replica.Records().Get(ctx, class, name)
}

// OrderInClear orders a run as a release before 0.7.0 did, without sealing its secrets.
func (m *Manager) OrderInClear(ctx context.Context, b futago.RunBatch, node futago.FacilityID) error {
	return m.propose(ctx, &command.OrderRuns{Batch: b, Nodes: []futago.FacilityID{node}}, service.Actor{Name: "test", Proposal: newProposalID()})
}

// EndWithOutput stores output that no agent has masked.
func (m *Manager) EndWithOutput(ctx context.Context, batch string, node futago.FacilityID, text string) error {
	result := futago.RunResult{Run: batch + ":" + string(node), Facility: node, End: futago.RunNotStarted, Stdout: futago.Output{Size: uint64(len(text)), Tail: []byte(text)}}
	return m.Orders().EndRun(ctx, futago.Agent{Name: string(node)}, result)
}

// TriggerRunner returns that of the manager whose orders these are, or nil unless it leads.
func TriggerRunner(o agents.Runs) *triggerrunner.Runner { return o.(orders).m.triggerRunner() }
