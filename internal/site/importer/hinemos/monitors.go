package hinemos

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/monitoring"
)

// monitor converts one of Hinemos's monitors into a check, event rules, or both.
type monitor struct {
	*converter
	id string
	// item has the judgements, head the common settings and info those of the type.
	item, head, info *element
	judges           bool
	out              monitoring.Monitor
	further          []monitoring.Monitor
	rules            []eventrule.Rule
}

// monitorTypes are by the start of their elements' names.
func monitorTypes() map[string]func(*monitor) {
	return map[string]func(*monitor){
		"agent": (*monitor).agent, "ping": (*monitor).ping, "port": (*monitor).port, "http": (*monitor).http, "httpScenario": (*monitor).scenario,
		"perf": (*monitor).resource, "process": (*monitor).process, "snmp": (*monitor).snmp, "sql": (*monitor).sql, "custom": (*monitor).custom,
		"winService": (*monitor).windowsService, "winEvent": (*monitor).windowsEvents, "syslog": (*monitor).syslog, "logfile": (*monitor).logFile,
		"customTrap": (*monitor).customTrap, "snmpTrap": (*monitor).traps,
	}
}

func monitorElement(kind string) string {
	return strings.Replace(kind, "snmpTrap", "trap", 1) + "Monitor"
}

func (c *converter) convertMonitors() {
	types, kinds := monitorTypes(), map[*element]string{}
	var all []*element
	for _, kind := range sortedKeys(types) {
		for _, e := range c.items(kind+"Monitors", monitorElement(kind)) {
			all, kinds[e] = append(all, e), kind
		}
	}
	c.each(c.byID("monitor", "monitorId", all), func(id string, e *element) {
		m := &monitor{converter: c, id: id, item: e, head: e.child("monitor"), info: e.child(kinds[e] + "Info")}
		for _, part := range e.children {
			part.ignore("monitorId")
		}
		m.common()
		if c.ok(nil) {
			types[kinds[e]](m)
			m.finish()
		}
	})
}

func (m *monitor) common() {
	h := m.head
	m.judges = h.enabled("monitorFlg")
	collects := h.flag("collectorFlg", "logFormatId")
	m.out = monitoring.Monitor{
		Name: m.named(m.id, objectName(m.id)), Description: h.word("description"), On: m.place(h.word("facilityId")),
		Every: h.duration("runInterval", time.Second), Timeout: m.info.duration("timeout", time.Millisecond),
		Calendar: m.calendar(h.word("calendarId")), Disabled: !m.judges && !collects, Failure: alert.Unknown,
	}
	if h.flag("predictionFlg") || h.flag("changeFlg") {
		m.leaveOut("its prediction or change monitoring; write a promql monitor instead")
	}
	h.ignore("prediction*", "change*", "monitorType", "application", "itemName", "measure") // the last three are captions
	m.item.ignore("numericChangeAmount")
}

func (m *monitor) finish() {
	notifications := m.notificationsOf(m.head.all("notifyId"))
	if !m.judges && !m.out.Disabled {
		m.out.Thresholds, notifications = nil, nil
		m.approximate("it only collects, so it has no thresholds and notifies nobody; a failed check still shows as an alert")
	}
	if m.out.Timeout.D() > monitoring.MaxTimeout {
		m.out.Timeout = minute * 5
		m.approximate("its timeout is cut to 5 minutes")
	}
	m.suppress(notifications)
	var checks []monitoring.Monitor
	if m.out.Type().Name != "" {
		checks = append([]monitoring.Monitor{m.out}, m.further...)
	} else if m.rules == nil {
		m.fail("it has no pattern that can be converted")
	}
	for i := range checks {
		m.ok(cmp.Or(checks[i].Validate(), monitoring.Monitors.CheckFaults(nil, new(checks[i].Directed()))))
	}
	if len(m.Rules)+len(m.rules) > eventrule.Rules.Limit {
		m.fail("its %d rules would exceed the limit of %d", len(m.rules), eventrule.Rules.Limit)
	}
	if !m.ok(nil) {
		return
	}
	m.Monitors, m.Rules = append(m.Monitors, checks...), append(m.Rules, m.rules...)
	if m.out.Log == nil && m.out.EventLog == nil && checks != nil {
		m.checks[m.id] = m.out.Name
	}
	for _, id := range notifications {
		m.subscribers[id] = append(m.subscribers[id], m)
		for _, p := range priorities {
			if checks != nil && p != alert.Info {
				m.subscriptions[id] = append(m.subscriptions[id], subscription{as: p, priority: p, name: m.out.Name})
			}
			if m.rules != nil {
				m.subscriptions[id] = append(m.subscriptions[id], subscription{as: p, priority: p, name: stem(m.id) + "*"})
			}
		}
	}
}

// suppress moves the notifications' counts and repetition to the monitor and its rules.
func (m *monitor) suppress(notifications []string) {
	counts, always, period := []int{}, false, 0*minute
	for _, id := range notifications {
		n := m.notifications[id]
		counts = append(counts, max(n.number("initialCount", 1), 1))
		always = always || n.number("renotifyType", 0) == renotifyAlways
		period = max(period, renotifyPeriod(n))
	}
	switch {
	case len(counts) == 0:
	case m.rules == nil:
		m.out.Confirm = slices.Max(counts)
		if m.out.Confirm != slices.Min(counts) {
			m.approximate("its notifications differ in initialCount, and all now wait for %d bad results", m.out.Confirm)
		}
		if always {
			m.approximate("it notifies each change of priority, not each result; set repeat on the route for reminders")
		}
	case slices.Max(counts) > 1:
		m.approximate("the first match is notified, whatever the initialCount of its notifications")
	}
	for i := range m.rules {
		if r := &m.rules[i]; !r.Ignore && r.Priority != alert.Info && r.Threshold == nil {
			r.Again, r.Expire = always, min(period, 32*dayMinutes*minute)
			switch {
			case always:
				m.approximate("each pattern has its own alert, which no other pattern resolves; all its notifications report every match")
			case period == 0:
				m.approximate("each pattern has its own alert, and is notified again only after an operator has resolved that")
			default:
				m.approximate("each pattern has its own alert, which expires %s after its last match", r.Expire.D())
			}
		}
	}
}

// priorities are in the order of Hinemos's codes.
var priorities = [...]alert.Priority{alert.Critical, alert.Unknown, alert.Warning, alert.Info}

func priorityOf(e *element, field string) alert.Priority { return priorities[e.within(field, 1, 0, 3)] }

// span includes its lower limit and not its upper one.
type span struct{ lower, upper float64 }

func (m *monitor) spans() (info, warning span) {
	for _, e := range m.item.all("numericValue") {
		s, p := span{e.float("thresholdLowerLimit"), e.float("thresholdUpperLimit")}, priorityOf(e, "priority")
		switch {
		case e.word("numericType") != "": // of change monitoring
		case p == alert.Info:
			info = s
		case p == alert.Warning:
			warning = s
		}
	}
	return info, warning
}

// threshold translates the ranges: info is tried first, then warning, and the rest is critical.
func (m *monitor) threshold(scale float64, signed bool) monitoring.Threshold {
	info, warning := m.spans()
	if info.lower >= info.upper {
		if m.judges {
			m.fail("its info range is empty, so no value would be healthy")
		}
		return monitoring.Threshold{}
	}
	low := func(v float64) *float64 {
		if v <= 0 && !signed {
			return nil
		}
		return new(v * scale)
	}
	t := monitoring.Threshold{Inclusive: true, Critical: new(info.upper * scale), Low: monitoring.LowLimits{Critical: low(info.lower)}}
	if warning.lower >= warning.upper {
		return t
	}
	if warning.upper > info.upper {
		t.Warning, t.Critical = t.Critical, new(warning.upper*scale)
	}
	if warning.lower < info.lower {
		t.Low = monitoring.LowLimits{Warning: t.Low.Critical, Critical: low(warning.lower)}
	}
	if warning.lower > info.upper || warning.upper < info.lower {
		m.approximate("values between its info and warning ranges are a warning, not critical")
	}
	return t
}

func (m *monitor) limit(metric string, scale float64) {
	m.out.Thresholds = monitoring.Thresholds{metric: m.threshold(scale, metric == "value")}
}

func (m *monitor) judgesText() bool { return m.head.number("monitorType", 1) == 2 }

func (m *monitor) truth() {
	m.out.Failure = alert.Critical
	for _, e := range m.item.all("truthValue") {
		switch p, healthy := priorityOf(e, "priority"), e.flag("truthValue"); {
		case healthy != (p == alert.Info):
			m.fail("only a success can have the priority info, and it can have no other")
		case !healthy:
			m.out.Failure = p
		}
	}
}

// validPatterns consumes the disabled patterns, and returns the others.
func (m *monitor) validPatterns(list []*element) []*element {
	return slices.DeleteFunc(list, func(e *element) bool {
		e.consumed = !e.enabled("validFlg")
		if e.consumed {
			m.leaveOut("the disabled pattern %q", e.raw("pattern"))
		}
		return e.consumed
	})
}

// expectations translates the patterns that judge a check's text: bad ones, then good ones, then a bad one for the rest.
func (m *monitor) expectations() (expect, reject monitoring.Pattern) {
	var good, bad string
	var levels []alert.Priority
	for _, e := range m.validPatterns(m.item.ordered("stringValue", "orderNo")) {
		pattern, p := m.whole(e.raw("pattern"), ignoresCase(e)), priorityOf(e, "priority")
		switch healthy := !e.enabled("processType") || p == alert.Info; {
		case expect != "": // it is never reached
		case healthy:
			good = join("|", good, pattern)
		case good == "":
			bad, levels = join("|", bad, pattern), append(levels, p)
		case e.raw("pattern") == ".*":
			expect, levels = monitoring.Pattern(good), append(levels, p)
		default:
			m.fail("a check cannot try the bad pattern %q after a good one", e.raw("pattern"))
		}
		e.ignore("message")
	}
	m.out.Failure = slices.MaxFunc(append(levels, alert.Unknown), func(a, b alert.Priority) int { return cmp.Compare(a.Rank(), b.Rank()) })
	m.approximate("any bad text, and a failed check, are %s with Futago's own message", m.out.Failure)
	return expect, monitoring.Pattern(bad)
}

// expectation is for the checks that cannot reject a text.
func (m *monitor) expectation() monitoring.Pattern {
	expect, reject := m.expectations()
	if reject != "" {
		m.fail("this check can require a text, but not alert on one; write a monitor with expect")
	}
	return expect
}
