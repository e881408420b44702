package manager

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/signin"
	"github.com/futago/futago/internal/run/wincmd"
	"github.com/futago/futago/internal/run/winrm"
	"github.com/futago/futago/manager/internal/remote"
)

// remoteFile opens a part of what a transfer to a node without an agent receives.
func (m *Manager) remoteFile(ctx context.Context, run, part string) (io.ReadCloser, error) {
	f, _, err := service{m}.AgentFile(ctx, futago.Agent{ID: remote.Agent, Name: remote.Agent}, run, part)
	return f, err
}

// deliver decrypts an order's secrets and quotes its variables for Windows.
func (m *Manager) deliver(o *futago.RunOrder) (err error) {
	m.openOrder(o)
	if o.Command, err = wincmd.Bind(o.Command, o.Env); err == nil {
		o.StopCommand, err = wincmd.Bind(o.StopCommand, o.Env)
	}
	return err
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

// winrmTimeout ends a call before the CLI gives up, so that the operator sees the cause.
const winrmTimeout = 12 * time.Second

// winrmCalls bounds the memory that results take.
var winrmCalls = make(chan struct{}, 8)

// CallWinRM performs an operator's call. A change is logged first, so that a repeated request
// cannot make it twice.
func (s service) CallWinRM(ctx context.Context, a httpapi.Actor, call winrm.Call) (r winrm.CallResult, _ error) {
	ctx, cancel := context.WithTimeout(ctx, winrmTimeout)
	defer cancel()
	select {
	case winrmCalls <- struct{}{}:
		defer func() { <-winrmCalls }()
	case <-ctx.Done():
		return r, futago.Errorf(futago.CodeUnavailable, "too many WinRM operations are in progress").WithAction("try again")
	}
	nodes, err := s.Repository(ctx)
	if err != nil {
		return r, err
	}
	node, found := nodes.Node(call.Node)
	switch {
	case !found:
		return r, futago.Errorf(futago.CodeNotFound, "node %q does not exist", call.Node).WithAction("see futago nodes")
	case node.Unmanaged && call.Changes():
		return r, futago.Errorf(futago.CodeInvalid, "node %s is unmanaged", call.Node)
	}
	replica, err := s.m.taskEnv().Replica()
	if err == nil {
		node, err = monitoring.RemoteNode(ctx, replica.Records(), nodes, call.Node)
	}
	if err != nil {
		return r, err
	}
	if l := s.m.leadership.Load(); l != nil {
		ctx = l.SignIns.With(ctx, signin.Retry)
	}
	client, err := winrm.New(&node, s.m.dir.Keys().Open)
	if err == nil && call.Changes() {
		err = s.claimCall(ctx, a, call)
	}
	if err != nil {
		return r, err
	}
	defer client.Close()
	return client.Do(ctx, call)
}

func (s service) claimCall(ctx context.Context, a httpapi.Actor, call winrm.Call) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	select {
	case s.m.editing <- struct{}{}:
		defer func() { <-s.m.editing }()
	case <-ctx.Done():
		return futago.Errorf(futago.CodeUnavailable, "too many configuration changes are waiting").WithAction("try again")
	}
	if err := s.VerifyRead(ctx); err != nil {
		return err
	}
	if repeated, err := ses.store.Remembered(ctx, private.Key{}, a.Proposal); err != nil || repeated {
		return cmp.Or[error](err, futago.Errorf(futago.CodeConflict, "this request was already accepted, and its result is not stored").WithAction("check the host before you retry"))
	}
	return s.writeRecords(ctx, a, record.Configuration, func(b *record.Batch) error {
		b.Events = []record.Event{{Topic: "winrm", Severity: futago.SeverityNotice, Message: fmt.Sprintf("%s requested %q of %q on node %s", a.Name, cmp.Or(call.Method, call.Action), call.Resource, call.Node)}}
		return nil
	})
}
