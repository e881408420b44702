package client

import (
	"context"
	"net/http/httptrace"
	"net/url"
	"sync/atomic"

	"github.com/futago/futago/internal/futago"
)

// CutOff reports whether the client lost the managers after a change succeeded.
func (c *Client) CutOff() bool { return c.cutOff.Load() }

// outcome counts the attempts at one change that were sent and not answered.
type outcome struct{ unanswered atomic.Int32 }

func (o *outcome) trace(ctx context.Context) context.Context {
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn:              func(httptrace.GotConnInfo) { o.unanswered.Add(1) },
		GotFirstResponseByte: func() { o.unanswered.Add(-1) },
	})
}

// isDryRun reports whether a request's path asks only for validation.
func isDryRun(path string) bool {
	u, err := url.Parse(path)
	return err == nil && u.Query().Get("dry_run") == "true"
}

// settle never reports a change as not made if a manager may have received it.
func (c *Client) settle(o *outcome, dryRun bool, err error) error {
	switch futago.CodeOf(err) {
	case "":
		if !dryRun {
			c.changed.Store(true)
		}
	case futago.CodeUnavailable, futago.CodeNotLeader, futago.CodeInternal:
		if o.unanswered.Load() > 0 && dryRun {
			return futago.Errorf(futago.CodeUnavailable, "the dry run got no reply in time, and has changed nothing").WithAction("try again")
		}
		if o.unanswered.Load() > 0 {
			return futago.Errorf(futago.CodeUnknown, "the request was sent and its reply was lost, so it may have taken effect").Wrap(err)
		}
	default:
	}
	return err
}

func (c *Client) noteContact(err error) {
	code := futago.CodeOf(err)
	c.cutOff.Store(c.changed.Load() && (code == futago.CodeUnavailable || code == futago.CodeNotLeader))
}
