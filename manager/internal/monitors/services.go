package monitors

import (
	"cmp"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
)

// Several monitors sign in to one service. If that fails, one of them speaks for all, so that there is one alert.

// session is what those monitors have in common.
type session struct {
	node, via futago.FacilityID
	login     string
}

// findSpeakers returns the instance that speaks for each other one. It is that with the highest
// priority, and then the shortest interval. A site's own monitors on the leader or a relay have none.
func (c *config) findSpeakers() map[*instance]*instance {
	groups := map[session][]*instance{}
	for _, in := range c.instances {
		p := in.policy
		if login := p.Session(); login != "" && p.Calendar == "" && (p.ChecksLocalhost() || p.From.Owner() != "") {
			key := session{in.node, p.Via, login}
			groups[key] = append(groups[key], in)
		}
	}
	speakers := map[*instance]*instance{}
	for _, group := range groups {
		first := group[0]
		for _, in := range group {
			if cmp.Or(first.policy.FailurePriority().Rank()-in.policy.FailurePriority().Rank(), cmp.Compare(in.policy.Interval(), first.policy.Interval())) < 0 {
				first = in
			}
		}
		for _, in := range group {
			if in != first {
				speakers[in] = first
			}
		}
	}
	return speakers
}

// ofService leaves a failed sign-in to the monitor that speaks for the service. If a service
// cannot be reached over the network, its template's dependency does that.
func (e *Engine) ofService(in *instance, r monitoring.Result) monitoring.Result {
	if len(r) != 1 || r[0].SignIn == "" || r[0].SignIn == monitoring.Unreached && !in.policy.ChecksLocalhost() {
		return r
	}
	speaker := e.config.Load().speakers()[in]
	if speaker == nil {
		return r
	}
	return monitoring.Result{monitoring.Item{Outcome: monitoring.Pending}.Saying(alertfact.ReportedByMonitor.New(speaker.monitor))}
}
