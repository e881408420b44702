package manager

import (
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"sync"
	"testing"
	"time"
)

// TestHandshakes: clients that say nothing, little or nonsense keep nobody from a turn.
func TestHandshakes(t *testing.T) {
	with := httptest.NewTLSServer(nil)
	defer with.Close()
	ln, err := net.Listen("tcp", "127.0.0.1:0") //nolint:noctx // at once
	if err != nil {
		t.Fatal(err)
	}
	h := newHandshakes(ln, with.TLS)
	s := &http.Server{ReadHeaderTimeout: 10 * time.Second, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "x") })}
	var served sync.WaitGroup
	served.Go(func() { _ = s.Serve(h) })
	defer served.Wait()
	defer s.Close()
	for _, words := range []string{"", "\x16\x03\x01\x02\x00\x01", "nonsense, and long enough to be read", "\x16\x03\x01\x00\x01\x01"} {
		for range 2 * runtime.GOMAXPROCS(0) {
			c, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", ln.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			if _, err := io.WriteString(c, words); err != nil {
				t.Fatal(err)
			}
		}
	}
	var clients sync.WaitGroup
	for range 50 {
		clients.Go(func() {
			d := tls.Dialer{NetDialer: &net.Dialer{Timeout: 5 * time.Second}, Config: &tls.Config{InsecureSkipVerify: true}}
			c, err := d.DialContext(t.Context(), "tcp", ln.Addr().String())
			if err != nil {
				t.Error(err)
				return
			}
			defer c.Close()
			_, err = io.WriteString(c, "GET / HTTP/1.0\r\n\r\n")
			if b, rerr := io.ReadAll(c); err != nil || rerr != nil || len(b) == 0 {
				t.Errorf("answered with %q, %v, %v", b, err, rerr)
			}
		})
	}
	clients.Wait()
	for end := time.Now().Add(10 * time.Second); len(h.turns) > 0; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%d turns are taken still", len(h.turns))
		}
	}
}
