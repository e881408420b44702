package monitors

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/integration/report"
)

func loadAverage() float64 { return report.LoadAverage() }

// save keeps what was measured, and writes the tables of all that is there.
func save[T any](t *testing.T, name string, results T) {
	t.Helper()
	if *out == "" {
		return
	}
	err := report.Save(t.Context(), *out, name, "make bench-probes", results)
	if err == nil && *doc != "" {
		err = render()
	}
	if err != nil {
		t.Fatal(err)
	}
}

func render() error {
	var b strings.Builder
	costs, err := report.Read[[]cost](*out, "monitors-crowd")
	if err != nil {
		return err
	}
	if costs != nil {
		b.WriteString(costs.Heading("Many monitors on one host"))
		b.WriteString("| monitors | interval | checks /s | CPU time per check | memory per monitor | failing | load before |\n|---|---|---|---|---|---|---|\n")
		for _, c := range costs.Results {
			fmt.Fprintf(&b, "| %d: %s | %g s | %.0f | %.0f µs | %.1f KiB | %d | %.1f |\n", c.Monitors, c.Name, c.Interval, c.Rate, c.CPU, c.Memory, c.Failing, c.Load)
		}
		b.WriteString("\n")
	}
	ends, err := report.Read[[]latency](*out, "monitors-end")
	if err != nil {
		return err
	}
	if ends != nil {
		b.WriteString(ends.Heading("From a process's exit to its monitor's failure"))
		b.WriteString("| | processes killed | p50 | p99 | longest | load before |\n|---|---|---|---|---|---|\n")
		for _, l := range ends.Results {
			fmt.Fprintf(&b, "| %s | %d | %.2f ms | %.2f ms | %.2f ms | %.1f |\n", l.Name, l.Kills, l.Times.P50, l.Times.P99, l.Times.Max, l.Load)
		}
		b.WriteString("\n")
	}
	return report.Replace(*doc, "make bench-probes", strings.TrimRight(b.String(), "\n")+"\n")
}
