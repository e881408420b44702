package notify

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	neighbour "github.com/futago/futago/internal/host/peer"
)

// Syslog sends one RFC 5424 message for each alert.
type Syslog struct {
	Address  string `json:"address" doc:"host:port"`
	Protocol string `json:"protocol,omitempty" enum:"udp,tcp,tls" doc:"Default udp."`
	Facility int    `json:"facility,omitempty" doc:"1 to 23. Default 16 (local0)."`
	Framing  string `json:"framing,omitzero" enum:"octet-counting,newline" doc:"Over tcp and tls. Default octet-counting."`
}

func (s *Syslog) validate() error {
	if _, _, err := hostPort(s.Address); err != nil {
		return fmt.Errorf("address: %w", err)
	}
	if s.Facility < 0 || s.Facility > 23 {
		return errors.New("facility: must be between 1 and 23")
	}
	if s.Framing != "" && s.Framing != "octet-counting" && s.Framing != "newline" {
		return fmt.Errorf("framing: %q is not octet-counting or newline", s.Framing)
	}
	return nil
}

var syslogSeverity = map[alert.Priority]int{alert.Critical: 2, alert.Unknown: 3, alert.Warning: 4, alert.Removed: 5, alert.OK: 6}

func (s *Syslog) send(ctx context.Context, _ *Sender, l *letter) error {
	protocol := cmp.Or(s.Protocol, "udp")
	conn, err := l.dial(ctx, protocol, s.Address)
	if err != nil {
		return err
	}
	defer conn.Close()
	host, _ := os.Hostname()
	for _, n := range l.Alerts {
		line := fmt.Sprintf("<%d>1 %s %s futago - %s - %s", cmp.Or(s.Facility, 16)*8+syslogSeverity[n.Priority],
			l.At.Format("2006-01-02T15:04:05.000Z07:00"), cmp.Or(host, "-"), l.ID[:min(len(l.ID), 32)],
			strings.TrimSpace(oneLine(fmt.Sprintf("%s: %s: %s %s", n.Priority, n.Title(), n.Message, n.Link))))
		if protocol != "udp" && s.Framing == "newline" { // RFC 6587
			line += "\n"
		} else if protocol != "udp" {
			line = fmt.Sprint(len(line), " ", line)
		}
		if _, err := conn.Write([]byte(line)); err != nil {
			return err
		}
	}
	return refusal(conn)
}

// refusalWait is how long a receiver gets to show that it does not take the messages.
const refusalWait = 300 * time.Millisecond

// refusal returns the only evidence that syslog gives: a closed UDP port, or a TCP server that
// resets the connection because it has not read everything.
func refusal(conn net.Conn) (err error) {
	if err = cmp.Or(neighbour.CloseWrite(conn), conn.SetReadDeadline(time.Now().Add(refusalWait))); err == nil {
		_, err = io.Copy(io.Discard, conn)
	}
	if errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, io.ErrUnexpectedEOF) { // a TLS server may close without its alert
		return nil
	}
	return err
}

func hostPort(address string) (host string, port int, err error) {
	host, text, _ := net.SplitHostPort(address)
	port, _ = strconv.Atoi(text)
	if host == "" || port < 1 || port > 65535 {
		return "", 0, fmt.Errorf("%q is not a valid host:port", address)
	}
	return host, port, nil
}

// dial connects by udp, tcp or tls. The connection is closed when ctx is done.
func (l *letter) dial(ctx context.Context, protocol, address string) (conn net.Conn, err error) {
	switch {
	case l.sender.Dial != nil:
		conn, err = l.sender.Dial(ctx, protocol, address)
	case protocol == "tls":
		conn, err = (&tls.Dialer{Config: l.channel.tlsConfig("")}).DialContext(ctx, "tcp", address)
	default:
		conn, err = new(net.Dialer).DialContext(ctx, protocol, address)
	}
	if err == nil {
		context.AfterFunc(ctx, func() { _ = conn.Close() })
	}
	return conn, err
}
