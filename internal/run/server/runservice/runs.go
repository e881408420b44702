// Package runservice answers the requests about commands on nodes and their runs.
package runservice

import (
	"context"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/jobtext"
	"github.com/futago/futago/internal/job/server/jobservice"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/run/runshell"
	"github.com/futago/futago/internal/run/server/agents"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/wincmd"
	"github.com/futago/futago/raftfsm/command"
)

// Service implements [service.Runs].
type Service struct {
	*serve.Host
	// Agents passes on the output of runs in progress.
	Agents *agents.List
}

// OrderRuns orders one run on each node of the targets. It fails with CodeNotFound when a target is
// neither a node nor a scope.
func (s Service) OrderRuns(ctx context.Context, a service.Actor, b futago.RunBatch, targets []futago.FacilityID) (o service.OrderedRuns, err error) {
	x, err := s.Repository(ctx)
	if err != nil {
		return o, err
	}
	nodes, unmanaged, err := managed(x, targets)
	if err != nil {
		return o, err
	}
	if len(nodes) > limits.CommandNodes {
		return o, futago.Errorf(futago.CodeInvalid, "the command is for %d nodes, and the limit is %d", len(nodes), limits.CommandNodes).WithAction("run it as a job, or on smaller scopes")
	}
	secrets := jobservice.Secrets{Keys: s.Keys, Env: s.Env}
	if err := secrets.SealOrder(&b.Order); err != nil {
		return o, err
	}
	replica, err := s.Env.Replica()
	if err != nil {
		return o, err
	}
	b.StartBefore = b.StartBefore.UTC()
	namesNoShell := b.Order.Command == "" || b.Order.Command == wincmd.PowerShell
	b.Order.Strict = b.Order.Script != "" && namesNoShell && replica.Machine.Version() >= clusterversion.V9
	if b.Order.Strict && runshell.GetsPipefail(&futago.JobCommand{Command: b.Order.Command, Script: b.Order.Script}) {
		if broken := jobtext.BrokenPipes("", b.Order.Script); broken != nil {
			return o, futago.Errorf(futago.CodeInvalid, "%s", fact.Text(broken[0]))
		}
	}
	return service.OrderedRuns{Runs: len(nodes), Unmanaged: unmanaged}, s.Propose(ctx, &command.OrderRuns{Batch: b, Nodes: nodes}, a)
}

// managed returns the managed nodes that targets stand for, each once, and which targets are
// nodes that are not.
func managed(x *node.Index, targets []futago.FacilityID) (nodes, unmanaged []futago.FacilityID, err error) {
	for _, id := range targets {
		n, node := x.Node(id)
		if _, scope := x.Scope(id); !node && !scope {
			return nil, nil, futago.Errorf(futago.CodeNotFound, "there is no node or scope %q", id).WithAction("see futago nodes and futago scopes")
		}
		if node && n.Unmanaged && !slices.Contains(unmanaged, id) {
			unmanaged = append(unmanaged, id)
		}
		nodes = append(nodes, x.Nodes(id)...)
	}
	slices.Sort(nodes)
	nodes = slices.DeleteFunc(slices.Compact(nodes), func(id futago.FacilityID) bool {
		n, _ := x.Node(id)
		return n.Unmanaged
	})
	if len(nodes) == 0 {
		advice := "name at least one, or a scope that has some"
		if len(unmanaged) > 0 {
			advice = fmt.Sprintf("to manage it, run futago node set %s --no-unmanaged", unmanaged[0])
		}
		return nil, nil, futago.Errorf(futago.CodeInvalid, "there are no managed nodes in %v", targets).WithAction("%s", advice)
	}
	return nodes, unmanaged, nil
}

// StopRuns stops a run, or all of a batch.
func (s Service) StopRuns(ctx context.Context, a service.Actor, name string, force bool) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	q := futago.RunQuery{Batch: name, Limit: stopLimit}
	page, err := replica.Store.Runs(ctx, q)
	if err == nil && page.Next == 0 {
		return s.Propose(ctx, &command.StopRuns{Name: name, Force: force}, a)
	}
	for ; err == nil && len(page.Runs) > 0; page, err = replica.Store.Runs(ctx, q) {
		var nodes []futago.FacilityID
		for i := range page.Runs {
			nodes = append(nodes, page.Runs[i].Facility)
		}
		a.Proposal = task.NewID() // stopping is idempotent
		if err := s.Propose(ctx, &command.StopRuns{Name: name, Force: force, Nodes: &nodes}, a); err != nil || page.Next == 0 {
			return err
		}
		q.Before = page.Next
	}
	return err
}

// stopLimit is how many runs of a batch one entry stops.
const stopLimit = 200

// Runs returns a page of runs.
func (s Service) Runs(ctx context.Context, q futago.RunQuery) (futago.RunPage, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return futago.RunPage{}, err
	}
	page, err := replica.Store.Runs(ctx, q)
	if err == nil {
		err = maskRuns(ctx, replica, page.Runs)
	}
	if err != nil {
		return futago.RunPage{}, err
	}
	return page, nil
}

// Run returns one run with its output.
func (s Service) Run(ctx context.Context, name string) (futago.Run, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return futago.Run{}, err
	}
	run, err := replica.Store.Run(ctx, name)
	if err != nil {
		return run, err
	}
	secrets, err := runsecrets.Finder{Replica: replica}.Of(ctx, &run)
	if err != nil {
		return futago.Run{}, err
	}
	run.Result, run.Evidence = secrets.Result(run.Result), secrets.Result(run.Evidence)
	shown := []futago.Run{run}
	if err := maskRuns(ctx, replica, shown); err != nil {
		return futago.Run{}, err
	}
	return shown[0], nil
}

// RunChanges counts the commits that changed runs or job sessions.
func (s Service) RunChanges() uint64 {
	replica, err := s.Env.Replica()
	if err != nil {
		return 0
	}
	return replica.Store.RunChanges()
}
