package monitoring

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/text/compiled"
)

// maxVanished bounds the vanished sensors or disks of a node, whose keys may never stop changing.
const maxVanished = 200

// HasVanished reports whether a device omits a sensor or memory pool that has not been retired.
func (s *State) HasVanished() bool {
	return slices.ContainsFunc(s.items, func(i itemState) bool {
		return fact.Is(i.last.Fact, alertfact.SensorVanished, alertfact.PoolVanished)
	})
}

// withVanishedParts gives no data to the sensors that a device has reported before and omits
// now, because many omit a part that is dead or pulled. Resolving that alert retires the sensor.
// So it does for a memory pool while another remains. If all pools are new, the source has changed.
func (s *State) withVanishedParts(p *Policy, r Result) Result {
	empty := len(r) == 1 && r[0].Empty
	if p.SNMP == nil || p.SNMP.Table != "sensors" && p.SNMP.Table != "memory" || !empty && !r.complete() {
		return r
	}
	var all Result
	if !empty {
		all = slices.Clone(r)
	}
	at, brief := positions(all), compiled.Brief()
	part, room := alertfact.SensorVanished, maxVanished
	if p.SNMP.Table == "memory" {
		part = alertfact.PoolVanished
		if !slices.ContainsFunc(s.items, func(i itemState) bool { _, listed := at[i.last.Key]; return listed }) {
			return r
		}
	}
	for k := range s.items {
		if _, listed := at[s.items[k].last.Key]; !listed && s.items[k].last.NoData {
			room--
		}
	}
	for _, i := range s.items {
		switch n, listed := at[i.last.Key]; {
		case i.last.Key == "" || i.lossAccepted():
		case !listed && i.used && p.keeps(brief, &i):
			if !i.last.NoData {
				room--
				if room < 0 {
					continue
				}
			}
			all = append(all, Item{Key: i.last.Key, Outcome: NoData, Message: fact.Text(part.New()), Fact: part.New()})
		case listed && i.alerts() && all[n].Outcome == "" && len(all[n].Values) == 0 && (all[n].Unread || len(i.thresholdProblem().exceeded) > 0):
			all[n].Outcome, all[n].Message = NoData, "the sensor has no reading"
		}
	}
	if len(all) == 0 {
		return r
	}
	return all
}

// withVanishedUsage keeps allow_empty from hiding that a device has stopped reporting its CPU or
// memory usage. Resolving that alert retires the values.
func (s *State) withVanishedUsage(p *Policy, r Result) Result {
	switch {
	case p.SNMP == nil || p.SNMP.Table != "cpu" && p.SNMP.Table != "memory":
		s.hadUsage = false
	case r.complete():
		s.hadUsage = len(r) > 0
	case r[0].Empty && s.hadUsage:
		if i := s.item(""); !i.lossAccepted() {
			return Unknown("the device no longer reports usable " + p.SNMP.Table + " values; resolve the alert if that is intended")
		}
		s.hadUsage = false
	}
	return r
}

func positions(r Result) map[string]int {
	at := make(map[string]int, len(r))
	for n := range r {
		at[r[n].Key] = n
	}
	return at
}

// renumbered returns the names of which a result has fewer items than before. Those are
// numbered by position, so a key may now stand for another item.
func (s *State) renumbered(r Result) (names []string) {
	var at map[string]int
	for k := range s.items {
		i := &s.items[k]
		if name := unnumbered(i.last.Key); name != i.last.Key && !i.last.NoData {
			if at == nil {
				at = positions(r)
			}
			if _, listed := at[i.last.Key]; !listed {
				names = append(names, name)
			}
		}
	}
	return names
}

// unnumbered removes the number that [Result.Bounded] adds to a repeated key.
func unnumbered(key string) string {
	if name, numbered := strings.CutSuffix(strings.TrimRight(key, "0123456789"), " #"); numbered {
		return name
	}
	return key
}
