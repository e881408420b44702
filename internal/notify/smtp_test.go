package notify

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/futago/futago/internal/tier"
)

func TestMail_RetriesOnlyWhatIsLeft(t *testing.T) {
	tier.Lab(t)
	issuer := httptest.NewTLSServer(nil)
	defer issuer.Close()
	_, ports, out := smtpd(t, issuer)
	c, m := channel(t, "mail: {servers: "+ports[0]+", from: f@example.com, to: [ann@example.com, full@example.com], cc: [gone@example.com, strict@example.com]}"), message()
	first, _ := errors.AsType[*Failure](new(Sender).Send(t.Context(), c, m))
	if first == nil || first.Partial || first.Permanent || !strings.Contains(first.Error(), "452") || !slices.Equal(first.Done, []string{"<ann@example.com>", "<strict@example.com>"}) {
		t.Fatalf("with a full mailbox: %+v", first)
	}
	m.Done = first.Done
	if second, _ := errors.AsType[*Failure](new(Sender).Send(t.Context(), c, m)); second == nil || !second.Partial || len(second.Done) != 3 {
		t.Fatalf("with only an unknown recipient left: %+v", second)
	}
	for _, want := range []string{"none|ann@example.com|strict@example.com|<m-1", "none|full@example.com|<m-1"} {
		if !out.Scan() || !strings.HasPrefix(out.Text(), want) {
			t.Errorf("got %s, want %s", out.Text(), want)
		}
	}
}

func TestMail_DropsARefusedToken(t *testing.T) {
	tier.Lab(t)
	var grants atomic.Int32
	issuer := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token":%q,"expires_in":3600}`, map[bool]string{true: "revoked", false: "tok"}[grants.Add(1) == 1])
	}))
	defer issuer.Close()
	ca, ports, _ := smtpd(t, issuer)
	c := channel(t, fmt.Sprintf("{ca: %q, mail: {servers: %s, from: f@example.com, to: ops@example.com, user: u, oauth2: {token_url: %q, client_id: c}}}", ca, ports[1], issuer.URL))
	var sender Sender
	if err := sender.Send(t.Context(), c, message()); !strings.Contains(fmt.Sprint(err), "535") {
		t.Fatalf("with a revoked token: %v", err)
	}
	if err := sender.Send(t.Context(), c, message()); err != nil {
		t.Errorf("the next attempt: %v", err)
	}
}
