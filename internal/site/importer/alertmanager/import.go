// Package alertmanager converts the configuration file of Prometheus's Alertmanager into
// channels, routes, dependencies and calendars.
package alertmanager

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/amapi"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/importer"
	"github.com/futago/futago/internal/text/lazy"
)

// Prefix starts the names of the routes, dependencies and calendars. Channels have their receivers' names.
const Prefix = "am-"

// Result is the converted objects, and what does not work as it did.
type Result struct {
	Channels     []notify.Channel
	Routes       []alert.Route
	Dependencies []alert.Dependency
	Calendars    []futago.Calendar
	Notes        []importer.Note
}

// Options are what a conversion needs besides the file.
type Options struct {
	// ReadFile reads the files that settings such as api_url_file name.
	ReadFile func(path string) ([]byte, error)
	// Now gives the first year of calendars that list their dates.
	Now time.Time
}

// unknown collects the settings that have no field, so that each can be named.
type unknown map[string]yaml.Node

type document struct {
	Global        global        `yaml:"global"`
	Route         *route        `yaml:"route"`
	Receivers     []receiver    `yaml:"receivers"`
	InhibitRules  []inhibitRule `yaml:"inhibit_rules"`
	TimeIntervals []namedTimes  `yaml:"time_intervals"`
	MuteIntervals []namedTimes  `yaml:"mute_time_intervals"`
	Other         unknown       `yaml:",inline"`
}

type inhibitRule struct {
	SourceMatch    map[string]string `yaml:"source_match"`
	SourceMatchRE  map[string]string `yaml:"source_match_re"`
	SourceMatchers []string          `yaml:"source_matchers"`
	TargetMatch    map[string]string `yaml:"target_match"`
	TargetMatchRE  map[string]string `yaml:"target_match_re"`
	TargetMatchers []string          `yaml:"target_matchers"`
	Equal          []string          `yaml:"equal"`
	Name           string            `yaml:"name"`
	Other          unknown           `yaml:",inline"`
}

type converter struct {
	Result
	Options
	global    global
	receivers map[string][]target
	times     map[string][]timeInterval
	names     map[string]bool // that are taken, each after its kind
}

// Convert converts a configuration file.
func Convert(text []byte, o Options) (Result, error) {
	var doc document
	if err := yaml.Unmarshal(text, &doc); err != nil {
		// The parser quotes the start of a misplaced value, which may be a secret.
		return Result{}, invalidf("the file is not a valid configuration of Alertmanager: %s", quotedValue().ReplaceAllString(err.Error(), ""))
	}
	if doc.Route == nil || doc.Route.Receiver == "" {
		return Result{}, invalidf("the file has no route with a receiver")
	}
	c := &converter{Options: o, global: doc.Global, receivers: map[string][]target{}, times: map[string][]timeInterval{}, names: map[string]bool{}}
	c.leaveOut("the file", doc.Other)
	c.leaveOut("global", doc.Global.Other)
	for i := range doc.Receivers {
		c.receiver(&doc.Receivers[i])
	}
	for _, t := range slices.Concat(doc.TimeIntervals, doc.MuteIntervals) {
		c.times[t.Name] = t.Intervals
	}
	if err := c.route("route", doc.Route, defaults()); err != nil {
		return Result{}, err
	}
	for i := range doc.InhibitRules {
		if err := c.inhibition(i+1, &doc.InhibitRules[i]); err != nil {
			return Result{}, err
		}
	}
	return c.Result, nil
}

var quotedValue = lazy.MustCompile(" `[^`]*`")

func invalidf(format string, args ...any) error {
	return futago.Errorf(futago.CodeInvalid, format, args...)
}

func (c *converter) note(effect, where, format string, args ...any) {
	n := importer.Note{Effect: effect, Where: where, Text: fmt.Sprintf(format, args...)}
	if !slices.Contains(c.Notes, n) {
		c.Notes = append(c.Notes, n)
	}
}

// advice says what replaces a setting.
var advice = map[string]string{
	"templates":       "set a channel's subject and text instead",
	"resolve_timeout": "an alert without endsAt expires after 5 minutes",
	"group_interval":  "later alerts of a group wait for group_wait",
}

// leaveOut names settings without their values, which may be secrets.
func (c *converter) leaveOut(where string, settings unknown) {
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		hint := cmp.Or(advice[name], "it is not supported")
		if i := strings.IndexAny(name, ":= "); i >= 0 { // a missing space has made the value part of the name
			name = name[:i] + "…"
		}
		c.note(importer.LeftOut, where, "%.60s: %s", name, hint)
	}
}

var notInName = lazy.MustCompile(`[^A-Za-z0-9._@-]+`)

// name returns a valid name that no other object of a kind has.
func (c *converter) name(kind, wanted string) string {
	base := strings.TrimLeft(notInName().ReplaceAllString(wanted, "-"), "._@-")
	base = cmp.Or(base[:min(len(base), 58)], kind)
	name := base
	for n := 2; c.names[kind+" "+name]; n++ {
		name = fmt.Sprint(base, "-", n)
	}
	c.names[kind+" "+name] = true
	return name
}

// matches joins the three ways to write conditions.
func matches(equal, expressions map[string]string, matchers []string) (list []alert.Match, _ error) {
	for _, label := range slices.Sorted(maps.Keys(equal)) {
		list = append(list, alert.Match{Label: label, Condition: alert.NewCondition(alert.OpEqual, equal[label])})
	}
	for _, label := range slices.Sorted(maps.Keys(expressions)) {
		m := alert.Match{Label: label, Condition: alert.NewCondition(alert.OpMatch, expressions[label])}
		if err := (alert.Matchers{label: m.Condition}).Validate("match_re"); err != nil {
			return nil, err
		}
		list = append(list, m)
	}
	for _, text := range matchers {
		more, err := amapi.ParseMatchers(text)
		if err != nil {
			return nil, err
		}
		list = append(list, more...)
	}
	return list, nil
}

// layers divides conditions into as few Matchers as possible, which must all hold.
func layers(list []alert.Match) (all []alert.Matchers) {
	for _, m := range list {
		i := slices.IndexFunc(all, func(layer alert.Matchers) bool { return join(layer, m) })
		if i < 0 {
			all = append(all, alert.Matchers{m.Label: m.Condition})
		}
	}
	return all
}

// join adds a condition, unless its label has one with which it cannot be written as one.
func join(layer alert.Matchers, m alert.Match) bool {
	first, taken := layer[m.Label]
	if !taken || first == m.Condition {
		layer[m.Label] = m.Condition
		return true
	}
	a, b := refused(first), refused(m.Condition)
	if a == "" || b == "" {
		return false
	}
	layer[m.Label] = alert.NewCondition(alert.OpNotMatch, a+"|"+b)
	return true
}

// refused returns an expression for the values that a negative condition refuses, or "" for another condition.
func refused(c alert.Condition) string {
	switch operator, operand := c.Parts(); operator {
	case alert.OpNotEqual:
		return "(?:" + regexp.QuoteMeta(operand) + ")"
	case alert.OpNotMatch:
		return "(?:" + operand + ")"
	}
	return ""
}

func (c *converter) inhibition(number int, r *inhibitRule) error {
	where := fmt.Sprint("inhibit rule ", number)
	c.leaveOut(where, r.Other)
	source, errSource := matches(r.SourceMatch, r.SourceMatchRE, r.SourceMatchers)
	target, errTarget := matches(r.TargetMatch, r.TargetMatchRE, r.TargetMatchers)
	if err := cmp.Or(errSource, errTarget); err != nil {
		return invalidf("%s: %v", where, err)
	}
	if source == nil { // every alert
		source = []alert.Match{{Label: alert.LabelName, Condition: "*"}}
	}
	cause, withheld := layers(source), layers(target)
	if len(cause) > 1 || len(withheld) > 1 {
		c.note(importer.LeftOut, where, "it has two conditions on one label; write them as one regular expression")
		return nil
	}
	d := alert.Dependency{
		Name: c.name("dependency", Prefix+cmp.Or(r.Name, fmt.Sprint("inhibit-", number))),
		On:   []futago.FacilityID{}, Parents: []futago.FacilityID{},
		Cause: cause[0], Equal: r.Equal, Inhibit: true, Wait: new(futago.Duration),
	}
	if withheld != nil {
		d.Labels = withheld[0]
	}
	c.Dependencies = append(c.Dependencies, d)
	return nil
}
