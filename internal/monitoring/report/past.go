package report

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/internal/resource"
)

// past is the configuration as it was during a period.
type past struct {
	period    span
	monitors  []monitoring.Monitor // of today
	paces     map[string]paces
	calendars map[string]*calendar.Calendar
	removed   map[futago.FacilityID]int64 // when each node was last removed
	// windows are listed under each node or scope that they name, or else under all nodes.
	windows map[futago.FacilityID][]window
	// confirm and closed, the times outside its calendar, are those of each monitor as it is today.
	confirm map[string]int
	closed  map[string]spans
	moves   []pastMove // the newest first
	// listing has the node or scope of each scrape that lists its targets.
	listing map[string]futago.FacilityID
}

// window is one version of a silence, with the times when it was in effect.
type window struct {
	silence *alert.Silence
	times   spans
}

// paces are the versions of a monitor, the newest first.
type paces []paceUntil

type paceUntil struct {
	pace
	until int64
	// earlier has what single nodes had before, within this version, the newest first.
	earlier map[futago.FacilityID][]ownPaceUntil
}

// at returns the interval and the timeout at a time, in milliseconds.
func (list paces) at(t int64) (every, timeout int64) {
	p := pace{Every: futago.Duration(time.Minute)}
	for i := 0; i < len(list) && (i == 0 || t < list[i].until); i++ {
		p = list[i].pace
	}
	return p.Every.D().Milliseconds(), p.Timeout.D().Milliseconds()
}

// reach is the longest time for which one check can stand.
func (list paces) reach() time.Duration {
	longest := time.Minute
	for _, p := range list {
		longest = max(longest, p.Every.D()+p.Timeout.D())
	}
	return longest
}

// objects are the monitors and silences of today that a report needs.
type objects struct {
	monitors []monitoring.Monitor
	silences []alert.Silence
	// journal is what it needs of their earlier versions.
	journal interest
}

func allObjects(ctx context.Context, r record.Reader) (objects, error) {
	monitors, errMonitors := monitoring.Monitors.All(ctx, r)
	silences, err := alert.Silences.All(ctx, r)
	return objects{monitors: monitors, silences: silences}, cmp.Or(errMonitors, err)
}

// maxSelected is up to how many nodes a report selects the silences. Beyond that it reads all.
const maxSelected = 200

// objectsOf returns those of the report of some monitors or nodes, which has found some series.
func objectsOf(ctx context.Context, r record.Reader, x *node.Index, q Query, series []samples.Series) (o objects, err error) {
	names, nodes := append([]string{q.Monitor}, q.AlsoMonitors...), q.places()
	for _, s := range series {
		names, nodes = append(names, s.Monitor), append(nodes, s.Node)
	}
	if q.Monitor == "" {
		var places []futago.FacilityID
		for _, id := range q.places() {
			places = append(places, x.Places(id)...)
		}
		configured, err := r.Scan(ctx, monitoring.Monitors.Class, resource.On(monitoring.Monitors, distinct(places)...))
		if err != nil {
			return o, err
		}
		for _, d := range configured {
			names = append(names, d.Name)
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	o.journal.monitors = names
	if _, isNode := x.Node(q.On); isNode && len(q.Also) == 0 {
		o.journal.node = q.On
	}
	if o.monitors, err = monitoring.Monitors.Records().Scan(ctx, r, record.Range{Names: names}); err != nil {
		return o, err
	}
	for i := range o.monitors {
		if m := &o.monitors[i]; q.Monitor != "" || m.Scrape != nil { // a silence of a scrape's node covers its listed targets
			nodes = append(nodes, x.Nodes(m.On)...)
		}
	}
	nodes = distinct(nodes)
	var within record.Range
	if len(nodes) <= maxSelected {
		places := []futago.FacilityID{futago.ScopeAll}
		for _, id := range nodes {
			places = append(places, x.Places(id)...)
		}
		within = resource.On(alert.Silences, places...)
	}
	o.silences, err = alert.Silences.Records().Scan(ctx, r, within)
	return o, err
}

func loadPast(ctx context.Context, r record.Reader, period span, today objects) (*past, error) {
	monitors, silences := today.monitors, today.silences
	stored, errCalendars := sitezone.Calendars(ctx, r)
	calendars, err := calendar.Compile(stored)
	if err = cmp.Or(errCalendars, err); err != nil {
		return nil, err
	}
	p := &past{period, monitors, map[string]paces{}, calendars, map[futago.FacilityID]int64{}, map[futago.FacilityID][]window{}, map[string]int{}, map[string]spans{}, nil, map[string]futago.FacilityID{}}
	p.readSchedules()
	p.paces[monitoring.AgentConnection] = paces{{Every: futago.Duration(monitoring.AgentConnectionEvery), until: math.MaxInt64}}
	for i := range monitors {
		p.paces[monitors[i].Name] = paces{{pace: paceOf(&monitors[i]), until: math.MaxInt64}}
		m := &monitors[i]
		if m.Scrape != nil && m.Scrape.Targets != nil {
			p.listing[m.Name] = m.On
		}
	}
	type version struct {
		silence *alert.Silence
		until   int64
	}
	open := map[string]version{} // whose beginning has not been found yet
	for i := range silences {
		if s := silences[i].Maintenance(); s != nil {
			open[s.Name] = version{s, math.MaxInt64}
		}
	}
	err = walkJournal(ctx, r, today.journal, func(e replaced) bool {
		at := e.At.UnixMilli()
		for _, id := range e.Nodes {
			p.removed[id] = max(p.removed[id], at)
		}
		for i := 0; at > period.from && i < len(e.Moves); i++ {
			p.moves = append(p.moves, pastMove{e.Moves[i], at})
		}
		for name, old := range e.Monitors {
			p.paces[name] = append(p.paces[name], paceUntil{pace: old, until: at})
		}
		for name, own := range e.Uses {
			p.paces[name].addEarlier(own, at)
		}
		for name, old := range e.Silences {
			if v, found := open[name]; found {
				p.addWindow(v.silence, span{at, v.until})
			}
			delete(open, name)
			if old != nil && at > period.from {
				open[name] = version{old, at}
			}
		}
		return len(open) > 0 || at > period.from-day.Milliseconds()
	})
	for _, v := range open { // older than the journal
		if !v.silence.From.IsZero() || v.silence.Calendar != "" {
			p.addWindow(v.silence, span{period.from, v.until})
		}
	}
	return p, err
}

// removal is when a check ended with its node or monitor. It is not known if both still
// exist, or if one was gone before the journal that was read.
func (p *past) removal(nodes *node.Index, node futago.FacilityID, monitor string) (at int64, known bool) {
	if len(p.paces[monitor]) == 0 {
		return 0, false
	}
	at = p.paces[monitor][0].until
	if _, exists := nodes.Node(node); !exists {
		at = min(at, p.removed[node])
	}
	return at, at != 0 && at != math.MaxInt64
}

func (p *past) addWindow(s *alert.Silence, existed span) {
	limit := existed.within(p.period)
	limit.from = max(limit.from, s.From.UnixMilli())
	if !s.Until.IsZero() {
		limit.to = min(limit.to, s.Until.UnixMilli())
	}
	if limit.from >= limit.to {
		return
	}
	w := window{silence: s}
	if s.Calendar == "" {
		w.times = spans{limit}
	} else if c := p.calendars[s.Calendar]; c != nil {
		for from, to := range c.Open(time.UnixMilli(limit.from), time.UnixMilli(limit.to)) {
			w.times = w.times.add(Period{from, to}.span())
		}
	}
	if len(s.On) == 0 {
		p.windows[futago.ScopeAll] = append(p.windows[futago.ScopeAll], w)
	}
	for _, id := range s.On {
		p.windows[id] = append(p.windows[id], w)
	}
}

func (p *past) maintenance(nodes *node.Index, node futago.FacilityID, monitor string) spans {
	if len(p.windows) == 0 {
		return nil
	}
	var all []spans
	places := slices.Concat([]futago.FacilityID{node, futago.ScopeAll}, nodes.ScopesOf(node))
	monitorNode := p.monitorNode(nodes, monitor)
	if monitorNode != "" {
		places = slices.Concat(places, []futago.FacilityID{monitorNode}, nodes.ScopesOf(monitorNode))
	}
	for _, place := range places {
		for _, w := range p.windows[place] {
			if w.silence.CoversTarget(nodes, node, monitorNode, monitor) {
				all = append(all, w.times)
			}
		}
	}
	return union(all...)
}

// monitorNode returns the node of a scrape whose results belong to the nodes of its listed targets, or else "".
func (p *past) monitorNode(nodes *node.Index, monitor string) futago.FacilityID {
	_, isNode := nodes.Node(p.listing[monitor])
	if !isNode {
		return ""
	}
	return p.listing[monitor]
}

func (p *past) readSchedules() {
	ofCalendar := map[string]spans{}
	for i := range p.monitors {
		m := &p.monitors[i]
		p.confirm[m.Name] = m.Confirm
		_, known := ofCalendar[m.Calendar]
		if !known && p.calendars[m.Calendar] != nil {
			var open spans
			for from, to := range p.calendars[m.Calendar].Open(time.UnixMilli(p.period.from), time.UnixMilli(p.period.to)) {
				open = open.add(Period{from, to}.span())
			}
			ofCalendar[m.Calendar] = spans{p.period}.without(open)
		}
		p.closed[m.Name] = ofCalendar[m.Calendar]
	}
}
