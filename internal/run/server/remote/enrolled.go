package remote

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task"
)

// enrolled caches what the agents are enrolled for. Presence does not count: a job must not
// run as another user just because its agent is restarting.
type enrolled struct {
	count int
	read  time.Time
	nodes map[futago.FacilityID]bool
	hosts map[string][]string // the domains of each first label
}

func splitHost(name string) (label, domain string) {
	label, domain, _ = strings.Cut(strings.TrimSuffix(strings.ToLower(name), "."), ".")
	return label, domain
}

// lack reports whether a managed node has credentials, and no agent that could serve it.
func (e *enrolled) lack(ctx context.Context, replica *task.Replica, n *futago.Node) (bool, error) {
	if n.Unmanaged || n.WinRM == nil && n.SSH == nil {
		return false, nil
	}
	if count := replica.Machine.Enrolled(); count != e.count || time.Since(e.read) > 5*time.Second {
		agents, err := replica.Store.Agents(ctx)
		if err != nil {
			return false, err
		}
		*e = enrolled{count, time.Now(), map[futago.FacilityID]bool{}, map[string][]string{}}
		for _, a := range agents {
			for _, id := range a.Facilities {
				e.nodes[id] = true
			}
			for _, name := range a.KnownAs {
				if label, domain := splitHost(name); len(a.Facilities) == 0 {
					e.hosts[label] = append(e.hosts[label], domain)
				}
			}
		}
	}
	names := n.HostNames
	if len(names) == 0 {
		names = []string{string(n.ID)}
	}
	return !e.nodes[n.ID] && !slices.ContainsFunc(names, func(name string) bool {
		label, domain := splitHost(name)
		return slices.ContainsFunc(e.hosts[label], func(d string) bool { return d == domain || d == "" || domain == "" })
	}), nil
}

// Serves returns a function that reports whether the leader runs a node's commands, as far as that can be read.
func Serves(ctx context.Context, env task.Env, nodes *node.Index) func(futago.FacilityID) bool {
	var agents enrolled
	return func(id futago.FacilityID) bool {
		replica, err := env.Replica()
		if err != nil {
			return false
		}
		n, err := monitoring.RemoteNode(ctx, replica.Records(), nodes, id)
		agentless, _ := agents.lack(ctx, replica, &n)
		return err == nil && agentless
	}
}
