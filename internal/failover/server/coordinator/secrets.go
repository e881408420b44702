package coordinator

import (
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/runoutput"
)

// open opens the credentials that the hosts need, and returns them by pair.
func (c *Coordinator) open(list []futago.Group) (secrets map[string][]string, complete bool) {
	secrets, complete = map[string][]string{}, true
	for i := range list {
		g := &list[i]
		if err := resource.Open(g, c.opts.Keys); err != nil {
			c.env.Log.Warn("cannot decrypt a group's credential", "group", g.Name, "err", err)
			complete = false
		}
		secrets[g.Pair] = append(secrets[g.Pair], resource.Secrets(g)...)
	}
	return secrets, complete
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
