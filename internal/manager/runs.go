package manager

import (
	"context"
	"fmt"
	"slices"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/raftfsm/command"
)

// OrderRuns implements [httpapi.RunBackend]. It fails with CodeNotFound when a target is
// neither a node nor a scope.
func (s backend) OrderRuns(ctx context.Context, a httpapi.Actor, b futago.RunBatch, targets []futago.FacilityID) (o httpapi.OrderedRuns, err error) {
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
	if err := s.m.sealOrder(&b.Order); err != nil {
		return o, err
	}
	b.StartBefore = b.StartBefore.UTC()
	return httpapi.OrderedRuns{Runs: len(nodes), Unmanaged: unmanaged}, s.propose(ctx, &command.OrderRuns{Batch: b, Nodes: nodes}, a)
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
func (s backend) StopRuns(ctx context.Context, a httpapi.Actor, name string, force bool) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	q := futago.RunQuery{Batch: name, Limit: stopLimit}
	page, err := ses.store.Runs(ctx, q)
	if err == nil && (page.Next == 0 || ses.machine.Version() < clusterversion.V2) {
		return s.propose(ctx, &command.StopRuns{Name: name, Force: force}, a)
	}
	for ; err == nil && len(page.Runs) > 0; page, err = ses.store.Runs(ctx, q) {
		var nodes []futago.FacilityID
		for i := range page.Runs {
			nodes = append(nodes, page.Runs[i].Facility)
		}
		a.Proposal = newProposalID() // stopping is idempotent
		if err := s.propose(ctx, &command.StopRuns{Name: name, Force: force, Nodes: &nodes}, a); err != nil || page.Next == 0 {
			return err
		}
		q.Before = page.Next
	}
	return err
}

// stopLimit is how many runs of a batch one entry stops.
const stopLimit = 200

// Runs returns a page of runs.
func (s backend) Runs(ctx context.Context, q futago.RunQuery) (futago.RunPage, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.RunPage{}, err
	}
	page, err := ses.store.Runs(ctx, q)
	for i := range page.Runs {
		maskRun(&page.Runs[i])
	}
	return page, err
}

// Run returns one run with its output.
func (s backend) Run(ctx context.Context, name string) (futago.Run, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.Run{}, err
	}
	run, err := ses.store.Run(ctx, name)
	if err != nil {
		return run, err
	}
	secrets, err := runsecrets.Finder{Replica: ses.replica}.Of(ctx, &run)
	if err != nil {
		return futago.Run{}, err
	}
	run.Result, run.Evidence = secrets.Result(run.Result), secrets.Result(run.Evidence)
	maskRun(&run)
	return run, nil
}
