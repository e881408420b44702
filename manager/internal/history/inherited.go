package history

import (
	"context"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/exposition"
	"github.com/futago/futago/internal/samples"
)

// inherited returns the sorted series of the target's last scrape under an earlier leader. Recording
// rules copy a target's labels, so it takes only the series whose last sample has the time of up.
func (w *setWriter) inherited(ctx context.Context) (ids []uint32, _ error) {
	target, at := w.set.Target, w.set.At.UnixMilli()
	node := futago.FacilityID(target.Get(exposition.Node))
	up, err := w.log.Find(ctx, "up", samples.Identity{Node: node, Metric: "up", Key: string(slices.Clone(target).Without(exposition.Node).Append(nil))})
	if err != nil || up == 0 {
		return nil, err
	}
	last, err := w.log.LastPoints(ctx, []samples.Series{{ID: up}}, at)
	scraped := last[up]
	if err != nil || scraped.V != 1 {
		return nil, err
	}
	var candidates []samples.Series
	instance := exposition.Labels{{Name: exposition.Instance, Value: target.Get(exposition.Instance)}}
	err = w.log.Series(ctx, samples.Filter{Node: node, Label: string(instance.Append(nil)), Since: w.today - 1}, func(s samples.Series) error {
		labels, err := exposition.ParseLabels(nil, s.Key)
		differs := func(l exposition.Label) bool { return l.Name != exposition.Node && labels.Get(l.Name) != l.Value }
		if s.Labelled() && err == nil && !slices.ContainsFunc(target, differs) {
			candidates = append(candidates, s)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	last, err = w.log.LastPoints(ctx, candidates, at)
	for id, p := range last {
		if p.T == scraped.T && !exposition.IsStale(p.V) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids, err
}
