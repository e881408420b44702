// Package probetest makes servers for the tests of probes, and judges what a probe says about a fault.
package probetest

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Listen serves connections on loopback until the test ends.
func Listen(tb testing.TB, serve func(net.Conn)) netip.AddrPort {
	tb.Helper()
	ln, err := (&net.ListenConfig{}).Listen(tb.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	Serve(tb, ln, serve)
	return ln.Addr().(*net.TCPAddr).AddrPort()
}

// Serve serves the connections of a listener until the test ends, and closes each when it was served.
func Serve(tb testing.TB, ln net.Listener, serve func(net.Conn)) {
	tb.Cleanup(func() { _ = ln.Close() })
	go func() {
		for {
			c, err := ln.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				defer context.AfterFunc(tb.Context(), func() { _ = c.Close() })() // its client may be cut off
				serve(c)
			}()
		}
	}()
}

// Silent reads and never answers.
func Silent(c net.Conn) { _, _ = io.Copy(io.Discard, c) }

// Garbage answers as no file server does.
func Garbage(c net.Conn) { _, _ = io.WriteString(c, "SSH-2.0-OpenSSH_9.2p1\r\n"); Silent(c) }

// Slow answers one byte every 1.5 s.
func Slow(c net.Conn) {
	gone := make(chan struct{})
	go func() { defer close(gone); Silent(c) }()
	for range 64 {
		if _, err := c.Write([]byte{0}); err != nil {
			break
		}
		select {
		case <-gone:
			return
		case <-time.After(1500 * time.Millisecond): // a 4-byte header must not complete within a 3 s timeout
		}
	}
	_ = c.Close()
	<-gone
}

// Expect wants an error of this code that an operator can act on, with all the
// words in what he reads.
func Expect(tb testing.TB, err error, code futago.Code, words ...string) {
	tb.Helper()
	e, ok := errors.AsType[*futago.Error](err)
	switch {
	case !ok:
		tb.Errorf("got %v, want an error with code %q", err, code)
		return
	case e.Code != code:
		tb.Errorf("code %q, want %q: %v", e.Code, code, err)
	case e.Action == "" && code != futago.CodeInvalid:
		tb.Errorf("%q does not say what to do", err)
	case strings.HasSuffix(err.Error(), "."):
		tb.Errorf("%q ends with a full stop", err)
	}
	for _, w := range words {
		if !strings.Contains(err.Error(), w) {
			tb.Errorf("%q lacks %q", err, w)
		}
	}
}
