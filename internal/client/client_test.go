package client_test

import (
	"encoding/json"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// A change that a standby cannot forward is there when the same client asks for
// it, although the standby has not heard of it yet.
func TestClient_ReadsItsOwnChanges(t *testing.T) {
	var made atomic.Bool
	leader := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut {
			made.Store(true)
		}
		_ = json.NewEncoder(w).Encode(made.Load())
	}))
	defer leader.Close()
	standby := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			_ = json.NewEncoder(w).Encode(false)
			return
		}
		w.WriteHeader(http.StatusMisdirectedRequest)
		_ = json.NewEncoder(w).Encode(client.Problem{
			Status: http.StatusMisdirectedRequest, Code: futago.CodeNotLeader, LeaderAddress: strings.TrimPrefix(leader.URL, "https://"),
		})
	}))
	defer standby.Close()
	var ca []byte
	for _, s := range []*httptest.Server{leader, standby} {
		ca = append(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})...)
	}
	c, err := client.New(client.Config{Addresses: []string{standby.URL}, CA: ca, Token: "t"})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	look := func() (there bool) {
		if err := c.Get(t.Context(), "/x", nil, &there); err != nil {
			t.Fatal(err)
		}
		return there
	}
	if look() {
		t.Error("it is there before it was made")
	}
	if err := c.Do(t.Context(), http.MethodPut, "/x", "", nil, nil); err != nil {
		t.Fatal(err)
	}
	if !look() {
		t.Error("the client does not see its own change")
	}
	leader.Close()
	if look() {
		t.Error("the standby alone is left, and says otherwise")
	}
}

// Each command has a client of its own. This standby has only the changes that it has forwarded.
func TestNextCommandSeesTheChange(t *testing.T) {
	leader := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer leader.Close()
	var applied atomic.Bool
	standby := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodGet:
			_ = json.NewEncoder(w).Encode(applied.Load())
		case r.Header.Get("Futago-Forward") == "true":
			applied.Store(true)
		default:
			w.WriteHeader(http.StatusMisdirectedRequest)
			_ = json.NewEncoder(w).Encode(client.Problem{
				Status: http.StatusMisdirectedRequest, Code: futago.CodeNotLeader, LeaderAddress: strings.TrimPrefix(leader.URL, "https://"),
			})
		}
	}))
	defer standby.Close()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: standby.Certificate().Raw}) // both have it
	command := func() *client.Client {
		c, err := client.New(client.Config{Addresses: []string{standby.URL, leader.URL}, CA: ca, Token: "t"})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(c.Close)
		return c
	}
	if err := command().Do(t.Context(), http.MethodPut, "/x", "", nil, nil); err != nil {
		t.Fatal(err)
	}
	var exists bool
	if err := command().Get(t.Context(), "/x", nil, &exists); err != nil || !exists {
		t.Errorf("got %t, %v; want the change of the previous command", exists, err)
	}
}
