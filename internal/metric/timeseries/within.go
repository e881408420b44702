package timeseries

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/samples"
)

// Within limits the source to some nodes and scopes, unless there are none. Visible is set in the result.
func (s Source) Within(places ...futago.FacilityID) Source {
	members, limited := map[futago.FacilityID]bool{}, s
	for _, place := range places {
		members[place] = true
		for _, id := range s.Nodes.Nodes(place) {
			members[id] = true
		}
	}
	limited.Visible = func(id futago.FacilityID) bool { return (len(places) == 0 || members[id]) && s.sees(id) }
	return limited
}

// CheckFacility refuses a node or scope that does not exist, or of which nothing is visible.
func (s Source) CheckFacility(places ...futago.FacilityID) error {
	for _, on := range places {
		_, scope := s.Nodes.Scope(on)
		found := on == "" || scope && s.sees(on) || slices.ContainsFunc(s.Nodes.Nodes(on), s.sees)
		if !found {
			return futago.Errorf(futago.CodeNotFound, "there is no node or scope %q", on)
		}
	}
	return nil
}

// Select returns the visible series of some filters that do not overlap, in no particular order. The list may take
// an eighth of the memory of all queries, because the manager admits fewer callers than that at once.
func (s Source) Select(ctx context.Context, filters ...samples.Filter) (list []samples.Series, err error) {
	size, limit := 0, max(clientPool().limit/8, maxSelectedBytes)
	add := func(series samples.Series) error {
		if s.sees(series.Node) {
			list = appendDoubling(list, series)
			size += rowBytes(&series)
		}
		if len(list) > maxQuerySeries {
			return ErrTooManySeries
		}
		if int64(size) > limit {
			return errTooLarge(limit)
		}
		return nil
	}
	for i := 0; err == nil && i < len(filters); i++ {
		err = s.DB.cachedSeries(ctx, filters[i], add)
	}
	return list, err
}
