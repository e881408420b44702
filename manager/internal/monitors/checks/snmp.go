package checks

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/probes/snmp"
)

// Objects of SNMPv2-MIB, IF-MIB and HOST-RESOURCES-MIB.
const (
	sysUpTime = "1.3.6.1.2.1.1.3.0"

	ifDescr       = "1.3.6.1.2.1.2.2.1.2"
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

	hrStorageFixedDisk = ".1.3.6.1.2.1.25.2.1.4"
	hrStorageRAM       = ".1.3.6.1.2.1.25.2.1.2"
	hrStorageFlash     = ".1.3.6.1.2.1.25.2.1.9"
	hrStorageType      = "1.3.6.1.2.1.25.2.3.1.2"
	hrStorageDescr     = "1.3.6.1.2.1.25.2.3.1.3"
	hrStorageUnits     = "1.3.6.1.2.1.25.2.3.1.4"
	hrStorageSize      = "1.3.6.1.2.1.25.2.3.1.5"
	hrStorageUsed      = "1.3.6.1.2.1.25.2.3.1.6"
	hrProcessorLoad    = "1.3.6.1.2.1.25.3.3.1.2"
	hrSWRunName        = "1.3.6.1.2.1.25.4.2.1.2"
	hrSWRunParameters  = "1.3.6.1.2.1.25.4.2.1.5"
)

// snmpTables lists the columns to walk. The first one defines the rows.
var snmpTables = map[string][]string{
	"cpu":       {hrProcessorLoad},
	"storage":   {hrStorageDescr, hrStorageType, hrStorageUnits, hrStorageSize, hrStorageUsed},
	"processes": {hrSWRunName, hrSWRunParameters},
	"interfaces": {
		ifOperStatus, ifAdminStatus, ifDescr, ifName, ifSpeed, ifHighSpeed, ifInErrors, ifOutErrors, ifInOctets, ifOutOctets, ifHCInOctets, ifHCOutOctets,
	},
}

type snmpCheck struct {
	*monitoring.SNMP
	pattern *regexp.Regexp
	rates   monitoring.Rates[uint64]
	uptime  float64 // seconds, or NaN
}

func newSNMP(c *monitoring.SNMP, n *futago.Node, keys resource.Keys) monitoring.Checker {
	opened, err := futago.Node{SNMP: cmp.Or(n.SNMP, &futago.SNMPAccess{})}.WithSecrets(func(_ string, s futago.Secret) (futago.Secret, error) {
		plain, err := keys.Open(s)
		return futago.Secret(plain), err
	})
	if err != nil {
		return monitoring.Constant(fmt.Errorf("the node's SNMP secrets cannot be opened: %w", err))
	}
	p := snmp.Probe{Access: *opened.SNMP, Get: strings.Fields(sysUpTime + " " + c.Get), Walk: append(strings.Fields(c.Walk+" "+c.Labels), snmpTables[c.Table]...)}
	s := &snmpCheck{SNMP: c, pattern: cmp.Or(c.Expect, c.Process).Regexp()}
	return at(monitoring.Endpoint{}, n, 0, func(ctx context.Context, to netip.AddrPort) (monitoring.Result, error) {
		p.Address = to.Addr()
		reading, err := p.Read(ctx)
		if err != nil {
			return nil, err
		}
		return s.evaluate(time.Now(), reading), nil
	})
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

func (s *snmpCheck) evaluate(now time.Time, reading snmp.Reading) (r monitoring.Result) {
	s.rates.Sample(now)
	uptime := snmpRow{Reading: reading}.number(sysUpTime) / 100
	if uptime < s.uptime || uptime < s.rates.Elapsed.Seconds() {
		s.rates.Restarted()
	}
	s.uptime = uptime
	column := cmp.Or(s.Get, s.Walk)
	if s.Table != "" {
		column = snmpTables[s.Table][0]
	}
	indexes, sum := slices.Sorted(maps.Keys(reading[column])), 0.0
	for _, index := range indexes {
		switch row := (snmpRow{reading, index}); s.Table {
		case "cpu":
			sum += row.number(column)
		case "processes":
			if s.pattern == nil || s.pattern.MatchString(strings.TrimSpace(row.text(column)+" "+row.text(hrSWRunParameters))) {
				sum++
			}
		case "storage":
			r = appendStorage(r, row)
		case "interfaces":
			r = s.appendInterface(r, row)
		default:
			r = append(r, s.variable(row, column))
		}
	}
	switch {
	case len(indexes) == 0:
		return monitoring.Unknown("the SNMP agent has no value for " + column)
	case s.Table == "cpu":
		return monitoring.Result{monitoring.Item{}.With("used_percent", sum/float64(len(indexes)))}
	case s.Table == "processes":
		return monitoring.ProcessCount(int(sum))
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

func (s *snmpCheck) variable(row snmpRow, column string) monitoring.Item {
	item := textItem(row.text(column), s.pattern)
	if item.Key = cmp.Or(row.text(s.Labels), row.index); row.Reading[column][row.index].CounterBits > 0 {
		return item.WithRate("value", s.rate(row, item.Key, column))
	}
	return item.With("value", row.number(column))
}

func appendStorage(r monitoring.Result, row snmpRow) monitoring.Result {
	unsigned := func(column string) float64 { return math.Mod(row.number(column)+1<<32, 1<<32) } // large disks overflow Integer32
	size, used := unsigned(hrStorageSize), unsigned(hrStorageUsed)
	if size == 0 || !slices.Contains([]string{hrStorageFixedDisk, hrStorageRAM, hrStorageFlash}, row.text(hrStorageType)) {
		return r
	}
	item := monitoring.Item{Key: cmp.Or(row.text(hrStorageDescr), row.index)}
	return append(r, item.With("used_percent", 100*used/size).With("free_bytes", (size-used)*row.number(hrStorageUnits)))
}

func (s *snmpCheck) appendInterface(r monitoring.Result, row snmpRow) monitoring.Result {
	const up, down, unknown, dormant = "1", "2", "4", "5"
	item := monitoring.Item{Key: cmp.Or(row.text(ifName), row.text(ifDescr), row.index)}
	if row.text(ifAdminStatus) == down {
		return r
	}
	in, out := 8*s.rate(row, item.Key, ifHCInOctets, ifInOctets), 8*s.rate(row, item.Key, ifHCOutOctets, ifOutOctets)
	errs, speed := s.rate(row, item.Key, ifInErrors)+s.rate(row, item.Key, ifOutErrors), row.number(ifSpeed)
	if !slices.Contains([]string{up, unknown, dormant}, row.text(ifOperStatus)) {
		item.Outcome, item.Message = monitoring.Down, "the link is down"
		return append(r, item.With("up", 0))
	}
	if high := row.number(ifHighSpeed); high > 100 { // in Mbit/s, so too coarse for slow links
		speed = high * 1e6
	}
	return append(r, item.With("up", 1).WithRate("in_bps", in).WithRate("out_bps", out).WithRate("errors_per_second", errs).With("used_percent", 100*max(in, out)/speed))
}
