package client

import (
	"context"
	"net/url"
	"strconv"
	"time"

	"github.com/futago/futago/internal/futago"
)

// JobsPath lists the units of jobs, and SessionsPath their sessions; a single one is below
// it, by its id. JobQueuesPath lists the queues.
const (
	JobsPath      = "/api/v1/jobs"
	JobQueuesPath = "/api/v1/job-queues"
	SessionsPath  = "/api/v1/sessions"
)

// JobUnit returns one unit of jobs.
func (c *Client) JobUnit(ctx context.Context, id futago.JobID) (u futago.JobUnit, err error) {
	err = c.Get(ctx, JobsPath+"/"+url.PathEscape(string(id)), nil, &u)
	return u, err
}

// Sessions returns a page of sessions, the newest first.
func (c *Client) Sessions(ctx context.Context, q futago.SessionQuery) (p futago.SessionPage, err error) {
	v := url.Values{}
	if q.Unit != "" {
		v.Set("unit", string(q.Unit))
	}
	if q.Day != "" {
		v.Set("day", q.Day)
	}
	if q.Open {
		v.Set("open", "true")
	}
	if q.Result != "" {
		v.Set("result", q.Result)
	}
	for k, t := range map[string]time.Time{"from": q.From, "to": q.To} {
		if !t.IsZero() {
			v.Set(k, t.Format(time.RFC3339Nano))
		}
	}
	for k, n := range map[string]uint64{"before": q.Before, "limit": uint64(q.Limit)} {
		if n > 0 {
			v.Set(k, strconv.FormatUint(n, 10))
		}
	}
	err = c.Get(ctx, SessionsPath, v, &p)
	return p, err
}

// Session returns one session with all its jobs.
func (c *Client) Session(ctx context.Context, id string) (s futago.SessionDetail, err error) {
	err = c.Get(ctx, SessionsPath+"/"+url.PathEscape(id), nil, &s)
	return s, err
}
