package dropped_test

import (
	"testing"

	"github.com/futago/futago/internal/event/dropped"
	"github.com/futago/futago/internal/futago"
)

func TestEachTrapCountsOnce(t *testing.T) {
	for _, c := range []struct {
		name              string
		syslog, snmp, all uint64
		want              dropped.Count
	}{
		{"refused", 800, 44, 844, dropped.Count{Spool: 844}},
		{"both causes", 800, 50, 850, dropped.Count{Spool: 844, Buffers: 6}},
		{"the spool was read later", 790, 44, 844, dropped.Count{Spool: 844}},
	} {
		got := dropped.By(&futago.LocalStatus{
			Spool:     futago.SpoolStatus{Overflowed: 844},
			Receivers: []futago.ReceiverStatus{{Dropped: c.syslog}, {Dropped: c.snmp}},
		})
		if got != c.want || got.Total() != c.all {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}
