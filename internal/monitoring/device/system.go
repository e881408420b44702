package device

import (
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device/snmpagent"
)

// Inventory identifies a device. A field is empty if no profile finds it.
type Inventory futago.Inventory

func (i Inventory) complete() bool { return i.Model != "" && i.Serial != "" && i.Firmware != "" }

func (i *Inventory) fill(s *source, r row) {
	fields := map[string]*string{"model": &i.Model, "serial": &i.Serial, "firmware": &i.Firmware}
	for _, v := range s.values {
		if field := fields[v.metric]; *field == "" {
			*field = monitoring.Clip(strings.Join(strings.Fields(v.expression(r).text), " "), 100)
		}
	}
}

// SNMPEngineID is binary, so an agent must return it in hexadecimal.
const SNMPEngineID = "1.3.6.1.6.3.10.2.1.1.0"

const sysName = "1.3.6.1.2.1.1.5.0"

func (i *Inventory) identify(agent snmpagent.Agent) (err error) {
	if i.SystemName, err = agent.Get(sysName); err == nil {
		i.Engine, err = agent.Get(SNMPEngineID)
	}
	return err
}

// system returns the only item of that table. The members of a stack are listed again with each search.
func (r *Reader) system(v *visit, now time.Time, isSearch bool) (_ monitoring.Result, err error) {
	if isSearch {
		if r.chassis, err = v.chassis(); err != nil {
			return nil, err
		}
	}
	result, err := r.uptime.read(v.Agent, now, v.inventory)
	if err == nil && len(r.chassis) > 1 {
		result[0].Chassis = slices.Clone(r.chassis)
	}
	return result, err
}

// chassis returns the serial number of each chassis in the ENTITY-MIB.
func (v *visit) chassis() (serials []string, err error) {
	const entPhysicalClass, entPhysicalSerialNum, chassis = "1.3.6.1.2.1.47.1.1.1.1.5", "1.3.6.1.2.1.47.1.1.1.1.11.", "3"
	classes, isRead := v.read[entPhysicalClass]
	if !isRead {
		classes, err = v.Walk(entPhysicalClass)
	}
	for _, index := range slices.SortedFunc(maps.Keys(classes), CompareOIDs) {
		if err != nil || classes[index] != chassis || len(serials) == monitoring.MaxChassis {
			continue
		}
		var serial string
		serial, err = v.Get(entPhysicalSerialNum + index)
		serials = append(serials, serial)
	}
	return serials, err
}

// String lists the fields that are known.
func (i Inventory) String() string {
	var parts []string
	for _, field := range [][2]string{{"model", i.Model}, {"serial", i.Serial}, {"firmware", i.Firmware}} {
		if field[1] != "" {
			parts = append(parts, field[0]+" "+field[1])
		}
	}
	return strings.Join(parts, ", ")
}

const (
	// rebootWarning is how long a reboot stays a warning, so that `confirm` and routes can see it.
	rebootWarning = monitoring.RestartTime
	// ticksWrap is when a count of hundredths of a second starts again: after 497 days.
	ticksWrap = (1 << 32) * 10 * time.Millisecond
)

// uptimes are sysUpTime, hrSystemUptime and snmpEngineTime with their units. The longest counts:
// the first and last begin again when only the agent restarts, and the first two wrap.
var uptimes = []struct {
	oid  string
	unit time.Duration
}{{sysUpTime, 10 * time.Millisecond}, {"1.3.6.1.2.1.25.1.1.0", 10 * time.Millisecond}, {"1.3.6.1.6.3.10.2.1.3.0", time.Second}}

// uptime notices reboots.
type uptime struct {
	last    time.Duration
	at      time.Time // of the last reading
	noticed time.Time // of the last reboot
}

func (u *uptime) read(agent snmpagent.Agent, now time.Time, inventory Inventory) (monitoring.Result, error) {
	up, agentUp := time.Duration(-1), time.Duration(math.MaxInt64)
	for _, source := range uptimes {
		text, err := agent.Get(source.oid)
		if err != nil {
			return nil, err
		}
		if v := textValue(text); v.numeric && v.number < 1<<32 {
			age := time.Duration(v.number) * source.unit
			up, agentUp = max(up, age), min(agentUp, age)
		}
	}
	if up < 0 {
		return monitoring.Unknown("the SNMP agent has no value for sysUpTime"), nil
	}
	if err := inventory.identify(agent); err != nil {
		return nil, err
	}
	if !u.at.IsZero() {
		expected := u.last + now.Sub(u.at)
		if unwrapped := up + (expected - up).Round(ticksWrap); (unwrapped - expected).Abs() < rebootWarning {
			up = max(up, unwrapped)
		}
		if up < u.last-time.Minute || up < now.Sub(u.at)/2 {
			u.noticed = now
		} else if up > expected+rebootWarning { // the short uptime was a wrong reading
			u.noticed = time.Time{}
		}
	}
	u.last, u.at = up, now
	item := monitoring.Item{Message: inventory.String(), Inventory: (*futago.Inventory)(&inventory), AgentUptime: new(futago.Duration(agentUp))}.With("uptime_seconds", up.Truncate(time.Second).Seconds())
	item.Condition = alert.Restart
	if up < rebootWarning || now.Sub(u.noticed) < rebootWarning {
		item.Outcome = monitoring.Degraded
		item = item.Saying(alertfact.DeviceRestarted.New(up.Truncate(time.Second).String(), item.Message))
	}
	return monitoring.Result{item}, nil
}
