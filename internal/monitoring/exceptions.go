package monitoring

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/text/compiled"
)

// Exception is one way in which a monitor treats a node, or one of its items, differently.
type Exception struct {
	Monitor string `json:"monitor"`
	// Key is empty for all items.
	Key string `json:"key"`
	// Metric is empty if the item is ignored.
	Metric string `json:"metric"`
	// InForce is the metric's threshold, and Usual what it would be without the exception.
	InForce Threshold `json:"in_force"`
	Usual   Threshold `json:"usual"`
	// Override says that it is not only a value of the node's use.
	Override bool `json:"override"`
	// Inherited says that it is set for the scope On, or without one for all nodes.
	Inherited bool              `json:"inherited"`
	On        futago.FacilityID `json:"on"`
}

// Exceptions reads and changes one node's exceptions in a monitor. The last override that applies wins,
// so it stores each new one between the less and the more specific. The others keep their order.
type Exceptions struct {
	Monitor *Monitor
	Nodes   *node.Index
	Node    futago.FacilityID
}

func (e Exceptions) applies(o Override) bool {
	return o.On == "" || o.On == e.Node || slices.Contains(e.Nodes.ScopesOf(e.Node), o.On)
}

// specificity ranks an item before a node, and a node before a scope.
func (e Exceptions) specificity(o Override) (rank int) {
	if o.Key != "" {
		rank += 2
	}
	if o.On == e.Node {
		rank++
	}
	return rank
}

// policy is nil if the monitor does not check the node.
func (e Exceptions) policy() *Policy {
	own, err := e.Monitor.withValuesOf(e.Node)
	if err != nil {
		return nil
	}
	p, enabled := NewPolicy(&own).ForNode(e.Nodes, e.Node)
	if !enabled {
		return nil
	}
	return p
}

// Checked reports whether the monitor is for the node, and no override exempts that.
func (e Exceptions) Checked() bool {
	on := e.Monitor.On
	reaches := on == e.Node || on == futago.ScopeAll || slices.Contains(e.Nodes.ScopesOf(e.Node), on)
	return reaches && e.policy() != nil
}

// List returns the exceptions, by item and metric.
func (e Exceptions) List() []Exception {
	if len(e.Monitor.Overrides)+len(e.Monitor.Uses) == 0 || !e.Checked() {
		return nil
	}
	p := e.policy()
	list := slices.DeleteFunc(e.stored(), func(x Exception) bool { return x.Metric == "" && p.keys[x.Key] })
	for i := range list {
		x := &list[i]
		x.InForce = p.ThresholdsOf(x.Key)[x.Metric]
		without := e
		without.Monitor = new(*e.Monitor)
		without.Undo(x.Key, x.Metric)
		x.Usual = cmp.Or(without.policy(), p).ThresholdsOf(x.Key)[x.Metric]
	}
	slices.SortFunc(list, func(a, b Exception) int { return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Metric, b.Metric)) })
	return list
}

// stored returns one exception for each item and metric that is set. The node's own stands for an inherited one.
func (e Exceptions) stored() []Exception {
	found := map[[2]string]Exception{}
	for path := range e.Monitor.UseOf(e.Node).Values {
		metric, ofThreshold := metricAt(path)
		if ofThreshold {
			found[[2]string{"", metric}] = Exception{Monitor: e.Monitor.Name, Metric: metric, On: e.Node}
		}
	}
	for _, o := range e.Monitor.Overrides {
		if !e.applies(o) {
			continue
		}
		metrics := slices.Collect(maps.Keys(o.Thresholds))
		if o.Disabled && o.Key != "" {
			metrics = append(metrics, "")
		}
		for _, metric := range metrics {
			id := [2]string{o.Key, metric}
			inherited := o.On != e.Node && found[id].On != e.Node
			x := Exception{Monitor: e.Monitor.Name, Key: o.Key, Metric: metric, Override: true, Inherited: inherited, On: e.Node}
			if inherited {
				x.On = o.On
			}
			found[id] = x
		}
	}
	return slices.Collect(maps.Values(found))
}

// metricAt returns the metric of a path such as thresholds.used_percent.warning.
func metricAt(path string) (metric string, ofThreshold bool) {
	rest, ofThreshold := strings.CutPrefix(path, "thresholds.")
	metric, _, _ = strings.Cut(rest, ".")
	return metric, ofThreshold
}

// SetThreshold replaces the node's threshold of a metric, for one item or all. One without limits turns it off.
func (e Exceptions) SetThreshold(key, metric string, t Threshold) {
	p := e.policy()
	added := Override{On: e.Node, Key: key, Thresholds: Thresholds{metric: t}}
	if p != nil { // otherwise the override would enable an ignored item
		enabled, overridden := p.keys[key]
		added.Disabled = overridden && !enabled
	}
	e.Undo(key, metric)
	list := e.Monitor.Overrides
	at := len(list)
	for i, o := range slices.Backward(list) {
		_, setsMetric := o.Thresholds[metric]
		competes := setsMetric && e.applies(o) && (key == "" || o.Key == "" || o.Key == key)
		if competes && e.specificity(o) <= e.specificity(added) {
			break
		}
		if competes {
			at = i
		}
	}
	e.Monitor.Overrides = slices.Insert(list, at, added)
}

// Ignore leaves an item out, and keeps its thresholds for when that is undone.
func (e Exceptions) Ignore(key string) {
	e.Undo(key, "")
	e.Monitor.Overrides = append(e.Monitor.Overrides, Override{On: e.Node, Key: key, Disabled: true})
}

// Undo removes the node's own threshold of a metric. Without a metric, it has an ignored item checked again.
// It changes no slice or map that a copy of the monitor shares.
func (e Exceptions) Undo(key, metric string) {
	if key == "" {
		use := e.Monitor.UseOf(e.Node)
		use.Values = maps.Clone(use.Values)
		maps.DeleteFunc(use.Values, func(path, _ string) bool {
			name, ofThreshold := metricAt(path)
			return ofThreshold && name == metric
		})
		e.Monitor.SetUse(use)
	}
	var kept []Override
	for _, o := range e.Monitor.Overrides {
		_, setsMetric := o.Thresholds[metric]
		ignores := metric == "" && key != "" && o.Disabled
		if o.On != e.Node || o.Key != key || !setsMetric && !ignores {
			kept = append(kept, o)
			continue
		}
		o.Thresholds = maps.Clone(o.Thresholds)
		delete(o.Thresholds, metric)
		o.Disabled = o.Disabled && !ignores
		if len(o.Thresholds) > 0 || o.Disabled || !ignores && e.leftOut(key, kept) {
			kept = append(kept, o)
		}
	}
	e.Monitor.Overrides = kept
}

// leftOut reports whether the node or item is checked only because of an override that follows some others.
func (e Exceptions) leftOut(key string, earlier []Override) bool {
	without := e
	without.Monitor = new(*e.Monitor)
	without.Monitor.Overrides = earlier
	p := without.policy()
	if key == "" || p == nil {
		return key == "" && p == nil
	}
	return !p.selects(compiled.Brief(), key, "")
}
