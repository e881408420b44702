package alert

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/origin"
)

func cell[S ~string](list []S) string {
	if len(list) == 0 {
		return "all"
	}
	return strings.Trim(fmt.Sprint(list), "[]")
}

// Route sends the alerts that it selects to channels. Every matching route applies, and a
// channel that several of them name is told once.
type Route struct {
	Name        string `json:"name"`
	Description string `json:"description,omitempty"`
	Selector
	Channels      []string         `json:"channels"`
	GroupBy       []string         `json:"group_by,omitempty" enum:"name,node,priority" doc:"Alerts share a message only if these are equal."`
	GroupByLabels []string         `json:"group_by_labels,omitzero" doc:"Alerts share a message only if these labels are equal. The name ... stands for all labels."`
	GroupWait     *futago.Duration `json:"group_wait,omitempty" doc:"How long to collect alerts for one message. Default 30s; 0s turns grouping off."`
	Repeat        futago.Duration  `json:"repeat,omitempty" doc:"Interval of reminders until the alert is acknowledged."`
	Escalate      []Step           `json:"escalate,omitempty"`
	Limit         *RateLimit       `json:"limit,omitempty"`
	Since         time.Time        `json:"since,omitzero" doc:"Leaves out the alerts that have not changed or recurred since this time."`
	Strict        bool             `json:"strict,omitzero" doc:"Sends no change to a priority that the route does not select. The end of an alert is still sent."`
	Ends          string           `json:"ends,omitzero" enum:"all,resolved,none" doc:"Which ends of alerts are sent: all (the default), only recoveries, or none."`
}

// Step adds channels once an alert has been open and unacknowledged for a time.
type Step struct {
	After    futago.Duration `json:"after" doc:"Counted from the route's first message."`
	Channels []string        `json:"channels"`
	Calendar string          `json:"calendar,omitempty"`
}

// RateLimit bounds a route's messages on each channel. The excess is sent as a digest.
type RateLimit struct {
	Messages int             `json:"messages"`
	Within   futago.Duration `json:"within"`
}

const (
	defaultGroupWait = 30 * time.Second
	maxWindow        = 24 * time.Hour
)

func durationOr(d *futago.Duration, fallback time.Duration) time.Duration {
	if d == nil {
		return fallback
	}
	return d.D()
}

func (r *Route) wait() time.Duration { return durationOr(r.GroupWait, defaultGroupWait) }

// tooOld reports whether an alert is too old for the route. Its end does not make it new.
func (r *Route) tooOld(a *Alert) bool {
	return a.ChangedAt.Before(r.Since) || !a.Open() && a.Since.Before(r.Since) &&
		!slices.ContainsFunc(a.Notified, func(n Notified) bool { return n.Route == r.Name })
}

// sendsEnd reports whether the route notifies the end of a closed alert.
func (r *Route) sendsEnd(a *Alert) bool {
	return r.Ends == "" || r.Ends == "all" || r.Ends == a.ending()
}

func (r *Route) steps() []Step { return append([]Step{{Channels: r.Channels}}, r.Escalate...) }

// Names reports whether the route or one of its escalation steps has a channel.
func (r *Route) Names(channel string) bool {
	return slices.Contains(r.Channels, channel) || slices.ContainsFunc(r.Escalate, func(s Step) bool { return slices.Contains(s.Channels, channel) })
}

func (r *Route) check() error {
	switch {
	case r.wait() < 0 || r.wait() > maxWindow:
		return invalidf("group_wait: must be between 0s and 24h")
	case r.Repeat != 0 && r.Repeat.D() < time.Second:
		return invalidf("repeat: must be at least 1s")
	case !slices.Contains([]string{"", "all", Resolved, "none"}, r.Ends):
		return invalidf("ends: must be all, resolved or none")
	case len(r.GroupByLabels) > maxList:
		return invalidf("%s: has more than %d entries", "group_by_labels", maxList)
	case len(r.Escalate) > 10:
		return invalidf("escalate: has more than 10 steps")
	case r.Limit != nil && (r.Limit.Messages < 1 || r.Limit.Messages > 100 || r.Limit.Within.D() < time.Second || r.Limit.Within.D() > maxWindow):
		return invalidf("limit: needs 1 to 100 messages within 1s to 24h")
	}
	steps := r.steps()
	for i, s := range steps {
		if len(s.Channels) == 0 || len(s.Channels) > 20 || slices.Contains(s.Channels, "") {
			return invalidf("channels: the route and each escalation step need 1 to 20 channels")
		}
		if i > 0 && s.After <= steps[i-1].After {
			return invalidf("escalate[%d].after: must be later than %s", i-1, steps[i-1].After.D())
		}
	}
	return r.validate()
}

// ClassChannel is the stored class of channels.
const ClassChannel = "channel"

// Routes declares routes.
var Routes = resource.Declare(resource.Declaration[Route]{
	Name: "route", Plural: "routes", Class: "route", Write: futago.RoleOperator, Limit: 500,
	Doc:      "A route sends the alerts that it selects to channels.",
	Example:  "name: everything\nchannels: [ops]\nescalate:\n  - {after: 15m, channels: [pager]}",
	Validate: (*Route).check,
	Faults:   (*Route).faults,
	Estimate: func(r *Route) resource.Cost { return resource.Cost{AlertSteps: r.comparisons()} },
	References: func(r *Route) []resource.Ref {
		channel := resource.Ref{Field: "channels", Class: ClassChannel}
		list := append(r.references(nil), resource.Each(channel, &r.Channels)...)
		for i := range r.Escalate {
			list = append(list, resource.Each(channel, &r.Escalate[i].Channels)...)
			list = append(list, resource.Ref{Field: "escalate", Class: resource.ClassCalendar, Name: r.Escalate[i].Calendar})
		}
		return list
	},
	Columns: []string{"on", "alerts", "priorities", "channels", "group wait"},
	Row: func(r *Route) []string {
		rest := r.Selector
		rest.Priorities = nil // they have a column
		return []string{cell(r.On), rest.narrowed(cell(r.Alerts)), cell(r.Priorities), cell(r.Channels), r.wait().String()}
	},
})

// Silence withholds the notifications of the alerts that it selects. With a calendar it is
// a recurring maintenance window.
type Silence struct {
	Name    string `json:"name"`
	Comment string `json:"comment,omitempty"`
	Author  string `json:"author,omitzero" doc:"Who asked for it. Default: the user who created it or last changed its comment."`
	Selector
	All     bool      `json:"all,omitzero" since:"9" doc:"It selects every alert. Required without a selector, unless it is temporary."`
	Subject *Subject  `json:"subject,omitempty" doc:"Only exactly this subject."`
	From    time.Time `json:"from,omitzero"`
	Until   time.Time `json:"until,omitzero"`

	Temporary bool `json:"temporary,omitzero" doc:"It is operating state: export leaves it out, and apply does not prune it."`
}

// selectsAll reports whether no field narrows the alerts that the silence covers.
func (s *Silence) selectsAll() bool {
	entries := len(s.On) + len(s.Alerts) + len(s.Priorities) + len(s.Keys) + len(s.Units) + len(s.Variables) + len(s.Labels)
	return entries == 0 && s.Subject == nil
}

// hasEmptySelector reports whether a silence, as it was written, has a selector without entries.
func (s *Silence) hasEmptySelector() bool {
	return s.selectsAll() && (s.On != nil || s.Alerts != nil || s.Priorities != nil || s.Keys != nil || s.Units != nil || s.Variables != nil || s.Labels != nil)
}

// faults leaves out a temporary silence, whose command or form asks for that word itself, also before cluster version 9.
func (s *Silence) faults() []string {
	if !s.selectsAll() || s.All || s.Temporary || len(s.Except) > 0 {
		return nil
	}
	return []string{fact.Text(inputfact.SelectsEverything.New())}
}

// complete gives a silence its author, unless the request names one. A new comment is that of its writer.
func (s *Silence) complete(old *Silence, by string) {
	if s.Comment != old.Comment && s.Comment != "" {
		s.Author = cmp.Or(s.Author, by)
	}
	s.Author = cmp.Or(s.Author, old.Author, by)
}

// Silences declares silences and maintenance windows.
var Silences = resource.Declare(resource.Declaration[Silence]{
	Name: "silence", Plural: "silences", Class: "silence", Write: futago.RoleOperator, Limit: 2000,
	Doc:     "A silence withholds notifications for a period, or whenever a calendar operates.",
	Example: "name: rack-move\non: [web1]\nuntil: 2027-01-31T06:00:00+09:00",
	Validate: func(s *Silence) error {
		switch {
		case s.Until.IsZero() && s.Calendar == "":
			return invalidf("a silence needs until or calendar")
		case !s.Until.IsZero() && !s.Until.After(s.From):
			return invalidf("until: must be later than from")
		case s.All && !s.selectsAll():
			return inputfact.AllWithSelector.Error(futago.CodeInvalid)
		case s.Temporary && s.hasEmptySelector() && !s.All:
			return inputfact.SelectsEverything.Error(futago.CodeInvalid)
		}
		return s.validate()
	},
	Faults:     (*Silence).faults,
	Complete:   (*Silence).complete,
	Estimate:   func(s *Silence) resource.Cost { return resource.Cost{AlertSteps: s.comparisons()} },
	Ended:      func(s *Silence, now time.Time) bool { return !s.Until.IsZero() && !now.Before(s.Until) },
	References: func(s *Silence) []resource.Ref { return s.references(resource.Remove) },
	Columns:    []string{"on", "alerts", "from", "until", "calendar", "author", "comment"},
	Row: func(s *Silence) []string {
		row := []string{cell(s.On), cell(s.Alerts), "", "", s.Calendar, s.Author, s.Comment}
		if s.Subject != nil {
			row[0], row[1] = s.Subject.Node, s.Subject.Title()
		}
		if s.Problems() != "" {
			row[1] += ": " + s.Problems()
		}
		row[1] = s.narrowed(row[1])
		if !s.From.IsZero() {
			row[2] = s.From.Local().Format(time.DateTime)
		}
		if !s.Until.IsZero() {
			row[3] = s.Until.Local().Format(time.DateTime)
		}
		return row
	},
})

// Dependency withholds alerts from the channels that know their cause. The cause is that all parents
// are down, or an open alert with some labels. The alerts of a cycle have the oldest as their cause.
type Dependency struct {
	Name    string              `json:"name"`
	On      []futago.FacilityID `json:"on" required:"false" doc:"The dependent nodes and scopes."`
	Parents []futago.FacilityID `json:"parents" required:"false" doc:"Nodes and scopes. One healthy parent is enough."`
	Alerts  []string            `json:"alerts,omitempty" doc:"The critical alerts that mean a parent is down. Default: its reachability check gets no answer."`
	Wait    *futago.Duration    `json:"wait,omitempty" doc:"How long an alert waits for its parents' next check, and after their recovery. Default 1m."`
	Only    []string            `json:"only,omitzero" doc:"The alerts that are withheld; * and ? are wildcards. Default: all."`

	Labels  Matchers `json:"labels,omitzero" doc:"Only the alerts with these labels are withheld."`
	Cause   Matchers `json:"cause,omitzero" doc:"Instead of parents: the labels of the alerts that are the cause."`
	Equal   []string `json:"equal,omitzero" doc:"Labels that the cause and the withheld alert must both have, with the same values."`
	Inhibit bool     `json:"inhibit,omitzero" doc:"As in Alertmanager: applies only to Prometheus's alerts, withholds from all channels, and takes missing labels as equal."`

	From *origin.TemplateOrigin `json:"from,omitzero" doc:"The template that it belongs to. A write without it keeps it, and {} makes it the site's own."`
}

// AppliesTo reports whether Only selects the alerts of a name.
func (d *Dependency) AppliesTo(name string) bool { return matchesName(d.Only, name) }

func (d *Dependency) wait() time.Duration { return durationOr(d.Wait, time.Minute) }

func (d *Dependency) check() error {
	byLabels := d.Cause != nil
	switch {
	case max(len(d.On), len(d.Parents)) > maxList, !byLabels && min(len(d.On), len(d.Parents)) == 0:
		return invalidf("on and parents each need 1 to %d nodes or scopes", maxList)
	case !byLabels && len(d.Alerts) == 0 && slices.Equal(d.On, d.Parents):
		return invalidf("alerts: is required if nodes are their own parents").WithAction("name the monitor that shows that a node is down")
	case byLabels && len(d.Parents)+len(d.Alerts) > 0:
		return invalidf("cause: cannot be combined with parents or alerts")
	case len(d.Cause) == 0 && (byLabels || len(d.Equal) > 0 || d.Inhibit):
		return invalidf("cause: needs at least one label")
	case len(d.Equal) > maxList:
		return invalidf("%s: has more than %d entries", "equal", maxList)
	case d.wait() < 0 || d.wait() > time.Hour:
		return invalidf("wait: must be between 0s and 1h")
	}
	// Released clients expect both lists.
	d.On, d.Parents = append([]futago.FacilityID{}, d.On...), append([]futago.FacilityID{}, d.Parents...)
	return cmp.Or(validatePatterns("alerts", d.Alerts), validatePatterns("only", d.Only), d.Labels.Validate("labels"), d.Cause.Validate("cause"))
}

// Dependencies declares dependencies.
var Dependencies = resource.Declare(resource.Declaration[Dependency]{
	Name: "dependency", Plural: "dependencies", Class: "dependency", Write: futago.RoleOperator, Limit: 2000,
	Doc:      "A dependency withholds the notifications of nodes while all their parents are down.",
	Example:  "name: osaka\non: [osaka-office]\nparents: [osaka-router]\nalerts: [ping]",
	Validate: func(d *Dependency) error { return cmp.Or(d.check(), d.From.Validate()) },
	Complete: func(next, old *Dependency, _ string) { next.From = origin.Settle(next.Name, next.From, old.From) },
	Estimate: func(d *Dependency) resource.Cost {
		steps := comparisons(d.Alerts) + comparisons(d.Only) + comparisons(d.Equal) + 2*(d.Labels.comparisons()+d.Cause.comparisons())
		return resource.Cost{AlertSteps: steps, Bytes: indexBytes * int64(len(d.On)+len(d.Parents))}
	},
	References: func(d *Dependency) []resource.Ref {
		return slices.Concat(placeRefs("on", &d.On), placeRefs("parents", &d.Parents), alertRefs("alerts", d.Alerts), alertRefs("only", d.Only))
	},
	Columns: []string{"on", "parents", "wait"},
	Row: func(d *Dependency) []string {
		on := (&Selector{Labels: d.Labels}).narrowed(cell(d.On))
		return []string{on, cmp.Or(d.Cause.String(), cell(d.Parents)), d.wait().String()}
	},
})
