package checks

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/charset"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/probes/network"
	"github.com/futago/futago/probes/tcp"
)

const maxBanner = 4 << 10

func connect(c *monitoring.TCP, n *futago.Node) addressCheck {
	banner, encrypted := c.Banner.Regexp(), c.TLS || c.StartTLS != ""
	var config *tls.Config
	if encrypted {
		config = c.Config(cmp.Or(c.Host, monitoring.Address(n)))
	}
	return func(ctx context.Context, to netip.AddrPort) (monitoring.Result, error) {
		if !encrypted && c.CA != "" {
			return monitoring.Unknown("no certificate was verified: ca needs tls or starttls"), nil
		}
		start := time.Now()
		var issued, expires time.Time
		talk := func(conn net.Conn) error {
			greeting, err := startTLS(conn, c.StartTLS)
			if err != nil {
				return fmt.Errorf("STARTTLS with %s failed: %w", to, network.Cause(err))
			}
			if encrypted {
				secure := tls.Client(conn, config)
				if err := secure.HandshakeContext(ctx); err != nil {
					return fmt.Errorf("the TLS handshake with %s failed: %w", to, err)
				}
				certificate := firstToExpire(new(secure.ConnectionState()))
				conn, issued, expires = secure, certificate.NotBefore, certificate.NotAfter
			}
			var reply io.Reader = conn
			if c.StartTLS != "" && c.Send == "" {
				reply = strings.NewReader(greeting)
				defer func() { _, _ = io.WriteString(conn, dialogues[c.StartTLS].quit) }() // spares the server's log a lost connection
			}
			if _, err := io.WriteString(conn, c.Send); err != nil || banner == nil {
				return err
			}
			return awaitBanner(compiled.NewSearch(ctx), reply, to, banner, charset.OfNode(n.Variables))
		}
		if !encrypted && c.Send == "" && banner == nil {
			talk = nil
		}
		err := tcp.Probe{Address: to}.Converse(ctx, talk)
		item := latency(start)
		if !encrypted {
			return monitoring.Result{item}, err
		}
		port := net.JoinHostPort(cmp.Or(c.Host, monitoring.Address(n)), strconv.Itoa(int(to.Port())))
		if err != nil {
			return tlsFailure(port, err), nil
		}
		return monitoring.Result{item.WithCertificate(port, issued, expires)}, nil
	}
}

func awaitBanner(search *compiled.Search, reply io.Reader, from netip.AddrPort, banner *compiled.Pattern, setting string) error {
	buf, size := make([]byte, maxBanner), 0
	for {
		n, err := io.ReadAtLeast(reply, buf[size:], 1)
		size += n
		switch text, _ := charset.Decode(buf[:size], setting); {
		case size == 0:
			return fmt.Errorf("%s sent no banner: %w", from, network.Cause(err))
		case n > 0 && (search.Match(banner, string(buf[:size])) || text != string(buf[:size]) && search.Match(banner, text)):
			return nil
		case search.Err() != nil:
			return search.Err()
		case err != nil:
			return fmt.Errorf("the banner of %s does not match %q: %.200q", from, compiled.Source(banner), text)
		}
	}
}
