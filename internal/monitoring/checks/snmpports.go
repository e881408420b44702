package checks

import (
	"cmp"
	"math"
	"slices"

	"github.com/futago/futago/internal/monitoring"
)

// Traffic above these multiples of the speed disproves it, for one sample or for good. Devices
// update their counters only every few seconds, so a full link can read a little high.
const (
	implausible = 1.1
	impossible  = 1.5
)

func (s *snmpCheck) appendInterface(r monitoring.Result, row snmpRow) monitoring.Result {
	const up, down, unknown, dormant = "1", "2", "4", "5"
	item, alias := monitoring.Item{Key: cmp.Or(row.text(ifName), row.text(ifDescr), row.index), Index: row.index}, ""
	if row.text(ifAdminStatus) == down {
		return r
	}
	if text := row.text(ifAlias); text != "" {
		alias, item.Message = ": "+text, "the link is up: "+text
	}
	in, out := 8*s.rate(row, item.Key, ifHCInOctets, ifInOctets), 8*s.rate(row, item.Key, ifHCOutOctets, ifOutOctets)
	errs := s.rate(row, item.Key, ifInErrors) + s.rate(row, item.Key, ifOutErrors)
	if !slices.Contains([]string{up, unknown, dormant}, row.text(ifOperStatus)) {
		item.Outcome, item.Message = monitoring.Down, "the link is down"+alias
		return append(r, item.With("up", 0))
	}
	item = item.With("up", 1).WithRate("in_bps", in).WithRate("out_bps", out).WithRate("errors_per_second", errs)
	if item.Outcome == monitoring.Pending {
		item.Message = ""
	}
	return append(r, item.With("used_percent", 100*s.utilisation(row, max(in, out))))
}

// utilisation is not finite if the speed is unknown or wrong.
func (s *snmpCheck) utilisation(row snmpRow, traffic float64) float64 {
	speed := linkSpeed(row)
	if traffic > impossible*speed && !math.IsInf(traffic, 0) {
		if s.disproved == nil || len(s.disproved) > monitoring.MaxItems {
			s.disproved = map[string]float64{}
		}
		s.disproved[row.index] = speed
	}
	if traffic > implausible*speed || s.disproved[row.index] == speed {
		return math.NaN()
	}
	return traffic / speed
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
