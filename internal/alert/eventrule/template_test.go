package eventrule

import (
	"testing"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
)

func TestLabels(t *testing.T) {
	rule, names := parseRules(`{name: a, event: {trap: linkDown}, message: "${ifOperStatus|label} ${ifOperStatus} ${ifIndex|label}"}`)[0], mib.NewTable(nil)
	if err := Check(rule, names); err != nil {
		t.Error(err)
	}
	trap := &futago.Trap{SNMP: &futago.SNMPFields{Varbinds: []futago.Varbind{{OID: "1.3.6.1.2.1.2.2.1.8.7", Value: "2"}, {OID: "1.3.6.1.2.1.2.2.1.1.7", Value: "7"}}}}
	if got := (variables{Trap: trap, names: names, matcher: must(Compile(rule)).event}).expand(rule.Message); got != "down 2 7" {
		t.Errorf("got %q", got)
	}
}
