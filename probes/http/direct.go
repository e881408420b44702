package http

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync"
	"syscall"
	"unicode/utf8"

	"golang.org/x/net/http/httpguts"
)

// An [http.Transport] starts three goroutines and allocates its buffers for each connection. A check
// uses its connection once, so the usual request is written and read in the caller's goroutine.

var (
	readers = sync.Pool{New: func() any { return bufio.NewReader(nil) }}
	writers = sync.Pool{New: func() any { return bufio.NewWriter(nil) }}
)

// isPlain reports whether a request needs nothing else of a transport: no body to send while the
// server answers, no international name, and no error for an invalid header.
func isPlain(req *http.Request) bool {
	for name, values := range req.Header {
		if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(strings.Join(values, "")) {
			return false
		}
	}
	web := req.URL.Scheme == "http" || req.URL.Scheme == "https"
	ascii := req.URL.Hostname() != "" && !strings.ContainsFunc(req.URL.Host, func(r rune) bool { return r >= utf8.RuneSelf })
	return web && ascii && req.ContentLength == 0 && req.Header.Get("Connection") == ""
}

func (t transport) direct(req *http.Request, config *tls.Config) (*http.Response, error) {
	ctx, port := req.Context(), "80"
	if req.URL.Scheme == "https" {
		port = "443"
	}
	trace, address := httptrace.ContextClientTrace(ctx), net.JoinHostPort(req.URL.Hostname(), cmp.Or(req.URL.Port(), port))
	trace.GetConn(address)
	conn, err := t.dial(ctx, "tcp", address) // the end of the check closes it
	if err != nil {
		return nil, err
	}
	var state *tls.ConnectionState
	if req.URL.Scheme == "https" {
		trace.TLSHandshakeStart()
		config = cmp.Or(config, new(tls.Config))
		config.ServerName = cmp.Or(config.ServerName, req.URL.Hostname())
		secured := tls.Client(conn, config)
		if err := secured.HandshakeContext(ctx); err != nil {
			return nil, err
		}
		conn, state = secured, new(secured.ConnectionState())
	}
	trace.GotConn(httptrace.GotConnInfo{Conn: conn})
	if err := writeRequest(conn, req); err != nil && !errors.Is(err, syscall.EPIPE) && !errors.Is(err, syscall.ECONNRESET) {
		return nil, err // otherwise the server may have said why it closed
	}
	res, err := readResponse(conn, req)
	if err != nil {
		return nil, err
	}
	res.TLS = state
	return res, nil
}

func writeRequest(conn net.Conn, req *http.Request) error {
	w, _ := writers.Get().(*bufio.Writer)
	defer writers.Put(w)
	w.Reset(conn)
	once := *req
	once.Close = true
	return cmp.Or(once.Write(w), w.Flush())
}

// readResponse skips informational responses. Their headers count towards the limit.
func readResponse(conn net.Conn, req *http.Request) (*http.Response, error) {
	limited := &io.LimitedReader{R: conn, N: maxHeader}
	r, _ := readers.Get().(*bufio.Reader)
	r.Reset(limited)
	if _, err := r.Peek(1); err != nil {
		return nil, err
	}
	for {
		res, err := http.ReadResponse(r, req)
		switch {
		case err != nil && limited.N <= 0:
			return nil, fmt.Errorf("the response headers exceeded %d bytes", maxHeader)
		case err != nil:
			return nil, err
		case res.StatusCode/100 != 1 || res.StatusCode == http.StatusSwitchingProtocols:
			limited.N = math.MaxInt64
			res.Body = &directBody{Reader: res.Body, conn: conn, buffer: r}
			return res, nil
		}
	}
}

// directBody closes its connection without reading the rest.
type directBody struct {
	io.Reader
	conn   net.Conn
	buffer *bufio.Reader
}

func (b *directBody) Close() error {
	if b.buffer != nil {
		readers.Put(b.buffer)
		b.Reader, b.buffer = http.NoBody, nil
	}
	return b.conn.Close()
}

// boundConn is closed when its check ends. One that is closed before costs no goroutine for that.
type boundConn struct {
	net.Conn
	unbind func() bool
}

func closedWith(ctx context.Context, c net.Conn) *boundConn {
	return &boundConn{c, context.AfterFunc(ctx, func() { _ = c.Close() })}
}

func (c *boundConn) Close() error {
	c.unbind()
	return c.Conn.Close()
}
