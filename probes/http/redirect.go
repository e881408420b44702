package http

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"slices"
	"strings"
)

// redirectError says why redirects did not end at a page.
type redirectError string

func (e redirectError) Error() string { return string(e) }

func hostname(hostPort string) string { return (&url.URL{Host: hostPort}).Hostname() }

// redirect decides whether to follow. Another host gets none of the request's headers or its
// body, which may hold secrets.
func (c *call) redirect(next *http.Request, before []*http.Request) error {
	first, to := before[0], next.URL
	if slices.Contains(c.Status, next.Response.StatusCode) {
		return http.ErrUseLastResponse
	}
	if c.NoRedirects {
		c.Response.Status = next.Response.StatusCode
		return redirectError(fmt.Sprintf("it redirects with status %d, and no_redirects is set", next.Response.StatusCode))
	}
	if len(before) > maxRedirects {
		c.Response.Status = next.Response.StatusCode
		return redirectError(fmt.Sprintf("the redirects did not end after %d", maxRedirects))
	}
	// A server that is addressed directly redirects to the name in the Host header.
	named := strings.EqualFold(to.Hostname(), hostname(first.Host))
	if c.Follow && named && c.Header.Get("Host") != "" && to.Scheme == first.URL.Scheme && (to.Port() == "" || to.Port() == first.URL.Port() || to.Host == first.Host) {
		to.Host = first.URL.Host
	}
	switch {
	case strings.EqualFold(to.Hostname(), first.URL.Hostname()):
		c.elsewhere = ""
		if c.Header.Get("Host") != "" {
			next.Host = first.Host
		}
	case !c.Follow || !named && next.Body != nil && next.ContentLength != 0:
		return http.ErrUseLastResponse
	case named:
		c.elsewhere = to.Host
	default:
		c.elsewhere, next.Host = to.Host, ""
		next.Header = http.Header{"User-Agent": first.Header["User-Agent"], "Accept": first.Header["Accept"]}
	}
	return nil
}

// unfollowed fails if the response is a redirect in place of the page that was asked for.
func (c *call) unfollowed(res *http.Response, searched bool) error {
	redirects := []int{http.StatusMovedPermanently, http.StatusFound, http.StatusSeeOther, http.StatusTemporaryRedirect, http.StatusPermanentRedirect}
	if !slices.Contains(redirects, res.StatusCode) || slices.Contains(c.Status, res.StatusCode) {
		return nil
	}
	switch to, err := res.Location(); {
	case err != nil:
		return redirectError(fmt.Sprintf("status %d has no valid Location", res.StatusCode))
	case searched || c.Follow:
		return redirectError(fmt.Sprintf("the redirect to another host, %s, was not followed: status %d", to.Host, res.StatusCode))
	}
	return nil
}

// transport makes a connection for each request, and names the server in TLS as the Host header does.
type transport struct {
	dial  func(ctx context.Context, network, address string) (net.Conn, error)
	tls   *tls.Config
	proxy *url.URL
}

func (t transport) RoundTrip(req *http.Request) (*http.Response, error) {
	direct := t.proxy == nil && isPlain(req)
	if direct && req.URL.Scheme == "http" {
		return t.direct(req, nil)
	}
	config := t.tls.Clone()
	if req.Host != "" && req.Host != req.URL.Host {
		config.ServerName = hostname(req.Host)
		if t.proxy != nil && t.proxy.Scheme == "http" && req.URL.Scheme == "http" { // the library would send the proxy to the name
			req = req.Clone(req.Context())
			req.URL.Opaque = "//" + req.URL.Host + "/" + strings.TrimPrefix(req.URL.EscapedPath(), "/")
		}
	}
	if direct {
		return t.direct(req, config)
	}
	once := http.Transport{
		DialContext: t.dial, Proxy: http.ProxyURL(t.proxy), TLSClientConfig: config,
		DisableKeepAlives: true, DisableCompression: true, MaxResponseHeaderBytes: maxHeader,
		OnProxyConnectResponse: func(_ context.Context, _ *url.URL, _ *http.Request, res *http.Response) error {
			if res.StatusCode != http.StatusOK {
				return fmt.Errorf("the proxy returned status %d", res.StatusCode)
			}
			return nil
		},
	}
	return once.RoundTrip(req)
}

// lazyJar is the cookie jar of one check. Most get no cookie, so it is made for the first.
type lazyJar struct{ jar *cookiejar.Jar }

func (j *lazyJar) SetCookies(u *url.URL, cookies []*http.Cookie) {
	if j.jar == nil {
		j.jar, _ = cookiejar.New(nil) // never fails
	}
	j.jar.SetCookies(u, cookies)
}

func (j *lazyJar) Cookies(u *url.URL) []*http.Cookie {
	if j.jar == nil {
		return nil
	}
	return j.jar.Cookies(u)
}
