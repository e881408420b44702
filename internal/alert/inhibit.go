package alert

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
)

// maxCauses is how many of the alerts with equal labels are asked whether a channel knows them.
const maxCauses = 16

func byID(a, b *Alert) int { return cmp.Compare(a.ID, b.ID) }

// equalKey returns where the causes of an alert are filed. It reports false if the alert takes no part in the dependency.
func (p *policy) equalKey(i int, a *Alert) (key causeKey, ok bool) {
	d := &p.dependencies.list[i]
	if d.Inhibit && a.Labels == nil {
		return key, false
	}
	key.dependency = i
	for _, name := range d.Equal {
		value := p.labelsOf(a)[name]
		if value == "" && !d.Inhibit {
			return key, false
		}
		key.instance += strconv.Quote(value)
	}
	return key, true
}

// onlyCause extends the key of the causes that are not dependent alerts of their dependency too.
const onlyCause = " only"

// fileCause keeps the sources up to date after an alert was raised, changed or closed.
func (p *policy) fileCause(a *Alert) {
	x := &p.dependencies
	if x.sources == nil {
		return
	}
	keys := p.causeKeys(a)
	if slices.Equal(keys, x.filed[a.ID]) {
		return
	}
	for _, key := range x.filed[a.ID] {
		at, _ := slices.BinarySearchFunc(x.sources[key], a, byID)
		x.sources[key] = slices.Delete(x.sources[key], at, at+1)
		x.outdated = x.outdated || at < maxCauses
		if len(x.sources[key]) == 0 {
			delete(x.sources, key)
		}
	}
	for _, key := range keys {
		at, _ := slices.BinarySearchFunc(x.sources[key], a, byID)
		x.sources[key] = slices.Insert(x.sources[key], at, a)
		x.outdated = x.outdated || at < maxCauses
	}
	x.filed[a.ID] = keys
	if keys == nil {
		delete(x.filed, a.ID)
	}
}

func (p *policy) causeKeys(a *Alert) (keys []causeKey) {
	x := &p.dependencies
	for _, i := range x.byLabels {
		d := &x.list[i]
		if !a.Open() || !p.hasLabels(a, d.Cause) {
			continue
		}
		key, ok := p.equalKey(i, a)
		if !ok {
			continue
		}
		keys = append(keys, key)
		if !p.hasLabels(a, d.Labels) {
			keys = append(keys, causeKey{i, key.instance + onlyCause})
		}
	}
	return keys
}

// useAlerts gives the dependencies the open alerts, after each update of the configuration.
func (p *policy) useAlerts(open map[Subject]*Alert, critical map[string]map[Subject]*Alert, peers conditions) {
	x := &p.dependencies
	x.open, x.critical, x.conditions = open, critical, peers
	if x.sources != nil || len(x.byLabels) == 0 {
		return
	}
	x.sources, x.filed = map[causeKey][]*Alert{}, map[uint64][]causeKey{}
	for _, a := range slices.SortedFunc(maps.Values(open), byID) {
		p.fileCause(a)
	}
}

// inhibits reports whether a cause withholds an alert from a channel. One that its query no longer confirms has
// ended in Prometheus, so it continues to withhold what it has withheld, and hides nothing new.
func (c *cause) inhibits(a *Alert, channel string) bool {
	confirmed := func(source *Alert) bool { return !source.NoData && !fact.Is(source.Fact, alertfact.RecoveryAwaited) }
	return slices.Contains(a.WithheldFrom, channel) || slices.ContainsFunc(c.parts[0], confirmed)
}

// labelCause returns the open alerts that match a dependency's Cause, and equal an alert in some labels.
// As in Alertmanager, alerts that match both sides do not withhold each other. It also reports
// whether the alert must wait for a cause.
func (p *policy) labelCause(i int, a *Alert) (c *cause, waits bool) {
	x := &p.dependencies
	d := &x.list[i]
	key, ok := p.equalKey(i, a)
	if !ok {
		return nil, false
	}
	isCause := p.hasLabels(a, d.Cause)
	if isCause {
		key.instance += onlyCause
	}
	return x.remember(key, func() *cause {
		alerts := x.sources[key]
		if alerts == nil {
			return nil
		}
		// It names no alert, because a reader's role may not see that one.
		reason := fmt.Sprintf("dependency %s: an alert with %s is open", d.Name, d.Cause)
		oldest := slices.Clone(alerts[:min(len(alerts), maxCauses)])
		return &cause{hold: holdCauseOpen, reason: clip(reason, maxKey), parts: [][]*Alert{oldest}, everywhere: d.Inhibit}
	}), !isCause
}
