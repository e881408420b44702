package repair

import (
	"context"
	"io"
	"net/http"
	"time"

	"github.com/futago/futago/internal/futago"
)

// reseed asks the leader to send its database, not its log, when this host rejoins.
// A leader of the first release does not know the request, and may send the log.
func (h *host) reseed(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://member/peer/v1/reseed", http.NoBody)
	if err != nil {
		return err
	}
	c := h.dialer().Client(h.other)
	defer c.CloseIdleConnections()
	res, err := c.Do(req)
	if err != nil {
		return futago.Errorf(futago.CodeUnavailable, "manager %s does not answer; nothing was changed", h.other).Wrap(err)
	}
	defer res.Body.Close()
	if res.StatusCode == http.StatusOK || res.StatusCode == http.StatusNotFound {
		return nil
	}
	why, err := io.ReadAll(io.LimitReader(res.Body, 1<<10))
	return futago.Errorf(futago.CodeUnavailable, "manager %s cannot take a snapshot (%q); nothing was changed", h.other, why).Wrap(err)
}
