package report

import (
	"context"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Reports go over one connection, however long the orders are: each new one costs a TLS
// handshake.
func TestClient_OneConnection(t *testing.T) {
	long := futago.GroupOrders{Revision: "1", Groups: []futago.GroupOrder{{Group: futago.Group{Description: strings.Repeat("x", 100_000)}}}}
	var connections atomic.Int32
	srv := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(Answer{Orders: &long}) // the client sees a broken answer
	}))
	srv.Config.ConnState = func(_ net.Conn, s http.ConnState) {
		if s == http.StateNew {
			connections.Add(1)
		}
	}
	srv.Start()
	defer srv.Close()
	member := &http.Client{Transport: &http.Transport{DialTLSContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", srv.Listener.Addr().String())
	}}}
	c := &Client{to: "a", route: memberLink{own: "a", lease: time.Minute, clients: map[futago.MemberID]*http.Client{futago.MemberA: member}}}
	defer c.Close()
	for range 10 {
		if _, _, err := c.Report(t.Context(), futago.GroupReport{Host: futago.MemberA}); err != nil {
			t.Fatal(err)
		}
	}
	if n := connections.Load(); n != 1 {
		t.Errorf("%d connections", n)
	}
}
