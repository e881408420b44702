package alert

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/text/compiled"
)

// Condition is what the value of a label must be. It is a text in which * and ? are wildcards,
// or one of PromQL's operators and its operand. A label that an alert lacks has the empty value.
type Condition string

// The operators of a [Condition]. A regular expression must match the whole value.
const (
	OpEqual    = "="
	OpNotEqual = "!="
	OpMatch    = "=~"
	OpNotMatch = "!~"
)

// NewCondition returns the plainest condition for an operator and its operand.
func NewCondition(operator, operand string) Condition {
	switch {
	case operator == OpEqual && strings.HasPrefix(operand, "~"):
		return Condition(OpMatch + regexp.QuoteMeta(operand))
	case operator == OpEqual && operand != "" && !strings.ContainsAny(operand, "*?=!"):
		return Condition(operand)
	}
	return Condition(operator + operand)
}

// cut returns the operator, which is empty for a text with wildcards, and the rest.
func (c Condition) cut() (operator, operand string) {
	for _, operator := range []string{OpMatch, OpNotMatch, OpNotEqual, OpEqual} {
		operand, found := strings.CutPrefix(string(c), operator)
		if found {
			return operator, operand
		}
	}
	return "", string(c)
}

var wildcardExpression = strings.NewReplacer(`\*`, ".*", `\?`, ".")

// Parts returns the condition as PromQL has it, so wildcards become a regular expression.
func (c Condition) Parts() (operator, operand string) {
	operator, operand = c.cut()
	switch {
	case operator != "":
		return operator, operand
	case strings.ContainsAny(operand, "*?"):
		return OpMatch, wildcardExpression.Replace(regexp.QuoteMeta(operand))
	}
	return OpEqual, operand
}

// Negated returns the condition that holds for all other values.
func (c Condition) Negated() Condition {
	operator, operand := c.Parts()
	opposite := map[string]string{OpEqual: OpNotEqual, OpNotEqual: OpEqual, OpMatch: OpNotMatch, OpNotMatch: OpMatch}
	return NewCondition(opposite[operator], operand)
}

// Expression implements resource.Pattern. It is empty unless the condition has a regular expression.
func (c Condition) Expression() string {
	operator, operand := c.cut()
	if operator != OpMatch && operator != OpNotMatch {
		return ""
	}
	return "^(?s:" + operand + ")$"
}

// Matchers select the alerts whose labels meet all conditions.
type Matchers map[string]Condition

// Validate names the first condition that is not valid.
func (m Matchers) Validate(field string) error {
	if len(m) > maxList {
		return invalidf("%s: has more than %d entries", field, maxList)
	}
	for _, name := range slices.Sorted(maps.Keys(m)) {
		operator, operand := m[name].cut()
		switch {
		case operator == "" && strings.IndexAny(operand, "!~") == 0:
			return invalidf("%s.%s: %q has no valid operator", field, name, operand).WithAction("start it with =, !=, =~ or !~")
		case m[name].Expression() == "":
			continue
		}
		// The operand alone must be valid too, or a parenthesis in it would undo the anchors.
		for _, expression := range []string{operand, m[name].Expression()} {
			_, invalid := compiled.Estimate(expression)
			if err := cmp.Or(invalid, compiled.Check(expression)); err != nil {
				return invalidf("%s.%s: %v", field, name, err)
			}
		}
	}
	return nil
}

// comparisons estimates the work of matching values of a usual length.
func (m Matchers) comparisons() (n int64) {
	for _, c := range m {
		n += 1 + int64(len(c)/32)
		if c.Expression() != "" {
			cost, _ := compiled.Estimate(c.Expression()) // an invalid one is refused
			n += cost.Worst
		}
	}
	return n
}

// String lists the conditions as PromQL does.
func (m Matchers) String() string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(m)) {
		operator, operand := m[name].cut()
		if operator == "" {
			operator = OpEqual
		}
		parts = append(parts, name+operator+operand)
	}
	return strings.Join(parts, ",")
}

// Matcher evaluates conditions, and keeps their compiled expressions. The zero value is ready.
type Matcher struct {
	patterns map[Condition]*compiled.Pattern
	// work counts comparisons.
	work int64
}

// maxPatterns bounds what a Matcher keeps of configurations that have been replaced.
const maxPatterns = 10_000

// Holds reports whether a value meets a condition.
func (m *Matcher) Holds(c Condition, value string) bool {
	m.work++
	operator, operand := c.cut()
	switch operator {
	case "":
		return matchesText(operand, value)
	case OpEqual, OpNotEqual:
		return (value == operand) == (operator == OpEqual)
	}
	if m.patterns == nil || len(m.patterns) > maxPatterns {
		m.patterns = map[Condition]*compiled.Pattern{}
	}
	if m.patterns[c] == nil {
		pattern, err := compiled.Regexp(c.Expression())
		if err != nil {
			return false // validation has refused it
		}
		m.patterns[c] = pattern
	}
	m.work += int64(len(operand) * (1 + len(value)) / 32)
	return m.patterns[c].MatchString(value) == (operator == OpMatch)
}

// hasLabels reports whether an alert meets all conditions.
func (p *policy) hasLabels(a *Alert, want Matchers) bool {
	for name, c := range want {
		if !p.Holds(c, p.labelsOf(a)[name]) && !p.namesMonitorNode(a, name, c) {
			return false
		}
	}
	return true
}

// Match is one condition on one label. Unlike in [Matchers], a list of them may repeat a label.
type Match struct {
	Label     string
	Condition Condition
}

// AllOf returns the selector for all matches. A further condition on a label becomes the exclusion of its opposite.
func AllOf(matches []Match) (s Selector) {
	for _, m := range matches {
		first, repeated := s.Labels[m.Label]
		switch {
		case s.Labels == nil:
			s.Labels = Matchers{m.Label: m.Condition}
		case !repeated:
			s.Labels[m.Label] = m.Condition
		case first != m.Condition:
			s.Except = append(s.Except, Exclusion{Labels: Matchers{m.Label: m.Condition.Negated()}})
		}
	}
	return s
}
