package destination

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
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

// line is an event as a syslog receiver gets it.
type line struct {
	*futago.Event
	// names is nil without details.
	names *mib.Table
	// repeats says that the line stands for the occurrences after the first.
	repeats bool
	// sent may be nil.
	sent *sentLines
}

// text returns the message, in rsyslog's words if it stands for repeats, and remembers it as sent.
func (l line) text(stamp time.Time, message string) string {
	if l.repeats {
		message = fmt.Sprintf("message repeated %d times: [ %s]", l.Count-1, strings.TrimPrefix(message, " "))
	}
	l.sent.add(l.Event, stamp, message)
	return message
}

// origin returns the structured data with the sender's address (RFC 5424, section 7.2), or "".
func (l line) origin() string {
	if l.names == nil || sourceOf(&l.Trap) == "" {
		return ""
	}
	return `[origin ip="` + valueEscaper.Replace(sourceOf(&l.Trap)) + `"]`
}

// listed returns an event's text as lists show it, or without the names of MIBs if names is nil.
func listed(t *futago.Trap, names *mib.Table) string {
	if names != nil && t.SNMP != nil && t.SNMP.TrapOID != "" {
		return names.Line(t.SNMP)
	}
	return trapview.Line(t)
}

// syslogMessage has the event's ID as MSGID, by which a receiver can remove duplicates.
func syslogMessage(e line) string {
	t, id := &e.Trap, fmt.Sprint(e.ID)
	host := cmp.Or(t.Host, sourceOf(t))
	if len(e.Facilities) > 0 && e.Facilities[0] != futago.ScopeUnregistered {
		host = string(e.Facilities[0])
	}
	if e.repeats {
		id += "-repeats"
	}
	return fmt.Sprintf("<%d>1 %s %s futago-%s - %s %s %s", facilityLocal0*8+int(t.Severity),
		e.At.UTC().Format("2006-01-02T15:04:05.000000Z"), headerField(host, 255), t.Kind, id, cmp.Or(e.origin(), "-"), e.text(e.At, listed(t, e.names)))
}

var valueEscaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, `]`, `\]`)

// originalMessage writes a syslog event with the header fields that it came with.
func originalMessage(e line) string {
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
	if !slices.ContainsFunc(s.StructuredData, func(element futago.SDElement) bool { return element.ID == "origin" }) {
		data.WriteString(e.origin()) // an ID must not occur twice
	}
	return fmt.Sprintf("<%d>1 %s %s %s %s %s %s %s", int(s.Facility)*8+int(t.Severity), at.Format("2006-01-02T15:04:05.999999Z07:00"),
		headerField(cmp.Or(t.Host, sourceOf(t)), 255), headerField(s.App, 48), headerField(s.ProcID, 128), headerField(s.MsgID, 32), cmp.Or(data.String(), "-"), e.text(at, t.Message))
}

// lineEscaper writes line breaks as rsyslog does, so that an event cannot forge a second one.
var lineEscaper = strings.NewReplacer("\n", "#012", "\r", "#015", "\x00", "#000")

// frame returns an event as the receiver reads it (RFC 6587).
func (r *SyslogReceiver) frame(e line) string {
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
func (c *Client) sendSyslog(ctx context.Context, events []futago.Event, repeats bool) (err error) {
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
	receiver, _ := netip.ParseAddrPort(conn.RemoteAddr().String()) // a simulated connection has none
	isEcho := make([]bool, len(events))
	for i := range events { // before any is remembered, because a page has no echo of its own lines
		isEcho[i] = c.sent.isEcho(&events[i], receiver.Addr())
	}
	for i := range events {
		if !isEcho[i] {
			_, _ = w.WriteString(c.d.Syslog.frame(line{&events[i], c.Names, repeats, &c.sent})) // Flush reports errors
		}
	}
	if err = w.Flush(); err != nil {
		return err
	}
	if err = peer.CloseWrite(conn); err == nil {
		_, err = io.Copy(io.Discard, conn)
	}
	return err
}
