package client

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// problemTrailer is where a manager says why it gave a download up.
const problemTrailer = "Futago-Problem"

// Download opens a long answer, which has no time limit but ctx. Reading it fails
// with the manager's own reason when it had to give up midway. The caller closes it.
func (c *Client) Download(ctx context.Context, path string, header http.Header) (io.ReadCloser, error) {
	var errs []error
	for attempt, base := range c.attempts(ctx) {
		body, err := c.download(attempt, base, path, header)
		if err == nil {
			return body, nil
		}
		if p, ok := errors.AsType[*problemError](err); ok && !starting(err) {
			return nil, p.err()
		}
		errs = append(errs, err)
	}
	return nil, c.silent(errs)
}

func (c *Client) download(ctx context.Context, base, path string, header http.Header) (io.ReadCloser, error) {
	req, err := c.request(ctx, http.MethodGet, base, path, content{}, "")
	if err != nil {
		return nil, err
	}
	maps.Copy(req.Header, header)
	req.Header.Set("TE", "trailers")
	// Else the transport would unpack what is packed already.
	req.Header.Set("Accept-Encoding", "identity")
	res, err := c.http.Do(req)
	if err != nil {
		return nil, err
	}
	if res.StatusCode != http.StatusOK {
		defer res.Body.Close()
		return nil, problem(res)
	}
	return &download{res}, nil
}

// download is a body with what follows it.
type download struct{ res *http.Response }

// Read implements [io.Reader].
func (d *download) Read(p []byte) (int, error) {
	n, err := d.res.Body.Read(p)
	switch {
	case errors.Is(err, io.EOF):
		if text := d.res.Trailer.Get(problemTrailer); text != "" {
			var p Problem
			if json.Unmarshal([]byte(text), &p) == nil {
				return n, p.err()
			}
		}
	case err != nil:
		err = futago.Errorf(futago.CodeUnavailable, "the manager's response was interrupted").
			WithAction("try again; see its log for details (futago diag --timeline)").Wrap(err)
	}
	return n, err
}

// Close implements [io.Closer].
func (d *download) Close() error { return d.res.Body.Close() }

// silent is the error when no manager has answered.
func (c *Client) silent(errs []error) error {
	c.cutOff.Store(c.changed.Load())
	if i := slices.IndexFunc(errs, starting); i >= 0 {
		err := unwrapProblem(errs[i])
		if others := errors.Join(slices.DeleteFunc(errs, starting)...); others != nil {
			return futago.Errorf(futago.CodeUnavailable, "one manager is starting, and no other answers").WithAction("try again in a moment").Wrap(others)
		}
		return err
	}
	where := strings.Join(c.cfg.Addresses, ", ")
	if c.cfg.Socket != "" {
		where = c.cfg.Socket
	}
	if err := errors.Join(errs...); untrusted(err) {
		return futago.Errorf(futago.CodeUnavailable, "the certificate of %s cannot be verified", where).
			WithAction("pass --ca with a copy of pki/ca.crt from a manager's data directory, and use a name or address that the certificate covers").Wrap(err)
	}
	advice := "check that the futago service runs there and that the port is open"
	if slices.ContainsFunc(c.cfg.Addresses, lacksPort) {
		advice = "without a port, 443 is used; add :7700 if the manager listens on its default port"
	}
	return futago.Errorf(futago.CodeUnavailable, "no manager answers at %s", where).WithAction("%s", advice).Wrap(errors.Join(errs...))
}

func lacksPort(address string) bool {
	_, _, err := net.SplitHostPort(address)
	return err != nil
}
