package http

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"slices"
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
	TLS    *tls.ConnectionState
}

// Exchange is Look with a custom request. It returns what it received, also with an error.
func (p Probe) Exchange(ctx context.Context, r Request) (Response, error) {
	var out Response
	err := p.exchange(ctx, r, &out)
	return out, err
}
