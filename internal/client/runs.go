package client

import (
	"context"
	"encoding/json"
	"net/url"
	"strconv"

	"github.com/futago/futago/internal/futago"
)

// RunsPath lists runs; a single one is below it, by its name.
const RunsPath = "/api/v1/runs"

// Runs returns a page of runs, the newest first, without their output.
func (c *Client) Runs(ctx context.Context, q futago.RunQuery) (p futago.RunPage, err error) {
	v := url.Values{}
	for k, s := range map[string]string{"batch": q.Batch, "node": string(q.Facility), "state": string(q.State)} {
		if s != "" {
			v.Set(k, s)
		}
	}
	for k, n := range map[string]uint64{"before": q.Before, "limit": uint64(q.Limit)} {
		if n > 0 {
			v.Set(k, strconv.FormatUint(n, 10))
		}
	}
	err = c.Get(ctx, RunsPath, v, &p)
	return p, err
}

// Run returns one run with its output.
func (c *Client) Run(ctx context.Context, name string) (r futago.Run, err error) {
	err = c.Get(ctx, RunsPath+"/"+url.PathEscape(name), nil, &r)
	return r, err
}

// FollowRun tells take what becomes of a run, from a place in its output on, until it is
// over or ctx ends, which is no error. A broken stream is taken up again where it ended, at
// whatever manager answers: each part follows the one before, or leaves a gap where output
// came too fast to be kept.
func (c *Client) FollowRun(ctx context.Context, name string, from futago.OutputPlace, take func(futago.RunNews) error) error {
	return c.persist(ctx, func(base string) error {
		q := url.Values{"stdout": {strconv.FormatUint(from.Stdout, 10)}, "stderr": {strconv.FormatUint(from.Stderr, 10)}}
		return c.stream(ctx, base, RunsPath+"/"+url.PathEscape(name)+"/output?"+q.Encode(), func(field, value string) error {
			if field != "data" {
				return nil
			}
			var n futago.RunNews
			if err := json.Unmarshal([]byte(value), &n); err != nil {
				return err
			}
			if n.Part != nil {
				from.Pass(n.Part)
			}
			if err := take(n); err != nil || n.State != "" && n.State.Over() {
				return &stopError{err}
			}
			return nil
		})
	})
}
