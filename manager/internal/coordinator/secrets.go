package coordinator

import (
	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/runoutput"
)

// open opens the credentials that the hosts need, and returns what masks them in their reports.
func (c *Coordinator) open(list []futago.Group) *runoutput.Masker {
	var secrets []string
	for i := range list {
		if err := resource.Open(&list[i], c.opts.Keys); err != nil {
			c.env.Log.Warn("cannot decrypt a group's credential", "group", list[i].Name, "err", err)
		}
		secrets = append(secrets, resource.Secrets(&list[i])...)
	}
	return runoutput.NewMasker(secrets)
}

// maskReport masks the texts that become a group's status, events and alerts.
func maskReport(m *runoutput.Masker, r *futago.GroupReport) {
	for i := range r.Groups {
		g := &r.Groups[i]
		g.Problem, g.Unfit, g.Stray = m.Text(g.Problem), m.Text(g.Unfit), m.Text(g.Stray)
		g.StopFailed = m.Text(g.StopFailed)
		g.UnfitFact = fact.EditArgs(g.UnfitFact, m.Text)
		g.StrayFact = fact.EditArgs(g.StrayFact, m.Text)
		for j := range g.Survey.Answers {
			g.Survey.Answers[j].Cause = fact.EditArgs(g.Survey.Answers[j].Cause, m.Text)
		}
		for j := range g.Resources {
			g.Resources[j].Problem = m.Text(g.Resources[j].Problem)
		}
		for j := range g.Monitors {
			g.Monitors[j].Detail = m.Text(g.Monitors[j].Detail)
		}
	}
}
