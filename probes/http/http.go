// Package http looks whether a web server answers a request as it should.
package http

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/webpage"
	"github.com/futago/futago/probes/network"
)

// Stage is a step on the way to an answer.
type Stage string

// The stages, in their order.
const (
	StageName    Stage = "name"    // the host's name has an address
	StageConnect Stage = "connect" // the server takes connections
	StageTLS     Stage = "tls"     // it shows a certificate for that name
	StageAnswer  Stage = "answer"  // it answers a request
	StageStatus  Stage = "status"  // with a status from 200 to 399
	StageText    Stage = "text"    // and the text is there
)

// Failure is where a look has ended.
type Failure struct {
	Stage  Stage
	Status int // of the answer, from StageStatus on
	Err    error
}

// Error says what the server answered, or what came between.
func (f *Failure) Error() string {
	if f.Err != nil {
		return network.Cause(f.Err).Error()
	}
	return fmt.Sprintf("status %d", f.Status)
}

// Unwrap returns the error.
func (f *Failure) Unwrap() error { return f.Err }

// Bounds of what a server can make a look do.
const (
	// MaxText is how much of an answer is searched, in bytes.
	MaxText      = 64 << 10
	maxHeader    = 64 << 10
	maxRedirects = 20
)

// Probe makes a GET request over a connection of its own, by HTTP/1.1, without a proxy.
type Probe struct {
	// URL begins with http:// or https://.
	URL string
	// Contains must be in the first [MaxText] bytes of the answer.
	Contains string
	// Insecure takes any certificate.
	Insecure bool
}

// Look makes the request. It follows redirects to the same host name, whatever the port; one
// that leads elsewhere is healthy unless a text is expected. What is wrong, the wrapped [Failure] tells
// programs.
func (p Probe) Look(ctx context.Context) error {
	_, err := p.Exchange(ctx, Request{})
	return err
}

func (p Probe) exchange(ctx context.Context, r *call) error {
	u, err := url.Parse(p.URL)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
		return futago.Errorf(futago.CodeInvalid, "%q is not a valid HTTP URL", p.URL)
	}
	start := time.Now()
	f := p.look(ctx, u, r)
	if f == nil {
		return nil
	}
	if f.Err != nil && ctx.Err() != nil { // whatever broke off then
		f.Err = ctx.Err()
	}
	return p.explain(r.describe(u), f, r.page.Partial, time.Since(start))
}

func (p Probe) look(ctx context.Context, u *url.URL, r *call) *Failure {
	var stage atomic.Value // the trace's calls come from other goroutines
	stage.Store(StageName)
	fail := func(err error) *Failure { return &Failure{Stage: stage.Load().(Stage), Err: err} }
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GetConn:           func(string) { stage.Store(StageName) },
		ConnectStart:      func(string, string) { stage.Store(StageConnect) },
		TLSHandshakeStart: func() { stage.Store(StageTLS) },
		GotConn:           func(httptrace.GotConnInfo) { stage.Store(StageAnswer) },
	})
	// What is under way when the look ends ends with it. The library would let a handshake go
	// on for as long as the server likes.
	ctx, end := context.WithCancel(ctx)
	defer end()
	dial := func(_ context.Context, kind, to string) (net.Conn, error) {
		c, err := (&net.Dialer{KeepAlive: -1}).DialContext(ctx, kind, to)
		if err != nil {
			return nil, err
		}
		return closedWith(ctx, c), nil
	}
	req, err := http.NewRequestWithContext(ctx, r.Method, u.String(), strings.NewReader(r.Body))
	if err != nil {
		return fail(err)
	}
	req.Header.Set("User-Agent", "futago-monitor")
	req.Header.Set("Accept", "*/*")
	maps.Copy(req.Header, r.Header)
	req.Host = cmp.Or(r.Header.Get("Host"), req.Host)
	client := http.Client{Jar: r.Jar, Transport: transport{dial, r.TLS, r.Proxy}, CheckRedirect: r.redirect}
	if r.Jar == nil {
		client.Jar = new(lazyJar) // some redirects end only with a cookie
	}
	res, err := client.Do(req)
	if err != nil {
		if e, ok := errors.AsType[*url.Error](err); ok {
			err = e.Err // the rest names the address a second time
		}
		return fail(err)
	}
	defer res.Body.Close()
	if r.Response.Status, r.Response.TLS = res.StatusCode, soonestToExpire(res); !r.accepts(res.StatusCode) {
		return &Failure{Stage: StageStatus, Status: res.StatusCode}
	}
	if err := r.unfollowed(res, p.Contains != "" || r.Read > 0); err != nil {
		return fail(err)
	}
	if err := r.read(res, p.Contains != ""); err != nil {
		return fail(err)
	}
	if !strings.Contains(r.page.Text, p.Contains) && !bytes.Contains(r.Response.Body, []byte(p.Contains)) {
		return &Failure{Stage: StageText, Status: res.StatusCode}
	}
	return nil
}

// explain says what a failure means for the operator, after the look has taken so long.
func (p Probe) explain(at string, f *Failure, partial bool, took time.Duration) error {
	wrap := func(code futago.Code, action, format string, args ...any) error {
		return futago.Errorf(code, format, args...).Wrap(f).WithAction("%s", action)
	}
	timeout, ok := errors.AsType[net.Error](f.Err)
	silent := ok && timeout.Timeout()
	took = network.Waited(took)
	_, redirected := errors.AsType[redirectError](f.Err)
	switch {
	case redirected:
		return wrap(futago.CodeUnavailable, "check the server's redirects, or list the status as healthy", "%s did not lead to a page", at)
	case errors.Is(f.Err, webpage.ErrEncoding):
		return wrap(futago.CodeInvalid, "have the server send gzip or no compression", "the response of %s cannot be searched", at)
	case errors.Is(f.Err, io.ErrUnexpectedEOF) && f.Stage == StageAnswer:
		return wrap(futago.CodeUnavailable, "see the web server's log", "%s sent an invalid response, which ended early", at)
	case partial && f.Stage == StageText:
		at += ", as far as it was searched,"
	}
	switch f.Stage {
	case StageName:
		return wrap(futago.CodeUnavailable, "check the name, and this host's name servers", "the host name of %s does not resolve", at)
	case StageConnect:
		switch {
		case errors.Is(f.Err, unix.ECONNREFUSED):
			return network.Refusedf(f, "start the web server, or check its address and port", "%s refuses connections", at)
		case silent:
			return wrap(futago.CodeUnavailable, "check that the host is up, and check the network and firewalls", "%s did not answer within %s", at, took)
		}
		return wrap(futago.CodeUnavailable, "check this host's links, routes and firewall", "%s cannot be reached", at)
	case StageTLS:
		if silent {
			return wrap(futago.CodeUnavailable, "the web server hangs: check its processes, and restart it", "%s accepts connections but did not complete the TLS handshake within %s", at, took)
		}
		action := "check its certificate and expiry date; for a private CA, set ca; “Skip certificate check” (insecure) disables verification"
		if p.Insecure {
			action = "check that it offers TLS 1.0 or later with RSA or ECDHE, and whether it needs a client certificate"
		}
		_, withoutTLS := errors.AsType[tls.RecordHeaderError](f.Err)
		if withoutTLS || errors.Is(f.Err, http.ErrSchemeMismatch) {
			action = "that port does not use TLS, so try http:// in the URL"
		}
		return wrap(futago.CodeUnavailable, action, "the TLS handshake with %s failed", at)
	case StageAnswer:
		if silent {
			return wrap(futago.CodeUnavailable, "the web server hangs: check its processes, and restart it", "%s accepts connections but did not answer within %s", at, took)
		}
		return wrap(futago.CodeUnavailable, "see the web server's log, and which program listens there", "%s sent an invalid response", at)
	case StageStatus:
		return wrap(futago.CodeUnavailable, "see the web server's log", "%s returned an error", at)
	default:
		return wrap(futago.CodeUnavailable, "check the page's current content", "the response of %s does not contain %q", at, p.Contains)
	}
}
