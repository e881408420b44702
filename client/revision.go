package client

import (
	"context"
	"net/http"

	"github.com/futago/futago/internal/private"
)

type revisionKey struct{}

// WithRevision returns a context in which a change succeeds only if the object is still
// as the last read in that context returned it. It is not for concurrent use.
func WithRevision(ctx context.Context, _ private.Key) context.Context {
	return context.WithValue(ctx, revisionKey{}, new(string))
}

func (c *Client) sendWithRevision(req *http.Request) (*http.Response, error) {
	revision, tracked := req.Context().Value(revisionKey{}).(*string)
	if tracked && req.Method != http.MethodGet && *revision != "" {
		req.Header.Set("If-Match", *revision)
	}
	res, err := c.http.Do(req)
	if tracked && req.Method == http.MethodGet && err == nil {
		*revision = res.Header.Get("ETag")
	}
	return res, err
}
