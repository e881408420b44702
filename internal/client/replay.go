package client

import (
	"context"
	"net/http"
	"strconv"

	"github.com/futago/futago/internal/futago"
)

// Milestone returns what was noted down for an entry of the log; CodeNotFound
// when nothing was.
func (c *Client) Milestone(ctx context.Context, entry uint64) (m futago.Milestone, err error) {
	err = c.Get(ctx, "/api/v1/milestones/"+strconv.FormatUint(entry, 10), nil, &m)
	return m, err
}

const replaysPath = "/api/v1/replays"

// Replays returns how far other histories were brought in.
func (c *Client) Replays(ctx context.Context) (list []futago.Replay, err error) {
	err = c.Get(ctx, replaysPath, nil, &list)
	return list, err
}

// Replay brings in one step of another history. It needs no key: a step that has
// taken effect is refused with CodeConflict when it comes again.
func (c *Client) Replay(ctx context.Context, b futago.ReplayBatch) error {
	return c.Do(ctx, http.MethodPost, replaysPath, "", b, nil)
}
