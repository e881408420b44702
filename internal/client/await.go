package client

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/futago/futago/internal/fact/operationfact"
	"github.com/futago/futago/internal/futago"
)

// Await follows an operation until it has an outcome or ctx ends. It outlasts a change of leader.
func (c *Client) Await(ctx context.Context, p futago.Progress) (futago.Progress, error) {
	for p.Outcome == futago.OutcomeRunning {
		at, err := url.Parse(p.OutcomeURL)
		if err != nil {
			return p, err
		}
		query := at.Query()
		query.Set("wait", (c.cfg.Timeout / 3).String())
		var latest futago.Progress
		err = c.Get(ctx, at.Path, query, &latest)
		code := futago.CodeOf(err)
		switch {
		case err == nil && latest.Outcome != futago.OutcomeRunning:
			return latest, nil
		case ctx.Err() != nil:
			return p, ctx.Err()
		case err != nil && code != futago.CodeUnavailable:
			return p, err
		}
		select {
		case <-ctx.Done():
		case <-time.After(200 * time.Millisecond):
		}
	}
	return p, nil
}

// switchPatience is how long [Client.SwitchTo] waits for a transfer that begins after its reply.
const switchPatience = time.Minute

// SwitchTo makes a manager the leader, and returns once it is.
func (c *Client) SwitchTo(ctx context.Context, key string, to futago.MemberID) error {
	var p futago.Progress
	if err := c.Do(ctx, http.MethodPost, "/api/v1/switch", key, map[string]futago.MemberID{"to": to}, &p); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, switchPatience)
	defer cancel()
	p, err := c.Await(ctx, p)
	if p.Outcome == futago.OutcomeFailed {
		return futago.Errorf(futago.CodeUnavailable, "%s", p.OutcomeReason)
	}
	if err == nil {
		return nil
	}
	st, errStatus := c.Status(ctx) // a successor of 0.8.0 reports no outcomes
	if errStatus == nil && st.Leader == to {
		return nil
	}
	return operationfact.TransferUncertain.Error(futago.CodeUnknown, to)
}
