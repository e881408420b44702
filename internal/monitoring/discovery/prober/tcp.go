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
	"github.com/futago/futago/internal/monitoring/hostkey"
)

// connect ignores a refusal, because firewalls send those for addresses that no host has.
func (h *host) connect(ctx context.Context, port uint16) {
	to := netip.AddrPortFrom(h.Address, port).String()
	c, err := (&net.Dialer{Timeout: 2 * patience}).DialContext(ctx, "tcp", to)
	if err != nil {
		h.noteUnsent("TCP", err)
		return
	}
	defer c.Close()
	h.add(fmt.Sprint("port-", port))
	_ = c.SetDeadline(time.Now().Add(3 * patience)) // the connection is open
	const ssh, web, secureWeb, maxRead = 22, 80, 443, 16 << 10
	switch in := bufio.NewReader(io.LimitReader(c, maxRead)); port {
	case ssh:
		greeting, key, _ := hostkey.Read(c) // a silent server has neither
		h.greeting, h.hostKey = monitoring.OneLine(greeting, maxText), key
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
	case secureWeb:
		if tls.Client(c, legacytls.Config(true)).HandshakeContext(ctx) == nil {
			h.add("tls")
		}
	}
}
