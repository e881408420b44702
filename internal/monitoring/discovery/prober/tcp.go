package prober

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/host/legacytls"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/checks/mysqlgreeting"
	"github.com/futago/futago/internal/monitoring/hostkey"
)

// connect ignores a refusal, because firewalls send those for addresses that no host has.
func (h *host) connect(ctx context.Context, port uint16) {
	to := netip.AddrPortFrom(h.Address, port).String()
	c, err := dial(ctx, to)
	if err != nil {
		h.noteUnsent("TCP", err)
		return
	}
	defer c.Close()
	h.add(fmt.Sprint("port-", port))
	h.identifyService(ctx, c, to, port)
}

func dial(ctx context.Context, to string) (net.Conn, error) {
	c, err := (&net.Dialer{Timeout: 2 * patience}).DialContext(ctx, "tcp", to)
	if err == nil {
		_ = c.SetDeadline(time.Now().Add(3 * patience)) // the connection is open
	}
	return c, err
}

// identifyService adds the trait of a port's usual service, if the server speaks its protocol.
func (h *host) identifyService(ctx context.Context, c net.Conn, to string, port uint16) {
	const ssh, web, secureWeb, winRM, maxRead = 22, 80, 443, 5985, 16 << 10
	switch in := bufio.NewReader(io.LimitReader(c, maxRead)); port {
	case ssh:
		h.readSSH(ctx, c, to)
	case winRM:
		fmt.Fprintf(c, "POST /wsman HTTP/1.1\r\nHost: %s\r\nUser-Agent: futago\r\nContent-Length: 0\r\n\r\n", to)
		r, err := http.ReadResponse(in, &http.Request{Method: http.MethodHead}) // the body is not needed
		if err != nil {
			return
		}
		defer r.Body.Close()
		if r.StatusCode == http.StatusUnauthorized {
			h.add("winrm")
		}
	case web:
		fmt.Fprintf(c, "HEAD / HTTP/1.0\r\nHost: %s\r\nUser-Agent: futago\r\n\r\n", to)
		if r, err := http.ReadResponse(in, &http.Request{Method: http.MethodHead}); err == nil {
			defer r.Body.Close()
			// A monitor would follow a redirect, mostly to a certificate that does not fit the address.
			direct := []int{http.StatusOK, http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound}
			if strings.HasPrefix(r.Header.Get("Server"), "nginx") && slices.Contains(direct, r.StatusCode) {
				h.add("nginx")
			}
			if slices.Contains(direct, r.StatusCode) || r.StatusCode == http.StatusMovedPermanently || r.StatusCode == http.StatusFound {
				h.add("http")
			}
		}
	case monitoring.MySQLPort:
		_, _ = mysqlgreeting.Leave(c) // or else repeated scans would get this host blocked
	case secureWeb:
		if tls.Client(c, legacytls.Config(true)).HandshakeContext(ctx) == nil {
			h.add("tls")
		}
	default:
		opening, known := openings[port]
		if known && opening.succeeds(c) {
			h.add(opening.trait)
		}
	}
}

// readSSH reads all keys, because a node may remember any of them.
func (h *host) readSSH(ctx context.Context, open net.Conn, to string) {
	connect := func(talk func(net.Conn) error) (err error) {
		c := open
		open = nil
		if c == nil {
			c, err = dial(ctx, to)
		}
		if err != nil {
			return err
		}
		defer c.Close()
		return talk(c)
	}
	server, _ := hostkey.Read(connect, "", func(hostkey.Key) bool { return false }) // a silent server shows nothing
	if len(server.Keys) == 0 && !strings.HasPrefix(server.Greeting, "SSH-") {
		return
	}
	h.add("ssh")
	h.greeting = monitoring.OneLine(server.Greeting, maxText)
	for _, key := range server.Keys {
		h.hostKeys = append(h.hostKeys, key.Fingerprint)
	}
}
