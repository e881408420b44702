package client

import (
	"context"
	"net/url"
	"strconv"

	"github.com/futago/futago/internal/futago"
)

// SwitchesPath lists who took over; a single one is below it, by its term.
const SwitchesPath = "/api/v1/switches"

// Switches returns at most limit switches, the newest first: of terms below
// before, unless that is 0.
func (c *Client) Switches(ctx context.Context, before uint64, limit int) (list []futago.Switch, err error) {
	q := url.Values{"limit": {strconv.Itoa(limit)}}
	if before > 0 {
		q.Set("before", strconv.FormatUint(before, 10))
	}
	err = c.Get(ctx, SwitchesPath, q, &list)
	return list, err
}

// Switch returns the switch of one term.
func (c *Client) Switch(ctx context.Context, term uint64) (s futago.Switch, err error) {
	err = c.Get(ctx, SwitchesPath+"/"+strconv.FormatUint(term, 10), nil, &s)
	return s, err
}

// WhatIf returns what each next fault would do now.
func (c *Client) WhatIf(ctx context.Context) (f futago.Forecast, err error) {
	err = c.Get(ctx, "/api/v1/what-if", nil, &f)
	return f, err
}
