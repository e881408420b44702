package park_test

import (
	"bufio"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/httpapi/park"
)

// hall is a server whose requests wait until they are told to be answered.
type hall struct {
	*httptest.Server
	lot  *park.Lot
	held chan *waiter
	came atomic.Int64 // connections to the server, from the lot too
	busy sync.WaitGroup
}

type waiter struct {
	*park.Held
	path string
	left chan bool // whether the client left silently
}

func newHall(t *testing.T) *hall {
	t.Helper()
	h := &hall{lot: park.New(), held: make(chan *waiter, 1000)}
	h.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h.busy.Add(1) // the server does not wait for requests that were taken
		defer h.busy.Done()
		path := r.URL.Path
		held, ok := h.lot.Take(w)
		if !ok {
			t.Error("not taken")
			return
		}
		x := &waiter{held, path, make(chan bool, 2)}
		if err := held.Watch(func(silent bool) { x.left <- silent }); err != nil {
			t.Error(err)
		}
		h.held <- x
	}))
	h.Config.ConnState = func(_ net.Conn, s http.ConnState) {
		if s == http.StateNew {
			h.came.Add(1)
		}
	}
	h.StartTLS()
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = h.Config.Serve(h.lot) // it ends with the Lot
	}()
	t.Cleanup(func() {
		h.Close()
		if err := h.lot.Close(); err != nil {
			t.Error(err)
		}
		go func() { // clients that left last are not noticed any more
			for w := range h.held {
				w.answer()
			}
		}()
		h.busy.Wait()
		h.lot.Wait()
		close(h.held)
		<-done
	})
	return h
}

// visit connects, or goes on with a connection, and asks for a path.
func (h *hall) visit(t *testing.T, c net.Conn, path string) net.Conn {
	t.Helper()
	if c == nil {
		d := tls.Dialer{Config: h.Client().Transport.(*http.Transport).TLSClientConfig.Clone()}
		var err error
		if c, err = d.DialContext(t.Context(), "tcp", h.Listener.Addr().String()); err != nil {
			t.Error(err)
			return nil
		}
	}
	if _, err := fmt.Fprintf(c, "GET %s HTTP/1.1\r\nHost: x\r\n\r\n", path); err != nil {
		t.Error(err)
	}
	return c
}

// answer answers with the path.
func (w *waiter) answer() {
	w.Answer(func(r http.ResponseWriter) { _, _ = io.WriteString(r, w.path) })
}

// heard reads an answer.
func heard(c net.Conn, path string) error {
	_ = c.SetReadDeadline(time.Now().Add(20 * time.Second))
	res, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if b, err := io.ReadAll(res.Body); err != nil || string(b) != path {
		return fmt.Errorf("%q, %w", b, err)
	}
	return nil
}

// TestWatch: whoever waits for an answer hears that its client has left, on the first request of a connection and later.
func TestWatch(t *testing.T) {
	h := newHall(t)
	c := h.visit(t, nil, "/first")
	first := <-h.held
	first.answer()
	if err := heard(c, "/first"); err != nil {
		t.Fatal(err)
	}
	h.visit(t, c, "/second")
	second := <-h.held
	_ = c.Close() // with the farewell of TLS
	if silent := <-second.left; silent {
		t.Error("it closed its connection, and is said to be silent")
	}
	second.answer() // in vain
	h.lot.Wait()
	if len(first.left) > 0 || len(second.left) > 0 {
		t.Error("told without need")
	}
}

// TestWatch_Next: a client that sends its next request early has not left, and gets both answers.
func TestWatch_Next(t *testing.T) {
	h := newHall(t)
	c := h.visit(t, nil, "/first")
	defer c.Close()
	first := <-h.held
	h.visit(t, c, "/second")
	select {
	case <-first.left:
		t.Fatal("it is there")
	case <-time.After(50 * time.Millisecond):
	}
	first.answer()
	if err := heard(c, "/first"); err != nil {
		t.Fatal(err)
	}
	(<-h.held).answer()
	if err := heard(c, "/second"); err != nil {
		t.Fatal(err)
	}
}

// TestWatch_Haste: whoever does not wait for answers is cut off, and has left.
func TestWatch_Haste(t *testing.T) {
	h := newHall(t)
	c := h.visit(t, nil, "/first HTTP/1.1\r\nHost: x\r\n\r\nGET /second")
	defer c.Close()
	select {
	case <-(<-h.held).left:
	case <-time.After(20 * time.Second):
		t.Error("somebody waits for it still")
	}
}

// TestWatch_Race has clients leave while they are answered, and others come meanwhile, whose connections have the
// numbers of those that are gone: nobody else's connection is ever closed or answered.
func TestWatch_Race(t *testing.T) {
	h := newHall(t)
	var answered, left atomic.Int64
	for range 4 {
		go func() { // ends with the hall
			for w := range h.held {
				time.Sleep(rand.N(2 * time.Millisecond)) // until when some have left
				w.answer()
				select {
				case <-w.left:
					left.Add(1)
				default:
					answered.Add(1)
				}
			}
		}()
	}
	var clients sync.WaitGroup
	for i := range 8 {
		clients.Go(func() {
			for j := range 25 {
				path := fmt.Sprintf("/%d/%d", i, j)
				c := h.visit(t, nil, path)
				if c == nil {
					return
				}
				if (i+j)%2 == 0 { // it stays
					for range 3 {
						if err := heard(c, path); err != nil {
							t.Errorf("%s: %v", path, err)
						}
						h.visit(t, c, path)
					}
				}
				_ = c.Close()
			}
		})
	}
	clients.Wait()
	t.Logf("%d answered, %d left", answered.Load(), left.Load())
}

// TestKeep: the server has an answered connection again with its next request, and not before. The end of the lot ends it.
func TestKeep(t *testing.T) {
	h := newHall(t)
	c := h.visit(t, nil, "/")
	defer c.Close()
	for i := range int64(5) {
		(<-h.held).answer()
		if err := heard(c, "/"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Millisecond)
		if came := h.came.Load(); came != i+1 {
			t.Fatalf("the server had it %d times for %d requests", came, i+1)
		}
		h.visit(t, c, "/")
	}
	(<-h.held).answer()
	if err := heard(c, "/"); err != nil {
		t.Fatal(err)
	}
	time.Sleep(10 * time.Millisecond)
	if err := h.lot.Close(); err != nil {
		t.Fatal(err)
	}
	if err := heard(c, "/"); err == nil || errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("it is open still: %v", err)
	}
}
