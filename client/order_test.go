package client

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

func TestStartingManagerIsSkipped(t *testing.T) {
	var refused atomic.Int32
	a := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		refused.Add(1)
		http.Error(w, `{"status":503,"code":"unavailable","detail":"this member is starting"}`, http.StatusServiceUnavailable)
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
