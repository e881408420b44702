package main

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/futago/futago/integration/report"
)

// renderAgents writes the tables of suite agents, which have a place of their own.
func renderAgents(o *options) error {
	s, err := report.Read[agentsResult](o.out, "agents")
	if err != nil || s == nil {
		return err
	}
	r, b := &s.Results, &bytes.Buffer{}
	b.WriteString(s.Heading(fmt.Sprintf("%d agents", r.Agents)))
	fmt.Fprintf(b, "All were enrolled and connected after %.0f s. %d runs ended, and the managers recorded %s. Load average before: %.1f.\n\n", r.Coming, r.Runs, numbers("%d", r.Recorded), r.Load)
	b.WriteString("| idle | CPU cores | memory: own / mapped files, MiB |\n|---|---|---|\n")
	for _, i := range r.Idle {
		name := "standby " + string(i.Member)
		if i.Leads {
			name = "leader " + string(i.Member)
		}
		fmt.Fprintf(b, "| %s | %.2f | %s / %s |\n", name, i.CPU, mib(i.Memory.Anonymous), mib(i.Memory.File))
	}
	b.WriteString("\n| orders, one node each; ms at p50 / p99 / max | orders | confirmed | delivered | start granted | end recorded | cores: leader, standby, agents | missing |\n")
	b.WriteString("|---|---|---|---|---|---|---|---|\n")
	for _, x := range r.Orders {
		fmt.Fprintf(b, "| %s | %d, %.0f/s | %s | %s | %s | %s | %.2f, %.2f, %.2f | %d |\n",
			x.Name, x.N, x.Rate, spread(x.Confirmed), spread(x.Got), spread(x.Granted), spread(x.Ended), x.CPU, x.Standby, x.Crowd, x.Missing)
	}
	b.WriteString("\n| one job on many nodes | first start, ms | last start | starts/s | last end recorded, ms | session ended |\n|---|---|---|---|---|---|\n")
	for _, w := range r.Wide {
		fmt.Fprintf(b, "| %d nodes | %.0f | %.0f | %.0f | %.0f | %.0f |\n", w.Nodes, w.First, w.Last, float64(w.Nodes)/(w.Last-w.First)*1000, w.Ended, w.Closed)
	}
	b.WriteString("\n| switch | agents back, ms at p50 / p99 / max | writes of another client before | until all agents were back | the longest of these, ms | CPU time: former leader, leader, agents |\n|---|---|---|---|---|---|\n")
	for _, m := range r.Moves {
		fmt.Fprintf(b, "| %s | %s | %s | %s | %s | %s s |\n", m.Name, spread(m.Back), spread(m.Before), spread(m.Meanwhile), numbers("%.0f", m.Longest), numbers("%.1f", m.CPU[:]))
	}
	for _, x := range r.Orders {
		if x.Problem != "" {
			fmt.Fprintf(b, "\nProblem with %s: %s\n", x.Name, x.Problem)
		}
	}
	return report.Replace(o.doc, "make bench-agents", b.String())
}

func numbers[T int | float64](format string, list []T) string {
	texts := make([]string, len(list))
	for i, v := range list {
		texts[i] = fmt.Sprintf(format, v)
	}
	return strings.Join(texts, ", ")
}

// spread shows the percentiles that count.
func spread(t report.Times) string {
	if t.N == 0 {
		return "–"
	}
	digits := func(v float64) string {
		if v < 10 {
			return fmt.Sprintf("%.1f", v)
		}
		return fmt.Sprintf("%.0f", v)
	}
	return digits(t.P50) + " / " + digits(t.P99) + " / " + digits(t.Max)
}
