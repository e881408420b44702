package eventrule

import (
	"maps"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

// maxFolded bounds each of the two generations of foldedHits.
const maxFolded = 10_000

// Arrivals are those of an event's first and last occurrence at each manager, in nanoseconds.
// They are 0 for a manager that lacks a copy.
type Arrivals struct{ First, Last [futago.Slots]int64 }

// foldedHits holds recent hits of repeated events, by subject without its key, then by key.
type foldedHits struct {
	generations [2]map[alert.Subject]map[string]Hit
	added       int
}

// lastHits keeps hits without data apart, because they do not replace a verdict.
type lastHits struct{ verdicts, gaps foldedHits }

func (f *foldedHits) add(group alert.Subject, h Hit) {
	g := &f.generations
	if f.added%maxFolded == 0 {
		g[0], g[1] = g[1], map[alert.Subject]map[string]Hit{}
	}
	f.added++
	if g[1][group] == nil {
		g[1][group] = map[string]Hit{}
	}
	g[1][group][h.Key] = h
}

// outlasts reports whether h's event was repeated after the other's last occurrence.
func (h Hit) outlasts(other Hit) bool {
	for slot, last := range other.arrivals.Last {
		if last != 0 && h.arrivals.Last[slot] != 0 {
			// A newer event that seems to precede h's follows a clock step.
			return last < h.arrivals.Last[slot] && (other.Event < h.Event || last >= h.arrivals.First[slot])
		}
	}
	return false
}

func (h Hit) clearsAll() bool { return h.clears && h.Key == "" }

// Apply handles a hit and names its effect. In a storm an event can be repeated after a newer
// one. Its hit is then applied again, so that the alert follows the last occurrence.
func (s *State) Apply(h Hit) (effect string) {
	effect = s.apply(h)
	if h.Priority == alert.Info {
		return effect
	}
	h.Kind = alert.Current // applying it again is no further occurrence
	group := h.Subject
	group.Key = ""
	later := s.folded.verdicts.outlasting(group, h, !h.NoData)
	for _, old := range later {
		s.apply(old)
	}
	outlasted := slices.ContainsFunc(later, func(old Hit) bool { return old.Key == h.Key })
	for _, gap := range s.folded.gaps.outlasting(group, h, true) {
		if !slices.ContainsFunc(later, func(old Hit) bool { return old.Key == gap.Key && old.outlasts(gap) }) {
			s.apply(gap)
		}
		outlasted = outlasted || h.NoData && gap.Key == h.Key
	}
	switch {
	case !h.folded || outlasted:
	case h.NoData:
		s.folded.gaps.add(group, h)
	default:
		s.folded.verdicts.add(group, h)
	}
	return effect
}

// outlasting returns the hits that must be applied again after h. If h replaces the others, it forgets them.
func (f *foldedHits) outlasting(group alert.Subject, h Hit, replaces bool) (list []Hit) {
	for _, generation := range f.generations {
		hits, keys := generation[group], []string{"", h.Key}
		if h.clearsAll() {
			keys = slices.Sorted(maps.Keys(hits))
		}
		for _, key := range slices.Compact(keys) {
			old, found := hits[key]
			// How many occurrences followed a recovery is not known, so all count again.
			if h.Priority != alert.OK {
				old.count = 0
			}
			switch {
			case !found:
			case old.rule != h.rule || old.Event == h.Event || !old.outlasts(h):
				if replaces && (key == h.Key || h.clearsAll()) {
					delete(hits, key)
				}
			case key == h.Key || h.clearsAll():
				list = append(list, old)
			case old.clearsAll():
				old.Key = h.Key
				list = append(list, old)
			}
		}
	}
	return list
}
