package clusteralerts

import (
	"context"

	"github.com/futago/futago/internal/task"
)

// legacyCursor is what only a leader of an earlier release reads in the cursor; see [task.Replica.SharedPosition].
type legacyCursor struct {
	Event  uint64            `json:"event"`
	Grants map[string]uint64 `json:"grants,omitempty"` // by failover group
}

// follow keeps up with the alerts of jobs and groups while such a release may lead again.
func (c *legacyCursor) follow(ctx context.Context, replica *task.Replica) (moved bool, _ error) {
	event, err := replica.SharedPosition(ctx)
	if err != nil || event <= c.Event {
		return false, err
	}
	groups, err := replica.Store.GroupStates(ctx)
	c.Event, c.Grants = event, map[string]uint64{}
	for _, g := range groups {
		c.Grants[g.Group] = g.Grant
	}
	return true, err
}
