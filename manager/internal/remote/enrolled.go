package remote

import (
	"context"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/repository"
)

// enrolled caches what the agents are enrolled for. Presence does not count: a job must not
// run as another user just because its agent is restarting.
type enrolled struct {
	count int
	read  time.Time
	index *repository.Index
	nodes map[futago.FacilityID]bool
}

// lack reports whether a managed node has credentials, and no agent that could serve it.
func (e *enrolled) lack(ctx context.Context, replica *task.Replica, index *repository.Index, n *futago.Node) (bool, error) {
	if n.Unmanaged || n.WinRM == nil && n.SSH == nil {
		return false, nil
	}
	count := replica.Machine.Enrolled()
	isStale := count != e.count || index != e.index || time.Since(e.read) > 5*time.Second
	if isStale {
		agents, err := replica.Store.Agents(ctx)
		if err != nil {
			return false, err
		}
		*e = enrolled{count, time.Now(), index, map[futago.FacilityID]bool{}}
		for i := range agents {
			for _, id := range index.MayServe(private.Key{}, &agents[i], nil) {
				e.nodes[id] = true
			}
		}
	}
	return !e.nodes[n.ID], nil
}

// Serves returns a function that reports whether the leader runs a node's commands, as far as that can be read.
func Serves(ctx context.Context, env task.Env, nodes *repository.Index) func(futago.FacilityID) bool {
	var agents enrolled
	return func(id futago.FacilityID) bool {
		replica, err := env.Replica()
		if err != nil {
			return false
		}
		n, err := monitoring.RemoteNode(ctx, replica.Records(), nodes, id)
		agentless, _ := agents.lack(ctx, replica, nodes, &n)
		return err == nil && agentless
	}
}
