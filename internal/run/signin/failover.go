package signin

import (
	"maps"
	"slices"
)

// Rounds returns the failed rounds of each account with a password that no host accepts.
// It reveals nothing about the password, so a leader can store it for the next.
func (g *Gate) Rounds() map[string]int {
	g.mu.Lock()
	defer g.mu.Unlock()
	rounds := map[string]int{}
	maps.Copy(rounds, g.inherited)
	for id, p := range g.passwords {
		hosts := slices.Collect(maps.Values(p.hosts))
		accepted := p.reversals < maxReversals && slices.ContainsFunc(hosts, func(h *host) bool { return h.accepted })
		if p.rounds > 0 && !accepted && slices.ContainsFunc(hosts, func(h *host) bool { return h.alerted }) {
			rounds[id.account] = max(rounds[id.account], p.rounds)
		}
	}
	return rounds
}

// Inherit takes the previous leader's [Gate.Rounds]. If such an account's next sign-in is
// rejected, its rest continues at once.
func (g *Gate) Inherit(rounds map[string]int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.inherited = maps.Clone(rounds)
}
