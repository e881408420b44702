package setupcmd

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/futago/futago/internal/cluster/enrol"
)

func TestJoinWaitsOnlyForAnUnavailableManager(t *testing.T) {
	for first, wantRequests := range map[int]int32{http.StatusServiceUnavailable: 2, http.StatusUnauthorized: 1} {
		var requests atomic.Int32
		server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if requests.Add(1) == 1 {
				w.WriteHeader(first)
			}
			fmt.Fprint(w, `{"token":"issued"}`)
		}))
		t.Cleanup(server.Close)
		own := &server.TLS.Certificates[0]
		own.Certificate = append(own.Certificate, own.Certificate[0]) // it is its own CA
		manager := signedIn{address: server.Listener.Addr().String(), pin: enrol.Pin(server.Certificate())}

		var reply joinTokenReply
		err := manager.do(t.Context(), http.MethodPost, joinTokensPath, nil, &reply)
		wantToken := wantRequests == 2
		if requests.Load() != wantRequests || (err == nil) != wantToken || (reply.Token == "issued") != wantToken {
			t.Errorf("after %d: %d requests, the token %q, and %v", first, requests.Load(), reply.Token, err)
		}
	}
}
