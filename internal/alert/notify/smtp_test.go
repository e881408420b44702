package notify

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/textproto"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	neighbour "github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/test/tier"
)

func TestMail_RetriesOnlyWhatIsLeft(t *testing.T) {
	tier.Lab(t)
	issuer := httptest.NewTLSServer(nil)
	defer issuer.Close()
	_, ports, out := smtpd(t, issuer)
	c, m := channel(t, "mail: {servers: "+ports[0]+", from: f@example.com, to: [ann@example.com, full@example.com], cc: [gone@example.com, strict@example.com]}"), message()
	first, _ := errors.AsType[*Failure](new(Sender).Send(t.Context(), c, m))
	if first == nil || first.Partial || first.Verdict == neighbour.Refused || !strings.Contains(first.Error(), "552") || !slices.Equal(first.Done, []string{"<ann@example.com>", "<strict@example.com>"}) {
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

// stallingServer speaks enough SMTP to take a mail, and never answers for slow@example.com.
func stallingServer(conn net.Conn) {
	c := textproto.NewConn(conn)
	defer c.Close()
	for err := c.PrintfLine("220 ready"); err == nil; {
		var line string
		switch line, err = c.ReadLine(); {
		case err != nil || strings.Contains(line, "<slow@"):
		case line == "DATA":
			_ = c.PrintfLine("354 send it")
			_, _ = c.ReadDotBytes()
			err = c.PrintfLine("250 taken")
		default:
			err = c.PrintfLine("250 ok")
		}
	}
}

func TestMail_AStalledRecipientBlocksNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sender := Sender{Dial: func(context.Context, string, string) (net.Conn, error) {
			near, far := net.Pipe()
			go stallingServer(far)
			return near, nil
		}}
		c := channel(t, "mail: {servers: '127.0.0.1:25', from: f@example.com, to: [ann@example.com, slow@example.com, bob@example.com]}")
		f, _ := errors.AsType[*Failure](sender.Send(t.Context(), c, message()))
		if f == nil || f.Partial || f.Verdict == neighbour.Refused || !strings.Contains(f.Error(), "slow@example.com") || !slices.Equal(f.Done, []string{"<ann@example.com>", "<bob@example.com>"}) {
			t.Errorf("got %+v", f)
		}
	})
}
