package catalog

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/nodeuse"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// price returns the cost of an object after one of the plan's writes.
func (p plan) price(k resource.Kind, w record.Doc, old priced) (priced, error) {
	if use := p.useIn(w); use != nil && old.monitor != nil {
		return old.withUse(use.doc)
	}
	return price(k, w, old)
}

// withUse returns the cost of a monitor after the write of one use. The costs of uses add up, so the difference is that
// in a sample with one further use. Only a pattern is paid once for all nodes, so a changed one prices the whole monitor.
func (p priced) withUse(use record.Doc) (priced, error) {
	old, next := p.monitor.Use(use.Name), p.monitor.With(use)
	if bytes.Equal(old.Value, use.Value) {
		return p, nil
	}
	if i := slices.IndexFunc(next.Uses, func(d record.Doc) bool { return d.Name != use.Name }); i >= 0 {
		sample := nodeuse.Monitor{Shared: next.Shared, Uses: next.Uses[i : i+1]}
		before, patternsBefore, errBefore := priceSample(sample.With(old))
		after, patternsAfter, errAfter := priceSample(sample.With(use))
		if err := cmp.Or(errBefore, errAfter); err != nil {
			return priced{}, err
		}
		if slices.Equal(patternsBefore, patternsAfter) {
			p.Bytes += after - before
			return priced{Cost: p.Cost, monitor: &next}, nil
		}
	}
	name, _, _ := nodeuse.Cut(use.Name)
	return price(monitoring.Monitors, record.Doc{Class: nodeuse.Monitors, Name: name, Value: next.Join()}, priced{})
}

// priceSample returns the memory of a monitor, and the patterns of its uses.
func priceSample(sample nodeuse.Monitor) (memory int64, patterns []string, _ error) {
	var m monitoring.Monitor
	doc := sample.Join()
	if err := json.Unmarshal(doc, &m); err != nil {
		return 0, nil, err
	}
	cost, err := monitoring.Monitors.JSON().Cost(doc)
	return cost.Bytes, monitoring.Monitors.Patterns(&m), err
}
