package destination

import (
	"context"
	"crypto/tls"
	"io"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Netty closes a connection only after TCP's FIN, and ignores TLS's own notice.
func TestSyslogToAServerThatWaitsForTCP(t *testing.T) {
	certified := httptest.NewTLSServer(nil)
	defer certified.Close()
	l, err := tls.Listen("tcp", "127.0.0.1:0", certified.TLS)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	received := make(chan []byte, 1)
	go func() {
		conn, err := l.Accept()
		if secured, ok := conn.(*tls.Conn); ok && err == nil {
			defer conn.Close()
			data, _ := io.ReadAll(secured)
			received <- data
			_, _ = io.Copy(io.Discard, secured.NetConn())
		}
	}()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	c := NewClient(&Destination{Syslog: &SyslogReceiver{Address: l.Addr().String(), TLS: true}, Insecure: true}, nil)
	if err := c.SendEvents(ctx, []futago.Event{{ID: 1, Trap: futago.Trap{Message: "once"}}}); err != nil {
		t.Fatal(err)
	}
	if got := string(<-received); !strings.HasSuffix(got, "once") {
		t.Errorf("got %q", got)
	}
}
