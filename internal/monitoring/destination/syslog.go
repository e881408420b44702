package destination

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/trap/trapview"
)

const facilityLocal0 = 16

// headerField returns printable ASCII without spaces, as RFC 5424 requires, or "-".
func headerField(text string, limit int) string {
	text = strings.Map(func(r rune) rune {
		if r <= ' ' || r > '~' {
			return '_'
		}
		return r
	}, text)
	return cmp.Or(text[:min(len(text), limit)], "-")
}

// syslogMessage has the event's ID as MSGID, by which a receiver can remove duplicates.
func syslogMessage(e *futago.Event) string {
	t := &e.Trap
	host := cmp.Or(t.Host, sourceOf(t))
	if len(e.Facilities) > 0 {
		host = string(e.Facilities[0])
	}
	return fmt.Sprintf("<%d>1 %s %s futago-%s - %d - %s", facilityLocal0*8+int(t.Severity),
		e.At.UTC().Format("2006-01-02T15:04:05.000000Z"), headerField(host, 255), t.Kind, e.ID, trapview.Line(t))
}

var valueEscaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, `]`, `\]`)

// originalMessage writes a syslog event with the header fields that it came with.
func originalMessage(e *futago.Event) string {
	t, s := &e.Trap, e.Trap.Syslog
	at := s.Timestamp
	if at.IsZero() {
		at = e.At.UTC()
	}
	var data strings.Builder
	for _, element := range s.StructuredData {
		data.WriteString("[" + element.ID)
		for _, p := range element.Params {
			data.WriteString(" " + p.Name + `="` + valueEscaper.Replace(p.Value) + `"`)
		}
		data.WriteString("]")
	}
	return fmt.Sprintf("<%d>1 %s %s %s %s %s %s %s", int(s.Facility)*8+int(t.Severity), at.Format("2006-01-02T15:04:05.999999Z07:00"),
		headerField(cmp.Or(t.Host, sourceOf(t)), 255), headerField(s.App, 48), headerField(s.ProcID, 128), headerField(s.MsgID, 32), cmp.Or(data.String(), "-"), t.Message)
}

// lineEscaper writes line breaks as rsyslog does, so that an event cannot forge a second one.
var lineEscaper = strings.NewReplacer("\n", "#012", "\r", "#015", "\x00", "#000")

// frame returns an event as the receiver reads it (RFC 6587).
func (r *SyslogReceiver) frame(e *futago.Event) string {
	write := syslogMessage
	if r.Original && e.Trap.Syslog != nil {
		write = originalMessage
	}
	message := write(e)
	if r.Framing == "newline" {
		return lineEscaper.Replace(message) + "\n"
	}
	return fmt.Sprint(len(message), " ", message)
}

// sendSyslog uses one connection for each call. Syslog has no acknowledgement, but a server
// closes in order only after it has read everything; otherwise TCP resets the connection.
func (c *Client) sendSyslog(ctx context.Context, events []futago.Event) (err error) {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	var conn net.Conn
	switch {
	case c.dial != nil:
		conn, err = c.dial(ctx, "tcp", c.d.Syslog.Address)
	case c.d.Syslog.TLS:
		conn, err = (&tls.Dialer{Config: c.d.Config("")}).DialContext(ctx, "tcp", c.d.Syslog.Address)
	default:
		conn, err = new(net.Dialer).DialContext(ctx, "tcp", c.d.Syslog.Address)
	}
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
	w := bufio.NewWriter(conn)
	for i := range events {
		_, _ = w.WriteString(c.d.Syslog.frame(&events[i])) // Flush reports errors
	}
	if err = w.Flush(); err != nil {
		return err
	}
	if half, ok := conn.(interface{ CloseWrite() error }); ok {
		err = half.CloseWrite()
	}
	if err == nil {
		_, err = io.Copy(io.Discard, conn)
	}
	return err
}
