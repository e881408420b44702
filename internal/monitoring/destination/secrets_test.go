package destination_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/resource"
)

func TestErrorsHaveNoSecrets(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, token, _ := strings.Cut(r.Header.Get("X-Auth"), " ")
		http.Error(w, r.URL.RawQuery+" "+r.Header.Get("Authorization")+" "+token, http.StatusBadRequest)
	}))
	c := destination.NewClient(&destination.Destination{RemoteWrite: &destination.RemoteWrite{
		URL: server.URL + "/?token=first-secret", User: "u", Password: "second-key", Headers: map[string]resource.Secret{"X-Auth": "Bearer third-secret"},
	}}, nil)
	defer c.Close()
	if err := c.SendSamples(t.Context(), nil); destination.ReplyOf(err).Verdict != peer.Refused || !strings.HasSuffix(err.Error(), "token=******** Basic ******** ********") {
		t.Errorf("got %v", err)
	}
	server.Close()
	if err := c.SendSamples(t.Context(), nil); err == nil || !strings.Contains(err.Error(), "token=********") {
		t.Errorf("got %v", err)
	}
}
