package monitors

import (
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// shutdownWait is how long the new problems of a host wait after it has announced a shutdown or a reboot.
const shutdownWait = 5 * time.Minute

// shutdown is the announcement of a host that has yet to return, or whose problems still wait.
// It is stored with the check of the host's agent, because the leader may be on that host.
type shutdown struct {
	At     time.Time `json:"at"`
	Reboot bool      `json:"reboot,omitempty"`
	// Until is the end of the wait. A further reboot before it does not move it, so a host that keeps rebooting is reported.
	Until time.Time `json:"until"`
}

func (s shutdown) equal(other shutdown) bool {
	return s.At.Equal(other.At) && s.Reboot == other.Reboot && s.Until.Equal(other.Until)
}

// noteShutdown follows what a node's agent has announced.
func (e *Engine) noteShutdown(node futago.FacilityID, p monitoring.Presence) {
	e.mu.Lock()
	defer e.mu.Unlock()
	last, known := e.shutdowns[node]
	if p.Shutdown != "" {
		at := e.wall(p.ShutdownAt).UTC().Truncate(time.Second)
		next := shutdown{At: at, Reboot: p.Shutdown == monitoring.Reboot, Until: at.Add(shutdownWait)}
		if last.Until.After(at) && last.Until.Before(next.Until) {
			next.Until = last.Until
		}
		e.shutdowns[node] = next
		return
	}
	if !known {
		return
	}
	isOver := p.Connected && !e.awaitsReturn(node)
	isLostOtherwise := !p.Connected && p.Departure != monitoring.Unseen
	if isOver || isLostOtherwise {
		delete(e.shutdowns, node)
	}
}

// awaitsReturn reports whether a node's problems wait. A clock that is set back does not prolong that. The caller holds mu.
func (e *Engine) awaitsReturn(node futago.FacilityID) bool {
	s, announced := e.shutdowns[node]
	if !announced {
		return false
	}
	left := s.Until.Sub(e.env.Now())
	return left > 0 && left <= shutdownWait+time.Minute
}

// byDependent indexes the dependencies that select their alerts by node and name alone.
func byDependent(all []alert.Dependency) map[futago.FacilityID][]*alert.Dependency {
	index := map[futago.FacilityID][]*alert.Dependency{}
	for i := range all {
		d := &all[i]
		if d.Cause != nil || d.Labels != nil {
			continue
		}
		for _, place := range d.On {
			index[place] = append(index[place], d)
		}
	}
	return index
}

// awaitsParents reports whether the host of an instance's site, or all parents of one of its dependencies, are restarting.
// They have no alerts meanwhile that could withhold its own. The caller holds mu.
func (e *Engine) awaitsParents(in *instance) bool {
	c := e.config.Load()
	if len(e.shutdowns) == 0 || c == nil {
		return false
	}
	if e.awaitsReturn(c.hostOfSite(in)) {
		return true
	}
	places := append(slices.Clip(c.nodes.ScopesOf(in.node)), in.node)
	isUp := func(node futago.FacilityID) bool { return !e.awaitsReturn(node) }
	mayServe := func(parent futago.FacilityID) bool {
		if slices.Contains(places, parent) { // it is its own parent
			return true
		}
		nodes := c.nodes.Nodes(parent)
		return len(nodes) == 0 || slices.ContainsFunc(nodes, isUp)
	}
	for _, place := range places {
		for _, d := range c.dependencies()[place] {
			if d.AppliesTo(in.monitor) && !slices.ContainsFunc(d.Parents, mayServe) {
				return true
			}
		}
	}
	return false
}

// policyFor returns the policy that judges a result. While its host or its parents restart, failures are counted but not confirmed,
// so the first one after the wait raises the alert. The caller holds mu.
func (e *Engine) policyFor(in *instance, r monitoring.Result) *monitoring.Policy {
	hasOwnWait := in.policy.Call != nil || in.policy.PromQL != nil
	if !hasOwnWait && (e.awaitsReturn(in.node) || e.awaitsParents(in)) {
		return confirming(in.policy, math.MaxInt)
	}
	return in.policyFor(r)
}

// confirming returns a policy with another number of bad results before an alert.
func confirming(policy *monitoring.Policy, results int) *monitoring.Policy {
	p, m := *policy, *policy.Monitor
	m.Confirm, p.Monitor = results, &m
	return &p
}
