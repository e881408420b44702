package prober

import (
	"fmt"
	"io"
	"net"
	"slices"
	"testing"

	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// servicesAt returns the traits of a server, as if it listened on the usual port of each service.
func servicesAt(t *testing.T, to string, ports ...uint16) []string {
	t.Helper()
	var h host
	for _, port := range ports {
		c, err := dial(t.Context(), to)
		if err != nil {
			t.Fatal(err)
		}
		h.identifyService(t.Context(), c, to, port)
		_ = c.Close()
	}
	return h.Traits
}

func TestServiceMustSpeakItsProtocol(t *testing.T) {
	for reply, want := range map[string][]string{
		"220 hello ftp\r\n": nil,
		"SSH-2.0-test\r\n":  {"ssh"},
		"\x03\x00\x00\x13\x0e\xd0\x00\x00\x12\x34\x00\x02\x00\x08\x00\x01\x00\x00\x00": {"rdp"},
		"HTTP/1.1 401 \r\nWWW-Authenticate: Negotiate\r\nContent-Length: 0\r\n\r\n":    {"winrm"},
	} {
		l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		go func() {
			for c, err := l.Accept(); err == nil; c, err = l.Accept() {
				_, _ = io.WriteString(c, reply) // the client checks what arrives
				_, _ = c.Read(make([]byte, 1024))
				_ = c.Close()
			}
		}()
		got := servicesAt(t, l.Addr().String(), 22, 445, 3389, 5432, 5985)
		if !slices.Equal(got, want) {
			t.Errorf("%q: got %v, want %v", reply, got, want)
		}
		_ = l.Close()
	}
}

func TestPostgreSQL(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	p.PostgreSQL("secret")
	got := servicesAt(t, fmt.Sprint("127.0.0.1:", p.Port), 445, 3389, 5432)
	if !slices.Equal(got, []string{"postgresql"}) {
		t.Errorf("got %v", got)
	}
}
