package checks

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/compiled"
)

// Values of ifOperStatus and ifAdminStatus.
const (
	statusUp      = "1"
	statusDown    = "2"
	statusUnknown = "4"
	statusDormant = "5"
)

const (
	// Traffic above implausible times the speed gives no usage. Devices update their counters only
	// every few seconds, so a full link can read a little high.
	implausible = 1.1
	// Traffic above impossible times the speed disproves it, if that happens in disproofs samples within
	// doubtTime. One such sample may be a bad reading, or span a change of the speed.
	impossible = 1.5
	disproofs  = 3
	doubtTime  = 24 * time.Hour
)

// speedDoubt counts the impossible samples at one speed.
type speedDoubt struct {
	speed   float64
	samples int
	since   time.Time
}

func portName(row snmpRow) string { return cmp.Or(row.text(ifName), row.text(ifDescr), row.index) }

// portDescription returns ifDescr, unless that is the port's name.
func portDescription(row snmpRow) string {
	if description := row.text(ifDescr); description != portName(row) {
		return description
	}
	return ""
}

func isUp(row snmpRow) bool {
	return slices.Contains([]string{statusUp, statusUnknown, statusDormant}, row.text(ifOperStatus))
}

// port returns the item of an interface that is not shut down.
func (s *snmpCheck) port(search *compiled.Search, now time.Time, row snmpRow) monitoring.Item {
	item, alias := monitoring.Item{Key: portName(row), Index: row.index, Port: s.survey.factsOf(row)}, ""
	if text := row.text(ifAlias); text != "" {
		alias, item.Message = ": "+text, "the link is up: "+text
	}
	if s.pattern != nil {
		matches := func(text string) bool { return text != "" && search.Match(s.pattern, text) }
		item.Port.Chosen = slices.ContainsFunc([]string{item.Key, item.Port.Description, row.text(ifAlias)}, matches)
	}
	in, out := 8*s.rate(row, item.Key, ifHCInOctets, ifInOctets), 8*s.rate(row, item.Key, ifHCOutOctets, ifOutOctets)
	errs := s.errorRate(row, item.Key, ifInErrors) + s.errorRate(row, item.Key, ifOutErrors)
	if !isUp(row) {
		item.Outcome, item.Message = monitoring.Down, "the link is down"+alias
		return item.With("up", 0)
	}
	item = item.With("up", 1).WithRate("in_bps", in).WithRate("out_bps", out).WithRate("errors_per_second", errs)
	item = s.withUsage(item, now, linkSpeed(row), max(in, out))
	if item.Outcome == monitoring.Pending {
		item.Message, item.Fact = "", nil
	}
	return item
}

// errorRate is rate for a counter that is far more often cleared than it wraps.
func (s *snmpCheck) errorRate(row snmpRow, key, column string) float64 {
	n, err := strconv.ParseUint(row.text(column), 10, 64)
	if err != nil {
		return math.Inf(1)
	}
	return s.rates.Rate(column+"."+row.index+" "+key, n, 64)
}

// withUsage adds the share of its speed that a port uses, unless the speed is unknown or wrong.
func (s *snmpCheck) withUsage(item monitoring.Item, now time.Time, speed, traffic float64) monitoring.Item {
	isImpossible := traffic > impossible*speed && !math.IsInf(traffic, 0)
	if isImpossible {
		s.doubt(item.Index, now, speed)
	}
	switch d := s.doubts[item.Index]; {
	case d.speed == speed && d.samples >= disproofs:
		said := alertfact.SpeedDisproved.New(monitoring.WithUnit("speed_bps", speed))
		item.Message, item.Fact = fact.Text(said), said
	case isImpossible:
		item.Outcome = monitoring.Pending // the odd sample must not end an alert
	case traffic <= implausible*speed:
		item = item.With("used_percent", 100*traffic/speed)
	}
	return item
}

func (s *snmpCheck) doubt(index string, now time.Time, speed float64) {
	if s.doubts == nil || len(s.doubts) > monitoring.MaxItems {
		s.doubts = map[string]speedDoubt{}
	}
	d := s.doubts[index]
	if d.speed != speed || d.samples < disproofs && now.Sub(d.since) > doubtTime {
		d = speedDoubt{speed: speed, since: now}
	}
	d.samples++
	s.doubts[index] = d
}

// linkSpeed returns bits per second, or NaN.
func linkSpeed(row snmpRow) float64 {
	const ethernet, loopback = "6", "24"
	speed, high := row.number(ifSpeed), row.number(ifHighSpeed) // high is in Mbit/s, so too coarse for slow links
	switch {
	case row.text(ifType) == loopback:
		return math.NaN()
	case high > 100, high > 0 && (math.IsNaN(speed) || speed < high*1e6/2 || speed == math.MaxUint32):
		return high * 1e6
	case speed == math.MaxUint32, speed <= 0:
		return math.NaN()
	case row.text(ifType) == ethernet && slices.Contains([]float64{10, 100, 1000, 2500, 5000, 10_000, 25_000, 40_000, 100_000}, speed):
		return speed * 1e6 // some switches give Mbit/s
	}
	return speed
}
