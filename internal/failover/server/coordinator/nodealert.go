package coordinator

import (
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

const groupHost = "group-host"

// refusalLife is how long a refused report counts. Its sender repeats it much sooner.
const refusalLife = 15 * time.Second

// nodeHealth is what is wrong with a pair's node itself. The cluster's alerts cover the managers' hosts.
type nodeHealth struct {
	faults []*futago.Fact
	// proven means that the node reports, and that each of its checks has a result.
	proven bool
}

// nodeHealth assesses every node. It returns nil until the pairs are loaded.
func (c *Coordinator) nodeHealth() map[futago.MemberID]nodeHealth {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.nodes == nil {
		return nil
	}
	all := map[futago.MemberID]nodeHealth{}
	for h, n := range c.nodes {
		all[h] = n.health(c.opts.Lease)
	}
	c.forgetSilentStrays(time.Now())
	for h, s := range c.strays {
		all[h] = nodeHealth{faults: []*futago.Fact{s.problem}}
	}
	return all
}

func (n *pairNode) health(lease time.Duration) nodeHealth {
	heard := n.pair.world.Heard(n.state.Host)
	h := nodeHealth{proven: time.Since(heard.At) < lease && time.Since(heard.Since) > refusalLife}
	if n.refusal != nil && time.Since(n.refusedAt) < refusalLife {
		h.faults = append(h.faults, n.refusal)
	}
	if n.state.LostPeer != "" {
		h.faults = append(h.faults, n.pair.world.LostPeer())
	}
	for _, check := range heard.Network {
		if check.State == futago.CheckFailing {
			h.faults = append(h.faults, groupfact.NodeCheckFails.New(n.state.Host, fact.Sentence(check.Detail)))
		}
	}
	if n.fencer == nil {
		return h
	}
	_, problems := new(n.fencer.Status()).Assess()
	for _, problem := range problems {
		if fact.Is(problem, clusterfact.FenceUnchecked) {
			h.proven = false
			continue
		}
		h.faults = append(h.faults, problem)
	}
	return h
}

// nodes raises group-host for each node with a fault in two readings in a row.
func (w *watch) nodes(all map[futago.MemberID]nodeHealth) {
	if all == nil {
		return
	}
	before := w.faulty
	w.faulty = map[futago.MemberID]bool{}
	for host, h := range all {
		s := alert.System(groupHost, string(host), alert.Warning, nil)
		s.Affects = w.aboutHost(host)
		w.faulty[host] = len(h.faults) > 0
		switch {
		case w.faulty[host] && before[host]:
			w.alerts.Update(s.Saying(fact.All(h.faults...)))
		case !w.faulty[host] && h.proven && w.alerts.IsOpen(s.Subject):
			w.alerts.Recover(s.Subject, groupfact.NodeHealthy.New(host))
		}
	}
	w.alerts.RetireGone(groupHost, groupfact.NodeUnpaired.New(), func(key string) bool {
		_, paired := all[futago.MemberID(key)]
		return paired
	})
}
