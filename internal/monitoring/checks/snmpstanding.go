package checks

import (
	"time"

	"github.com/futago/futago/probes/snmp"
)

const (
	// lastingTime is how long a port must have been up to be important.
	lastingTime = 7 * 24 * time.Hour
	// lastingSinceStart replaces it for a port that has been up since its device started, and so perhaps for much
	// longer. It exceeds a weekend, because every computer that is on during a reboot has such a port.
	lastingSinceStart = 4 * 24 * time.Hour
	// serverSpeed, in bits per second, shows that such a port is not a desk's, however recent the start.
	serverSpeed = 10e9
	// bootTime is how long after its device's start a port may come up, and still count as up since then.
	bootTime = 10 * time.Minute
	// startTolerance is how far two readings may disagree about the time of one start.
	startTolerance = 2 * time.Minute
	// ticksWrap is when sysUpTime starts again.
	ticksWrap = 1 << 32
	tick      = 10 * time.Millisecond
)

// standings knows for how long each port has been up. A reboot of the device does not interrupt that.
type standings struct {
	started time.Time
	byName  map[string]standing
}

type standing struct {
	// earlier is from before the device's start, and recent from since then.
	earlier, recent time.Duration
}

// isBooting reports whether the device of a row may still be bringing up its ports.
func isBooting(row snmpRow) bool {
	return snmpRow{Reading: row.Reading}.number(sysUpTime) <= float64(bootTime/tick)
}

func isUpSinceStart(row snmpRow) bool {
	return isUp(row) && row.number(ifLastChange) <= float64(bootTime/tick)
}

// stateAge returns for how long a port has had its state, or 0 if the device does not say.
func stateAge(row snmpRow) time.Duration {
	age := snmpRow{Reading: row.Reading}.number(sysUpTime) - row.number(ifLastChange)
	if age < 0 {
		age += ticksWrap
	}
	if age > 0 {
		return time.Duration(age) * tick
	}
	return 0
}

// noteChange is for a port that has lost or gained its link between two surveys.
func (s *standings) noteChange(row snmpRow) {
	if !isBooting(row) {
		delete(s.byName, portName(row))
	}
}

// update takes the reading of a survey.
func (s *standings) update(now time.Time, reading snmp.Reading) {
	uptime := snmpRow{Reading: reading}.number(sysUpTime)
	started := s.started
	if uptime >= 0 {
		started = now.Add(-time.Duration(uptime) * tick)
	}
	hasRestarted := started.Sub(s.started) > startTolerance
	before := s.byName
	s.started, s.byName = started, map[string]standing{}
	for index := range reading[ifOperStatus] {
		row := snmpRow{reading, index}
		var port standing
		if isUp(row) {
			port.recent = stateAge(row)
		}
		if isBooting(row) || isUpSinceStart(row) {
			old := before[portName(row)]
			port.earlier = old.earlier
			if hasRestarted {
				port.earlier += old.recent
			}
		}
		s.byName[portName(row)] = port
	}
}

// hasLasted reports whether a port that is up has been so for long enough to be important.
func (s *standings) hasLasted(row snmpRow) bool {
	port := s.byName[portName(row)]
	if port.earlier+port.recent >= lastingTime {
		return true
	}
	return isUpSinceStart(row) && (port.recent >= lastingSinceStart || linkSpeed(row) >= serverSpeed)
}
