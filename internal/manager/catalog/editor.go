// Package catalog commits changes of configuration objects, of every kind in package kinds.
// It plans a change against the local replica, turns the plan into log entries, and plans
// again if another change came first.
package catalog

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/monitoring/server/logalerts"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/loss"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// editTimeout bounds the wait for a turn and all attempts.
const editTimeout = 20 * time.Second

// Of returns the catalog of a replica.
func Of(r *task.Replica, keys resource.Keys) resource.Catalog {
	return resource.Catalog{
		Kinds: kinds.All, Reader: r.Records(), Keys: keys, Find: finderOf(r),
		Contains: func(scope, node string) bool {
			return slices.Contains(r.Machine.Index().Nodes(futago.FacilityID(scope)), futago.FacilityID(node))
		},
		Empty: func(id futago.FacilityID) bool {
			x := r.Machine.Index()
			_, scope := x.Scope(id)
			return scope && len(x.Nodes(id)) == 0
		},
		Facility: func(_ context.Context, id futago.FacilityID) (bool, error) {
			x := r.Machine.Index()
			_, node := x.Node(id)
			_, scope := x.Scope(id)
			return node || scope, nil
		},
	}
}

// Editor makes the change of one request.
type Editor struct {
	// Request has the options of the change, and collects its notes. It is not nil.
	Request *resource.Request
	Replica *task.Replica
	Keys    resource.Keys
	Now     func() time.Time
	// Turn has one slot, which a manager's editors hold one at a time.
	Turn chan struct{}
	// Budget, if set, refuses changes that exceed it.
	Budget *Budget
	// By is who sent the request.
	By string
	// ID identifies the request. A change that was applied under it is not made again.
	ID command.ID
	// Propose returns once the entry is applied here, also if apply refused it.
	Propose func(context.Context, command.ID, command.Proposal) error
	// AwaitLeader, if set, returns once the replica has all that a leader has confirmed. Until then it may be outdated,
	// and "not found" or "nothing to change" would be a guess. A dry run does not wait for an election.
	AwaitLeader func(ctx context.Context, dryRun bool) error
	// Agents, if set, lists the agents, which a template's plan takes into account.
	Agents func(context.Context) ([]futago.AgentStatus, error)
	// Require fails, naming the manager to upgrade, unless the cluster has a version.
	Require func(context.Context, clusterversion.Version) error

	// only is the node of a narrow plan.
	only futago.FacilityID
}

// catalog returns the catalog that plans the request's change.
func (e Editor) catalog() resource.Catalog {
	c := Of(e.Replica, e.Keys)
	c.Request, c.Reader = *e.Request, e.records()
	return c
}

// Change commits the change that build returns, which it calls for each attempt.
func (e Editor) Change(ctx context.Context, k resource.Kind, build func(context.Context) (resource.Change, error)) (out resource.Outcome, _ error) {
	request := e.Request
	err := e.edit(ctx, func(ctx context.Context, repeated bool) (p plan, _ error) {
		if repeated && k.Describe().OwnRoutes {
			return p, nil
		}
		c, err := build(ctx)
		if err != nil || repeated && c.Remove != "" {
			return p, err
		}
		if repeated { // only the reply is needed
			c = resource.Change{Set: c.Set, DryRun: true}
		}
		c.Force, c.Assumed, c.MayWrite, p.dryRun = request.Force, request.Assumed, request.MayWrite, c.DryRun
		c.By = e.By
		kept, err := e.keepUses(ctx, k, &c)
		if err != nil {
			return p, err
		}
		if err := e.adoptDependencies(ctx, k, &c); err != nil {
			return p, err
		}
		catalog := e.catalog()
		catalog.Now = e.Now()
		p.batch, out, err = catalog.Plan(ctx, k, c)
		p.notes, p.removal = append(kept.Warnings, out.Notes...), c.Remove != ""
		if err == nil {
			err = e.planRemovedToo(ctx, &p)
		}
		if err == nil && len(kept.Monitors)+len(kept.Removals) > 0 {
			err = e.addDisplaced(ctx, &p, &kept)
		}
		if err == nil && k == templates.Templates && !repeated {
			err = e.followTemplates(ctx, &p)
		}
		if err == nil && !p.removal {
			err = cmp.Or(checkRelayedMonitors(p.batch.Writes, request.MayWrite), e.checkCredentialUsers(ctx, p.batch.Writes))
		}
		if err == nil && !p.removal {
			p.batch.Writes, err = e.withoutUnchanged(ctx, k, p.batch.Writes)
		}
		if err == nil {
			var notes []string
			notes, err = e.warningsOfTriggers(ctx, p.batch.Writes)
			p.notes = slices.Concat(notes, p.notes)
		}
		return p, err
	})
	return out, err
}

// plan is one attempt's change.
type plan struct {
	batch      record.Batch
	repository *command.ChangeRepository
	beside     *record.Batch
	notes      []string
	losses     []effect.Loss
	dryRun     bool
	removal    bool // it adds nothing
	mayRename  bool // a monitor that it removes may continue under another name
	// uses are logged in place of the monitors of a narrow plan.
	uses []useWrite
	// only is the node of that plan, while the batch's monitors lack the uses of the others.
	only futago.FacilityID
}

// revision identifies what the plan writes. It is empty if that is nothing.
func (p plan) revision() string {
	if len(p.batch.Writes) == 0 && p.repository == nil {
		return ""
	}
	documents, _ := json.Marshal(p.batch.Writes) // both are encoded for the log too
	nodes, _ := json.Marshal(p.repository)
	return resource.Revision(append(documents, nodes...))
}

// stamp changes with everything that makes apply refuse a plan as outdated.
type stamp struct{ step, repository, beside uint64 }

func stampOf(ctx context.Context, r *task.Replica) (stamp, error) {
	b, err := record.Begin(ctx, r.Records(), record.Configuration)
	if err == nil {
		err = r.AwaitRevisions(ctx) // so that no index or view is older than the step
	}
	return stamp{step: b.Step, repository: r.Machine.Index().Revision()}, err
}

// stamp also covers the sequence that the request writes beside its change.
func (e Editor) stamp(ctx context.Context) (stamp, error) {
	s, err := stampOf(ctx, e.Replica)
	if err != nil || e.Request.Beside == nil {
		return s, err
	}
	b, err := record.Begin(ctx, e.Replica.Records(), e.Request.Beside.Sequence)
	s.beside = b.Step
	return s, err
}

func (e Editor) edit(ctx context.Context, prepare func(ctx context.Context, repeated bool) (plan, error)) error {
	return e.InTurn(ctx, func(ctx context.Context) error { return e.attempts(ctx, prepare) })
}

// InTurn runs f while no other change of this manager is in progress. The changes that f makes
// for the same request do not wait again.
func (e Editor) InTurn(ctx context.Context, f func(context.Context) error) error {
	if e.Request.HoldsTurn {
		return f(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, editTimeout)
	defer cancel()
	if e.AwaitLeader != nil {
		if err := e.AwaitLeader(ctx, e.Request.DryRun); err != nil {
			return err
		}
	}
	select {
	case e.Turn <- struct{}{}:
		defer func() { <-e.Turn }()
	case <-ctx.Done():
		return futago.Errorf(futago.CodeUnavailable, "too many configuration changes are waiting").WithAction("try again")
	}
	e.Request.HoldsTurn = true
	defer func() { e.Request.HoldsTurn = false }()
	err := f(ctx)
	if futago.CodeOf(err) == futago.CodeInternal && errors.Is(err, context.DeadlineExceeded) {
		return futago.Errorf(futago.CodeUnavailable, "the change timed out after %s", editTimeout).WithAction("try again, with fewer objects at a time")
	}
	return err
}

func (e Editor) attempts(ctx context.Context, prepare func(ctx context.Context, repeated bool) (plan, error)) error {
	request := e.Request
	for try := byte(0); ; try++ {
		before, err := e.stamp(ctx)
		if err != nil {
			return err
		}
		// An earlier request with this ID that is applied after this makes the plan outdated.
		repeated, err := e.recall(ctx)
		if err == nil && request.Precondition != nil && !repeated {
			err = request.Precondition(ctx)
		}
		if err != nil {
			return err
		}
		if request.Planning != nil && !repeated {
			request.Planning(ctx)
		}
		p, err := prepare(ctx, repeated)
		if err != nil || repeated {
			return err
		}
		if err := e.planAlong(ctx, &p); err != nil {
			return err
		}
		if err := e.endSilences(ctx, &p); err != nil {
			return err
		}
		if err := e.warnOfSharedPasswords(ctx, &p); err != nil {
			return err
		}
		if err := e.planBeside(ctx, &p, before.beside); err != nil {
			return err
		}
		p.batch.Step, p.dryRun = before.step, p.dryRun || request.DryRun
		if request.DryRun {
			request.Planned = p.revision()
		}
		changes, err := e.narrowedTo(p.only).changesOf(ctx, p)
		if err != nil {
			return err
		}
		if p.losses, err = e.narrowedTo(p.only).lossesOf(ctx, p); err != nil {
			return err
		}
		if err := p.refuseLosses(request); err != nil {
			return err
		}
		if err := e.narrowedTo(p.only).complete(ctx, &p.batch, p.repository); err != nil {
			return err
		}
		if err = e.commitAndRecord(ctx, p, changes, try); err == nil {
			request.Notes = slices.Concat(request.Notes, loss.Warnings(p.losses), p.notes)
		}
		if err == nil && request.Committed != nil {
			request.Committed(ctx)
		}
		if futago.CodeOf(err) != futago.CodeConflict {
			return err
		}
		// The first refusal may be the remembered one of an earlier request with this ID.
		if after, failure := e.stamp(ctx); failure != nil || after == before && try > 0 {
			return err
		}
	}
}

// complete adds the documents that record when a change took effect.
func (e Editor) complete(ctx context.Context, b *record.Batch, nodes *command.ChangeRepository) error {
	start := eventrule.Start{Event: e.Replica.Machine.Applied().NextEvent, Changed: e.Now().UTC()}
	if err := eventrule.Complete(ctx, e.Replica.Records(), b, start); err != nil {
		return err
	}
	if err := logalerts.Complete(ctx, e.Replica.Records(), b, start); err != nil {
		return err
	}
	if err := destination.Start(ctx, e.Replica.Records(), b, max(start.Event, 1)-1); err != nil {
		return err
	}
	var removed []futago.FacilityID
	var moves []report.Move
	if nodes != nil {
		removed = nodes.Change.Remove
		moves = report.Moves(e.Replica.Machine.Index(), nodes.Change)
	}
	return report.Journal(ctx, e.records(), b, e.Replica.Machine.Version(), start.Changed, moves, removed...)
}

// Rewrite commits documents of one kind without validating them again, and advances b for
// the next call. It fails with CodeConflict if the configuration has changed since b began.
func (e Editor) Rewrite(ctx context.Context, b *record.Batch) error {
	if err := e.commit(ctx, plan{batch: *b}, 0); err != nil {
		return err
	}
	at, _, err := record.Positions.Get(ctx, e.Replica.Records(), record.Configuration)
	if at.Proposal == e.ID.String() { // otherwise another change has followed, and the next call fails
		b.Step = at.Step
	}
	return err
}
