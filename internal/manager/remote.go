package manager

import (
	"cmp"
	"context"
	"io"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runshell"
	"github.com/futago/futago/internal/run/server/remote"
	"github.com/futago/futago/internal/text/insert"
	"github.com/futago/futago/internal/text/wincmd"
)

// remoteFile opens a part of what a transfer to a node without an agent receives.
func (m *Manager) remoteFile(ctx context.Context, run, part string) (io.ReadCloser, error) {
	f, _, err := m.services.Agents.AgentFile(ctx, futago.Agent{ID: remote.Agent, Name: remote.Agent}, run, part)
	return f, err
}

// deliver decrypts an order's secrets, chooses its shell, and quotes its variables for Windows.
func (m *Manager) deliver(o *futago.RunOrder, node futago.FacilityID) (err error) {
	s, err := m.session()
	if err != nil {
		return err
	}
	target, _ := s.machine.Index().Node(node)
	m.encodeSecrets(o)
	m.jobSecrets().OpenOrder(o)
	if o.Command, err = wincmd.Bind(o.Command, o.Env); err == nil {
		o.StopCommand, err = wincmd.Bind(o.StopCommand, o.Env)
	}
	runshell.Apply(o, target.Platform)
	return err
}

// encodeSecrets writes the secrets of an HTTP job as their places need them. They also join the
// environment, so that they are masked like the order's other secrets.
func (m *Manager) encodeSecrets(o *futago.RunOrder) {
	if o.Task == nil {
		return
	}
	o.Task = insert.Complete(o.Task, func(sealed string) string {
		if o.Env == nil {
			o.Env = map[string]string{}
		}
		o.Env["FUTAGO_INSERTED"] += sealed
		alone := futago.RunOrder{Command: sealed}
		m.jobSecrets().OpenOrder(&alone)
		return alone.Command
	})
}

// deliverAll prepares topics for an agent, and ends the runs that cannot be delivered.
func (o orders) deliverAll(ctx context.Context, topics []futago.Topic) (_ []futago.Topic, failed error) {
	topics = slices.DeleteFunc(topics, func(t futago.Topic) bool {
		if t.Run == nil {
			return false
		}
		err := o.m.deliver(t.Run, t.Facility)
		if err != nil {
			result := futago.RunResult{Run: t.Run.Run, Facility: t.Facility, End: futago.RunNotStarted, Detail: err.Error()}
			failed = cmp.Or(failed, o.EndRun(ctx, futago.Agent{Name: string(t.Facility)}, result))
		}
		return err != nil
	})
	return topics, failed
}
