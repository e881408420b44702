package http

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/host/legacytls"
	"github.com/futago/futago/internal/text/webpage"
)

// Request customises a check. The zero value is the request of [Probe.Look].
type Request struct {
	Method string
	Header http.Header
	Body   string
	Jar    http.CookieJar
	// Roots replaces the system's certificate authorities.
	Roots *x509.CertPool
	// Status lists the healthy status codes. A redirect with one of them is not followed.
	Status []int
	// Read is how many bytes of the body to read at most.
	Read int64
}

func (r Request) accepts(status int) bool {
	return slices.Contains(r.Status, status) || len(r.Status) == 0 && status >= 200 && status <= 399
}

// Response is what the server returned.
type Response struct {
	Status int
	Body   []byte
	// TLS is the connection, among those of redirects too, whose certificates expire first.
	TLS *tls.ConnectionState
}

// Exchange is Look with a custom request. It returns what it received, also with an error.
func (p Probe) Exchange(ctx context.Context, r Request) (Response, error) {
	c := call{Request: r, TLS: legacytls.Config(p.Insecure)}
	c.TLS.RootCAs = r.Roots
	err := p.exchange(ctx, &c)
	return c.Response, err
}

// Fetch is Exchange for this module's monitors.
func (p Probe) Fetch(ctx context.Context, r Request, o webpage.Options) (Response, webpage.Page, error) {
	c := call{Request: r, Options: o}
	err := p.exchange(ctx, &c)
	return c.Response, c.page, err
}

// call is one request with its redirects, and what has been received.
type call struct {
	Request
	webpage.Options
	Response Response
	page     webpage.Page
	// elsewhere is the other host that a redirect has led to.
	elsewhere string
}

// describe names the target in a message.
func (c *call) describe(u *url.URL) string {
	at := u.Redacted()
	if c.elsewhere != "" {
		at += " (redirected to " + c.elsewhere + ")"
	}
	if c.Proxy != nil {
		at += " (through proxy " + c.Proxy.Host + ")"
	}
	return at
}

// read also reads a body that is not searched, because one that ends early is a failure.
func (c *call) read(res *http.Response, contains bool) error {
	kind, keep := res.Header.Get("Content-Type"), contains || c.Read > 0
	if !keep && (strings.HasPrefix(kind, "text/event-stream") || strings.HasPrefix(kind, "multipart/x-mixed-replace")) {
		c.page.Unfinished = true
		return nil
	}
	c.page.Type = kind
	body, err := webpage.Decompress(res.Body, res.Header.Values("Content-Encoding"))
	if err != nil && (keep || !errors.Is(err, webpage.ErrEncoding)) {
		return err
	}
	limit := cmp.Or(c.Read, MaxText)
	if keep {
		if c.Response.Body, err = io.ReadAll(io.LimitReader(body, limit)); err != nil {
			return err
		}
		limit = 0
	}
	rest, err := io.Copy(io.Discard, io.LimitReader(body, limit+c.Drain+1))
	c.page.Partial, c.page.Unfinished = rest > 0, rest > limit+c.Drain
	if err == nil && (contains || c.Text) {
		err = c.page.Decode(c.Response.Body)
	}
	return err
}

func soonestToExpire(res *http.Response) (soonest *tls.ConnectionState) {
	var end time.Time
	for ; res != nil; res = res.Request.Response {
		if res.TLS == nil {
			continue
		}
		chain := res.TLS.PeerCertificates
		if len(res.TLS.VerifiedChains) > 0 {
			chain = res.TLS.VerifiedChains[0]
		}
		for _, c := range chain {
			if soonest == nil || c.NotAfter.Before(end) {
				soonest, end = res.TLS, c.NotAfter
			}
		}
	}
	return soonest
}
