package alert

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
)

// Protection is a rule that delays an alert's messages, or its end.
type Protection struct {
	Rule  string    `json:"rule" enum:"silence,calendar,dependency,dependency-wait,dependency-recovery,acknowledgement,flapping,group-wait,route-limit,outbox,sender,missing-samples,maintenance,planned-work"`
	Name  string    `json:"name,omitempty" doc:"The silence, calendar, route or node."`
	Until time.Time `json:"until,omitzero" doc:"Absent if no time ends it."`
}

// protectionWords has, for each rule, what people call it and what ends it if no time does.
var protectionWords = map[string]struct{ rule, end string }{
	"silence":             {"silence", "it is removed"},
	"maintenance":         {"maintenance of node", maintenanceSettles.String() + " after its end"},
	"planned-work":        {"planned work", "the alert ends"},
	"calendar":            {"calendar", "it operates again"},
	"dependency":          {"a dependency", "its cause ends"},
	"dependency-wait":     {"a dependency's wait", "the parents have been checked"},
	"dependency-recovery": {"a dependency's wait after the recovery", "the next check"},
	"acknowledgement":     {"the acknowledgement", "the alert gets worse or ends"},
	"flapping":            {"flapping", "the subject has been better for " + flapQuiet.String()},
	"group-wait":          {"group_wait of route", ""},
	"route-limit":         {"the limit of route", ""},
	"outbox":              {"a full outbox", "the channel accepts messages"},
	"sender":              {"a silent sender", "it posts again"},
	"missing-samples":     {"the wait after missing samples", ""},
}

// Describe names the rule and when it ends.
func (p Protection) Describe(zone *time.Location) string {
	words := protectionWords[p.Rule]
	rule, end := cmp.Or(words.rule, p.Rule), words.end
	if p.Name != "" {
		rule += " " + p.Name
	}
	if !p.Until.IsZero() {
		end = p.Until.In(zone).Format(time.DateTime)
	}
	return rule + ", until " + end
}

// calendarHorizon is how far ahead the next change of a calendar is searched.
const calendarHorizon = 40 * 24 * time.Hour

// Protections returns those of a stored alert.
func Protections(ctx context.Context, r record.Reader, nodes *node.Index, a *Alert, now time.Time) ([]Protection, error) {
	if !a.Open() {
		return nil, nil
	}
	routes, errRoutes := Routes.All(ctx, r)
	silence, isSilenced, errSilences := Silences.Records().Get(ctx, r, a.WithheldBy) // only its end is needed
	var silences []Silence
	if isSilenced {
		silences = []Silence{silence}
	}
	dependencies, errDependencies := Dependencies.All(ctx, r)
	hosts, errHosts := GroupHosts.Scan(ctx, r, record.Range{})
	used, errUsage := classUsage.Scan(ctx, r, record.Range{})
	stored, errCalendars := sitezone.Calendars(ctx, r)
	calendars, err := calendar.Compile(stored)
	if err = cmp.Or(errRoutes, errSilences, errDependencies, errHosts, errUsage, errCalendars, err); err != nil {
		return nil, err
	}
	s := &State{usage: map[string]usage{}}
	for _, u := range used {
		s.usage[u.Lane] = u
	}
	p := &s.policy
	p.update(&Config{Routes: routes, Silences: silences, Dependencies: dependencies, Calendars: calendars, Nodes: nodes, Hosts: hosts}, now)
	return slices.Concat(p.holds(a), a.ownProtections(), s.routeProtections(a)), nil
}

// holds returns the silence or dependency that withholds an alert.
func (p *policy) holds(a *Alert) []Protection {
	switch {
	case a.Hold == holdSilence:
		return []Protection{{"silence", a.WithheldBy, p.silenceEnd(a.WithheldBy)}}
	case a.Hold == holdMaintenance:
		return []Protection{{"maintenance", a.WithheldBy, p.ahead(p.maintained[a.WithheldBy].Add(maintenanceSettles))}}
	case a.Hold == holdPlanned && a.Condition == Restart:
		return []Protection{{Rule: "planned-work"}}
	case a.Hold == holdPlanned:
		return []Protection{{"planned-work", "", p.ahead(a.Since.Add(NegotiationTime))}}
	case a.Hold == holdParentCheck && a.explainerWaitEnd().After(a.waitsSince().Add(p.blockingOf(a).wait)):
		return []Protection{{"dependency-wait", "", p.ahead(a.explainerWaitEnd())}}
	case a.Hold == holdParentCheck:
		return []Protection{{"dependency-wait", "", p.ahead(a.waitsSince().Add(p.blockingOf(a).wait))}}
	case a.WithheldFrom == nil && !a.Hold.ofCause():
		return nil
	case a.Blocked && a.Hold != holdParentRecovery:
		return []Protection{{Rule: "dependency"}}
	}
	return []Protection{{"dependency-recovery", "", p.ahead(a.HoldUntil)}}
}

// ahead returns a time if it is in the future, and otherwise the zero time.
func (p *policy) ahead(t time.Time) time.Time {
	if t.After(p.now) {
		return t
	}
	return time.Time{}
}

// silenceEnd returns when a silence, or its current window, ends.
func (p *policy) silenceEnd(name string) time.Time {
	i := slices.IndexFunc(p.Silences, func(s Silence) bool { return s.Name == name })
	if i < 0 {
		return time.Time{}
	}
	until := p.Silences[i].Until
	_, closes := p.nextWindow(p.Silences[i].Calendar)
	if until.IsZero() || !closes.IsZero() && closes.Before(until) {
		return closes
	}
	return until
}

// nextWindow returns the first period from now in which a calendar operates. What lies beyond the horizon is zero.
func (p *policy) nextWindow(name string) (opens, closes time.Time) {
	c, horizon := p.Calendars[name], p.now.Add(calendarHorizon)
	if c == nil {
		return opens, closes
	}
	for from, to := range c.Open(p.now, horizon) {
		if opens.IsZero() {
			opens = from
		} else if from.After(closes) {
			break
		}
		closes = to
	}
	if !closes.Before(horizon) {
		closes = time.Time{}
	}
	return opens, closes
}

// ownProtections returns those that need no configuration.
func (a *Alert) ownProtections() (list []Protection) {
	if a.Ack != nil {
		list = append(list, Protection{"acknowledgement", "", a.Ack.Until})
	}
	switch {
	case a.Quiet():
		list = append(list, Protection{"flapping", "", a.ExpiresAt})
	case a.Easing != nil:
		list = append(list, Protection{"flapping", "", a.Easing.Since.Add(flapQuiet)})
	case a.Flapping:
		list = append(list, Protection{Rule: "flapping"})
	}
	if a.Sender != "" && a.NoData {
		list = append(list, Protection{Rule: "sender"})
	}
	if a.Open() && fact.Is(a.Fact, alertfact.RecoveryAwaited) {
		until, _ := time.Parse(alertfact.UntilLayout, fact.Arg(a.Fact, "until")) // the judge has formatted it
		list = append(list, Protection{"missing-samples", "", until})
	}
	return list
}

// routeProtections returns the calendars, waits and limits of the routes that owe an alert's channels a message.
func (s *State) routeProtections(a *Alert) (list []Protection) {
	p, limited := &s.policy, false
	add := func(x Protection) {
		if !slices.Contains(list, x) {
			list = append(list, x)
		}
	}
	for _, r := range p.selecting(a) {
		for _, channel := range r.Channels {
			start, owed := a.owedFrom(channel)
			room, next := s.allowance(p.now, due{alert: a, route: r, channel: channel})
			switch {
			case !owed || r.tooOld(a):
			case !p.operates(r.Calendar):
				opens, _ := p.nextWindow(r.Calendar)
				add(Protection{"calendar", r.Calendar, opens})
			case a.Hold != "":
			case room == 0:
				limited = true
				add(Protection{"route-limit", r.Name, next})
			case start.Add(r.wait()).After(p.now):
				add(Protection{"group-wait", r.Name, start.Add(r.wait())})
			}
		}
	}
	if a.Delayed != "" && !limited {
		add(Protection{Rule: "outbox"})
	}
	return list
}

// owedFrom returns since when a channel has lacked the alert's state, and whether it does.
func (a *Alert) owedFrom(channel string) (start time.Time, owed bool) {
	i := a.notified(channel)
	if i >= 0 {
		return a.ChangedAt, a.Notified[i].Priority != a.Priority || a.Notified[i].Repeats < a.Repeats
	}
	queued := slices.ContainsFunc(a.Outcomes, func(o Outcome) bool { return o.Channel == channel && o.State != StatePending })
	return a.Since, !queued && a.Ack == nil
}
