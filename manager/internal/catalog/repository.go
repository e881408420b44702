package catalog

import (
	"cmp"
	"context"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/repository"
)

// ChangeRepository commits an edit of nodes and scopes, together with what their removal
// does to other objects. It calls edit for each attempt.
func (e Editor) ChangeRepository(ctx context.Context, edit func(*repository.Edit) error) ([]repository.Difference, error) {
	request, differences := resource.RequestOf(ctx), []repository.Difference{}
	err := e.edit(ctx, func(ctx context.Context, repeated bool) (p plan, _ error) {
		if repeated {
			return p, nil
		}
		x := e.Replica.Machine.Index(private.Key{})
		draft := x.Edit()
		if err := edit(draft); err != nil {
			return p, err
		}
		c, err := draft.Change()
		c.Nodes = e.withoutUnchangedNodes(x, c)
		differences = x.Differences(c)
		if err != nil || c.Empty() {
			return p, err
		}
		p.batch.Sequence, p.repository = record.Configuration, &command.ChangeRepository{Revision: x.Revision(private.Key{}), Change: c}
		p.removal = len(c.Nodes)+len(c.Scopes) == 0
		if err := checkNodeTargets(x, c.Nodes); err != nil {
			return p, err
		}
		if err := cmp.Or(e.checkRelays(ctx, x, c), checkCredentialTargets(ctx, x, c)); err != nil {
			return p, err
		}
		if err := e.seal(c.Nodes); err != nil {
			return p, err
		}
		catalog, options := Of(e.Replica, e.Keys), resource.Change{Force: request.Force, MayWrite: request.MayWrite, Assumed: request.Assumed}
		if len(c.Remove) > 0 {
			nodes, scopes, err := removed(x, c, differences)
			if err != nil {
				return p, err
			}
			var out resource.Outcome
			if p.batch, out, err = catalog.PlanFacilityRemoval(ctx, nodes, scopes, options); err != nil {
				return p, err
			}
			p.notes = out.Notes
		}
		notes, err := catalog.Departures(ctx, kinds.Departures(x, c), options)
		p.notes = slices.Concat(notes, p.notes, missingRelays(x, c), e.missingCredentials(ctx, c))
		return p, err
	})
	return differences, err
}

func removed(x *repository.Index, c futago.RepositoryChange, differences []repository.Difference) (nodes, scopes []futago.FacilityID, _ error) {
	for _, id := range c.Remove {
		_, node := x.Node(id)
		if _, scope := x.Scope(id); !node && !scope {
			return nil, nil, futago.Errorf(futago.CodeNotFound, "there is no node or scope %q", id)
		}
	}
	for _, d := range differences {
		if d.Effect == repository.Removed && d.Scope {
			scopes = append(scopes, d.ID)
		} else if d.Effect == repository.Removed {
			nodes = append(nodes, d.ID)
		}
	}
	return nodes, scopes, nil
}

// seal encrypts the secrets that are in plain text.
func (e Editor) seal(nodes []futago.Node) (err error) {
	for i := 0; err == nil && i < len(nodes); i++ {
		nodes[i], err = nodes[i].WithSecrets(func(_ string, v futago.Secret) (futago.Secret, error) {
			if v.Sealed() {
				return v, nil
			}
			return e.Keys.Seal(v.Reveal())
		})
	}
	return err
}
