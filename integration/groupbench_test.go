package integration_test

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/report"
	"github.com/futago/futago/internal/futago"
)

var (
	groupRounds     = flag.Int("grouprounds", 1, "how often each fault is done to a failover group")
	groupFault      = flag.String("groupfault", "", "inject only the fault with this name")
	groupHeartbeat  = flag.Duration("groupheartbeat", 0, "heartbeat timeout of a file server's cluster; 0 for the lab's default")
	groupStopWithin = flag.Duration("groupstopwithin", 3*time.Second, "stop_within of a file server's group")
	groupOut        = flag.String("groupout", "", "directory for how long they interrupt the service, as JSON")
	groupDoc        = flag.String("groupdoc", "", "document whose table is written from that")
)

// interruption is how long a fault has interrupted the service of a group, each time, in
// milliseconds.
type interruption struct {
	Service string          `json:"service"`
	Fault   string          `json:"fault"`
	Moves   bool            `json:"moves"` // the group has gone to the other host
	Took    []time.Duration `json:"took_ns"`
	Load    float64         `json:"load_average_before"`
}

// lookPace is how often monitors look, and how long that may take. For a measurement this is as
// fast as makes sense; a test must hold on a machine that others use as well.
func lookPace() (interval, timeout futago.Duration) {
	if *groupOut != "" {
		return futago.Duration(200 * time.Millisecond), futago.Duration(200 * time.Millisecond)
	}
	return futago.Duration(500 * time.Millisecond), futago.Duration(time.Second)
}

// outages does each fault so many times, and keeps the results where that is wanted.
func (s *service) outages(name, title string, faults []serviceFault) {
	s.t.Helper()
	if *groupFault != "" {
		faults = slices.DeleteFunc(slices.Clone(faults), func(f serviceFault) bool { return f.name != *groupFault })
		if len(faults) == 0 {
			s.t.Fatalf("this test has no fault %q; select the test with -run", *groupFault)
		}
	}
	all := make([]interruption, len(faults))
	for range *groupRounds {
		for i, f := range faults {
			x := &all[i]
			x.Service, x.Fault, x.Moves, x.Load = title, f.name, f.moves, report.LoadAverage()
			x.Took = append(x.Took, s.suffer(f))
		}
	}
	s.never()
	if *groupOut == "" || s.t.Failed() {
		return
	}
	s.must(os.MkdirAll(*groupOut, 0o755))
	s.must(report.Save(s.t.Context(), *groupOut, name, fmt.Sprintf("make bench-groups ROUNDS=%d", *groupRounds), all))
	if *groupDoc != "" {
		writeOutages(s.t)
	}
}

// writeOutages writes the table of all results that are there.
func writeOutages(t *testing.T) {
	t.Helper()
	var text string
	var rows []interruption
	for _, name := range []string{"groups-samba", "groups-hosts", "groups-nfs", "groups-portmapper", "groups-moves-samba", "groups-moves-nfs"} {
		r, err := report.Read[[]interruption](*groupOut, name)
		if err != nil {
			t.Fatal(err)
		}
		if r != nil && text == "" {
			text = r.Heading("A file server in a failover group")
		}
		if r != nil {
			rows = append(rows, r.Results...)
		}
	}
	if err := report.Replace(*groupDoc, "make bench-groups", text+outageTable(rows)); err != nil {
		t.Fatal(err)
	}
}

func outageTable(rows []interruption) string {
	var b strings.Builder
	b.WriteString("| fault | server | recovers on | rounds | no service for: p50 ms | max | load before |\n|---|---|---|---|---|---|---|\n")
	for _, r := range rows {
		where := map[bool]string{false: "the same host", true: "the other host"}[r.Moves]
		took := report.Summarise(slices.Clone(r.Took))
		fmt.Fprintf(&b, "| %s | %s | %s | %d | %.0f | %.0f | %.1f |\n", r.Fault, r.Service, where, took.N, took.P50, took.Max, r.Load)
	}
	return b.String() + "\n"
}
