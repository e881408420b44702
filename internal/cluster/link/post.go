package link

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"

	"github.com/futago/futago/internal/futago"
)

// Post sends a body to a route of [Link.Handle] on another manager, and decodes its JSON answer.
func Post[Answer any](ctx context.Context, d *Dialer, to futago.MemberID, path string, body []byte) (a Answer, _ error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://member"+path, bytes.NewReader(body))
	if err != nil {
		return a, err
	}
	c := d.Client(to)
	defer c.CloseIdleConnections()
	res, err := c.Do(req)
	if err != nil {
		return a, futago.Errorf(futago.CodeUnavailable, "manager %s does not answer", to).Wrap(err)
	}
	defer res.Body.Close()
	err = json.NewDecoder(res.Body).Decode(&a)
	if err != nil || res.StatusCode != http.StatusOK {
		return a, futago.Errorf(futago.CodeUnavailable, "manager %s answered %s", to, res.Status).Wrap(err)
	}
	return a, nil
}
