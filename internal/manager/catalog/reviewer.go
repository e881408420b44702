package catalog

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/jobtext"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
)

// reviewLife is how long a trigger's findings are kept. Some depend on the date.
const reviewLife = time.Hour

// review is what the status says of the stored configuration.
type review struct {
	broken []resource.Link
	// unchecked is why broken may be incomplete.
	unchecked  error
	advice     []*futago.Fact
	passwords  []string
	unreadable []Unreadable
}

var sharedReview = &task.Shared[*task.View[*review]]{New: watchReview}

func watchReview() *task.View[*review] {
	v := &reviewer{follower: newFollower(), calendars: task.WatchCalendars(), found: map[resource.Kind]map[string]findings{}}
	return task.Watch(func(ctx context.Context, r *task.Replica, _ *review) (*review, error) {
		if err := v.update(ctx, r); err != nil {
			return nil, err
		}
		out := v.review(ctx, r)
		if err := ctx.Err(); err != nil { // it may be incomplete
			return nil, err
		}
		return out, nil
	}, configuration, v.calendars, task.Class(earlierTemplates), task.Class(jobtext.EarlierUses))
}

// reviewer keeps the findings of all objects. After a change it examines the changed objects, those that
// depend on them, and those that had findings.
type reviewer struct {
	follower
	calendars *task.View[*task.Calendars]
	found     map[resource.Kind]map[string]findings
	// judged has the calendars under which all triggers were examined, at judgedAt.
	judged   *task.Calendars
	judgedAt time.Time
	// usesRevision is that of [jobtext.EarlierUses] when all units were examined.
	usesRevision uint64
	// changedUnits are those whose triggers have yet to be examined.
	changedUnits []string
}

func (v *reviewer) note(k resource.Kind, name string, f findings) {
	if f == (findings{}) {
		delete(v.found[k], name)
		return
	}
	if v.found[k] == nil {
		v.found[k] = map[string]findings{}
	}
	v.found[k][name] = f
}

// update can be repeated after an error.
func (v *reviewer) update(ctx context.Context, r *task.Replica) error {
	calendars, errCalendars := v.calendars.Get(ctx, r)
	site, err := r.Zone(ctx)
	if err := errors.Join(errCalendars, err); err != nil {
		return err
	}
	e := examiner{r, r.Machine.Index(), calendars, site}
	if calendars != v.judged || time.Since(v.judgedAt) > reviewLife {
		v.judged, v.judgedAt = calendars, time.Now()
		delete(v.cursors, kinds.Triggers)
	}
	if revision := r.Machine.Revision(string(jobtext.EarlierUses)); revision != v.usesRevision {
		v.usesRevision = revision
		delete(v.cursors, kinds.JobUnits)
	}
	examine := func(k resource.Kind, d record.Doc) error {
		f, err := e.examine(ctx, k, d)
		if err == nil {
			v.note(k, d.Name, f)
		}
		return err
	}
	if err := v.examineAgain(ctx, e, examine); err != nil {
		return err
	}
	reset := func(k resource.Kind) { delete(v.found, k) }
	err = v.followDocuments(ctx, r, reset, func(k resource.Kind, d record.Doc) error {
		if k == kinds.JobUnits {
			v.changedUnits = append(v.changedUnits, d.Name)
		}
		return examine(k, d)
	}, nil)
	if err != nil {
		return err
	}
	return v.examineDependents(ctx, e, examine)
}

// examineAgain covers the objects with findings, which may end with time or with the arrival of a key.
func (v *reviewer) examineAgain(ctx context.Context, e examiner, examine func(resource.Kind, record.Doc) error) error {
	for k, objects := range v.found {
		for _, name := range slices.Collect(maps.Keys(objects)) {
			if k == kinds.Nodes {
				v.examineNode(e, futago.FacilityID(name))
				continue
			}
			doc, err := e.replica.Records().Get(ctx, k.Describe().Class, name)
			if err == nil {
				err = examine(k, record.Doc{Name: name, Value: doc})
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (v *reviewer) examineNode(e examiner, id futago.FacilityID) {
	n, _ := e.nodes.Node(id)
	v.note(kinds.Nodes, string(id), findings{unreadableSecret: nodeHasUnreadableSecret(&n, e.replica.Keys)})
}

// examineDependents covers the changed nodes, the units that run on them, and the triggers of changed units.
func (v *reviewer) examineDependents(ctx context.Context, e examiner, examine func(resource.Kind, record.Doc) error) error {
	changes := e.nodes.ChangesSince(v.nodes)
	for _, id := range changes.Nodes {
		v.examineNode(e, id)
	}
	moved := slices.DeleteFunc(changes.Affected, func(id futago.FacilityID) bool { return keepsItsPlaces(v.nodes, e.nodes, id) })
	places := slices.Concat(placesOf(moved, v.nodes), placesOf(moved, e.nodes))
	for k, within := range map[resource.Kind]record.Range{
		kinds.JobUnits: resource.Referring(resource.ClassFacility, places...),
		kinds.Triggers: resource.Referring(resource.ClassJobUnit, v.changedUnits...),
	} {
		docs, err := Of(e.replica, nil).Select(ctx, k, within)
		for i := 0; err == nil && i < len(docs); i++ {
			err = examine(k, docs[i])
		}
		if err != nil {
			return err
		}
	}
	v.nodes, v.changedUnits = e.nodes, nil
	return nil
}

// keepsItsPlaces reports whether a node is in the same scopes, which include that of its platform.
func keepsItsPlaces(before, after *node.Index, id futago.FacilityID) bool {
	return slices.Equal(before.ScopesOf(id), after.ScopesOf(id))
}

func (v *reviewer) review(ctx context.Context, r *task.Replica) *review {
	out := new(review)
	out.broken, out.unchecked = Of(r, nil).Dangling(ctx)
	var faults, mistakes, origins []*futago.Fact
	hasListedTargets := false
	for _, k := range kinds.All {
		u := Unreadable{Kind: k.Describe()}
		for _, name := range slices.Sorted(maps.Keys(v.found[k])) {
			f := v.found[k][name]
			switch {
			case f.fault == nil:
			case k == kinds.JobUnits || k == kinds.Triggers:
				mistakes = append(mistakes, f.fault)
			default:
				faults = append(faults, f.fault)
			}
			if f.unknownOrigin != nil {
				origins = append(origins, f.unknownOrigin)
			}
			if f.unfit != nil {
				out.broken = append(out.broken, *f.unfit)
			}
			if f.unreadableSecret {
				u.Names = append(u.Names, name)
			}
			if f.passwordInCommand && len(out.passwords) < maxNamed {
				out.passwords = append(out.passwords, u.Kind.Name+" "+name)
			}
			hasListedTargets = hasListedTargets || f.listsTargets
		}
		if u.Names != nil {
			out.unreadable = append(out.unreadable, u)
		}
	}
	// The check of references reports the objects that these two cannot read.
	var missed []*futago.Fact
	if hasListedTargets {
		missed, _ = missedTargets(ctx, r)
	}
	survey, _ := Survey(ctx, r)
	for _, facts := range [][]*futago.Fact{faults, missed, mistakes, append(origins, survey.DoubtfulExemptions()...)} {
		out.advice = append(out.advice, facts[:min(len(facts), maxReported)]...)
	}
	return out
}
