package alertmanager

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/common/model"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/importer"
)

type route struct {
	Receiver  string            `yaml:"receiver"`
	GroupBy   []string          `yaml:"group_by"`
	Match     map[string]string `yaml:"match"`
	MatchRE   map[string]string `yaml:"match_re"`
	Matchers  []string          `yaml:"matchers"`
	Continue  bool              `yaml:"continue"`
	GroupWait *model.Duration   `yaml:"group_wait"`
	Repeat    *model.Duration   `yaml:"repeat_interval"`
	Muted     []string          `yaml:"mute_time_intervals"`
	Active    []string          `yaml:"active_time_intervals"`
	Routes    []route           `yaml:"routes"`
	Other     unknown           `yaml:",inline"`
}

// branch is what a route inherits from those above and before it.
type branch struct {
	receiver     string
	groupBy      []string
	wait, repeat time.Duration
	// matches must all hold, and none of the lists in taken may hold as a whole.
	matches []alert.Match
	taken   [][]alert.Match
}

// defaults are Alertmanager's.
func defaults() branch { return branch{wait: 30 * time.Second, repeat: 4 * time.Hour} }

// route converts a route and those below it. In Alertmanager, an alert goes to the children that it
// matches, up to the first without continue, and stays only if it matches none. In Futago every
// matching route applies, so each one excludes what others have taken.
func (c *converter) route(where string, r *route, b branch) error {
	c.leaveOut(where, r.Other)
	b.receiver = cmp.Or(r.Receiver, b.receiver)
	if _, known := c.receivers[b.receiver]; !known {
		return invalidf("%s: the receiver %q does not exist", where, b.receiver)
	}
	if r.GroupBy != nil {
		b.groupBy = r.GroupBy
	}
	if r.GroupWait != nil {
		b.wait = time.Duration(*r.GroupWait)
	}
	if r.Repeat != nil {
		b.repeat = time.Duration(*r.Repeat)
	}
	own, before := b, b.taken
	for i := range r.Routes {
		child, at := &r.Routes[i], fmt.Sprint(where, ".", i+1)
		conditions, err := matches(child.Match, child.MatchRE, child.Matchers)
		if err != nil {
			return invalidf("%s: %v", at, err)
		}
		below := b
		below.matches, below.taken = slices.Concat(b.matches, conditions), before
		if err := c.route(at, child, below); err != nil {
			return err
		}
		own.taken = append(slices.Clip(own.taken), conditions)
		if !child.Continue {
			before = append(slices.Clip(before), conditions)
		}
	}
	return c.addRoutes(where, r, own)
}

const (
	// maxVariants limits the routes that stand for one, and maxExclusions is the limit of a route's except.
	maxVariants   = 16
	maxExclusions = 100
)

// selectors returns those that together select what reaches a branch. There are several if an
// exclusion has two conditions on one label, because it is enough that one of them fails.
func (c *converter) selectors(where string, b branch) []alert.Selector {
	list := []alert.Selector{alert.AllOf(b.matches)}
	for _, taken := range b.taken {
		open, possible := remaining(taken, b.matches)
		if !possible {
			continue
		}
		parts := layers(open)
		if len(parts)*len(list) > maxVariants || len(parts) > 0 && len(list[0].Except) >= maxExclusions {
			c.note(importer.Approximated, where, "too many other routes come first, so it also gets some of their alerts")
			continue
		}
		var next []alert.Selector
		for _, s := range list {
			for _, part := range parts {
				variant := s
				variant.Except = append(slices.Clip(s.Except), alert.Exclusion{Labels: part})
				next = append(next, variant)
			}
		}
		if next == nil { // another route takes everything
			return nil
		}
		list = next
	}
	return list
}

// remaining returns the conditions that are still open where others are known to hold, and whether all can hold there.
func remaining(conditions, known []alert.Match) (open []alert.Match, possible bool) {
	var matcher alert.Matcher
	for _, m := range conditions {
		decided := slices.Contains(known, m)
		for _, k := range known {
			operator, value := k.Condition.Parts()
			if k.Label != m.Label || operator != alert.OpEqual {
				continue
			}
			if !matcher.Holds(m.Condition, value) {
				return nil, false
			}
			decided = true
		}
		if !decided {
			open = append(open, m)
		}
	}
	return open, true
}

func (c *converter) addRoutes(where string, r *route, b branch) error {
	selectors := c.selectors(where, b)
	if len(selectors) == 0 || len(c.receivers[b.receiver]) == 0 {
		return nil
	}
	calendar, err := c.calendar(where, r.Active, r.Muted)
	if err != nil {
		return err
	}
	wait, repeat := min(b.wait, 24*time.Hour), max(b.repeat, time.Second)
	if wait != b.wait {
		c.note(importer.Approximated, where, "group_wait is %s instead of %s", wait, b.wait)
	}
	// Whether ends are sent is a setting of a route in Futago.
	for _, ends := range []string{"", "none"} {
		var channels []string
		for _, t := range c.receivers[b.receiver] {
			if t.sendsEnds == (ends == "") {
				channels = append(channels, t.channel)
			}
		}
		for i := 0; channels != nil && i < len(selectors); i++ {
			selectors[i].Calendar = calendar
			c.Routes = append(c.Routes, alert.Route{
				Name: c.name("route", Prefix+b.receiver), Description: "Imported from Alertmanager: " + where,
				Selector: selectors[i], Channels: channels, Ends: ends,
				GroupByLabels: append([]string(nil), b.groupBy...), GroupWait: new(futago.Duration(wait)), Repeat: futago.Duration(repeat),
			})
		}
	}
	return nil
}
