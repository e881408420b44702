package client

import (
	"context"
	"net/http/httptrace"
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

// settle never reports a change as not made if a manager may have received it.
func (c *Client) settle(o *outcome, err error) error {
	switch futago.CodeOf(err) {
	case "":
		c.changed.Store(true)
	case futago.CodeUnavailable, futago.CodeNotLeader, futago.CodeInternal:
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
