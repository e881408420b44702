package destination

import (
	"net/netip"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestSyslogFrame(t *testing.T) {
	at := time.Date(2026, 12, 26, 9, 0, 0, 0, time.UTC)
	e := futago.Event{ID: 7, At: at.Add(time.Minute), Trap: futago.Trap{
		Kind: futago.KindSyslog, Severity: futago.SeverityInfo, Host: "web1", Message: "Accepted\n<0>1 forged",
		Syslog: &futago.SyslogFields{
			Facility: 10, Timestamp: at, App: "sshd", ProcID: "4711",
			StructuredData: []futago.SDElement{{ID: "a@1", Params: []futago.SDParam{{Name: "k", Value: `"]`}}}},
		},
	}}
	for want, r := range map[string]SyslogReceiver{
		"92 <134>1 2026-12-26T09:01:00.000000Z web1 futago-syslog - 7 - sshd[4711]: Accepted\n<0>1 forged": {},
		`<86>1 2026-12-26T09:00:00Z web1 sshd 4711 - [a@1 k="\"\]"] Accepted#012<0>1 forged` + "\n":        {Framing: "newline", Original: true},
	} {
		if got := r.frame(line{Event: &e}); got != want {
			t.Errorf("got  %q\nwant %q", got, want)
		}
	}
}

func TestOwnCopiesAreRecognised(t *testing.T) {
	at := time.Date(2026, 12, 26, 9, 0, 0, 0, time.UTC)
	web, relay := netip.MustParseAddrPort("192.0.2.1:514"), netip.MustParseAddrPort("192.0.2.9:514")
	arrival := func(from netip.AddrPort, stamp time.Time, message string) *futago.Event {
		return &futago.Event{At: at.Add(time.Second), Trap: futago.Trap{Source: from, Message: message, Syslog: &futago.SyslogFields{App: "sshd", Timestamp: stamp}}}
	}
	for text, receiver := range map[string]SyslogReceiver{" sshd: Accepted": {}, " Accepted": {Original: true}} {
		var sent sentLines
		first := arrival(web, at, "Accepted")
		first.At = at
		receiver.frame(line{Event: first, sent: &sent})
		if !sent.isEcho(arrival(relay, at.Add(9*time.Hour), text), relay.Addr()) {
			t.Errorf("%q is forwarded again", text)
		}
		if sent.isEcho(arrival(web, at, text), relay.Addr()) || sent.isEcho(arrival(relay, at.Add(time.Second), text), relay.Addr()) {
			t.Errorf("another occurrence of %q is taken for a copy", text)
		}
	}
}
