package catalog

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/silenceloss"
)

// endSilences removes the temporary silences that cover nothing after a plan, and adds the silences
// that it removes or narrows to its losses.
func (e Editor) endSilences(ctx context.Context, p *plan) error {
	removed, err := e.removedSubjects(ctx, p)
	if err != nil || len(removed) == 0 {
		return err
	}
	list, err := alert.Silences.All(ctx, e.Replica.Records())
	for i := range list {
		s := &list[i]
		left := silenceloss.OfSilence(*s, func(t resource.Target) bool { return removed[t] != effect.Object{} })
		isItsWrite := func(w record.Doc) bool { return w.Class == alert.Silences.Class && w.Name == s.Name }
		if s.Temporary && left.Rest == nil {
			removal := record.Doc{Class: alert.Silences.Class, Name: s.Name}
			p.batch.Writes = slices.Insert(slices.DeleteFunc(p.batch.Writes, isItsWrite), 0, removal)
		}
		isChanged := s.Temporary || slices.ContainsFunc(p.batch.Writes, isItsWrite)
		if !isChanged || alert.Silences.Ended(s, e.Now()) {
			continue
		}
		for _, t := range left.Lost {
			p.losses = append(p.losses, effect.Loss{Kind: effect.LostSilence, Of: removed[t], What: left.What(t), NeedsForce: !e.Now().Before(s.From)})
		}
	}
	return err
}

// removedSubjects returns the nodes, scopes and names of alerts that a plan takes away, with the object that goes.
func (e Editor) removedSubjects(ctx context.Context, p *plan) (map[resource.Target]effect.Object, error) {
	removed := map[resource.Target]effect.Object{}
	sources := []resource.Kind{monitoring.Monitors, eventrule.Rules}
	for _, w := range p.batch.Writes {
		i := slices.IndexFunc(sources, func(k resource.Kind) bool { return k.Describe().Class == w.Class })
		if i < 0 || w.Value != nil {
			continue
		}
		namesake, err := e.Replica.Records().Get(ctx, sources[1-i].Describe().Class, w.Name)
		if err != nil {
			return nil, err
		}
		if namesake == nil {
			removed[resource.Target{Class: resource.ClassAlert, Name: w.Name}] = objectOf(sources[i], w.Name)
		}
	}
	if p.repository == nil {
		return removed, nil
	}
	x := e.Replica.Machine.Index()
	facility := func(id futago.FacilityID) resource.Target {
		return resource.Target{Class: resource.ClassFacility, Name: string(id)}
	}
	for _, id := range p.repository.Change.Remove {
		removed[facility(id)] = objectOf(kinds.Scopes, string(id))
		if hasNode(x, id) {
			removed[facility(id)] = objectOf(kinds.Nodes, string(id))
		}
	}
	return removed, nil
}
