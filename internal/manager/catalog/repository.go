package catalog

import (
	"cmp"
	"context"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/raftfsm/command"
)

// ChangeRepository commits an edit of nodes and scopes in one entry, together with the monitors of the
// templates that it names, and with what a removal does to other objects. It calls edit for each attempt.
func (e Editor) ChangeRepository(ctx context.Context, edit func(*node.Edit) error) ([]node.Difference, error) {
	differences := []node.Difference{}
	err := e.edit(ctx, func(ctx context.Context, repeated bool) (p plan, _ error) {
		if repeated {
			return p, nil
		}
		x := e.Replica.Machine.Index()
		draft := x.Edit()
		writes, err := e.editWithTemplates(ctx, x, draft, edit)
		if err != nil {
			return p, err
		}
		p, differences, err = e.planSite(ctx, x, draft, &writes)
		return p, err
	})
	return differences, err
}

// planSite plans an edit of the repository x together with the objects of templates.
func (e Editor) planSite(ctx context.Context, x *node.Index, draft *node.Edit, writes *templates.Writes) (p plan, differences []node.Difference, _ error) {
	c, err := draft.Change()
	c.Nodes = e.withoutUnchangedNodes(x, c)
	differences = writes.Differences(x, c)
	if err != nil {
		return p, differences, err
	}
	if !c.Empty() {
		p.repository = &command.ChangeRepository{Revision: x.Revision(), Change: c}
		if err := e.checkChange(ctx, x, c); err != nil {
			return p, differences, err
		}
	}
	if err := cmp.Or(e.seal(c.Nodes), e.sealVariables(ctx, c.Nodes)); err != nil {
		return p, differences, err
	}
	o, err := e.planObjects(ctx, x, c, differences, writes)
	if err != nil {
		return p, differences, err
	}
	extended, err := e.extensions(ctx, writes)
	if err != nil {
		return p, differences, err
	}
	left, err := e.leftovers(ctx, o, x, c, writes.Ended)
	if err != nil {
		return p, differences, err
	}
	p.batch = o.batch
	p.notes = slices.Concat(o.notes, extended, left, missingRelays(x, c), missingCredentials(ctx, o, c))
	p.removal = len(c.Nodes)+len(c.Scopes)+len(writes.Monitors) == 0
	return p, differences, nil
}

// checkChange refuses a change of nodes and scopes that the caller may not make.
func (e Editor) checkChange(ctx context.Context, x *node.Index, c futago.RepositoryChange) error {
	mayWrite := e.Request.MayWrite
	if mayWrite != nil {
		if err := mayWrite(kinds.Nodes.Info); err != nil {
			return err
		}
	}
	if err := checkNodeTargets(x, c.Nodes); err != nil {
		return err
	}
	return cmp.Or(e.checkRelays(ctx, x, c), e.checkCredentialTargets(x, c))
}

// planObjects plans the objects of templates, and then what removals and departures do to all objects.
func (e Editor) planObjects(ctx context.Context, x *node.Index, c futago.RepositoryChange, differences []node.Difference, writes *templates.Writes) (*overlay, error) {
	request := e.Request
	options := resource.Change{Force: request.Force, MayWrite: request.MayWrite, Assumed: request.Assumed, By: e.By}
	o := e.newOverlay(x, c)
	if err := o.addWrites(ctx, writes, options); err != nil {
		return nil, err
	}
	if len(o.batch.Writes) > 0 {
		err := cmp.Or(checkRelayedMonitors(o.batch.Writes, request.MayWrite), e.checkCredentialUsers(ctx, o.batch.Writes))
		if err != nil {
			return nil, err
		}
	}
	if len(c.Remove) > 0 {
		nodes, scopes, err := removed(x, c, differences)
		if err != nil {
			return nil, err
		}
		if request.Declarative && !request.Force {
			if options.GoesAlong, err = e.partsOf(ctx, x, nodes); err != nil {
				return nil, err
			}
		}
		if err := o.add(o.catalog.PlanFacilityRemoval(ctx, nodes, scopes, options)); err != nil {
			return nil, err
		}
	}
	notes, err := e.catalog().Departures(ctx, kinds.Departures(x, c), options)
	o.notes = append(notes, o.notes...)
	return o, err
}

func removed(x *node.Index, c futago.RepositoryChange, differences []node.Difference) (nodes, scopes []futago.FacilityID, _ error) {
	for _, id := range c.Remove {
		_, node := x.Node(id)
		if _, scope := x.Scope(id); !node && !scope {
			return nil, nil, futago.Errorf(futago.CodeNotFound, "there is no node or scope %q", id)
		}
	}
	for _, d := range differences {
		if d.Effect == node.Removed && d.Scope {
			scopes = append(scopes, d.ID)
		} else if d.Effect == node.Removed {
			nodes = append(nodes, d.ID)
		}
	}
	return nodes, scopes, nil
}

// seal encrypts the secrets that are in plain text.
func (e Editor) seal(nodes []futago.Node) (err error) {
	for i := 0; err == nil && i < len(nodes); i++ {
		nodes[i], err = nodes[i].WithAccessSecrets(func(_ string, v futago.Secret) (futago.Secret, error) {
			if v.Sealed() {
				return v, nil
			}
			return e.Keys.Seal(v.Reveal())
		})
	}
	return err
}
