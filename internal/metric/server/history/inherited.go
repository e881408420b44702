package history

import (
	"context"
	"hash/maphash"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/replica/samples"
)

// inheritance has the active series of earlier leaders by target, so that a target's first scrape
// finds what it lacks without a query. That scrape moves its IDs to appender.reported.
type inheritance struct {
	seed    maphash.Seed
	targets map[uint64]*inheritedTarget
	// others has, by node, the series whose job and instance are of no target, as honor_labels allows.
	others map[uint64][]uint32
	labels exposition.Labels // scratch
}

type inheritedTarget struct {
	node    uint64
	series  []uint32
	scraped bool
}

func newInheritance() *inheritance {
	return &inheritance{seed: maphash.MakeSeed(), targets: map[uint64]*inheritedTarget{}, others: map[uint64][]uint32{}}
}

func (h *inheritance) key(node string, labels exposition.Labels) uint64 {
	return maphash.Comparable(h.seed, [...]string{node, labels.Get(exposition.Job), labels.Get(exposition.Instance)})
}

func (h *inheritance) add(s *samples.Series) {
	if !s.Labelled() || s.Sent() {
		return
	}
	var err error
	if h.labels, err = exposition.ParseLabels(h.labels[:0], s.Key); err != nil {
		return
	}
	key := h.key(string(s.Node), h.labels)
	t := h.targets[key]
	if t == nil {
		t = &inheritedTarget{node: h.key(string(s.Node), nil)}
		h.targets[key] = t
	}
	t.series, t.scraped = append(t.series, s.ID), t.scraped || s.Metric == "up"
}

// finish follows the last add.
func (h *inheritance) finish() {
	scraped := map[uint64]*inheritedTarget{}
	for key, t := range h.targets {
		slices.Sort(t.series)
		if t.scraped {
			scraped[key] = t
		} else {
			h.others[t.node] = append(h.others[t.node], t.series...)
		}
	}
	for _, series := range h.others {
		slices.Sort(series)
	}
	h.targets = scraped
}

// claim removes the sorted series of a scrape, and returns the remaining ones that its target may have had.
func (h *inheritance) claim(node futago.FacilityID, target exposition.Labels, honor bool, series []uint32) []uint32 {
	t := h.targets[h.key(string(node), target)]
	if t == nil {
		return nil
	}
	t.series = missing(t.series, series)
	if !honor {
		return t.series
	}
	h.others[t.node] = missing(h.others[t.node], series)
	return slices.Concat(t.series, h.others[t.node])
}

// droppedInFailover returns the series of the target's last scrape under an earlier leader that this one lacks.
// Recording rules copy a target's labels, so it takes only the series whose last sample has the time of up.
func (w *setWriter) droppedInFailover(ctx context.Context) (ids []uint32, _ error) {
	target, before := w.set.Target, w.set.At.UnixMilli()-1 // part of this scrape may be committed
	candidates := w.inherited.claim(w.set.Node, target, w.set.Honor, w.series)
	if len(candidates) == 0 {
		return nil, nil
	}
	up, err := w.findUp(ctx)
	if err != nil || up == 0 {
		return nil, err
	}
	last, err := w.log.LastPoints(ctx, []samples.Series{{ID: up}}, before)
	scraped, found := last[up]
	if err != nil || !found || exposition.IsStale(scraped.V) {
		return nil, err
	}
	keepOwn := func(s samples.Series) error {
		labels, err := exposition.ParseLabels(nil, s.Key)
		differs := func(l exposition.Label) bool { return labels.Get(l.Name) != l.Value }
		if err == nil && (w.set.Honor || !slices.ContainsFunc(target, differs)) {
			ids = append(ids, s.ID)
		}
		return nil
	}
	for part := range slices.Chunk(candidates, samples.MaxRows) {
		series := make([]samples.Series, len(part))
		for i, id := range part {
			series[i].ID = id
		}
		if last, err = w.log.LastPoints(ctx, series, before); err != nil {
			return nil, err
		}
		for _, id := range part {
			if p := last[id]; p.T != scraped.T || exposition.IsStale(p.V) {
				continue
			}
			if err := w.log.Series(ctx, samples.Filter{ID: id}, keepOwn); err != nil {
				return nil, err
			}
		}
	}
	return ids, nil
}

// findUp returns the target's series up, which the earlier leader may have stored without a source.
func (w *setWriter) findUp(ctx context.Context) (uint32, error) {
	up := samples.Identity{Node: w.set.Node, Monitor: w.set.Owner, Metric: "up", Key: string(w.set.Target.Append(nil))}
	if s, active := w.census.active[w.fingerprint(&up, nil)]; active {
		return s.id, nil
	}
	return w.log.Find(ctx, up.Metric, sourcelessForms(up, w.set.Target, true)[0])
}
