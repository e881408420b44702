package uplink

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestTry_StaysWithTheLeaderWhileAStartWaits(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
		fmt.Fprintf(w, `{"status": 503, "code": "unavailable", "detail": "not now", "fact": {"code": %q}}`, r.URL.Path[1:])
	}))
	defer server.Close()
	leader := server.Listener.Addr().String()
	for code, stays := range map[string]bool{"lost-history-run": true, "work-file-open": true, "work-file-away": true, "work-file-unchecked": true, "other": false} {
		u := New(Options{Managers: []string{leader, "standby"}})
		u.http = server.Client()
		err := u.Try(t.Context(), "/"+code, nil, nil, 0)
		if !Passing(err) || (u.Manager() == leader) != stays {
			t.Errorf("%s: got %v, and the next request goes to %s", code, err, u.Manager())
		}
	}
}
