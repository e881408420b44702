package gap

import (
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
)

// Alert is an open alert of a query.
type Alert struct {
	monitoring.Verdict
	// Raised is zero for an alert of an earlier leader.
	Raised time.Time
}

// Query is a PromQL monitor on one node.
type Query struct {
	Policy *monitoring.Policy
	// Began is zero for a monitor that an earlier leader ran.
	Began time.Time
	Open  []Alert
	// Inputs are what it selects, also through recording rules. Only gaps with a source need them.
	Inputs []Input
}

// Judge returns a result as the gaps allow it, and the keys of the alerts that end as removed.
// It never changes an item that shows a problem, so no gap hides one.
func Judge(q Query, gaps []Gap, r monitoring.Result, now time.Time) (_ monitoring.Result, removed []string) {
	if len(gaps) == 0 || failed(r) {
		return r, nil
	}
	dropped := slices.IndexFunc(gaps, func(g Gap) bool { return g.Kind == Dropped })
	if dropped >= 0 {
		return q.partial(r, gaps[dropped].Why), nil
	}
	var held monitoring.Result
	isHeld := map[string]bool{}
	bySource := indexOf(gaps)
	for _, a := range q.Ending(r) {
		switch g := q.cause(a, bySource, now); {
		case g == nil:
		case g.Kind == Removed:
			removed = append(removed, a.Key)
		default:
			held = append(held, holding(a, g))
			isHeld[a.Key] = true
		}
	}
	if len(held) > 0 {
		r = slices.DeleteFunc(slices.Clone(r), func(i monitoring.Item) bool { return isHeld[i.Key] || placeholder(i) })
		return append(r, held...), removed
	}
	everywhere := bySource.worst(Source{}, q.Began, now)
	if everywhere != nil && len(r) == 1 && r[0].Empty && !q.Policy.AllowEmpty { // a rate needs a second sample
		awaited := monitoring.Item{Outcome: monitoring.Pending, Samples: r[0].Samples}
		r = monitoring.Result{awaited.Saying(alertfact.SeriesAwaited.New(everywhere.Why, stamp(everywhere.Period.Until)))}
	}
	return r, removed
}

// Ending returns the open alerts that a result would end or lower.
func (q Query) Ending(r monitoring.Result) (ending []Alert) {
	if len(q.Open) == 0 || failed(r) {
		return nil
	}
	items := make(map[string]monitoring.Item, len(r))
	for _, item := range r {
		items[item.Key] = item
	}
	for _, a := range q.Open {
		item, listed := items[a.Key]
		unreadable := item.Outcome == monitoring.NoData && !item.Empty
		stillEmpty := item.Empty && !q.Policy.AllowEmpty && a.Priority == alert.Unknown
		continues := listed && (unreadable || stillEmpty || q.shows(item, a.Priority))
		if !continues {
			ending = append(ending, a)
		}
	}
	return ending
}

// cause returns the gap that explains why an alert is ending, or nil if it follows its query.
func (q Query) cause(a Alert, gaps index, now time.Time) *Gap {
	inputs, own := inputsOf(a, q.Inputs)
	byKind := map[Kind]*Gap{}
	delivering := false
	for _, in := range inputs {
		g := gaps.ofInput(in.Source, a.Raised, now)
		switch {
		case g == nil:
			delivering = true
		case !g.Reported || !in.Report:
			byKind[g.Kind] = g
		case own: // its report is the evidence
			delivering = true
		}
	}
	allFailed := !delivering && byKind[Resumed] == nil
	everywhere := gaps.worst(Source{}, a.Raised, now)
	switch {
	case byKind[Failed] != nil && (own || allFailed) && a.Priority != alert.Unknown:
		return byKind[Failed]
	case everywhere != nil:
		return everywhere
	case byKind[Resumed] != nil && (own || !delivering):
		return byKind[Resumed]
	case delivering || byKind[Failed] != nil:
		return nil
	}
	return byKind[Removed]
}

// inputsOf returns the inputs that match the labels of an alert. own says that its instance or node is theirs.
func inputsOf(a Alert, inputs []Input) (_ []Input, own bool) {
	inputs, ownInstance := narrow(inputs, a.label(exposition.Instance), func(in Input) string { return in.Instance })
	inputs, ownNode := narrow(inputs, a.label(exposition.Node), func(in Input) string { return string(in.Node) })
	inputs, _ = narrow(inputs, a.label(exposition.Job), func(in Input) string { return in.Job })
	return inputs, ownInstance || ownNode
}

// narrow returns the inputs with a label's value, or all if none has it: the rule has then set or dropped that label.
func narrow(inputs []Input, value string, label func(Input) string) (matching []Input, found bool) {
	for _, in := range inputs {
		if value != "" && label(in) == value {
			matching = append(matching, in)
		}
	}
	if matching == nil {
		return inputs, false
	}
	return matching, true
}

// label returns a label of the alert, or "". Only the alerts of rules have them outside their keys.
func (a Alert) label(name string) string {
	for pair := range strings.SplitSeq(a.Key, ",") {
		value, found := strings.CutPrefix(pair, name+"=")
		if found {
			return value
		}
	}
	return a.Labels[name]
}

// holding returns the item that keeps an alert open, and says why and for how long.
func holding(a Alert, g *Gap) monitoring.Item {
	if g.Kind == Failed {
		return monitoring.Item{Key: a.Key, Outcome: monitoring.NoData, Unmeasured: true}.Saying(g.Why)
	}
	problem := a.Said()
	if fact.Is(problem, alertfact.RecoveryAwaited) {
		problem = fact.Part(problem, "problem")
	} else if a.NoData {
		problem = nil
	}
	item := monitoring.Item{Key: a.Key, Outcome: monitoring.Pending, Unmeasured: true, Gone: g.Negligible}
	return item.Saying(alertfact.RecoveryAwaited.New(problem, g.Why, stamp(g.Period.Until)))
}

// partial keeps the items that are at least as bad as their open alerts, and has no data for all others.
func (q Query) partial(r monitoring.Result, why *futago.Fact) (kept monitoring.Result) {
	noData := monitoring.Item{Outcome: monitoring.NoData}.Saying(why)
	if q.Policy.PromQL.Record != "" {
		noData.Samples = &monitoring.Samples{} // the empty set ends its series
		return monitoring.Result{noData}
	}
	open := map[string]alert.Priority{"": alert.Unknown} // the empty key stands for the series that the result lacks
	for _, a := range q.Open {
		open[a.Key] = a.Priority
	}
	for _, item := range r {
		if q.shows(item, open[item.Key]) {
			item.Incomplete = []string{monitoring.QueryValue}
			kept = append(kept, item)
			delete(open, item.Key)
		}
	}
	if len(kept) == 0 {
		return monitoring.Result{noData}
	}
	for key := range open {
		noData.Key = key
		kept = append(kept, noData)
	}
	return kept
}

// shows reports whether an item is pending, or a problem that does not lower its open alert.
func (q Query) shows(item monitoring.Item, open alert.Priority) bool {
	asBad := func(v monitoring.Verdict) bool {
		return v.Priority == alert.Critical || (v.Priority == alert.Warning && open != alert.Critical)
	}
	return item.Outcome == monitoring.Pending || slices.ContainsFunc(q.Policy.Judge(monitoring.Result{item}), asBad)
}

// failed reports whether the whole query has failed, which ends no alert.
func failed(r monitoring.Result) bool {
	return len(r) == 1 && r[0].Key == "" && r[0].Outcome == monitoring.NoData && !r[0].Empty
}

// placeholder reports whether an item only says that the result is empty.
func placeholder(i monitoring.Item) bool {
	matchesNothing := i.Outcome == "" && i.Values == nil
	return i.Key == "" && (matchesNothing || i.Empty)
}

func stamp(t time.Time) string { return t.UTC().Format(alertfact.UntilLayout) }
