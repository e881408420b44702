package hinemos

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
)

// subscription asks a notification to send an alert.
type subscription struct {
	// as is the priority in Hinemos, which selects the recipients.
	as, priority alert.Priority
	// jobAlert is a built-in alert, and name then its key. Otherwise name selects a monitor or rules.
	jobAlert, name string
	target         string // the job's node or scope
}

const (
	jobResult = "job-result"
	jobLate   = "job-late"
)

// Hinemos's types of notifications, after status and event.
const (
	byMail    = 2
	byJob     = 3
	bySyslog  = 4
	byCommand = 5
	byREST    = 7
)

const (
	renotifyAlways = 0
	renotifyAfter  = 1
	maxSelected    = 100 // names in a route
)

// prefixOf starts the names of a notification's fields for a priority.
func prefixOf(p alert.Priority) string { return strings.TrimSuffix(string(p), "ing") }

func detailOf(n *element) *element {
	name := map[int]string{byMail: "Mail", byJob: "Job", bySyslog: "LogEscalate", byCommand: "Command", byREST: "Rest"}[n.number("notifyType", 0)]
	return n.child("notify" + name + "Info")
}

func sends(n *element, p alert.Priority) bool {
	return detailOf(n).flag(prefixOf(p)+"ValidFlg", prefixOf(p)+"*")
}

func renotifyPeriod(n *element) futago.Duration {
	if period := n.duration("renotifyPeriod", time.Minute); n.number("renotifyType", 0) == renotifyAfter {
		return period
	}
	return 0
}

// notificationsOf returns the enabled notifications in a list that send something.
func (c *converter) notificationsOf(relations []*element) (ids []string) {
	for _, r := range relations {
		r.ignore("notifyFlg")
		switch id, kind := r.word("notifyId"), r.number("notifyType", byMail); {
		case c.notifications[id] == nil && kind >= byMail:
			c.leaveOut("its notification %s, which the export lacks", id)
		case detailOf(c.notifications[id]) != nil && c.notifications[id].enabled("validFlg"):
			ids = append(ids, id)
		}
	}
	return ids
}

func (c *converter) alertedUnits() map[string]bool {
	units := map[string]bool{}
	for _, n := range c.notifications {
		for _, p := range priorities {
			if sends(n, p) {
				units[detailOf(n).word(prefixOf(p)+"JobunitId")] = true
			}
		}
	}
	return units
}

func (c *converter) convertNotifications() {
	templates := c.byID("mail template", "mailTemplateId", c.items("mailTemplate", "mailTemplateInfo"))
	endpoints := c.byID("REST access", "restAccessId", c.items("restAccess", "restAccessInfo"))
	c.each(c.notifications, func(id string, e *element) {
		n := notification{converter: c, id: id, item: e, detail: detailOf(e), templates: templates, endpoints: endpoints}
		switch kind := e.number("notifyType", 0); {
		case kind < byMail:
			e.consumed = true
			c.approximate("status and event notifications need no object, because Futago keeps all alerts and events")
		case n.detail == nil:
			c.fail("Futago has no notifications of type %d", kind)
		default:
			n.convert()
		}
	})
	c.each(templates, func(_ string, e *element) {
		if subject := e.child("subject"); subject != nil && !subject.consumed {
			c.fail("no imported notification uses it")
		}
	})
}

// notification converts one notification into channels and routes.
type notification struct {
	*converter
	id                   string
	item, detail         *element
	templates, endpoints map[string]*element
	tableBytes           int // in the current channel's templates
}

func (n *notification) convert() {
	n.item.ignore("initialCount") // the monitors have it
	n.detail.ignore("notifyId")
	var channels []notify.Channel
	command := n.item.number("notifyType", 0) == byCommand
	recovers := command && sends(n.item, alert.Info) && n.subscribeRecoveries()
	names := map[alert.Priority][]string{}
	for _, p := range []alert.Priority{alert.Warning, alert.Critical, alert.Unknown, alert.Info, alert.OK} {
		if !sends(n.item, p) && (p != alert.OK || !recovers) {
			continue
		}
		for _, next := range n.channels(prefixOf(p)) {
			next.Description = n.item.word("description")
			if !slices.ContainsFunc(channels, func(old notify.Channel) bool { next.Name = old.Name; return reflect.DeepEqual(old, next) }) {
				next.Name = n.named(n.id, objectName(n.id))
				if channels != nil {
					next.Name = fmt.Sprint(stem(n.id), len(channels)+1)
				}
				n.ok(notify.Channels.Validate(&next))
				channels = append(channels, next)
			}
			names[p] = append(names[p], next.Name)
		}
	}
	routes := n.routes(names)
	job := n.item.number("notifyType", 0) == byJob
	for i := 0; job && i < len(routes); i++ { // Hinemos has handled the alerts that are open
		routes[i].Since = n.Now
		if k := slices.IndexFunc(n.StoredRoutes, func(r alert.Route) bool { return r.Name == routes[i].Name }); k >= 0 {
			routes[i].Since = n.StoredRoutes[k].Since
		}
	}
	switch {
	case !n.item.enabled("validFlg"):
		n.approximate("it is disabled, so no route leads to its channels")
	case job && n.DisableTriggers:
		routes = nil
		n.leaveOut("its routes, which would start jobs, because of --disable-triggers; those of an earlier import still do, until futago route remove")
	case len(n.Routes)+len(routes) > alert.Routes.Limit:
		n.fail("its routes would exceed the limit of %d", alert.Routes.Limit)
	case recovers:
		n.approximate("for a check, its command for info runs only at the recovery from a priority that has a command")
	case names[alert.Info] != nil && slices.ContainsFunc(n.subscriptions[n.id], func(s subscription) bool { return s.jobAlert == "" }):
		n.approximate("its settings for info do not apply to a check's recovery, which goes where the problem went and starts no job")
	case !job && !command && slices.ContainsFunc(routes, func(r alert.Route) bool { return r.Ends == alert.Resolved }):
		n.approximate("a channel that is notified of a monitor's problem is also notified of its recovery")
	}
	if n.ok(nil) {
		n.Channels, n.Routes = append(n.Channels, channels...), append(n.Routes, routes...)
	}
}

// subscribeRecoveries sends the problems of checks to the channel for ok too, which then gets their recoveries.
func (n *notification) subscribeRecoveries() (found bool) {
	for _, s := range n.subscriptions[n.id] {
		if s.jobAlert == "" && !strings.HasSuffix(s.name, "*") && sends(n.item, s.as) {
			s.as, found = alert.OK, true
			n.subscriptions[n.id] = append(n.subscriptions[n.id], s)
		}
	}
	return found
}

// routes joins the subscriptions that differ only in name, and then those that differ only in priority.
func (n *notification) routes(channels map[alert.Priority][]string) (routes []alert.Route) {
	var kinds []subscription
	selected := map[subscription][]string{}
	for _, s := range n.subscriptions[n.id] {
		if kind := (subscription{as: s.as, priority: s.priority, jobAlert: s.jobAlert}); channels[s.as] != nil {
			kinds, selected[kind] = append(kinds, kind), append(selected[kind], s.name)
		}
	}
	calendar, repeat := n.calendar(n.item.word("calendarId")), renotifyPeriod(n.item)
	if calendar != "" {
		n.approximate("a problem that is still open when its calendar opens is notified then")
	}
	for _, kind := range distinct(kinds) {
		if kind.jobAlert == jobResult {
			selected[kind] = n.wholeUnits(distinct(selected[kind]))
		}
		for names := range slices.Chunk(distinct(selected[kind]), maxSelected) {
			r := alert.Route{
				Description: origin + cmp.Or(n.item.word("description"), n.id), Channels: channels[kind.as], GroupWait: new(futago.Duration(0)),
				Strict:   n.item.number("notifyType", 0) != byJob, // each priority has its own recipients
				Calendar: calendar,
			}
			if kind.jobAlert == "" {
				r.Alerts, r.Repeat, r.Ends = names, repeat, alert.Resolved
			} else { // a job reports each end by its status, and no recovery besides
				r.Alerts, r.Keys, r.Ends = []string{kind.jobAlert}, names, "none"
			}
			i := slices.IndexFunc(routes, func(old alert.Route) bool { old.Name, old.Priorities = "", nil; return reflect.DeepEqual(old, r) })
			if i < 0 {
				r.Name = fmt.Sprint(stem(n.id), len(routes)+1)
				n.ok(alert.Routes.Validate(&r))
				i, routes = len(routes), append(routes, r)
			}
			routes[i].Priorities = distinct(append(routes[i].Priorities, kind.priority))
		}
	}
	return routes
}

// wholeUnits replaces keys by a wildcard if they are all that their unit raises, because routes are limited.
func (c *converter) wholeUnits(keys []string) (list []string) {
	count := map[string]int{}
	for _, key := range keys {
		unit, _, _ := strings.Cut(key, "/")
		count[unit]++
	}
	for _, key := range keys {
		if unit, _, inner := strings.Cut(key, "/"); inner && count[unit] > 2 && count[unit] == c.resultJobs[unit] {
			key = unit + "/*"
		}
		list = append(list, key)
	}
	return list
}
