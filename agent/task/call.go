package task

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/version"
)

// callTimeout is for requests that name no time.
const callTimeout = 30 * time.Second

// ErrOutcomeUnknown marks a request that the server may have carried out, and that is not safe to repeat.
var ErrOutcomeUnknown = errors.New("the request was sent, and may have taken effect")

// call makes a request: its value is the status of the answer, or of a redirect to a sign-in page.
// Redirects are followed, and proxies are those of the environment.
func call(ctx context.Context, o *futago.JobHTTP, e Env) (int, error) {
	within := cmp.Or(o.Timeout.D(), callTimeout)
	ctx, cancel := context.WithTimeoutCause(ctx, within, errLate)
	defer cancel()
	var sent atomic.Bool
	traced := httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteRequest: func(i httptrace.WroteRequestInfo) {
		sent.Store(sent.Load() || i.Err == nil)
	}})
	req, err := http.NewRequestWithContext(traced, cmp.Or(o.Method, http.MethodGet), o.URL, strings.NewReader(o.Body))
	if err != nil {
		return Failed, futago.Errorf(futago.CodeInvalid, "the request cannot be created").WithAction("correct the job").Wrap(withoutURL(err))
	}
	req.Header.Set("User-Agent", "futago/"+version.Number)
	for k, v := range o.Headers {
		if http.CanonicalHeaderKey(k) == "Host" {
			req.Host = v
		}
		req.Header.Set(k, v)
	}
	c := http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true, ForceAttemptHTTP2: true}, CheckRedirect: keepsMethod}
	isRejected := false
	res, err := c.Do(req)
	if err == nil {
		defer res.Body.Close()
		// The rest of the URL may be a secret, and many may read this.
		fmt.Fprintf(e.Stderr, "%s %s://%s: %s\n", res.Request.Method, res.Request.URL.Scheme, res.Request.URL.Host, res.Status)
		var start bytes.Buffer
		_, err = io.Copy(e.Stdout, io.MultiReader(io.TeeReader(io.LimitReader(res.Body, maxPageStart), &start), res.Body))
		if isSignInPage(req, res, start.Bytes()) {
			redirect := res.Request.Response
			fmt.Fprintf(e.Stderr, "That is a sign-in page, to which the request was redirected with %s. Check the job's credentials.\n", redirect.Status)
			return redirect.StatusCode, nil
		}
		if err == nil {
			return res.StatusCode, nil
		}
		isRejected = res.StatusCode >= http.StatusBadRequest
		err = fmt.Errorf("the response, %s, was interrupted: %w", res.Status, err)
	}
	switch cause := context.Cause(ctx); {
	case errors.Is(cause, errLate):
		err = futago.Errorf(futago.CodeUnavailable, "no complete response within %s", within).WithAction("check that service, or raise the job's http.timeout")
	case cause != nil:
		err = cause
	default:
		err = unanswered(err)
	}
	switch {
	case !sent.Load():
	case isRejected, isIdempotent(req):
		err = fmt.Errorf("the request was sent, and may have taken effect: %w", err)
	default:
		err = fmt.Errorf("%w: %w", ErrOutcomeUnknown, err)
	}
	return Failed, err
}

// isIdempotent reports whether sending a request twice has the effect of sending it once (RFC 9110, section 9.2.2).
func isIdempotent(req *http.Request) bool {
	switch req.Method {
	case http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodTrace, http.MethodPut, http.MethodDelete:
		return true
	}
	return req.Header.Get("Idempotency-Key") != ""
}

// maxRedirects is the limit of net/http.
const maxRedirects = 10

// keepsMethod stops at a redirect that would turn the request into a GET, as to a login page: the
// answer to that says nothing of the request. Only 303 means that the request was carried out.
func keepsMethod(next *http.Request, via []*http.Request) error {
	switch {
	case next.Method != via[len(via)-1].Method && next.Response.StatusCode != http.StatusSeeOther:
		return http.ErrUseLastResponse
	case len(via) >= maxRedirects:
		return fmt.Errorf("stopped after %d redirects", maxRedirects)
	}
	return nil
}

// withoutURL is what went wrong. The URL is in the job, and may contain a secret.
func withoutURL(err error) error {
	if u, ok := errors.AsType[*url.Error](err); ok {
		return u.Err
	}
	return err
}

// unanswered says what to do about a request that got no answer.
func unanswered(err error) error {
	err = withoutURL(err)
	no := func(what, action string) error {
		return futago.Errorf(futago.CodeUnavailable, "%s", what).WithAction("%s", action).Wrap(err)
	}
	dns, unnamed := errors.AsType[*net.DNSError](err)
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	_, plain := errors.AsType[tls.RecordHeaderError](err)
	switch {
	case unnamed:
		return no("the name "+dns.Name+" does not resolve", "check whether this host can resolve it")
	case refused(err):
		return no("connection refused", "check whether the service runs, and on that port")
	case untrusted:
		return no("its certificate is not trusted", "renew it, or add its issuer to this host's trusted CAs")
	case plain, errors.Is(err, http.ErrSchemeMismatch):
		return no("it does not speak TLS", "write http:// instead of https://")
	}
	return no("the request failed", "try it on this host, with curl -v")
}
