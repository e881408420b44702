package origin

import (
	"net/netip"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

func TestAccepts(t *testing.T) {
	from := netip.MustParseAddrPort
	stranger := from("203.0.113.5:514")
	gate := Gate{
		Nodes:    node.New([]futago.Node{{ID: "db2", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.2")}}}, nil),
		Settings: &futago.IntakeSettings{AcceptedSenders: []netip.Prefix{netip.MustParsePrefix("198.51.100.0/24")}},
	}
	posted := futago.Trap{Kind: futago.KindCustomTrap, Source: stranger, Custom: &futago.CustomFields{FacilityID: "db2"}}
	for name, c := range map[string]struct {
		trap futago.Trap
		want bool
	}{
		"a node":                   {futago.Trap{Kind: futago.KindSyslog, Source: from("[::ffff:192.0.2.2]:514")}, true},
		"a relay":                  {futago.Trap{Kind: futago.KindSyslog, Source: from("198.51.100.7:514"), Host: "db2"}, true},
		"an agent's log line":      {futago.Trap{Kind: futago.KindCustomTrap, Host: "db2"}, true},
		"a signed trap":            {futago.Trap{Kind: futago.KindSNMPTrap, Source: stranger, SNMP: &futago.SNMPFields{SecurityLevel: "authPriv"}}, true},
		"a node's name":            {futago.Trap{Kind: futago.KindSyslog, Source: stranger, Host: "db2"}, false},
		"a node's address as text": {futago.Trap{Kind: futago.KindSyslog, Source: stranger, Host: "192.0.2.2"}, false},
		"a community":              {futago.Trap{Kind: futago.KindSNMPTrap, Source: stranger, SNMP: &futago.SNMPFields{Community: "public"}}, false},
		"a wrong signature":        {futago.Trap{Kind: futago.KindSNMPTrap, Source: stranger, Refused: true, SNMP: &futago.SNMPFields{SecurityLevel: "authPriv"}}, false},
		"a post without a token":   {posted, false},
	} {
		if got := gate.Accepts(&c.trap); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
	gate.Settings.CustomTrapTokens = []string{"a hash"}
	if !gate.Accepts(&posted) {
		t.Error("a post that has needed a token is not accepted")
	}
}
