package agents

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// spreadsToReturn is the longest backoff of an agent from a standby, in multiples of the spread of all agents.
const spreadsToReturn = 10

// departure is an agent whose parked poll broke off. It uses long polls and knows this manager, so
// after a failover it does not need all of comeBack.
type departure struct {
	agent futago.Agent
	poll  futago.AgentPoll
	at    time.Time
}

// reviewDepartures stops expecting the departed agents that have had as long to reach this leader as
// any agent whose connection closes. The caller holds mu.
func (l *List) reviewDepartures(now time.Time, enrolled int) {
	backoff := max(defaultInterval, spreadsToReturn*time.Duration(enrolled)*returnCost)
	for id, d := range l.departed {
		switch {
		case l.all[id] != nil, !l.leads && now.Sub(d.at) > comeBack: // the leader has missed it, or it polls in another way now
			delete(l.departed, id)
		case l.leads && now.Sub(l.began) > max(backoff, d.poll.Interval.D())+patience:
			nodes, _ := l.mayServe(d.agent, d.poll)
			for _, n := range nodes {
				l.lost[n] = true
			}
			delete(l.departed, id)
		}
	}
}
