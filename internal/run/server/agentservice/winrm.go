package agentservice

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/signin"
	"github.com/futago/futago/internal/run/winrm"
	"github.com/futago/futago/internal/site/service"
)

// winrmTimeout ends a call before the CLI gives up, so that the operator sees the cause.
const winrmTimeout = 12 * time.Second

// winrmCalls bounds the memory that results take.
var winrmCalls = make(chan struct{}, 8)

// CallWinRM performs an operator's call. A change is logged first, so that a repeated request
// cannot make it twice.
func (s Service) CallWinRM(ctx context.Context, a service.Actor, call winrm.Call) (r winrm.CallResult, _ error) {
	ctx, cancel := context.WithTimeout(ctx, winrmTimeout)
	defer cancel()
	select {
	case winrmCalls <- struct{}{}:
		defer func() { <-winrmCalls }()
	case <-ctx.Done():
		return r, futago.Errorf(futago.CodeUnavailable, "too many WinRM operations are in progress").WithAction("try again")
	}
	replica, err := s.Env.Replica()
	if err != nil {
		return r, err
	}
	nodes, err := replica.Repository(ctx)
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
	node, err = monitoring.RemoteNode(ctx, replica.Records(), nodes, call.Node)
	if err != nil {
		return r, err
	}
	if l := s.Term(); l != nil {
		ctx = l.SignIns.With(ctx, signin.Retry)
	}
	client, err := winrm.New(&node, s.Keys.Open)
	if err == nil && call.Changes() {
		err = s.claimCall(ctx, a, call)
	}
	if err != nil {
		return r, err
	}
	defer client.Close()
	return client.Do(ctx, call)
}

func (s Service) claimCall(ctx context.Context, a service.Actor, call winrm.Call) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	select {
	case s.Turn <- struct{}{}:
		defer func() { <-s.Turn }()
	case <-ctx.Done():
		return futago.Errorf(futago.CodeUnavailable, "too many configuration changes are waiting").WithAction("try again")
	}
	if err := replica.Raft.VerifyRead(ctx); err != nil {
		return err
	}
	if repeated, err := replica.Store.Remembered(ctx, a.Proposal); err != nil || repeated {
		return cmp.Or[error](err, futago.Errorf(futago.CodeConflict, "this request was already accepted, and its result is not stored").WithAction("check the host before you retry"))
	}
	return s.WriteRecords(ctx, a, record.Configuration, func(b *record.Batch) error {
		b.Events = []record.Event{{Topic: "winrm", Severity: futago.SeverityNotice, Message: fmt.Sprintf("%s requested %q of %q on node %s", a.Name, cmp.Or(call.Method, call.Action), call.Resource, call.Node)}}
		return nil
	})
}
