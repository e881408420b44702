package replicatest

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// Editor returns the editor of one request. It never raises the cluster version.
func (c *Client) Editor() catalog.Editor {
	return catalog.Editor{
		Request: new(resource.Request),
		Replica: c.Replica(), Keys: Keys{}, Now: c.Now, Turn: make(chan struct{}, 1), ID: task.NewID(),
		Propose: func(_ context.Context, id command.ID, p command.Proposal) error {
			*p.Header() = command.Meta{ID: id, At: c.Now().UTC(), By: "test"}
			return c.commit(p)
		},
		Require: func(_ context.Context, v clusterversion.Version) error {
			return futago.Errorf(futago.CodeIncompatible, "this change needs cluster version %d", v)
		},
	}
}
