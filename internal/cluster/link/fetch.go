package link

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/futago/futago/internal/futago"
)

// Handle answers the other members' requests for a pattern of [http.ServeMux],
// whoever serves the others. It is called before anybody does.
func (l *Link) Handle(pattern string, h http.HandlerFunc) { l.handlers.HandleFunc(pattern, h) }

// Fetch gets what another member answers to a GET of path by [Link.Handle]. The
// caller closes it. Errors are CodeUnavailable.
func (d *Dialer) Fetch(ctx context.Context, m futago.MemberID, path string) (io.ReadCloser, error) {
	c := d.Client(m)
	fail := func(err error) (io.ReadCloser, error) {
		c.CloseIdleConnections()
		return nil, futago.Errorf(futago.CodeUnavailable, "member %s does not answer", m).Wrap(err)
	}
	// The scheme is nominal: the transport's dialler does mutual TLS.
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://member"+path, http.NoBody)
	if err != nil {
		return fail(err)
	}
	res, err := c.Do(req)
	if err != nil {
		return fail(err)
	}
	if res.StatusCode != http.StatusOK {
		return fail(errors.Join(fmt.Errorf("it answered %s", res.Status), res.Body.Close()))
	}
	return &fetched{res.Body, c}, nil
}

// fetched takes its connection with it.
type fetched struct {
	io.ReadCloser
	client *http.Client
}

// Close implements [io.Closer].
func (f *fetched) Close() error {
	err := f.ReadCloser.Close()
	f.client.CloseIdleConnections()
	return err
}
