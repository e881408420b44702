package failover

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/report"
	"github.com/futago/futago/internal/config"
)

// row is one fault done to one pair, again and again.
type row struct {
	Pair   string  `json:"pair"`
	Fault  string  `json:"fault"`
	Rounds []round `json:"rounds"`
}

// times summarises what was seen in the rounds in which it was.
func (r row) times(of func(round) *float64) report.Times {
	var took []time.Duration
	for _, x := range r.Rounds {
		if ms := of(x); ms != nil {
			took = append(took, time.Duration(*ms*float64(time.Millisecond)))
		}
	}
	return report.Summarise(took)
}

// String is a line of the test's log.
func (r round) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s served", r.Host)
	for _, x := range []struct {
		name string
		ms   *float64
	}{
		{"no write", r.Writes},
		{"no write at the floating address", r.Floating},
		{"taken by the other after", r.Taken},
		{"no answer", r.Silent},
		{"no trap at the victim", r.Deaf},
	} {
		if x.ms != nil {
			fmt.Fprintf(&b, ", %s %.1f ms", x.name, *x.ms)
		}
	}
	if r.Resolution > 0 {
		fmt.Fprintf(&b, ", two holders %.1f ms (to within %.1f)", r.Overlap, r.Resolution)
	}
	return b.String()
}

// command measures the same again.
func command() string {
	if *heartbeat != 0 {
		return fmt.Sprintf("go test ./integration/failover -rounds %d -profile %s -heartbeat %s", *rounds, *profile, *heartbeat)
	}
	return fmt.Sprintf("make bench-failover ROUNDS=%d PROFILE=%s", *rounds, *profile)
}

// save keeps the results and writes the tables of all that were kept.
func save(t *testing.T, name string, rows []row) {
	t.Helper()
	if *out == "" || len(rows) == 0 {
		return
	}
	must(t, os.MkdirAll(*out, 0o755))
	must(t, report.Save(t.Context(), *out, name, command(), rows))
	if *doc != "" {
		render(t)
	}
}

// render writes the tables of all results that are there into the document.
func render(t *testing.T) {
	t.Helper()
	peer, err := report.Read[[]row](*out, "failover-keepalived")
	must(t, err)
	var text string
	var all []row
	for _, p := range []config.Profile{"standard", "fast", "vm"} {
		own, err := report.Read[[]row](*out, "failover-"+string(p))
		if must(t, err); own != nil {
			text += own.Heading("Service after a fault: "+own.Results[0].Pair) + serviceTable(own.Results)
			all = append(all, own.Results...)
		}
	}
	if peer != nil {
		text += peer.Heading("A floating address after a fault") + addressTable(append(all, peer.Results...))
	}
	if text != "" {
		must(t, report.Replace(*doc, "make bench-failover", text))
	}
	fenced, err := report.Read[[]row](*out, "failover-fence")
	if must(t, err); fenced != nil {
		must(t, report.Replace(*doc, "make bench-failover: fencing", fenced.Heading("Fencing")+fenceTable(fenced.Results)))
	}
}

func percentiles(t report.Times) string {
	if t.N == 0 {
		return "– | –"
	}
	return fmt.Sprintf("%.0f | %.0f", t.P50, t.Max)
}

func serviceTable(rows []row) string {
	var b strings.Builder
	address := slices.ContainsFunc(rows, func(r row) bool { return r.times(func(x round) *float64 { return x.Floating }).N > 0 })
	b.WriteString("| fault | rounds | no acknowledged write for: p50 ms | max | no trap on the affected host: p50 / max ms | traps lost | load before |")
	if address {
		b.WriteString(" the same at the floating address: p50 ms | max |")
	}
	b.WriteString("\n|---|---|---|---|---|---|---|" + strings.Repeat("---|", 2*btoi(address)) + "\n")
	for _, r := range rows {
		deaf := r.times(func(x round) *float64 { return x.Deaf })
		lost, sent, load := 0, 0, 0.0
		for _, x := range r.Rounds {
			lost, sent, load = lost+x.Lost, sent+x.Traps, load+x.Load/float64(len(r.Rounds))
		}
		fmt.Fprintf(&b, "| %s | %d | %s | %.0f / %.0f | %d of %d | %.1f |", r.Fault, len(r.Rounds),
			percentiles(r.times(func(x round) *float64 { return x.Writes })), deaf.P50, deaf.Max, lost, sent, load)
		if address {
			fmt.Fprintf(&b, " %s |", percentiles(r.times(func(x round) *float64 { return x.Floating })))
		}
		b.WriteString("\n")
	}
	b.WriteString("\n")
	return b.String()
}

func btoi(b bool) int {
	if b {
		return 1
	}
	return 0
}

func addressTable(rows []row) string {
	var b strings.Builder
	b.WriteString("| fault | pair | rounds | the other host answers after: p50 ms | max | a client got no answer for: p50 / max ms | two holders: rounds, longest | load before |\n|---|---|---|---|---|---|---|---|\n")
	rows = slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return r.times(func(x round) *float64 { return x.Silent }).N == 0 })
	order := func(r row) int {
		return slices.Index([]string{plannedSwitch, managerKilled, managerFrozen, controllerKilled, controllerFrozen, keepalivedKilled, hostCut, powerOff, standbyKilled}, r.Fault)
	}
	slices.SortStableFunc(rows, func(x, y row) int { return order(x) - order(y) })
	for _, r := range rows {
		silent := r.times(func(x round) *float64 { return x.Silent })
		two, longest, load := 0, 0.0, 0.0
		for _, x := range r.Rounds {
			if x.Overlap > 0 {
				two++
			}
			longest, load = max(longest, x.Overlap), load+x.Load/float64(len(r.Rounds))
		}
		fmt.Fprintf(&b, "| %s | %s | %d | %s | %.0f / %.0f | %d, %.0f ms | %.1f |\n", r.Fault, r.Pair, len(r.Rounds),
			percentiles(r.times(func(x round) *float64 { return x.Taken })), silent.P50, silent.Max, two, longest, load)
	}
	b.WriteString("\n")
	return b.String()
}

// Each line of a table has as many cells as its head, whatever was not measured.
func TestTables(t *testing.T) {
	ms := func(v float64) *float64 { return &v }
	rows := []row{
		{"x", plannedSwitch, []round{{Writes: ms(1), Floating: ms(2), Taken: ms(3), Silent: ms(4), Deaf: ms(5)}}},
		{"y", "nothing", []round{{Writes: ms(1), Silent: ms(4)}, {Overlap: 3}}},
		{"z", powerOff, []round{{Silent: ms(1), Overlap: 7}}},
	}
	for _, table := range []string{serviceTable(rows), serviceTable(rows[1:]), addressTable(rows)} {
		lines := strings.Split(strings.TrimSpace(table), "\n")
		if len(lines) < 4 {
			t.Errorf("a short table:\n%s", table)
		}
		for _, line := range lines {
			if strings.Count(line, "|") != strings.Count(lines[0], "|") {
				t.Errorf("%s\nhas not as many cells as\n%s", line, lines[0])
			}
		}
	}
}
