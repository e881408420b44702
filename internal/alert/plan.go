package alert

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
)

// maxChanges is how many alerts a batch may change before Plan leaves the rest for the next.
const maxChanges = MaxSignals + 50

const (
	// maxSweepWork limits the work for each call of Sweep to about a tenth of a second. The rest
	// of a sweep waits, so that new alerts do not. Its unit is one comparison.
	maxSweepWork = 4_000_000
	// alertWork is the work for one alert, and for one notification that it owes.
	alertWork = 40
)

// due is a notification that an alert owes a channel.
type due struct {
	alert   *Alert
	route   *Route
	channel string
	reason  string
	at      time.Time // when its group must be sent at the latest
	peak    bool      // it reports the alert's Peak
	crowd   int64     // how many alerts its source has at this priority
}

// ends reports whether it is the notification of a closed alert's end.
func (d due) ends() bool { return d.alert.Priority.Closes() && d.reason == d.alert.ending() }

// Plan expires what has timed out and queues the messages that are due. It reports whether
// there is more to do once the changes are committed.
func (s *State) Plan(now time.Time, c *Config) (more bool) {
	type turn struct {
		Subject
		channel string
	}
	s.Configure(c)
	p, lanes, taken := &s.policy, map[string][]due{}, map[turn]bool{}
	s.beginFallback(now)
	p.update(c, now)
	p.allowFallback(!s.counters.Fallback.IsZero())
	p.useAlerts(s.open, s.critical, s.conditions)
	s.announceRestore(now)
	s.reportOverflow(now)
	for active := slices.Sorted(maps.Keys(s.active)); ; {
		id, found := s.next(&active)
		more = found && len(s.dirty) >= maxChanges
		if more || !found {
			if found {
				s.active[id] = true
			}
			break
		}
		a, swept, before := s.live[id], !s.active[id], p.work
		s.followNode(now, a, c.Nodes)
		s.expire(a, now)
		list, waiting := s.evaluate(p, a)
		s.notePending(a, list)
		for _, d := range s.unlimitedFirst(now, list) {
			// A channel hears of one incident's end before the next one's start.
			if t := (turn{a.identity(a.Beside), d.channel}); !taken[t] {
				lane := d.lane()
				if a.Name == jobStarted && d.route.wait() == 0 {
					lane = " " + lane // it sorts first, so a short job's start precedes its end
				}
				if p.isSummarised(d) {
					lane = summaryLane + d.channel
				}
				d.crowd = s.capacity.pool.Held(s.capacity.holders[id])
				lanes[lane], taken[t] = append(lanes[lane], d), true
			}
		}
		if swept {
			s.sweepWork += p.work - before + alertWork*int64(1+len(list))
		}
		if len(list) > 0 {
			s.active[id] = true
			continue
		}
		if len(a.Earlier) > 0 && !waiting && !a.owesOccurrences() {
			a.Earlier, s.dirty[id] = nil, true
		}
		if a.Delayed != "" && !waiting {
			a.Delayed, s.dirty[id] = "", true
		}
		delete(s.active, id)
		if !a.Open() && !waiting {
			s.archive(a)
		}
	}
	budget := maxNotices
	for _, lane := range slices.Sorted(maps.Keys(lanes)) {
		if strings.HasPrefix(lane, summaryLane) {
			budget = s.summarise(now, lanes[lane], budget)
		} else {
			budget = s.send(now, lanes[lane], budget)
		}
	}
	return s.tend(now) || more || budget < maxNotices
}

// next takes the lowest ID of the active alerts and, while its work allows, of the sweep.
func (s *State) next(active *[]uint64) (id uint64, found bool) {
	for len(s.sweep) > 0 && s.sweepWork < maxSweepWork && (len(*active) == 0 || s.sweep[0] <= (*active)[0]) {
		id, s.sweep = s.sweep[0], s.sweep[1:]
		if s.live[id] != nil && (len(*active) == 0 || id != (*active)[0]) {
			return id, true
		}
	}
	if len(*active) == 0 {
		return 0, false
	}
	id, *active = (*active)[0], (*active)[1:]
	return id, true
}

// Configure sets the configuration that [State.Record] uses before the next Plan.
func (s *State) Configure(c *Config) {
	s.traits = c.Traits
	if s.config == c {
		return
	}
	s.config, s.routed = c, map[string]bool{}
	for i := range c.Routes {
		for _, step := range c.Routes[i].steps() {
			for _, channel := range step.Channels {
				s.routed[channel] = true
			}
		}
	}
}

// unlimitedFirst keeps one route's limit from delaying what another route would send.
func (s *State) unlimitedFirst(now time.Time, list []due) []due {
	free := func(d due) int {
		room, _ := s.allowance(now, d)
		return min(room, 1)
	}
	slices.SortStableFunc(list, func(x, y due) int { return free(y) - free(x) })
	return list
}

func (s *State) expire(a *Alert, now time.Time) {
	s.rewind(a, now)
	s.ease(a, now)
	if a.Ack != nil && !a.Ack.Until.IsZero() && !now.Before(a.Ack.Until) {
		a.Ack = nil
		s.log(a, now, "the acknowledgement expired")
	}
	switch {
	case a.ExpiresAt.IsZero() || now.Before(a.ExpiresAt) || now.Before(s.ExpireFrom):
	case a.Quiet():
		s.closeUnsignalled(a, now, Resolved, alertfact.Settled.New(flapQuiet))
	case s.awaitsSender(a, now):
	default:
		s.closeUnsignalled(a, now, Expired, alertfact.Expired.New())
	}
}

func (s *State) archive(a *Alert) {
	delete(s.live, a.ID)
	s.conditions.remove(a)
	s.policy.forget(a)
	s.capacity.release(a.ID)
	s.dirty[a.ID] = true
	Live.Delete(&s.batch, DocName(a.ID))
	put(s, Archive, DocName(a.ID), *a)
}

// owesOccurrences reports whether earlier occurrences must be kept for the end of a silence or the like.
func (a *Alert) owesOccurrences() bool {
	return a.Open() && (a.Hold != "" || a.WithheldFrom != nil || slices.ContainsFunc(a.Notified, func(n Notified) bool { return n.Repeats < a.Repeats }))
}

// evaluate returns what an alert owes now, and whether it waits to learn that.
func (s *State) evaluate(p *policy, a *Alert) (list []due, waiting bool) {
	routes, closed := p.routesOf(a)
	s.noteNewlyRouted(p, a, routes)
	s.noteReporter(a)
	w := s.withheld(p, a, routes)
	if a.Open() {
		s.count(p, a, routes, w)
		s.explainSince(p, a)
	}
	for _, n := range a.Notified {
		list = append(list, s.followUps(p, a, n, routes, !w.allows(n.Channel))...)
	}
	var shown withholding // the alert's own state
	if w.total() {
		shown = w
	} else if a.Ack == nil {
		var first []due
		first, shown.reason = p.firstNotices(a, routes, closed)
		list = append(list, slices.DeleteFunc(first, func(d due) bool { return !w.allows(d.channel) })...)
		if shown.reason != "" && shown.reason == closed {
			shown.hold = holdCalendar
		}
	}
	waiting = w.hold == holdParentCheck || p.postponed(a, w.hold) || p.settles(a)
	if peak := s.peakNotices(p, a, shown.hold); len(peak) > 0 {
		list, shown = withPeak(list, peak), withholding{}
	} else if a.Peak != nil && !waiting {
		a.Peak, s.dirty[a.ID] = nil, true
		if slices.ContainsFunc(a.Notified, func(n Notified) bool { return p.route(n.Route).Strict }) {
			return s.evaluate(p, a) // its channel was not passed over while the peak might be due
		}
	}
	list = slices.DeleteFunc(list, p.spares)
	if shown.reason != a.Withheld || shown.hold != a.Hold {
		s.withhold(a, p.now, shown)
	}
	return list, waiting
}

// news returns the reason why what a channel last heard of an alert is no longer true, or "".
// It leaves out the alert's end, and a change that only concerns its data.
func (p *policy) news(a *Alert, n Notified) string {
	traits := p.Traits[n.Channel]
	switch {
	case n.Lost != nil && a.Open() && n.Lost.Revision != traits.Revision && traits.Revision != "":
		return "new"
	case n.Repeats < a.Repeats,
		traits.Job && a.Flapping && a.Open() && !a.Quiet() && a.ChangedAt.After(n.At) && !a.ChangedAt.After(p.now): // only people are spared each flap
		return "again"
	case n.Priority != a.Priority && a.Open():
		return "changed"
	case a.failsSteadily(p.now) && a.ChangedAt.After(n.At):
		return "again"
	}
	return ""
}

// dataNotices tells people that a problem has lost or regained its data. For a strict route, no data is
// the priority unknown. A flapping alert must first keep its state for as long as a recovery must.
func (p *policy) dataNotices(a *Alert, n Notified, routes []*Route) (list []due) {
	outdated := a.Open() && a.Priority != Unknown && n.NoData != a.NoData && !a.DataChangedAt.IsZero()
	unsteady := a.Flapping && (a.Quiet() || !passed(p.now, a.DataChangedAt.Add(flapQuiet), flapQuiet))
	if !outdated || unsteady || p.Traits[n.Channel].Job {
		return nil
	}
	for _, r := range p.routesTo(a, n, routes, true) {
		if !a.NoData || !r.Strict || len(r.Priorities) == 0 || slices.Contains(r.Priorities, Unknown) {
			list = append(list, due{alert: a, route: r, channel: n.Channel, reason: "changed", at: a.DataChangedAt.Add(r.wait())})
		}
	}
	return list
}

// ownerNotices tells people who has taken an alert. Receivers that were set up without links expect
// no such message, so they get it only if a link was used. A paging service also learns when that ends.
func (s *State) ownerNotices(p *policy, a *Alert, n Notified, routes []*Route) (list []due) {
	traits := p.Traits[n.Channel]
	if traits.Incidents && a.Open() && a.Ack == nil && n.Owner != "" { // the receiver still takes it for acknowledged
		for _, r := range p.routesTo(a, n, routes, true) {
			list = append(list, due{alert: a, route: r, channel: n.Channel, reason: "reminder", at: p.now})
		}
		return list
	}
	outdated := a.Open() && a.Ack != nil && a.Ack.Owner != n.Owner && n.Lost == nil
	if !outdated || !a.Ack.ByLink && !traits.Acknowledges || traits.Job || traits.Renew || traits.Ownerless {
		return nil
	}
	for _, r := range p.routesTo(a, n, routes, true) {
		list = append(list, due{alert: a, route: r, channel: n.Channel, reason: Acknowledged, at: p.now})
	}
	return list
}

// followUps returns what an alert owes a channel that it has notified, by each route that may send it.
func (s *State) followUps(p *policy, a *Alert, n Notified, routes []*Route, withheld bool) (list []due) {
	last, traits := p.route(n.Route), p.Traits[n.Channel]
	reason := ""
	if !withheld {
		reason = p.news(a, n)
	}
	if !withheld && reason == "" {
		list = append(p.dataNotices(a, n, routes), s.ownerNotices(p, a, n, routes)...)
	}
	routes = p.routesTo(a, n, routes, reason != "")
	if (traits.Job || last.Strict && a.Peak == nil) && reason != "" && len(routes) == 0 && p.operates(last.Calendar) {
		s.passOver(p, a, n)
	}
	reminds := a.Open() && !withheld && a.Ack == nil && !traits.Job && !s.behindFailure(a)
	for _, r := range routes {
		if reason != "" {
			list = append(list, due{alert: a, route: r, channel: n.Channel, reason: reason, at: p.owedSince(a, n, r).Add(r.wait())})
		} else if reminds && r.Repeat > 0 && p.now.Sub(n.At).Abs() >= r.Repeat.D() && !s.owes(n.Channel, a.Subject) {
			list = append(list, due{alert: a, route: r, channel: n.Channel, reason: "reminder", at: p.now})
		}
	}
	if len(list) == 0 && !a.Open() && !p.settles(a) && !p.needsNoEnd(a, n.Channel) { // regardless of silences and calendars
		return s.endNotice(p, a, n.Channel, append([]*Route{last}, routes...))
	}
	slices.SortStableFunc(list, func(x, y due) int { return x.at.Compare(y.at) })
	return list
}

// endNotice returns the notification of an alert's end by the first route that sends it, if any.
func (s *State) endNotice(p *policy, a *Alert, channel string, routes []*Route) []due {
	for _, r := range routes {
		if r.sendsEnd(a) {
			return []due{{alert: a, route: r, channel: channel, reason: a.ending(), at: a.ChangedAt.Add(r.wait())}}
		}
	}
	text := "route " + routes[0].Name + " does not send this end to channel " + channel
	if !slices.ContainsFunc(a.History, func(e Entry) bool { return e.Text == text }) {
		s.log(a, p.now, text)
	}
	return nil
}

// routesTo returns those of an alert's routes that lead to a channel which it has notified. Without
// any, news goes by the route of the last notification, although that no longer selects the alert,
// as long as it names the channel. A job, and a strict route, get only what a route selects.
func (p *policy) routesTo(a *Alert, n Notified, routes []*Route, news bool) []*Route {
	last := p.route(n.Route)
	routes = slices.DeleteFunc(slices.Clone(routes), func(r *Route) bool {
		return !r.Names(n.Channel) || r != last && !slices.ContainsFunc(p.reached(a, r), func(s Step) bool { return slices.Contains(s.Channels, n.Channel) })
	})
	if !news || len(routes) > 0 || !p.operates(last.Calendar) || !last.Names(n.Channel) || last.tooOld(a) ||
		(p.Traits[n.Channel].Job || last.Strict) && p.occurrence(a, n.Repeats+1, last, n.Channel).Repeats == a.Repeats {
		return routes
	}
	return []*Route{last}
}

// routesOf returns the routes that select an alert now, and names one that its calendar excludes.
func (p *policy) routesOf(a *Alert) (routes []*Route, closed string) {
	for _, r := range p.selecting(a) {
		if r.tooOld(a) {
			continue
		}
		p.work += int64(4 + len(r.Channels)*(1+len(a.Notified)/4))
		reportsItsEnd := a.Priority == Critical && a.Subject == Subject{Source: FromSystem, Name: CalendarExpiry, Key: r.Calendar}
		if p.operates(r.Calendar) || reportsItsEnd {
			routes = append(routes, r)
		} else {
			closed = "route " + r.Name + " is outside calendar " + r.Calendar
		}
	}
	return routes, closed
}

// tells reports whether a channel can carry an alert.
func (p *policy) tells(a *Alert, channel string) bool {
	if p.Traits[channel].acts() && p.fallsBack(a) {
		return false
	}
	// A channel that works reports its own stuck messages.
	isOwnFailure := a.Subject == failingChannel(channel) && a.Priority != Warning && a.notified(channel) < 0
	return !isOwnFailure && p.Traits[channel].Heartbeat == 0
}

// firstNotices returns the channels that must be told of the problem for the first time,
// or why there have never been any. A problem that is already over is still reported to people.
func (p *policy) firstNotices(a *Alert, routes []*Route, withheld string) (list []due, _ string) {
	for _, r := range routes {
		for n, step := range p.reached(a, r) {
			d := due{alert: a, route: r, reason: "new", at: a.Since.Add(r.wait())}
			if a.Priority == Info {
				d.reason = string(Info)
			} else if n > 0 {
				d.reason, d.at = "escalation", p.now
			}
			for _, d.channel = range step.Channels {
				switch {
				case a.notified(d.channel) >= 0 || slices.Contains(a.Closed, d.channel):
				case !p.tells(a, d.channel):
					withheld = "channel " + d.channel + " cannot carry this alert, so it waits for another route or an escalation"
				case p.spares(d):
					withheld = "channel " + d.channel + " is not told of what an upgrade has brought to light"
				case p.Traits[d.channel].Job && a.Priority.Closes():
					withheld = "the problem was over before channel " + d.channel + " started its job"
				default:
					list = append(list, d)
				}
			}
		}
	}
	if len(list)+len(a.Notified)+len(a.Closed) == 0 {
		return nil, cmp.Or(withheld, p.beforeSince(a), "no route matches")
	}
	slices.SortStableFunc(list, func(x, y due) int { return x.at.Compare(y.at) }) // a channel takes its fastest route
	return list, ""
}

func (a *Alert) notified(channel string) int {
	return slices.IndexFunc(a.Notified, func(n Notified) bool { return n.Channel == channel })
}
