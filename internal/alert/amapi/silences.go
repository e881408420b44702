package amapi

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

// Silence is a silence by labels. Its ID is the name that it has in Futago.
type Silence struct {
	ID        string        `json:"id"`
	Matchers  []Matcher     `json:"matchers"`
	StartsAt  time.Time     `json:"startsAt"`
	EndsAt    time.Time     `json:"endsAt"`
	UpdatedAt time.Time     `json:"updatedAt"`
	CreatedBy string        `json:"createdBy"`
	Comment   string        `json:"comment"`
	Status    SilenceStatus `json:"status"`
}

// SilenceStatus has the state pending, active or expired.
type SilenceStatus struct {
	State string `json:"state"`
}

// Matcher is one condition of a silence.
type Matcher struct {
	Name    string `json:"name"`
	Value   string `json:"value"`
	IsRegex bool   `json:"isRegex"`
	// IsEqual is true unless it is set.
	IsEqual *bool `json:"isEqual"`
}

func (m Matcher) match() alert.Match {
	c := alert.NewCondition(alert.OpEqual, m.Value)
	if m.IsRegex {
		c = alert.NewCondition(alert.OpMatch, m.Value)
	}
	if m.IsEqual != nil && !*m.IsEqual {
		c = c.Negated()
	}
	return alert.Match{Label: m.Name, Condition: c}
}

func matcherOf(label string, c alert.Condition) Matcher {
	operator, operand := c.Parts()
	return Matcher{
		Name: label, Value: operand,
		IsRegex: operator == alert.OpMatch || operator == alert.OpNotMatch,
		IsEqual: new(operator == alert.OpEqual || operator == alert.OpMatch),
	}
}

// otherConditions is the matcher that stands for what labels cannot say, such as a scope or a calendar.
const otherConditions = "futago_silence"

// SilenceOf converts one of Futago's silences.
func SilenceOf(s *alert.Silence, now time.Time) Silence {
	out := Silence{ID: s.Name, StartsAt: s.From, EndsAt: s.Until, UpdatedAt: s.From, CreatedBy: s.Author, Comment: s.Comment}
	for _, label := range slices.Sorted(maps.Keys(s.Labels)) {
		out.Matchers = append(out.Matchers, matcherOf(label, s.Labels[label]))
	}
	rest := s.Selector
	rest.Labels, rest.Except = nil, nil
	for _, x := range s.Except {
		if len(x.Labels) != 1 || !reflect.DeepEqual(x, alert.Exclusion{Labels: x.Labels}) {
			rest.Except = append(rest.Except, x)
			continue
		}
		for label, c := range x.Labels {
			out.Matchers = append(out.Matchers, matcherOf(label, c.Negated()))
		}
	}
	if out.Matchers == nil || s.Subject != nil || !reflect.ValueOf(rest).IsZero() {
		out.Matchers = append(out.Matchers, Matcher{Name: otherConditions, Value: s.Name, IsEqual: new(true)})
	}
	if s.Until.IsZero() {
		out.EndsAt = now.AddDate(1, 0, 0)
	}
	switch {
	case !now.Before(out.EndsAt):
		out.Status.State = "expired"
	case now.Before(s.From):
		out.Status.State = "pending"
	default:
		out.Status.State = "active"
	}
	return out
}

// Convert returns the silence for Futago, under a name.
func (s *Silence) Convert(name string, now time.Time) (out alert.Silence, _ error) {
	var matches []alert.Match
	for _, m := range s.Matchers {
		if m.Name == otherConditions {
			return out, futago.Errorf(futago.CodeInvalid, "the silence has conditions that matchers cannot express").WithAction("change it with futago silence set")
		}
		matches = append(matches, m.match())
	}
	out = alert.Silence{Name: name, Comment: s.Comment, Author: s.CreatedBy, Selector: alert.AllOf(matches), From: s.StartsAt, Until: s.EndsAt}
	if err := out.Labels.Validate("matchers"); err != nil {
		return out, err
	}
	var m alert.Matcher
	switch {
	case !slices.ContainsFunc(matches, func(x alert.Match) bool { return !m.Holds(x.Condition, "") }):
		return out, futago.Errorf(futago.CodeInvalid, "at least one matcher must not match the empty string")
	case !s.EndsAt.After(now):
		return out, futago.Errorf(futago.CodeInvalid, "endsAt: must be in the future")
	}
	return out, nil
}

// Expire ends a silence now, unless it has ended before.
func Expire(s *alert.Silence, now time.Time) {
	if !s.Until.IsZero() && !s.Until.After(now) {
		return
	}
	s.Until = now
	if !s.From.Before(now) {
		s.From = now.Add(-time.Millisecond)
	}
}

// Silences converts those that have each matcher of a filter among their own, as Alertmanager compares them.
func Silences(all []alert.Silence, filter []string, now time.Time) ([]Silence, error) {
	wanted, err := parseFilter(filter)
	if err != nil {
		return nil, err
	}
	found := []Silence{}
	for i := range all {
		s := SilenceOf(&all[i], now)
		lacks := func(w alert.Match) bool {
			return !slices.ContainsFunc(s.Matchers, func(m Matcher) bool { return m.match() == w })
		}
		if !slices.ContainsFunc(wanted, lacks) {
			found = append(found, s)
		}
	}
	return found, nil
}

// NewID names a new silence. Alertmanager's clients expect a UUID.
func NewID(random [16]byte) string {
	return fmt.Sprintf("%x-%x-%x-%x-%x", random[:4], random[4:6], random[6:8], random[8:10], random[10:])
}
