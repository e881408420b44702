package promalert

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
)

// Rule has the compiled labels and annotations of an alerting rule. It is for one goroutine.
type Rule struct {
	labels, annotations map[string]*Template
	defaults            map[string]string
	// usesAlias says that a template names exported_node.
	usesAlias bool
}

// Compile names the first template that is not valid. A recording rule has none.
func Compile(c *monitoring.PromQL) (_ *Rule, err error) {
	r := &Rule{defaults: c.DefaultLabels, usesAlias: strings.Contains(fmt.Sprint(c.Labels, c.Annotations), exposition.ExportedNode)}
	if c.Record != "" {
		return r, nil
	}
	if r.labels, err = compileAll("labels", c.Labels); err == nil {
		r.annotations, err = compileAll("annotations", c.Annotations)
	}
	return r, err
}

func compileAll(field string, texts map[string]string) (_ map[string]*Template, err error) {
	all := map[string]*Template{}
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		if all[name], err = ParseTemplate(texts[name]); err != nil {
			return nil, fmt.Errorf("%s.%s: %w", field, name, err)
		}
	}
	return all, nil
}

// Firing is one series of an alerting rule's result.
type Firing struct {
	Key, Message string
	Warning      bool
	// Labels lack alertname, unless the rule sets it.
	Labels      map[string]string
	Annotations map[string]string
}

// Expand fills in the templates for one series. The key starts with the series' node, if nodeOf
// returns one, and continues with the rule's labels, so that a long key keeps what routes select.
func (r *Rule) Expand(series exposition.Labels, value float64, nodeOf func(exposition.Labels) futago.FacilityID) Firing {
	data := templateData{Labels: map[string]string{}, Value: value}
	for _, l := range series {
		data.Labels[l.Name] = l.Value
	}
	if own := series.Get(exposition.Node); own != "" && series.Get(exposition.ExportedNode) == "" && r.usesAlias {
		data.Labels[exposition.ExportedNode] = own
	}
	all := slices.Clone(series)
	for name, t := range r.labels {
		all = all.Set(name, t.expand(data))
	}
	var key []exposition.Label
	node := string(nodeOf(all))
	if node != "" {
		key = append(key, exposition.Label{Name: exposition.Node, Value: node})
	}
	keyed := all
	if node != "" && r.labels[exposition.Node] == nil && all.Get(exposition.Node) != node { // a key has one node
		keyed = slices.Clone(all).Merge(key, false)
	}
	for _, ofRule := range []bool{true, false} {
		for _, l := range keyed {
			if l.Value != "" && (r.labels[l.Name] != nil) == ofRule && l != (exposition.Label{Name: exposition.Node, Value: node}) {
				key = append(key, l)
			}
		}
	}
	annotations := map[string]string{}
	for name, t := range r.annotations {
		annotations[name] = t.expand(data)
	}
	return Firing{keyOf(key), cmp.Or(messageOf(annotations), "the query matches: "+monitoring.Value{Metric: "value", Value: value}.String()), IsWarning(all.Get(labelSeverity)), r.alertLabels(all), annotations}
}

// alertLabels adds the rule's defaults. As in Prometheus, a series' own alertname does not name the alert.
func (r *Rule) alertLabels(all exposition.Labels) map[string]string {
	labels := map[string]string{}
	maps.Copy(labels, r.defaults)
	for _, l := range all {
		if l.Value != "" && (l.Name != labelAlertName || r.labels[l.Name] != nil) {
			labels[l.Name] = l.Value
		}
	}
	return labels
}

// Active has the series of a rule that are pending or firing, by key.
type Active map[string]activeSeries

type activeSeries struct {
	Firing
	since, seen time.Time
	firing      bool
}

// Resume continues from open alerts, as if their series had been seen last at a time.
func Resume(open []monitoring.Verdict, seen time.Time) Active {
	a := Active{}
	for _, v := range open {
		a[v.Key] = activeSeries{Firing: Firing{v.Key, v.Message, v.Priority == alert.Warning, v.Labels, nil}, seen: seen, firing: true}
	}
	return a
}

// Update takes the result of an evaluation, and returns an item for each active series.
func (a Active) Update(c *monitoring.PromQL, found []Firing, now time.Time, interval time.Duration) (r monitoring.Result) {
	jitter := min(interval/4, time.Second) // an evaluation that starts a little early must not cost an interval
	for _, f := range found {
		s, known := a[f.Key]
		if !known {
			s.since = now
		}
		s.Firing, s.seen, s.firing = f, now, s.firing || now.Sub(s.since)+jitter >= c.For.D()
		a[f.Key] = s
	}
	for key, s := range a {
		item := monitoring.Item{Key: key, Outcome: monitoring.Failed, Message: s.Message, Labels: s.Labels, Annotations: s.Annotations}
		switch {
		case !s.seen.Equal(now) && (!s.firing || now.Sub(s.seen)+jitter >= interval+c.KeepFiringFor.D() || c.KeepFiringFor == 0):
			delete(a, key)
			continue
		case !s.firing:
			item.Outcome, item.Message = monitoring.Pending, fmt.Sprintf("pending for %s of %s: %s", now.Sub(s.since).Round(time.Second), c.For.D(), s.Message)
		case s.Warning:
			item.Outcome = monitoring.Degraded
		}
		r = append(r, item)
	}
	slices.SortFunc(r, func(a, b monitoring.Item) int { return strings.Compare(a.Key, b.Key) })
	return r
}
