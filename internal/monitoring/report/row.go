package report

import (
	"math"
	"strconv"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Row is the availability of a scope, a node, a monitor, or a monitor on a node. Its five
// times add up to the period. For several nodes they are the mean.
type Row struct {
	Scope      futago.FacilityID `json:"scope,omitempty"`
	Node       futago.FacilityID `json:"node,omitempty"`
	Monitor    string            `json:"monitor,omitempty"`
	Nodes      int               `json:"nodes"`
	Unmeasured int               `json:"unmeasured_nodes" doc:"Those that have no data for the whole period."`

	Available    *float64 `json:"available_percent,omitempty" doc:"Up, of the monitored time without maintenance. Time without data counts against it. Absent if nothing was measured."`
	WhenMeasured *float64 `json:"when_measured_percent,omitempty" doc:"Up, of the time that was up or down. Absent if nothing was measured."`
	Up           float64  `json:"up_seconds"`
	Down         float64  `json:"down_seconds"`
	Maintenance  float64  `json:"maintenance_seconds"`
	NoData       float64  `json:"no_data_seconds"`
	NotMonitored float64  `json:"not_monitored_seconds" doc:"Before the first result, after removal, and outside the monitor's calendar. It does not count."`
	Outages      int      `json:"outages" doc:"The sum over its nodes."`
	Timeline     []string `json:"timeline" enum:"up,dip,down,maintenance,partial,none,absent" doc:"Equal parts of the period. A dip was down for less than 1% of its measured time; partial lacks data for more than 1%; absent was not monitored."`
}

// Decimal formats a figure of a report, or returns "" if there is none.
func Decimal(p *float64) string {
	if p == nil {
		return ""
	}
	return strconv.FormatFloat(*p, 'f', 3, 64)
}

// share rounds down, so that only a period without any failure has 100%.
func share(part, whole int64) *float64 {
	if part == whole {
		return new(100.0)
	}
	return new(min(math.Floor(1e5*float64(part)/float64(whole)), 99_999) / 1e3)
}

// states divide the time in which a check or node was monitored.
type states struct {
	monitored spans
	// These are disjoint. The remaining time has no data.
	up, down, maintenance spans
	// outages include their parts in maintenance, and those without data.
	outages spans
}

// pacedStates are those of a check, with its interval in milliseconds.
type pacedStates struct {
	states
	monitor string
	every   int64
	// active is from its first result to its last, or to the end if the monitor still applies.
	active span
}

// nodeStates combines checks: down comes before up, and up before maintenance. Only the most
// frequent active ones show that the node is up, or a daily check would cover every gap in the others.
func nodeStates(checks []pacedStates) states {
	if len(checks) == 1 {
		return checks[0].states
	}
	var monitored, up, down, maintenance, outages spans
	for _, c := range checks {
		var outpaced spans
		for _, other := range checks {
			if max(other.every, time.Minute.Milliseconds()) < c.every {
				outpaced = append(outpaced, other.active)
			}
		}
		outpaced = union(outpaced)
		up, down, maintenance = append(up, c.up.without(outpaced)...), append(down, c.down...), append(maintenance, c.maintenance.without(outpaced)...)
		monitored, outages = append(monitored, c.monitored...), append(outages, c.outages...)
	}
	up, down = union(up), union(down)
	return states{union(monitored), up.without(down), down, union(maintenance).without(up).without(down), union(outages)}
}

// times are milliseconds.
type times struct{ all, up, down, maintenance int64 }

func (t times) noData() int64 { return t.all - t.up - t.down - t.maintenance }

func (t times) state() string {
	switch {
	case t.all == 0:
		return "absent"
	case t.down > 0 && t.down*100 < t.up+t.down:
		return "dip"
	case t.down > 0:
		return "down"
	case t.maintenance*100 > t.all:
		return "maintenance"
	case t.up == 0:
		return "none"
	case t.noData()*100 > t.all:
		return "partial"
	}
	return "up"
}

// sum adds up the nodes of a row.
type sum struct {
	nodes, unmeasured, outages int
	parts                      []times // the whole period, and then its slices
}

func (s *sum) add(node states, parts []span) {
	if s.parts == nil {
		s.parts = make([]times, len(parts))
	}
	s.nodes, s.outages = s.nodes+1, s.outages+len(node.outages)
	if len(node.up)+len(node.down)+len(node.maintenance) == 0 {
		s.unmeasured++
	}
	for i, part := range parts {
		t, all := s.parts[i], node.monitored.length(part)
		if all == 0 {
			continue
		}
		s.parts[i] = times{t.all + all, t.up + node.up.length(part), t.down + node.down.length(part), t.maintenance + node.maintenance.length(part)}
	}
}

// rowKey has the fields that name a row.
type rowKey struct {
	scope, node futago.FacilityID
	monitor     string
}

func (s *sum) row(key rowKey, period span) Row {
	r := Row{Scope: key.scope, Node: key.node, Monitor: key.monitor, Nodes: s.nodes, Unmeasured: s.unmeasured, Outages: s.outages, Timeline: make([]string, 0, len(s.parts))}
	if s.nodes == 0 {
		return r
	}
	t := s.parts[0]
	mean := func(ms int64) float64 { return math.Round(float64(ms)/float64(s.nodes)) / 1e3 }
	r.Up, r.Down, r.Maintenance, r.NoData = mean(t.up), mean(t.down), mean(t.maintenance), mean(t.noData())
	r.NotMonitored = mean(int64(s.nodes)*(period.to-period.from) - t.all)
	if t.up+t.down > 0 {
		r.Available, r.WhenMeasured = share(t.up, t.all-t.maintenance), share(t.up, t.up+t.down)
	}
	for _, part := range s.parts[1:] {
		r.Timeline = append(r.Timeline, part.state())
	}
	return r
}
