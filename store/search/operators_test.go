package search

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

// Each event has a segment of its own, so that the index must find it by its own words.
func TestIndex_OperatorsNamesAndLateEvents(t *testing.T) {
	start := time.Unix(0, base)
	traps := []futago.Trap{
		{Message: "deny guest"},
		{Message: "deny admin --force"},
		{Message: "allow OR not", Syslog: &futago.SyslogFields{Timestamp: start}},
		{Message: "failed#012java.lang.NullPointerException on GigabitEthernet1/0/6"},
		{SNMP: &futago.SNMPFields{TrapOID: "1.3.6.1.4.1.318.0.5"}},
		{SNMP: &futago.SNMPFields{TrapOID: "1.3.6.1.4.1.318.0.9", Varbinds: []futago.Varbind{{OID: "1.3.6.1.4.1.318.2.0", Value: "1"}}}},
	}
	s := openStore(t, t.TempDir())
	tx, err := s.Begin(t.Context())
	for i := 0; i < len(traps) && err == nil; i++ {
		trap := &traps[i]
		trap.Kind, trap.Source = futago.KindSyslog, netip.MustParseAddrPort("192.0.2.1:1")
		if trap.SNMP != nil {
			trap.Kind = futago.KindSNMPTrap
		}
		at := start.Add(time.Duration(i) * time.Minute).UnixNano()
		err = tx.InsertEvents([]store.EventRow{{
			ID: uint64(i)<<segShift + 1, At: at, Kind: trap.Kind, Source: trap.Source.Addr(), Reason: futago.ReasonFirst, Trap: command.AppendTrap(nil, trap),
		}})
	}
	if err == nil {
		err = tx.Commit(store.Applied{Index: 1, NextEvent: uint64(len(traps)-1)<<segShift + 2})
	}
	if err != nil {
		t.Fatal(err)
	}
	x := openIndex(t, s)
	names := mib.NewTable([]mib.Module{{Objects: []mib.Object{
		{Name: "upsOnBattery", OID: "1.3.6.1.4.1.318.0.5", Trap: true}, {Name: "upsState", OID: "1.3.6.1.4.1.318.2", Labels: mib.Labels{"1": "bypassed"}},
	}}})
	x.o.Names = func(context.Context) (*mib.Table, error) { return names, nil }
	index(t, x, uint64(len(traps)-1)<<segShift+1)
	want := func(q futago.EventQuery, events ...uint64) {
		t.Helper()
		q.Ascending = true
		got, _ := all(t, x, q)
		for i := range got {
			got[i] >>= segShift
		}
		if !slices.Equal(got, events) {
			t.Errorf("%q: got events %v, want %v", q.Text, got, events)
		}
	}
	for text, events := range map[string][]uint64{
		"deny -guest": {1}, "deny NOT guest": {1}, `-"deny guest" -*ups -allow`: {1, 3}, "deny AND guest": {0}, "--force": {1},
		"guest OR allow": {0, 2}, "deny guest OR admin": {0, 1}, "deny guest OR -admin": {0},
		`"OR"`: {2}, "OR": {2}, `"-guest"`: {0}, `"gues*"`: nil, `"deny gu"*`: {0},
		"Exception": nil, "*Exception": {3}, "*pointer": {3}, "*1/0/6": {3}, "*1/0/7": nil, "java.lang.NullPointerException": {3},
		"upsOnBattery": {4}, "upsOn*": {4}, "*battery": {4}, "bypassed": {5}, "upsState OR guest": {0, 5},
	} {
		want(futago.EventQuery{Text: text}, events...)
	}
	want(futago.EventQuery{From: start, To: start.Add(time.Minute), Late: true}, 2)
	want(futago.EventQuery{From: start.Add(time.Second), To: start.Add(time.Minute), Late: true})

	counts, complete, err := x.CountOrigins(t.Context(), start.Add(time.Minute))
	if err != nil || !complete || !maps.Equal(counts, map[futago.Origin]uint64{{Address: traps[0].Source.Addr()}: 5}) {
		t.Errorf("got %v, %t, %v", counts, complete, err)
	}
}
