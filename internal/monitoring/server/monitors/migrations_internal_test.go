package monitors

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/record/recordtest"
)

func TestExceededMetricsAreReadFromOldMessages(t *testing.T) {
	p := monitoring.NewPolicy(monitoringtest.Parse(t, "disk: {}, thresholds: {used_percent: {warning: 80}}"))
	for stored, want := range map[string][]string{
		`{"priority":"warning","message":"used_percent is 85 (above 80)"}`:        {"used_percent"},
		`{"priority":"warning","message":"inodes_used_percent is 85 (above 80)"}`: nil,
		`{"priority":"warning","message":"timeout","no_data":true}`:               {"used_percent"},
		`{"priority":"critical","message":"used_percent is gone","exceeded":[]}`:  nil,
	} {
		var a alert.Alert
		if err := json.Unmarshal([]byte(stored), &a); err != nil {
			t.Fatal(err)
		}
		if changed := completeProblem(p, &a); changed != (want != nil) || !slices.Equal(a.Exceeded, want) {
			t.Errorf("%s: got %q, want %q", stored, a.Exceeded, want)
		}
	}
}

func TestListOfUsedItemsBecomesAMemory(t *testing.T) {
	var log recordtest.Memory
	write := func(docs []record.Doc) {
		b, err := record.Begin(t.Context(), &log, "test")
		b.Writes = docs
		if err != nil || log.Write(t.Context(), b) != nil {
			t.Fatal("the documents were not written", err)
		}
	}
	write([]record.Doc{
		{Class: monitoring.Monitors.Class, Name: "ports", Value: []byte(`{"name":"ports","on":"sw","snmp":{"table":"interfaces"}}`)},
		{Class: memories, Name: "ports/sw", Value: []byte(`["eth1"]`)},
	})
	docs, err := convertedStates(t.Context(), &log, node.New(nil, nil))
	if err != nil || len(docs) != 1 || string(docs[0].Value) != `{"used":["eth1"]}` {
		t.Fatalf("got %s, %v", docs, err)
	}
	write(docs)
	if docs, err = convertedStates(t.Context(), &log, node.New(nil, nil)); err != nil || docs != nil {
		t.Errorf("converted twice: %s, %v", docs, err)
	}
}
