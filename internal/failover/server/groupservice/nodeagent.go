package groupservice

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// CheckNoGroupNeeds refuses to revoke the identity with which a node renews the lease of a running group.
// An ordered move or stop is enough, so that a host cannot prevent its own revocation.
func (s Service) CheckNoGroupNeeds(ctx context.Context, agent string) error {
	hosts, err := s.GroupHosts(ctx)
	i := slices.IndexFunc(hosts, func(h futago.GroupHostState) bool { return h.Pair != "" && h.Agent == agent })
	if err != nil || i < 0 {
		return err
	}
	node := hosts[i].Host
	list, err := s.Groups(ctx)
	for _, g := range list {
		needsLease := g.State.Host == node && !g.State.Held
		if needsLease && g.Whole() == futago.GroupRunning {
			return futago.Errorf(futago.CodeConflict, "group %q runs on host %s", g.Name, node).
				WithAction("move it or stop it first (futago groups move %s)", g.Name)
		}
	}
	return err
}
