package text

import (
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestMatch_Addresses(t *testing.T) {
	finds := func(query string, t futago.Trap) bool { return NewMatcher(Parse(query), nil).Match(&t) }
	macs := []string{"mac:00:1A:2B:3C:4D:5E", "00-1a-2b-3c-4d-5e", "host 001a.2b3c.4d5e.", "001a-2b3c-4d5e", "0x001a2b3c4d5e"}
	for query, messages := range map[string][]string{
		"192.0.2.1":         {"192.0.2.1.514 > x", "ip192.0.2.1", "192.0.2.1port", "outside:192.0.2.1/80", "[192.0.2.1]:22", "peer.192.0.2.1."},
		"2001:db8::1":       {"2001:0db8:0000:0000:0000:0000:0000:0001", "2001:db8::1.514", "[2001:DB8::1]:22"},
		"00:1a:2b:3c:4d:5e": macs,
		"001a.2b3c.4d5e":    macs,
	} {
		for _, m := range messages {
			if !finds(query, futago.Trap{Message: m}) {
				t.Errorf("%s does not find %q", query, m)
			}
		}
	}
	if finds("192.0.2.1", futago.Trap{Message: "192.0.2.10.514 ip192.0.2.11"}) {
		t.Error("another address matches")
	}
	if !finds("ifOperStatus", futago.Trap{SNMP: &futago.SNMPFields{Varbinds: []futago.Varbind{{OID: "1.3.6.1.2.1.2.2.1.8.3"}}}}) {
		t.Error("a standard binding is not found by name")
	}
}
