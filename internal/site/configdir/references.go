package configdir

import (
	"context"
	"fmt"
	"net/url"
	"slices"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

// missingFile lists what the exported objects name although it does not exist. They are
// applied all the same, so that every export can be applied.
const missingFile = "missing.yaml"

// maxAssumed keeps the URL of a request short.
const maxAssumed = 50

// missingTargets returns the targets of the cluster's dangling references.
func missingTargets(ctx context.Context, c *client.Client) (list []resource.Target, _ error) {
	var links []resource.Link
	if err := c.Get(ctx, resource.ReferencesPath, nil, &links); err != nil {
		return nil, err
	}
	seen := targets{}
	for _, l := range links {
		if !seen[l.To] {
			seen[l.To], list = true, append(list, l.To)
		}
	}
	return list, nil
}

// targets is a set of what references can name.
type targets map[resource.Target]bool

// add adds an object and its aliases.
func (set targets) add(k resource.Kind, o object) error {
	provided, err := k.JSON().Provides(o.name, o.doc)
	for _, t := range provided {
		set[t] = true
	}
	return err
}

// named returns, for each reference, a member that it names.
func (set targets) named(refs []resource.Ref) (list []resource.Target) {
	for _, r := range refs {
		t := r.Target()
		if r.Pattern {
			for member := range set {
				if r.Matches(member) {
					t = member
					break
				}
			}
		}
		if set[t] && !slices.Contains(list, t) {
			list = append(list, t)
		}
	}
	return list
}

// checkPruned refuses an object that needs something which the plan removes, and warns of a
// wildcard that loses its last match.
func (p *Plan) checkPruned(s section, o object) error {
	for i, r := range o.refs {
		if ref := o.refs[i : i+1]; r.Pattern && len(p.pruned.named(ref)) > 0 && len(p.provided.named(ref)) == 0 {
			p.client.Warn(resource.Link{Kind: s.info.Name, Object: o.name, Field: r.Field, To: r.Target()}.Unmatched())
		}
		if t := r.Target(); p.pruned[t] && !p.provided[t] {
			return futago.Errorf(futago.CodeInvalid, "%s %q: %s: %s would be pruned", s.info.Name, o.name, r.Field, t).
				WithAction("add it to its file, or remove the reference")
		}
	}
	return nil
}

// checkStored is checkPruned for the objects of a kind that has no file, and so stays as it is.
func (p *Plan) checkStored(ctx context.Context, s section) error {
	stored, err := s.fetch(ctx, p.client)
	if futago.CodeOf(err) == futago.CodeForbidden { // the manager still refuses the removal itself
		return nil
	}
	for i := 0; err == nil && i < len(stored); i++ {
		if stored[i].refs, err = s.kind.JSON().Refs(stored[i].doc); err == nil {
			stored[i].refs = p.templates.storedRefs(s, stored[i])
			err = p.checkPruned(s, stored[i])
		}
	}
	return err
}

// inOrder puts each object after those of its own kind that it requires.
func (s section) inOrder(objects []object) (sorted []object) {
	left := map[resource.Target]object{}
	for _, o := range objects {
		left[resource.Target{Class: s.info.Class, Name: o.name}] = o
	}
	var visit func(resource.Target)
	visit = func(t resource.Target) {
		if o, found := left[t]; found {
			delete(left, t)
			for _, r := range o.refs {
				visit(r.Target())
			}
			sorted = append(sorted, o)
		}
	}
	for _, o := range objects {
		visit(resource.Target{Class: s.info.Class, Name: o.name})
	}
	return sorted
}

// removal is an object to prune.
type removal struct {
	section
	name string
	// isPreviewed says that the plan has warned of what it ends.
	isPreviewed bool
}

func (r removal) is(l resource.Link) bool { return l.Kind == r.info.Name && l.Object == r.name }

// onlyUsedBy reports whether an object has users, and all of them are in the list.
func (r removal) onlyUsedBy(ctx context.Context, c *client.Client, list []removal) bool {
	var links []resource.Link
	err := c.Get(ctx, resource.ReferencesPath, url.Values{"to": {fmt.Sprintf("%s/%s", r.info.Plural, r.name)}}, &links)
	links = slices.DeleteFunc(links, func(l resource.Link) bool { return l.Pattern }) // they prevent nothing
	return err == nil && len(links) > 0 && !slices.ContainsFunc(links, func(l resource.Link) bool {
		return !slices.ContainsFunc(list, func(other removal) bool { return other.is(l) })
	})
}
