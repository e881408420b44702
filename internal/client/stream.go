package client

import (
	"bufio"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// streamPause is the time between two tries to have a stream.
const streamPause = 500 * time.Millisecond

// stopError ends a stream for good: by the caller's function, or well when err is nil.
type stopError struct{ err error }

func (s *stopError) Error() string { return "the stream has ended" }

// persist reads a stream at one manager after another, until it ends for good or ctx does,
// which is no error. It goes on where the managers have a failure that passes.
func (c *Client) persist(ctx context.Context, read func(base string) error) error {
	for i := 0; ; i++ {
		err := read(c.base[i%len(c.base)])
		if ctx.Err() != nil {
			return nil //nolint:nilerr // the stream broke because the caller ended it
		}
		if s, ok := errors.AsType[*stopError](err); ok {
			return s.err
		}
		if p, ok := errors.AsType[*problemError](err); ok && p.Code != futago.CodeUnavailable && p.Code != futago.CodeNotLeader {
			return p.err()
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(streamPause):
		}
	}
}

// stream calls f with each field of a stream of server-sent events, and with "" at the end
// of an event, until f fails or the stream breaks.
func (c *Client) stream(ctx context.Context, base, path string, f func(field, value string) error) error {
	req, err := c.request(ctx, http.MethodGet, base, path, content{}, "")
	if err != nil {
		return err
	}
	req.Header.Set("Accept", "text/event-stream")
	res, err := c.http.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return problem(res)
	}
	sc := bufio.NewScanner(res.Body)
	sc.Buffer(nil, 8<<20)
	for sc.Scan() {
		field, value, _ := strings.Cut(sc.Text(), ":")
		if field == "" && value != "" {
			continue // a comment
		}
		if err := f(field, strings.TrimPrefix(value, " ")); err != nil {
			return err
		}
	}
	return sc.Err()
}
