package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/futago/futago/integration/report"
)

// commandLine is how to measure the same again.
func commandLine() string {
	words := []string{"integration/bench.sh"}
	for i := 1; i < len(os.Args); i++ {
		if os.Args[i] == "-doc" { // the script's own
			i++
			continue
		}
		words = append(words, os.Args[i])
	}
	switch line := strings.Join(words, " "); line {
	case "integration/bench.sh":
		return "make bench"
	case "integration/bench.sh -suites agents":
		return "make bench-agents"
	default:
		return line
	}
}

// save writes a suite's file.
func save[T any](ctx context.Context, o *options, name string, results T) error {
	return report.Save(ctx, o.out, name, commandLine(), results)
}

// render writes the tables of all results that are there into the document.
func render(o *options) error {
	var b bytes.Buffer
	for _, f := range []func(*bytes.Buffer, *options) error{renderTraps, renderWrites, renderEtcd, renderHistory, renderNodes, renderSeries, renderExporters, renderPeer, renderIdle} {
		if err := f(&b, o); err != nil {
			return err
		}
	}
	if fi, err := os.Stat(o.bin); err == nil {
		start, err := startTime(o.bin)
		if err != nil {
			return err
		}
		fmt.Fprintf(&b, "### The binary\n\nIt has %.1f MB. `futago version` takes %d ms, as the median of %d runs.\n", float64(fi.Size())/1e6, start.Milliseconds(), startRuns)
	}
	return report.Replace(o.doc, "make bench", b.String())
}

func mib(n int64) string { return fmt.Sprintf("%d", n>>20) }

func renderTraps(b *bytes.Buffer, o *options) error {
	s, err := report.Read[[]*loadResult](o.out, "traps")
	if err != nil || s == nil {
		return err
	}
	b.WriteString(s.Heading("Traps to both managers, recorded once, committed on both"))
	b.WriteString("| load | offered /s | for | committed on both /s | last commit after last arrival | age of newest event, median / max | kernel drops | missing / too many | CPU cores: leader + standby, sender | machine busy | load before |\n")
	b.WriteString("|---|---|---|---|---|---|---|---|---|---|---|\n")
	for _, r := range s.Results {
		lead, stand, drops := 0.0, 0.0, int64(0)
		for _, m := range r.Members {
			if m.Leads {
				lead = m.CPU
			} else {
				stand = m.CPU
			}
			drops += m.Drops
		}
		audit := fmt.Sprintf("%d / %d", r.Missing, r.Excess)
		if !r.Audited {
			audit = "not audited"
		}
		fmt.Fprintf(b, "| %s | %.0f | %.0f s | %.0f | %.2f s | %.2f / %.2f s | %d | %s | %.2f + %.2f, %.2f | %.0f %% | %.1f |\n",
			r.Name, r.Offered, r.Seconds, r.Committed, r.Drain, r.LagMedian, r.LagMax, drops, audit, lead, stand, r.Sender, 100*r.Busy, r.Load)
	}
	b.WriteString("\n| load | peak memory of a manager: own / mapped files, MiB (leader; standby) | of the witness | bytes written per trap and manager |\n|---|---|---|---|\n")
	for _, r := range s.Results {
		var mem []string
		var written int64
		for _, m := range r.Members {
			mem = append(mem, mib(m.Memory.Anonymous)+" / "+mib(m.Memory.File))
			written += m.Written
		}
		fmt.Fprintf(b, "| %s | %s | %s / %s | %d |\n", r.Name, strings.Join(mem, "; "), mib(r.Witness.Anonymous), mib(r.Witness.File),
			written/int64(max(r.Sent*len(r.Members), 1)))
	}
	for _, r := range s.Results {
		if r.Problem != "" {
			fmt.Fprintf(b, "\nProblem in %s: %s\n", r.Name, r.Problem)
		}
	}
	b.WriteString("\n")
	return nil
}

func renderWrites(b *bytes.Buffer, o *options) error {
	s, err := report.Read[[]*writeResult](o.out, "writes")
	if err != nil || s == nil {
		return err
	}
	b.WriteString(s.Heading("Single replicated changes"))
	b.WriteString("| change | clients | writes /s | p50 ms | p99 ms | max ms | failed | load before |\n|---|---|---|---|---|---|---|---|\n")
	for _, r := range s.Results {
		fmt.Fprintf(b, "| %s | %d | %.0f | %.2f | %.2f | %.1f | %d | %.1f |\n", r.Name, r.Clients, r.Rate, r.P50, r.P99, r.Max, r.Failed, r.Load)
	}
	b.WriteString("\n")
	return nil
}

func renderHistory(b *bytes.Buffer, o *options) error {
	s, err := report.Read[[]*historyResult](o.out, "history")
	if err != nil || s == nil {
		return err
	}
	b.WriteString(s.Heading("A long history"))
	row := func(name string, f func(*historyResult) string) {
		fmt.Fprintf(b, "| %s |", name)
		for _, r := range s.Results {
			fmt.Fprintf(b, " %s |", f(r))
		}
		b.WriteString("\n")
	}
	row("", func(r *historyResult) string { return fmt.Sprintf("%d events", r.Events) })
	b.WriteString("|---|" + strings.Repeat("---|", len(s.Results)) + "\n")
	ms := func(v float64) string { return fmt.Sprintf("%.0f ms", v) }
	row("database, search index", func(r *historyResult) string {
		return fmt.Sprintf("%d MiB, %d MiB", r.DatabaseBytes>>20, r.IndexBytes>>20)
	})
	row("snapshot after 20,000 traps", func(r *historyResult) string { return ms(r.Snapshot) })
	row("standby killed and started, until it has caught up", func(r *historyResult) string { return ms(r.Restart) })
	row("leader killed and started, until it has caught up", func(r *historyResult) string { return ms(r.LeaderBack) })
	row("peak memory: own / mapped files, MiB", func(r *historyResult) string { return mib(r.Memory.Anonymous) + " / " + mib(r.Memory.File) })
	row("load average before", func(r *historyResult) string { return fmt.Sprintf("%.1f", r.Load) })
	b.WriteString("\nA page of 100 events by the REST API: the first request, then the median and the maximum of 15.\n\n| page |")
	for _, r := range s.Results {
		fmt.Fprintf(b, " %d events |", r.Events)
	}
	b.WriteString("\n|---|" + strings.Repeat("---|", len(s.Results)) + "\n")
	for i, p := range s.Results[0].Pages {
		fmt.Fprintf(b, "| %s |", p.Name)
		for _, r := range s.Results {
			p := r.Pages[i]
			fmt.Fprintf(b, " %.1f, %.1f / %.1f ms, %d found |", p.First, p.Median, p.Max, p.Events)
		}
		b.WriteString("\n")
	}
	b.WriteString("\n")
	return nil
}
