package client

import (
	"context"
	"net/http"
	"strconv"
)

type revisionKey struct{}

// WithRevision returns a context in which a change succeeds only if the object is still
// as the last read in that context returned it. It is not for concurrent use.
func WithRevision(ctx context.Context) context.Context {
	return context.WithValue(ctx, revisionKey{}, new(string))
}

// WithMatch returns a context in which a change succeeds only if its object has this revision.
func WithMatch(ctx context.Context, revision string) context.Context {
	return context.WithValue(ctx, revisionKey{}, new(strconv.Quote(revision)))
}

type absenceKey struct{}

// WithAbsence returns a context in which a change succeeds only if its object does not exist.
func WithAbsence(ctx context.Context) context.Context {
	return context.WithValue(ctx, absenceKey{}, true)
}

func (c *Client) sendWithRevision(req *http.Request) (*http.Response, error) {
	reads := req.Method == http.MethodGet
	revision, tracked := req.Context().Value(revisionKey{}).(*string)
	if tracked && !reads && *revision != "" {
		req.Header.Set("If-Match", *revision)
	}
	if !reads && req.Context().Value(absenceKey{}) != nil {
		req.Header.Set("If-None-Match", "*")
	}
	res, err := c.http.Do(req)
	if tracked && reads && err == nil {
		*revision = res.Header.Get("ETag")
	}
	return res, err
}
