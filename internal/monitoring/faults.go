package monitoring

import (
	"regexp/syntax"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
)

// Faults says why a valid monitor cannot report what it is meant to.
func (m *Monitor) Faults() (list []*futago.Fact) {
	if operator := m.Command.shellOperator(); operator != "" {
		list = append(list, inputfact.ShellOperator.New(operator))
	}
	for _, metric := range m.invertedMetrics() {
		list = append(list, inputfact.UpperLimits.New(metric))
	}
	for _, metric := range m.unreachableMetrics() {
		list = append(list, inputfact.UnreachableLimits.New(metric))
	}
	if m.Log.ignoresEverything() {
		list = append(list, inputfact.IgnoresEverything.New())
	}
	return list
}

// unreachableMetrics returns the percentages that have a threshold, and that no value violates on any item.
// One limit beyond the range only turns its level off. The user of a template has no other way to turn both off.
func (m *Monitor) unreachableMetrics() (metrics []string) {
	kind := m.Type()
	if !kind.bounded || m.From != nil {
		return nil
	}
	for metric, t := range m.Thresholds {
		isPercentage := kind.defines(metric) && strings.HasSuffix(metric, "_percent")
		isReached := slices.ContainsFunc(m.allThresholds(), func(all Thresholds) bool { return all[metric].alertsAt(0) || all[metric].alertsAt(100) })
		if isPercentage && !t.empty() && !isReached {
			metrics = append(metrics, metric)
		}
	}
	slices.Sort(metrics)
	return metrics
}

// alertsAt reports whether a value violates any of the limits.
func (t Threshold) alertsAt(v float64) bool {
	low := t.lowSide()
	return t.violates(v, t.Warning) || t.violates(v, t.Critical) || low.violates(v, low.Warning) || low.violates(v, low.Critical)
}

// ignoresEverything is false for a nil check.
func (l *Log) ignoresEverything() bool {
	if l == nil || l.Ignore == "" {
		return false
	}
	re, err := syntax.Parse(string(l.Ignore), syntax.Perl)
	return l.Ignore == l.Match || err == nil && matchesAnywhere(re)
}

// matchesAnywhere reports whether an expression needs neither a character nor an anchor, and so matches every text.
func matchesAnywhere(re *syntax.Regexp) bool {
	switch re.Op {
	case syntax.OpEmptyMatch, syntax.OpStar, syntax.OpQuest:
		return true
	case syntax.OpRepeat:
		return re.Min == 0 || matchesAnywhere(re.Sub[0])
	case syntax.OpAlternate, syntax.OpCapture, syntax.OpPlus:
		return slices.ContainsFunc(re.Sub, matchesAnywhere)
	case syntax.OpConcat:
		return !slices.ContainsFunc(re.Sub, func(sub *syntax.Regexp) bool { return !matchesAnywhere(sub) })
	default:
		return false
	}
}

func (m *Monitor) faultTexts() (list []string) {
	for _, f := range m.Faults() {
		list = append(list, fact.Text(f))
	}
	return list
}

// OnlyRecords reports whether the monitor collects a command's values without judging them.
func (m *Monitor) OnlyRecords() bool {
	for _, all := range m.allThresholds() {
		if len(all) > 0 {
			return false
		}
	}
	return m.Command != nil && (m.Command.printsNumber() || m.Command.Format == "values")
}
