package manager

import (
	"cmp"
	"context"
	"io"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/server/remote"
	"github.com/futago/futago/internal/text/unixscript"
	"github.com/futago/futago/internal/text/wincmd"
)

// remoteFile opens a part of what a transfer to a node without an agent receives.
func (m *Manager) remoteFile(ctx context.Context, run, part string) (io.ReadCloser, error) {
	f, _, err := m.agentService().AgentFile(ctx, futago.Agent{ID: remote.Agent, Name: remote.Agent}, run, part)
	return f, err
}

// deliver decrypts an order's secrets and quotes its variables for Windows.
func (m *Manager) deliver(o *futago.RunOrder) (err error) {
	m.jobSecrets().OpenOrder(o)
	useShell(o)
	if o.Command, err = wincmd.Bind(o.Command, o.Env); err == nil {
		o.StopCommand, err = wincmd.Bind(o.StopCommand, o.Env)
	}
	return err
}

// useShell rewrites an order with its own shell for the default one, so that any agent can run it.
func useShell(o *futago.RunOrder) {
	if o.Shell == "" {
		return
	}
	if o.Script == "" {
		o.Command = unixscript.Through("exec "+o.Shell, o.Command)
	}
	if o.StopCommand != "" {
		o.StopCommand = unixscript.Through("exec "+o.Shell, o.StopCommand)
	}
	o.Shell = ""
}

// deliverAll prepares topics for an agent, and ends the runs that cannot be delivered.
func (o orders) deliverAll(ctx context.Context, topics []futago.Topic) (_ []futago.Topic, failed error) {
	topics = slices.DeleteFunc(topics, func(t futago.Topic) bool {
		if t.Run == nil {
			return false
		}
		err := o.m.deliver(t.Run)
		if err != nil {
			result := futago.RunResult{Run: t.Run.Run, Facility: t.Facility, End: futago.RunNotStarted, Detail: err.Error()}
			failed = cmp.Or(failed, o.EndRun(ctx, futago.Agent{Name: string(t.Facility)}, result))
		}
		return err != nil
	})
	return topics, failed
}

// liveOutput follows a run at whoever was granted it.
func (m *Manager) liveOutput(ctx context.Context, node futago.FacilityID, name string, from futago.OutputPlace, take func(futago.OutputPart) error) error {
	if ses, err := m.session(); err == nil {
		run, _ := ses.machine.OpenRun(name)
		if l := m.leadership.Load(); l != nil && run.Agent == remote.Agent {
			return l.Remote.Follow(ctx, name, from, take)
		}
	}
	return m.agents.Follow(ctx, node, name, from, take)
}
