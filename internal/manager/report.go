package manager

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// reportLimit bounds the reports that wait for a leader.
const reportLimit = 256

// reporter records what this member has to say (an overflow, a damaged file, that
// it took over), as soon as there is a leader.
type reporter struct {
	m       *Manager
	queue   chan command.Proposal
	added   chan struct{} // ends the pause between two tries
	dropped atomic.Uint64
}

func newReporter(m *Manager) *reporter {
	return &reporter{m: m, queue: make(chan command.Proposal, reportLimit), added: make(chan struct{}, 1)}
}

// report records an event and never waits. One that finds the queue full is
// counted and stays in the process's own log.
func (r *reporter) report(topic string, severity futago.Severity, message string) {
	r.m.log.Info("report", "topic", topic, "severity", severity.String(), "message", message)
	r.queueReport(controllerlink.Report{Topic: topic, Severity: severity, Message: message, At: r.m.now()})
}

// queueReport queues a report of something that happened on this host.
func (r *reporter) queueReport(e controllerlink.Report) {
	r.add(e.At, &command.Report{Member: r.m.node.Member, Topic: e.Topic, Severity: e.Severity, Message: e.Message, Fact: e.Fact})
}

// recordSwitch records that this manager took over, for futago why, and never
// waits. What becomes known later of the same term, such as the time until the
// floating address was taken, is recorded by a further call with Term, To and that.
func (m *Manager) recordSwitch(s futago.Switch) {
	s.Detect = max(0, s.Detect) // an estimate from another process is short by the time that its message took
	m.log.Info("switch", "term", s.Term, "what", s.String())
	m.reports.add(m.now(), &command.RecordSwitch{Switch: s})
}

func (r *reporter) add(at time.Time, p command.Proposal) {
	h := p.Header()
	h.ID, h.At, h.By = newProposalID(), at.UTC(), string(r.m.node.Member)
	select {
	case r.queue <- p:
	default:
		r.dropped.Add(1)
	}
	select {
	case r.added <- struct{}{}:
	default:
	}
}

func newProposalID() command.ID { return task.NewID() }

// run proposes the reports in order until ctx ends. The id makes repetition
// harmless, so each is tried until its outcome is known.
func (r *reporter) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case p := <-r.queue:
			for !r.propose(ctx, p) {
				select {
				case <-ctx.Done():
					return
				case <-r.added: // such as a switch, whose leader may not last for the whole pause
				case <-time.After(reportPause):
				}
			}
		}
	}
}

// reportPause is the time between two tries.
const reportPause = time.Second

// propose reports whether p is done with.
func (r *reporter) propose(ctx context.Context, p command.Proposal) bool {
	s, err := r.m.session()
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	switch _, err := s.raft.Propose(ctx, p); futago.CodeOf(err) {
	case "":
		return true
	case futago.CodeUnavailable, futago.CodeUnknown, futago.CodeNotLeader:
		return false
	default:
		r.m.log.Error("report refused", "report", p.EntryType(), "err", err)
		r.dropped.Add(1)
		return true
	}
}

func (r *reporter) status() futago.QueueStatus {
	return futago.QueueStatus{Name: "reports", Depth: uint64(len(r.queue)), Limit: reportLimit, Dropped: r.dropped.Load()}
}
