package timeseries

import (
	"context"
	"slices"
	"strings"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/samples"
)

// Labels with a meaning of their own. A labelled series that has one of the last four keeps it.
const (
	labelName    = "__name__"
	labelNode    = "node"
	labelMonitor = "monitor"
	labelScope   = "scope"
	labelSummary = "summary"
)

// Name returns the metric name of a series, such as cpu_used_percent.
func Name(of samples.Identity) string {
	if of.Labelled() {
		return of.Metric
	}
	return strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' {
			return r
		}
		return '_'
	}, of.Type+"_"+of.Metric)
}

// labelsOf returns the labels on which a series is evaluated. One of Futago's own gets the label
// metric if its name lost characters, so that no two collide.
func labelsOf(s *samples.Series) labels.Labels {
	if s.Labelled() {
		return storedLabels(s)
	}
	metric := s.Metric
	if strings.HasSuffix(s.Name, metric) {
		metric = ""
	}
	b := labels.NewScratchBuilder(6)
	for _, l := range [...][2]string{
		{labelName, s.Name}, {"key", s.Key}, {"metric", metric}, {labelMonitor, s.Monitor}, {labelNode, string(s.Node)},
	} {
		if l[1] != "" {
			b.Add(l[0], l[1])
		}
	}
	return b.Labels()
}

// storedLabels has the stored node only if the series has no instance that could imply it.
func storedLabels(s *samples.Series) labels.Labels {
	list, _ := exposition.ParseLabels(make(exposition.Labels, 0, 12), s.Key) // the leader wrote it, and the row has a checksum
	list = withOwnNode(s, list).Set(labelName, s.Name)
	if list.Get(exposition.Instance) == "" && list.Get(labelNode) == "" {
		list = list.Set(labelNode, string(s.Node))
	}
	b := labels.NewScratchBuilder(len(list))
	for _, l := range list.Without("") {
		b.Add(l.Name, l.Value)
	}
	return b.Labels()
}

// Source is the history that a caller may read.
type Source struct {
	DB    *DB
	Nodes *node.Index
	// Visible, if set, limits the nodes. Only, if set, limits them to one.
	Visible func(futago.FacilityID) bool
	Only    futago.FacilityID
	// OwnLabels offers no label to selectors and operators. A result still gets its node.
	OwnLabels bool
	// Unfed, if set, is told whether a query has selectors and they found no sample.
	Unfed *bool
	// SeriesLimit, if set, replaces the limit of a query that follows from the memory.
	SeriesLimit int
}

func (s Source) sees(node futago.FacilityID) bool {
	return (s.Only == "" || s.Only == node) && (s.Visible == nil || s.Visible(node))
}

var summaryFields = map[string]func(Summary) float64{
	"min":   func(s Summary) float64 { return s.Min },
	"max":   func(s Summary) float64 { return s.Max },
	"avg":   func(s Summary) float64 { return s.Sum / s.Count },
	"count": func(s Summary) float64 { return s.Count },
}

// selector is a PromQL selector, with the part that the store's indexes can answer.
type selector struct {
	filter samples.Filter
	// summary is the field of the hourly summaries that it selects of series without that label.
	summary string
	// badSummary is a matcher on summary that names no such field.
	badSummary *labels.Matcher
	matchers   []matcher
	// window is nil if series without a sample in the range may be selected too, which is faster.
	window *window
}

func newSelector(matchers []*labels.Matcher, lists valueLists, from int64) selector {
	// A sample may be a few minutes ahead of its arrival.
	s := selector{filter: samples.Filter{Since: from/Day - 1}}
	for _, m := range matchers {
		s.matchers = append(s.matchers, lists.matcher(m))
		switch equal := m.Type == labels.MatchEqual; {
		case m.Name == labelSummary && (!equal || summaryFields[m.Value] == nil):
			s.badSummary = m
		case !equal, isBound(m.Name):
		case m.Name == labelSummary:
			s.summary = m.Value
		case m.Name == labelName:
			s.filter.Name = m.Value
		case m.Name == labelMonitor:
			s.filter.Monitor = m.Value
		case m.Name == labelNode || m.Name == exposition.ExportedNode:
			if futago.FacilityID(m.Value).Valid() { // any other may be stored with escapes
				s.filter.NodeOrLabel = m.Value
			}
		case m.Name != labelScope && m.Value != "" && (s.filter.Label == "" || m.Name == exposition.Instance):
			s.filter.Label = string(exposition.Labels{{Name: m.Name, Value: m.Value}}.Append(nil))
		}
	}
	return s
}

// summaryOf returns the field of the hourly summaries that a series is read as, or "".
func (sel selector) summaryOf(own labels.Labels) string {
	if sel.summary == "" || own.Has(labelSummary) {
		return ""
	}
	return sel.summary
}

// inScope is true if any scope of the node matches, or for a negative matcher if all do.
// A series without a node has the empty scope.
func (s Source) inScope(node futago.FacilityID, m matcher) bool {
	scopes := s.Nodes.ScopesOf(node)
	if len(scopes) == 0 {
		return m.Matches("")
	}
	return m.negative != slices.ContainsFunc(scopes, func(scope futago.FacilityID) bool { return m.Matches(string(scope)) != m.negative })
}

// matches compares a series' own label, or else what Futago offers under that name.
func (s Source) matches(sel selector, m matcher, series *samples.Series, own labels.Labels) bool {
	value := own.Get(m.Name)
	switch {
	case value != "", s.OwnLabels:
	case m.Name == labelScope:
		return s.inScope(series.Node, m)
	case m.Name == labelNode:
		value = string(series.Node)
	case m.Name == labelSummary:
		value = sel.summary
	case m.Name == exposition.ExportedNode && own.Has(exposition.Instance):
		value = own.Get(labelNode)
	}
	return m.Matches(value)
}

// each visits the visible series that match, with their own labels.
func (s Source) each(ctx context.Context, sel selector, visit func(samples.Series, labels.Labels) error) error {
	sel.filter.Node = s.Only
	if sel.window != nil {
		return s.eachSampled(ctx, sel, visit)
	}
	return s.DB.eachCandidate(ctx, sel, s.matching(ctx, sel, visit))
}

// eachValue is each for a caller that needs only one series for each value of a label. It first
// tries the newest series of each.
func (s Source) eachValue(ctx context.Context, sel selector, label string, visit func(samples.Series, labels.Labels) error) error {
	sel.filter.Node = s.Only
	unseen, err := s.DB.candidatesByValue(ctx, sel, label)
	if err != nil {
		return err
	}
	if unseen == nil {
		return s.each(ctx, sel, visit)
	}
	check := s.matching(ctx, sel, func(series samples.Series, own labels.Labels) error {
		delete(unseen, own.Get(label))
		return visit(series, own)
	})
	var newest, others []uint32
	for _, ids := range unseen {
		newest = append(newest, ids[len(ids)-1])
	}
	slices.Sort(newest)
	if err := s.DB.eachInWindow(ctx, newest, sel, check); err != nil {
		return err
	}
	for _, ids := range unseen {
		others = append(others, ids[:len(ids)-1]...)
	}
	slices.Sort(others)
	return s.DB.eachInWindow(ctx, others, sel, check)
}

// matching returns a visitor that passes on the visible series which match.
func (s Source) matching(ctx context.Context, sel selector, visit func(samples.Series, labels.Labels) error) visitor {
	return func(series samples.Series, own labels.Labels) error {
		if !s.sees(series.Node) {
			return nil
		}
		if sel.badSummary != nil && sel.filter.Name != "" && !series.Labelled() {
			return futago.Errorf(futago.CodeInvalid, `%s is not valid; use summary="min", "max", "avg" or "count"`, sel.badSummary)
		}
		for _, m := range sel.matchers {
			if err := ctx.Err(); err != nil { // patterns can be slow, and need not select anything
				return err
			}
			if !s.matches(sel, m, &series, own) {
				return nil
			}
		}
		return visit(series, own)
	}
}
