package monitors

import (
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// departures has the statement for each way in which an agent can be gone.
var departures = map[monitoring.Departure]*fact.Kind{
	monitoring.Unseen:  alertfact.AgentUnseen,
	monitoring.Stopped: alertfact.AgentStopped,
	monitoring.Closed:  alertfact.AgentClosed,
	monitoring.Silent:  alertfact.AgentSilent,
}

// lostAgent says since when and how a node's agent has been gone, and whether its host still answers.
func (e *Engine) lostAgent(in *instance, p monitoring.Presence) *futago.Fact {
	heard := e.wall(p.Heard).UTC()
	if p.Heard.IsZero() {
		heard = time.Time{}
	}
	gone := departures[p.Departure].New(heard)
	contacts := e.config.Load().checksOf(in.node, (*instance).contacts)
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, open := range in.state.Open() {
		earlier := fact.Find(open.Fact, alertfact.Departures...)
		if earlier != nil && p.Departure == monitoring.Unseen { // an earlier leader knew more
			gone = earlier
		}
	}
	if s, announced := e.shutdowns[in.node]; announced && s.Reboot {
		gone = alertfact.HostRebooting.New(s.At)
	} else if announced {
		gone = alertfact.HostShutDown.New(s.At)
	}
	return fact.All(gone, hostAnswer(contacts, heard))
}

// hostAnswer says what a node's checks have found since a time, or returns nil. The caller holds mu.
func hostAnswer(contacts []*instance, since time.Time) (said *futago.Fact) {
	for _, in := range contacts {
		up, known := in.state.LastUp()
		switch {
		case !known || !in.at.After(since):
		case up:
			return alertfact.HostAnswers.New(in.monitor)
		case said == nil:
			said = alertfact.HostFailsToo.New(in.monitor)
		}
	}
	return said
}

// contacts reports whether an instance is a ping or port check of its own node.
func (in *instance) contacts() bool {
	pings := in.policy.Ping != nil && in.policy.Ping.Host == ""
	connects := in.policy.TCP != nil && in.policy.TCP.Host == ""
	return pings || connects
}
