package coordinator

import (
	"context"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// messageSequence orders the batches that have the messages of sambamon and nfsmon.
const messageSequence = "monitor messages"

// recordMessage makes a message of sambamon or nfsmon an event of the node that has sent it.
func (c *Coordinator) recordMessage(ctx context.Context, replica *task.Replica, a futago.Agent, m *groupdef.MonitorMessage) error {
	if m.Text == "" || m.Severity > futago.SeverityDebug {
		return futago.Errorf(futago.CodeInvalid, "the monitor's message cannot be read")
	}
	event, err := c.eventOfMessage(a, m)
	if err != nil {
		return err
	}
	log := c.env.RecordLog(replica)
	b, err := record.Begin(ctx, log, messageSequence)
	if err != nil {
		return err
	}
	b.Events = []record.Event{event}
	err = log.Write(ctx, b)
	if futago.CodeOf(err) == futago.CodeConflict {
		return futago.Errorf(futago.CodeUnavailable, "another node's message came first").Wrap(err).WithAction("retry")
	}
	return err
}

func (c *Coordinator) eventOfMessage(a futago.Agent, m *groupdef.MonitorMessage) (record.Event, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.nodeOf(a)
	if n == nil {
		return record.Event{}, errNoNode
	}
	return record.Event{
		Topic: groupdef.MonitorTopic, Severity: m.Severity, Message: monitoring.Clip(n.pair.masker.Text(m.Text), groupdef.MaxMessageBytes),
		Line: &record.Line{Node: futago.FacilityID(n.state.Host), ReadAt: m.At.UTC()},
	}, nil
}
