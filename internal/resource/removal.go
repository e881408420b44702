package resource

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// maxNamed is how many users a refusal names.
const maxNamed = 10

// loss is an object that a change removes.
type loss struct {
	what Target // as a message names it
	// decommissioned marks a node. What serves only that node goes with it, without force.
	decommissioned bool
}

// consequence is what lost targets do to one object that refers to them.
type consequence struct {
	kind   Kind
	doc    record.Doc // afterwards
	effect Effect
	// link is the reference that decided the effect.
	link   Link
	forced bool
}

func (c consequence) String() string {
	switch l := c.link; c.effect {
	case Dropped:
		return fmt.Sprintf("this removes %s from %s (%s)", l.To, l.user(), l.Field)
	case Disabled:
		return fmt.Sprintf("this disables %s, which uses %s", l.user(), l.To)
	case Removed:
		return fmt.Sprintf("this removes %s, which uses %s", l.user(), l.To)
	default:
		return fmt.Sprintf("this breaks %s, which still uses %s (%s)", l.user(), l.To, l.Field)
	}
}

// removal works out the consequences of removing objects.
type removal struct {
	Catalog
	deletions []record.Doc
	lost      map[Target]loss
	// cause has what takes each object along that was not named in the change.
	cause map[Target]Target
}

// lose adds an object, and those of its aliases that no other object provides.
func (r *removal) lose(ctx context.Context, objects []consequence) error {
	var provided [][]Target
	for _, o := range objects {
		old, err := r.stored(ctx, o.kind, o.doc.Name)
		if err != nil {
			return err
		}
		targets, err := o.kind.JSON().Provides(o.doc.Name, old)
		if err != nil {
			return err
		}
		provided, r.deletions = append(provided, targets), append(r.deletions, o.doc)
	}
	after := r.view(r.deletions...)
	for i, o := range objects {
		for _, t := range provided[i] {
			if found, err := after.exists(ctx, t); err != nil {
				return err
			} else if !found {
				r.lost[t] = loss{what: Target{o.kind.Describe().Name, o.doc.Name}}
			}
		}
	}
	return nil
}

// affected returns the objects that refer to a lost target.
func (r *removal) affected(ctx context.Context) (list []consequence, _ error) {
	ask := Referrers(slices.Collect(maps.Keys(r.lost))...)
	err := r.view(r.deletions...).eachReferrer(ctx, ask, func(k Kind, d record.Doc) (err error) {
		c := consequence{kind: k, doc: d, effect: -1}
		c.doc.Value, err = k.JSON().detach(d.Value, func(ref Ref) {
			if l, lost := r.lost[ref.Target()]; lost && !ref.Pattern {
				c.add(ref, l)
			}
		})
		if c.effect == Removed {
			c.doc.Value = nil
		} else if bytes.Equal(c.doc.Value, d.Value) {
			c.doc = record.Doc{}
		}
		if c.effect >= 0 {
			list = append(list, c)
		}
		return err
	})
	return list, err
}

func (c *consequence) add(ref Ref, l loss) {
	effect := Broken
	if ref.Detach != nil {
		effect = ref.Detach()
	}
	owned := l.decommissioned && ref.Owner && effect != Dropped
	if owned {
		effect = Removed
	}
	forced := !owned && (!l.decommissioned || effect != Dropped)
	if c.effect == Removed && !c.forced {
		return // it goes with its node anyway
	}
	if owned || effect > c.effect || forced && !c.forced {
		c.link = Link{Kind: c.kind.Describe().Name, Object: c.doc.Name, Field: ref.Field, To: l.what}
	}
	c.effect, c.forced = max(c.effect, effect), !owned && (c.forced || forced)
}

// plan returns the writes, with the objects that refer to others first, and what they do.
func (r *removal) plan(ctx context.Context, change Change) (writes []record.Doc, notes []string, _ error) {
	roots := slices.Clone(r.deletions)
	var done []consequence
	for {
		list, err := r.affected(ctx)
		if err != nil {
			return nil, nil, err
		}
		for i, c := range list {
			isSpared := c.effect == Removed && change.GoesAlong != nil && !change.GoesAlong(Target{c.doc.Class, c.doc.Name})
			list[i].forced = c.forced || isSpared
		}
		removed := slices.DeleteFunc(slices.Clone(list), func(c consequence) bool { return c.effect != Removed || c.forced && !change.Force })
		if len(removed) == 0 {
			done = append(done, list...)
			break
		}
		if err := r.lose(ctx, removed); err != nil {
			return nil, nil, err
		}
		for _, c := range removed {
			r.cause[Target{c.link.Kind, c.link.Object}] = c.link.To
		}
		done = append(done, removed...)
	}
	forced := slices.DeleteFunc(slices.Clone(done), func(c consequence) bool { return !c.forced })
	if len(forced) > 0 && !change.Force {
		return nil, nil, r.inUse(forced, r.Request.forceAdvice())
	}
	for _, c := range done {
		if change.MayWrite != nil && (c.forced || c.effect == Removed) {
			if err := change.MayWrite(c.kind.Describe()); err != nil {
				return nil, nil, fmt.Errorf("%s uses %s: %w", c.link.user(), c.link.To, err)
			}
		}
	}
	slices.SortStableFunc(done, func(a, b consequence) int { return int(b.effect - a.effect) })
	for _, c := range done {
		notes = append(notes, c.String())
		if c.doc.Class != "" {
			writes = append(writes, c.doc)
		}
	}
	writes = append(writes, roots...)
	unmatched, err := r.unmatched(ctx, writes)
	return writes, append(notes, unmatched...), cmp.Or(err, r.validateDependents(ctx, done))
}

// unmatched describes the wildcards that lose their last match.
func (r *removal) unmatched(ctx context.Context, writes []record.Doc) (notes []string, _ error) {
	lost := slices.DeleteFunc(slices.Collect(maps.Keys(r.lost)), func(t Target) bool { return t.Class == ClassFacility })
	if len(lost) == 0 {
		return nil, nil
	}
	after := r.view(writes...)
	links, err := after.links(ctx, Referrers(lost...), func(ref Ref) (bool, error) {
		if !ref.Pattern || !slices.ContainsFunc(lost, ref.Matches) {
			return false, nil
		}
		found, err := after.resolves(ctx, ref)
		return !found, err
	})
	for _, l := range links {
		notes = append(notes, l.Unmatched())
	}
	return notes, err
}

func (r *removal) validateDependents(ctx context.Context, done []consequence) error {
	for _, k := range r.Kinds {
		var writes []record.Doc
		for _, c := range done {
			if c.kind == k && c.doc.Value != nil {
				writes = append(writes, c.doc)
			}
		}
		if len(writes) == 0 || !k.JSON().validatesAll() {
			continue
		}
		all, err := r.view(slices.Concat(writes, r.deletions)...).docs(ctx, k)
		if err != nil {
			return err
		}
		if err := k.JSON().validateAll(all); err != nil {
			return fmt.Errorf("its users cannot do without it: %w", err)
		}
	}
	return nil
}

// inUse refuses a removal, and names the users of each object that it would take away.
func (r *removal) inUse(list []consequence, force string) error {
	var targets []Target
	users := map[Target][]string{}
	for _, c := range list[:min(len(list), maxNamed)] {
		if users[c.link.To] == nil {
			targets = append(targets, c.link.To)
		}
		users[c.link.To] = append(users[c.link.To], c.link.user())
	}
	var parts []string
	for _, t := range targets {
		names := users[t]
		text := names[0] + " still uses " + t.String()
		if n := len(names) - 1; n > 0 {
			text = strings.Join(names[:n], ", ") + " and " + names[n] + " still use " + t.String()
		}
		if cause, follows := r.cause[t]; follows {
			text += ", which goes with " + cause.String()
		}
		parts = append(parts, text)
	}
	if more := len(list) - maxNamed; more > 0 {
		parts = append(parts, fmt.Sprintf("%d more objects are affected", more))
	}
	action := "change or remove the " + list[0].link.Kind
	if len(list) > 1 {
		action = "change or remove them"
	}
	return futago.Errorf(futago.CodeConflict, "%s", strings.Join(parts, "; ")).WithAction("%s first, or %s", action, force)
}

func (c Catalog) planRemoval(ctx context.Context, k Kind, change Change) ([]record.Doc, []string, error) {
	old, err := c.stored(ctx, k, change.Remove)
	if err != nil {
		return nil, nil, err
	}
	if !change.allows(old) {
		return nil, nil, fmt.Errorf("%s %q: %w", k.Describe().Name, change.Remove, ErrPrecondition)
	}
	if err := k.JSON().check(ctx, c.Reader, old, nil); err != nil {
		return nil, nil, err
	}
	r := removal{Catalog: c, lost: map[Target]loss{}, cause: map[Target]Target{}}
	if err := r.lose(ctx, []consequence{{kind: k, doc: record.Doc{Class: k.Describe().Class, Name: change.Remove}}}); err != nil {
		return nil, nil, err
	}
	return r.plan(ctx, change)
}

// PlanFacilityRemoval plans what removing nodes and scopes does to the objects that use them.
func (c Catalog) PlanFacilityRemoval(ctx context.Context, nodes, scopes []futago.FacilityID, change Change) (b record.Batch, out Outcome, err error) {
	if b, err = record.Begin(ctx, c.Reader, record.Configuration); err != nil {
		return b, out, err
	}
	r := removal{Catalog: c, lost: map[Target]loss{}, cause: map[Target]Target{}}
	for _, id := range nodes {
		r.lost[Target{ClassFacility, string(id)}] = loss{Target{"node", string(id)}, true}
	}
	for _, id := range scopes {
		r.lost[Target{ClassFacility, string(id)}] = loss{what: Target{"scope", string(id)}}
	}
	if b.Writes, out.Notes, err = r.plan(ctx, change); err != nil {
		return b, out, err
	}
	return b, out, c.gate(&b)
}

// brokenBy describes the references to parts of objects, such as jobs, that writes take away.
func (c Catalog) brokenBy(ctx context.Context, k Kind, writes []record.Doc) (notes []string, _ error) {
	lost := map[Target]bool{}
	for i := 0; k.Describe().Alias != "" && i < len(writes); i++ {
		w := writes[i]
		old, err := c.Reader.Get(ctx, w.Class, w.Name)
		if err != nil {
			return nil, err
		} else if old == nil {
			continue
		}
		for _, doc := range []struct {
			value []byte
			lost  bool
		}{{old, true}, {w.Value, false}} {
			targets, err := k.JSON().Provides(w.Name, doc.value)
			if err != nil {
				return nil, err
			}
			for _, t := range targets {
				lost[t] = true
				if !doc.lost {
					delete(lost, t)
				}
			}
		}
	}
	if len(lost) == 0 {
		return nil, nil
	}
	links, err := c.view(writes...).links(ctx, Referrers(slices.Collect(maps.Keys(lost))...), func(r Ref) (bool, error) { return lost[r.Target()], nil })
	for _, l := range links {
		notes = append(notes, consequence{effect: Broken, link: l}.String())
	}
	return notes, err
}
