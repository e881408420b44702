package placement

import (
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// runFor continues until a violation, or for about as long as d.
func (m *unattended) runFor(d time.Duration) {
	for end := m.now.After(d); m.now < end && m.violation == ""; {
		m.step()
		if m.twice() {
			m.violation = onTwoHosts
		}
	}
}

func (m *unattended) require(holds bool, violation string) {
	if !holds && m.violation == "" {
		m.violation = violation
	}
}

// lastHost loses one host, and restarts the manager of the other. Then the lost host is readmitted,
// or it returns with its old log and takes over by force while the other may still run the group.
func lastHost(seed uint64, without string) (*pairSim, string) {
	m := &unattended{pairSim: newPairSim(seed, without)}
	m.quiet = true
	m.runFor(time.Duration(m.rnd.IntN(30)) * time.Second)
	if m.rnd.IntN(4) == 0 {
		m.operate(futago.GroupVerbStop)
		m.runFor(5 * time.Second)
	}
	i := m.rnd.IntN(2)
	last, lost := m.pair[i], m.pair[1-i]
	oldLog := slices.Clone(m.log.States)
	m.powerOff(lost, 0)
	lost.off, m.alone = grant.Never, last.id
	m.elect(i)
	m.operate(futago.GroupVerbStart)
	m.runFor(runsWithin)
	m.require(m.serves(), staysDown)

	m.stopsHealthy = func() { m.require(false, stopsWithManager) }
	m.outage = m.upTo(200)
	m.runFor(m.outage.Sub(m.now))
	m.elect(i)
	m.runFor(10 * time.Second)
	m.stopsHealthy = func() {}

	m.powerOff(lost, 50)
	if m.rnd.IntN(3) == 0 {
		m.readmit(last)
	} else {
		m.seize(1-i, oldLog)
	}
	m.runFor(runsWithin)
	m.require(m.serves(), staysDown)
	return m.pairSim, m.violation
}

// readmit lets the other manager lead at any moment of the exemption's end, also without the last host.
func (m *unattended) readmit(last *pairHost) {
	m.alone = ""
	m.runFor(time.Duration(m.rnd.IntN(60)) * 100 * time.Millisecond)
	last.cut = m.upTo(400)
	m.elect(m.rnd.IntN(2))
	m.runFor(runsWithin)
	m.require(!mayBeExempt(&m.log.States[0]), staysDown)
}

// seize makes a manager with an old log the leader. The other host is confirmed off, or reports later.
func (m *unattended) seize(i int, oldLog []futago.GroupState) {
	other := m.pair[1-i]
	off := m.rnd.IntN(3) == 0
	other.cut = m.upTo(600)
	if off {
		m.powerOff(other, 0)
		other.off = grant.Never
	}
	m.log.States, m.alone = oldLog, m.pair[i].id
	*m.managers[1-i] = deputy{} // no request is decided from the lost log any more
	m.applied++
	if m.without != "wait after a takeover" {
		m.takeover = groupdef.Takeover{ID: "1", Off: off}
	}
	m.elect(i)
	m.operate(futago.GroupVerbStart)
	// Messages are lost and late, and either manager leads once the log has the takeover.
	for end := m.now.After(runsWithin); m.now < end && m.violation == ""; {
		logged := len(m.log.Hosts) > 0
		if logged {
			m.takeover = groupdef.Takeover{}
		}
		m.quiet = !logged
		m.runFor(time.Second)
	}
	m.quiet = true
	m.runFor(10 * time.Second)
	m.operate(futago.GroupVerbStart)
}

func TestPair_LastHostAndTakeover(t *testing.T) {
	for seed := range *pairSeeds {
		m, violation := lastHost(seed, "")
		if violation != "" {
			t.Fatalf("seed %d at %s: %s\n%+v\n%+v", seed, at(m.now), violation, m.log.States[0], m.log.Hosts)
		}
	}
}
