// Package serve has what the features' services share, and the service of configuration objects. The manager
// and the simulation both build the services from a [Host], so simulated tests run the real request code.
package serve

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"time"

	"github.com/futago/futago/internal/alert/server/alerting"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/manager/term"
	"github.com/futago/futago/internal/monitoring/server/monitors"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/server/agents"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// ChangePause is how long a standby may need to see what the leader refused a change for.
const ChangePause = 100 * time.Millisecond

// Host is what the services need from the process that runs them.
type Host struct {
	Env       task.Env
	Keys      resource.Keys
	Scheduler *scheduler.Scheduler
	Courier   alerting.Courier
	// Turn, Budget and AwaitLeader are those of each [catalog.Editor].
	Turn        chan struct{}
	Budget      *catalog.Budget
	AwaitLeader func(ctx context.Context, dryRun bool) error

	// Term returns nil unless this manager acts as the leader.
	Term func() *term.Term
	// Leads fails, naming the leader, if that is the other manager.
	Leads func() error
	// Propose commits a client's change, and returns once this manager has applied it.
	Propose func(context.Context, command.Proposal, service.Actor) error
	// Fetch asks another member one of the services' queries.
	Fetch func(ctx context.Context, member futago.MemberID, uri string) (io.ReadCloser, error)

	// AgentList returns the agents as the leader knows them, with only their hosts' own addresses.
	AgentList func(context.Context) ([]futago.AgentStatus, error)
	// AgentSkew returns how far the clock of an agent is ahead.
	AgentSkew func(id string) time.Duration
}

// NotLeading is the error of a request that needs the leader's tasks.
func (s *Host) NotLeading() error { return cmp.Or[error](s.Leads(), agents.ErrNotLeading) }

// OfLeader names the leader in an error that says that an agent has come to the wrong manager.
func (s *Host) OfLeader(err error) error {
	if errors.Is(err, agents.ErrNotLeading) {
		return s.NotLeading()
	}
	return err
}

// MonitorEngine fails unless this manager leads.
func (s *Host) MonitorEngine() (*monitors.Engine, error) {
	if l := s.Term(); l != nil {
		return l.Monitors, nil
	}
	return nil, s.NotLeading()
}

// RequireVersion fails, naming the manager to upgrade, unless the cluster can have a version.
func (s *Host) RequireVersion(ctx context.Context, v clusterversion.Version) error {
	replica, err := s.Env.Replica()
	if err != nil || replica.Machine.Version() >= v {
		return err
	}
	return s.Env.Propose(ctx, replica, task.NewID(), command.Of(entry.RaiseVersion{To: v}))
}

// Editor returns the editor of one request.
func (s *Host) Editor(a service.Actor) (catalog.Editor, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return catalog.Editor{}, err
	}
	return catalog.Editor{
		Request: cmp.Or(a.Request, new(resource.Request)),
		Replica: replica, Keys: s.Keys, Now: s.Env.Now, Turn: s.Turn, Budget: s.Budget,
		By: a.Name, ID: a.Proposal, Require: s.RequireVersion, AwaitLeader: s.AwaitLeader, Agents: s.AgentList,
		Propose: func(ctx context.Context, id command.ID, p command.Proposal) error {
			return s.Propose(ctx, p, service.Actor{Name: a.Name, Local: a.Local, Proposal: id, Claim: a.Claim})
		},
	}, nil
}

// Catalog returns the configuration as of the last commit.
func (s *Host) Catalog() (resource.Catalog, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return resource.Catalog{}, err
	}
	return catalog.Of(replica, s.Keys), nil
}

// WriteRecords commits a client's batch, and fills it again if another came first.
func (s *Host) WriteRecords(ctx context.Context, a service.Actor, sequence string, fill func(*record.Batch) error) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, s.Env.ProposeTimeout)
	defer cancel()
	for {
		b, err := record.Begin(ctx, replica.Records(), sequence)
		if err != nil {
			return err
		}
		if err := cmp.Or(fill(&b), b.Check()); err != nil {
			return err
		}
		err = s.Propose(ctx, command.Of(entry.WriteRecords(b)), a)
		if futago.CodeOf(err) != futago.CodeConflict {
			return err
		}
		task.Sleep(ctx, task.MinWait)
		if ctx.Err() != nil {
			return err
		}
	}
}

// SetObjects sets the objects that prepare returns. It runs while no other change does, so
// it may read what is stored, such as the secrets that came back masked.
func SetObjects[T any](ctx context.Context, s *Host, a service.Actor, k *resource.Declaration[T], prepare func(context.Context) ([]T, error)) error {
	e, err := s.Editor(a)
	if err != nil {
		return err
	}
	_, err = e.Change(ctx, k, func(ctx context.Context) (c resource.Change, _ error) {
		list, err := prepare(ctx)
		c.Set = make([]json.RawMessage, len(list))
		for i := 0; err == nil && i < len(list); i++ {
			if c.Set[i], err = json.Marshal(list[i]); err != nil {
				err = futago.Errorf(futago.CodeInvalid, "a value cannot be stored").Wrap(err)
			}
		}
		return c, err
	})
	return err
}

// Given is the preparation of objects that need none.
func Given[T any](list ...T) func(context.Context) ([]T, error) {
	return func(context.Context) ([]T, error) { return list, nil }
}

// RemoveObject removes one object of a kind.
func (s *Host) RemoveObject(ctx context.Context, a service.Actor, k resource.Kind, name string) error {
	_, err := Objects{s}.ChangeObjects(ctx, a, k, resource.Change{Remove: name})
	return err
}

// Repository returns the nodes and scopes as of the last commit. Their secrets are sealed.
func (s *Host) Repository(ctx context.Context) (*node.Index, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return replica.Repository(ctx)
}
