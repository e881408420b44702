package checks

import (
	"maps"
	"testing"

	"github.com/futago/futago/probes/snmp"
)

func TestNeighboursAndBundles(t *testing.T) {
	reading := snmp.Reading{
		ifOperStatus:         {"1": {Text: "1"}, "2": {Text: "1"}, "8": {Text: "1"}, "9": {Text: "1"}},
		ifName:               {"1": {Text: "Gi0/1"}, "2": {Text: "Gi0/2"}, "8": {Text: "Po1"}, "9": {Text: "Vlan1"}},
		ifStackStatus:        {"0.8": {Text: "1"}, "8.1": {Text: "1"}, "9.2": {Text: "1"}},
		lldpLocPortID:        {"11": {Text: "Gi0/1"}, "12": {Text: "Gi0/2"}},
		lldpRemSysName:       {"0.11.1": {Text: "sw2"}, "0.12.1": {Text: "db3"}},
		lldpRemPortID:        {"0.11.1": {Text: "Gi0/7"}},
		lldpRemSysCapEnabled: {"0.11.1": {Text: "28 00"}},
	}
	want := map[string]neighbour{"1": {name: "sw2", port: "Gi0/7", isNetworkDevice: true}, "2": {name: "db3"}}
	if got := neighboursOf(reading); !maps.Equal(got, want) {
		t.Errorf("got %+v", got)
	}
	if got := bundlesOf(reading); !maps.Equal(got, map[string]string{"1": "Po1"}) {
		t.Errorf("got %v", got)
	}
}
