package client

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
)

func TestStartingManagerIsSkipped(t *testing.T) {
	var refused atomic.Int32
	a := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		refused.Add(1)
		refuseAsStarting(w)
	}))
	defer a.Close()
	b := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "{}") }))
	defer b.Close()
	for _, method := range []string{http.MethodGet, http.MethodPost} {
		c, err := New(Config{Addresses: []string{"a"}})
		if err != nil {
			t.Fatal(err)
		}
		c.base = []string{a.URL}
		if err := c.Do(t.Context(), method, "/", "", nil, nil); err == nil || !strings.HasPrefix(err.Error(), "this member is starting") {
			t.Errorf("%s with one manager: %v", method, err)
		}
		c.base = append(c.base, b.URL)
		refused.Store(0)
		for range 2 {
			if err := c.Do(t.Context(), method, "/", "", nil, nil); err != nil || refused.Load() != 1 {
				t.Errorf("%s: %v after %d refusals", method, err, refused.Load())
			}
		}
		c.Close()
	}
}

func TestSlowManagerIsTriedLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var dials []string
		began := time.Now()
		c, err := New(Config{Addresses: []string{"off:1", "refuses:1"}, Dial: hurried(func(ctx context.Context, _, address string) (net.Conn, error) {
			dials = append(dials, fmt.Sprint(address, " ", time.Since(began)))
			if address == "off:1" {
				select {
				case <-ctx.Done():
				case <-time.After(10 * time.Second):
				}
			}
			return nil, io.ErrClosedPipe
		})})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		err = c.Do(t.Context(), http.MethodPost, "/", "", nil, nil)
		if got := fmt.Sprint(dials, time.Since(began)); futago.CodeOf(err) != futago.CodeUnavailable || got != "[off:1 0s refuses:1 1.5s off:1 1.5s] 11.5s" {
			t.Errorf("%s: %v", got, err)
		}
	})
}

// A starting manager must not hide that the other one may have taken a change.
func TestStartingManagerHidesNothing(t *testing.T) {
	a := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer a.Close()
	b := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		refuseAsStarting(w)
	}))
	defer b.Close()
	c, err := New(Config{Addresses: []string{"a"}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	c.base = []string{a.URL, b.URL}
	if err := c.Do(t.Context(), http.MethodPost, "/", "", nil, nil); futago.CodeOf(err) != futago.CodeUnknown || !strings.Contains(err.Error(), a.URL) {
		t.Error(err)
	}
}

func refuseAsStarting(w http.ResponseWriter) {
	e := clusterfact.Starting.Error(futago.CodeUnavailable)
	w.WriteHeader(http.StatusServiceUnavailable)
	_ = json.NewEncoder(w).Encode(Problem{Status: http.StatusServiceUnavailable, Code: e.Code, Detail: e.Message, Fact: e.Fact})
}
