package checks

import (
	"cmp"
	"context"
	"maps"
	"math"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/charset"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/probes/snmp"
)

// Objects of SNMPv2-MIB, IF-MIB, HOST-RESOURCES-MIB and UCD-SNMP-MIB.
const (
	sysUpTime = "1.3.6.1.2.1.1.3.0"

	ifDescr       = "1.3.6.1.2.1.2.2.1.2"
	ifType        = "1.3.6.1.2.1.2.2.1.3"
	ifSpeed       = "1.3.6.1.2.1.2.2.1.5"
	ifAdminStatus = "1.3.6.1.2.1.2.2.1.7"
	ifOperStatus  = "1.3.6.1.2.1.2.2.1.8"
	ifInOctets    = "1.3.6.1.2.1.2.2.1.10"
	ifInErrors    = "1.3.6.1.2.1.2.2.1.14"
	ifOutOctets   = "1.3.6.1.2.1.2.2.1.16"
	ifOutErrors   = "1.3.6.1.2.1.2.2.1.20"
	ifName        = "1.3.6.1.2.1.31.1.1.1.1"
	ifHCInOctets  = "1.3.6.1.2.1.31.1.1.1.6"
	ifHCOutOctets = "1.3.6.1.2.1.31.1.1.1.10"
	ifHighSpeed   = "1.3.6.1.2.1.31.1.1.1.15"
	ifAlias       = "1.3.6.1.2.1.31.1.1.1.18"

	hrStorageType     = "1.3.6.1.2.1.25.2.3.1.2"
	hrStorageDescr    = "1.3.6.1.2.1.25.2.3.1.3"
	hrStorageUnits    = "1.3.6.1.2.1.25.2.3.1.4"
	hrStorageSize     = "1.3.6.1.2.1.25.2.3.1.5"
	hrStorageUsed     = "1.3.6.1.2.1.25.2.3.1.6"
	hrSWRunName       = "1.3.6.1.2.1.25.4.2.1.2"
	hrSWRunParameters = "1.3.6.1.2.1.25.4.2.1.5"

	dskPath      = "1.3.6.1.4.1.2021.9.1.2"
	dskAvail     = "1.3.6.1.4.1.2021.9.1.7"
	dskAvailLow  = "1.3.6.1.4.1.2021.9.1.13"
	dskAvailHigh = "1.3.6.1.4.1.2021.9.1.14"
	dskUsedLow   = "1.3.6.1.4.1.2021.9.1.15"
	dskUsedHigh  = "1.3.6.1.4.1.2021.9.1.16"
)

// snmpTables lists the columns to walk. The first one defines the rows.
var snmpTables = map[string][]string{
	"storage":   {hrStorageDescr, hrStorageType, hrStorageUnits, hrStorageSize, hrStorageUsed, dskPath, dskAvail, dskAvailLow, dskAvailHigh, dskUsedLow, dskUsedHigh},
	"processes": {hrSWRunName, hrSWRunParameters},
	"interfaces": {
		ifOperStatus, ifAdminStatus, ifDescr, ifName, ifAlias, ifType, ifSpeed, ifHighSpeed, ifInErrors, ifOutErrors, ifInOctets, ifOutOctets, ifHCInOctets, ifHCOutOctets,
	},
}

type snmpCheck struct {
	*monitoring.SNMP
	pattern *compiled.Pattern
	rates   monitoring.Rates[uint64]
	uptime  float64 // seconds, or NaN
	// doubts are about the speeds that traffic has far exceeded, by interface.
	doubts map[string]speedDoubt
	survey portSurvey
}

func newSNMP(c *monitoring.SNMP, n *futago.Node, keys resource.Keys) monitoring.Checker {
	access, err := snmpAccess(n, keys)
	if err != nil {
		return monitoring.Constant(err)
	}
	p := snmp.Probe{Access: access, Get: strings.Fields(sysUpTime + " " + c.Get), Walk: append(strings.Fields(c.Walk+" "+c.Labels), snmpTables[c.Table]...)}
	if c.Table == "interfaces" && c.Labels == "" {
		p.Table = &snmp.Table{Columns: len(p.Walk)}
	}
	s := &snmpCheck{SNMP: c, pattern: cmp.Or(c.Expect, c.Process, c.Important).Regexp()}
	decode := snmpText(c.Labels, charset.OfNode(n.Variables))
	return at(monitoring.Endpoint{}, n, 0, func(ctx context.Context, to netip.AddrPort) (monitoring.Result, error) {
		probe := p
		probe.Address = to.Addr()
		if c.Table == "interfaces" && s.survey.isDue(time.Now()) {
			get, walk := surveyed(c.ChoosesLinks())
			probe.Get, probe.Walk = slices.Concat(p.Get, get), slices.Concat(p.Walk, walk)
		}
		reading, err := probe.Read(ctx, decode)
		if err != nil {
			return snmpFailure(&access, err), nil
		}
		search := compiled.NewSearch(ctx)
		return s.evaluate(search, time.Now(), reading).Searched(search), nil
	})
}

// snmpText returns the decoder of octet strings. SNMP does not say which of them are text, so
// outside the known objects, only those count that do not look like an address or a date.
func snmpText(labels, setting string) func(oid string, b []byte) (string, bool) {
	const system = "1.3.6.1.2.1.1"
	known := []string{system, ifDescr, ifName, ifAlias, hrStorageDescr, dskPath, hrSWRunName, hrSWRunParameters}
	return func(oid string, b []byte) (string, bool) {
		below := func(column string) bool { return strings.HasPrefix(oid, "."+strings.TrimPrefix(column, ".")+".") }
		if strings.HasPrefix(oid, "."+lldpRemSysCapEnabled+".") { // a set of bits
			return "", false
		}
		text, _ := charset.Decode(b, setting)
		if utf8.Valid(b) || slices.ContainsFunc(known, below) {
			return text, true
		}
		garbled := strings.ContainsFunc(strings.TrimRight(text, "\x00"), func(r rune) bool { return r == utf8.RuneError || !unicode.IsGraphic(r) && !unicode.IsSpace(r) })
		address := slices.Contains([]int{4, 6, 8, 16}, len(b)) && (setting == "" && !below(labels) || len(b) == 6 && !japanese(text))
		return text, !garbled && !address && (len(b) > 3 || setting != "")
	}
}

// japanese reports whether a text has only full-width Japanese characters, which random bytes rarely give.
func japanese(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r < 0x3000 || r > 0x9fff })
}

type snmpRow struct {
	snmp.Reading
	index string
}

func (r snmpRow) text(column string) string { return r.Reading[column][r.index].Text }

// number returns NaN if there is none.
func (r snmpRow) number(column string) float64 {
	if v, ok := monitoring.ParseNumber(r.text(column)); ok {
		return v
	}
	return math.NaN()
}

func (s *snmpCheck) evaluate(search *compiled.Search, now time.Time, reading snmp.Reading) (r monitoring.Result) {
	if s.Table == "interfaces" {
		s.rates.Extend(now, alert.CacheTime) // an event has the ports polled out of turn
		s.survey.update(now, reading, s.ChoosesLinks())
	} else {
		s.rates.Sample(now)
	}
	uptime := snmpRow{Reading: reading}.number(sysUpTime) / 100
	if uptime < s.uptime || uptime < s.rates.Elapsed.Seconds() {
		s.rates.Restarted()
	}
	s.uptime = uptime
	column := cmp.Or(s.Get, s.Walk)
	if s.Table != "" {
		column = snmpTables[s.Table][0]
	}
	indexes, processes := slices.Sorted(maps.Keys(reading[column])), 0
	available := diskSpaces(reading)
	var shut []monitoring.ShutPort
	for _, index := range indexes {
		switch row := (snmpRow{reading, index}); s.Table {
		case "processes":
			if s.pattern == nil || search.Match(s.pattern, strings.TrimSpace(row.text(column)+" "+row.text(hrSWRunParameters))) {
				processes++
			}
		case "storage":
			r = s.appendStorage(r, row, available)
		case "interfaces":
			if row.text(ifAdminStatus) == statusDown {
				shut = append(shut, monitoring.ShutPort{Name: portName(row), Index: index, Description: portDescription(row)})
			} else {
				r = append(r, s.port(search, now, row))
			}
		default:
			r = append(r, s.variable(search, row, column))
		}
	}
	switch {
	case len(indexes) == 0 && s.Walk != "":
		return r.OrUnknown("the SNMP agent has no value for " + column)
	case len(indexes) == 0:
		return monitoring.Unknown("the SNMP agent has no value for " + column)
	case s.Table == "processes":
		return monitoring.ProcessCount(processes)
	case len(r) > 0:
		r[0].Shut = shut
	}
	return r
}

// rate uses the first of the columns that the agent has, and is infinite if it has none.
// The key is part of a counter's name because devices reuse indexes.
func (s *snmpCheck) rate(row snmpRow, key string, columns ...string) float64 {
	for _, column := range columns {
		v := row.Reading[column][row.index]
		if n, err := strconv.ParseUint(v.Text, 10, 64); err == nil {
			return s.rates.Rate(column+"."+row.index+" "+key, n, v.CounterBits)
		}
	}
	return math.Inf(1)
}

func (s *snmpCheck) variable(search *compiled.Search, row snmpRow, column string) monitoring.Item {
	item := textItem(search, row.text(column), s.pattern)
	item.Key = cmp.Or(row.text(s.Labels), row.index)
	if row.Reading[column][row.index].CounterBits > 0 {
		return item.WithRate("value", s.rate(row, item.Key, column))
	}
	return item.With("value", row.number(column))
}
