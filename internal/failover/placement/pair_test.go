package placement

import (
	"flag"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/test/tier"
)

var pairSeeds = flag.Uint64("pairseeds", 100, "seeds of each simulation of promises and availability")

// The violations.
const (
	onTwoHosts       = "the group runs on two hosts"
	staysDown        = "a wanted group does not run beside a host that could run it"
	stoppedUnasked   = "a healthy group was stopped while both hosts were healthy and in contact"
	olderGrant       = "the group starts under an older grant than it has run under"
	stopsWithOther   = "the shutdown of one host stops the group on the other"
	stopsWithManager = "the last host stops the group while its manager restarts"
	overstays        = "a host keeps a group that the other host knows it must leave"
)

// The times within which a wanted group runs: in general, and after a host that could not start it.
const (
	runsWithin      = time.Minute
	triesOtherAfter = 5 * time.Minute
)

// chaos loses and delays messages while hosts, leaders and operators act at random.
func chaos(seed uint64, without string) (*pairSim, string) {
	m := newPairSim(seed, without)
	m.pair[1].old = seed%5 == 0
	return m, m.runChaos(func() {})
}

// chaosWithShutdowns adds orderly shutdowns while the third vote is away.
func chaosWithShutdowns(seed uint64, without string) (*pairSim, string) {
	m := newPairSim(seed, without)
	return m, m.runChaos(func() {
		if m.chance(250) {
			m.shutDownWithoutVote(m.pair[m.rnd.IntN(2)], m.upTo(100))
		}
	})
}

func (m *pairSim) shutDownWithoutVote(h *pairHost, voteReturns controllerlink.Instant) {
	m.voteAway = voteReturns
	h.leaving = true
	h.change = max(h.change, m.now)
}

// patchDay reboots one host at a time while the third vote is away.
func patchDay(seed uint64, without string) (*pairSim, string) {
	m := &unattended{pairSim: newPairSim(seed, without)}
	m.quiet = true
	for round := range 3 {
		h := m.pair[m.rnd.IntN(2)]
		other := m.peer(h.id)
		if round > 0 {
			m.shutDownWithoutVote(h, grant.Never)
		}
		for range 500 {
			m.step()
			if m.now < h.off && (!live(other.on) || other.on.Phase == futago.GroupStopping) {
				return m.pairSim, stopsWithOther
			}
		}
		if !m.serves() || mayBeExempt(&m.log.States[0]) {
			return m.pairSim, staysDown
		}
	}
	return m.pairSim, ""
}

func TestPair_RebootsWithoutThirdVote(t *testing.T) {
	for name, simulate := range map[string]simulation{"chaos": chaosWithShutdowns, "patch day": patchDay} {
		for seed := range *pairSeeds {
			m, violation := simulate(seed, "")
			if violation != "" {
				t.Fatalf("%s, seed %d at %s: %s\n%+v", name, seed, at(m.now), violation, m.log.States[0])
			}
		}
	}
}

func (m *pairSim) runChaos(eachTick func()) (violation string) {
	for i := 0; i < 1000 && violation == ""; i++ {
		eachTick()
		violation = m.chaosTick()
	}
	return violation
}

func (m *pairSim) chaosTick() (violation string) {
	h := m.pair[m.rnd.IntN(2)]
	switch {
	case m.chance(100):
		h.cut = m.upTo(200)
	case m.chance(300):
		m.outage = m.upTo(150)
	case m.chance(200):
		m.powerOff(h, 10)
	case m.chance(300):
		h.frozen = m.upTo(60)
	case m.chance(150):
		m.redefine()
	case m.chance(400):
		m.operate(verbHold)
	case m.chance(40):
		m.operate(verbRelease)
	}
	m.step()
	if m.twice() {
		return onTwoHosts
	}
	if m.wentBack && (m.without == "" || m.without == "resume the latest grant") { // the other controls look further
		return olderGrant
	}
	return ""
}

// unattended has a working network, faults of one or both hosts, and no operator.
type unattended struct {
	*pairSim
	violation string
	// excused is until when a host's fault explains a stop.
	excused controllerlink.Instant
	// able is since when each host could have run the group that is down, and told since when it knows that the other must not.
	able, told [2]controllerlink.Instant
}

const faultyTicks = 1500

func newUnattended(pair *pairSim) *unattended {
	m := &unattended{pairSim: pair}
	m.quiet = true
	m.stopsHealthy = func() {
		if m.now > m.excused && !m.pair[0].leaving && !m.pair[1].leaving {
			m.violation = stoppedUnasked
		}
	}
	return m
}

func runUnattended(seed uint64, without string) (*pairSim, string) {
	m := newUnattended(newPairSim(seed, without))
	for i := 0; m.violation == "" && (i < faultyTicks || !m.serves()); i++ {
		if i < faultyTicks && m.rnd.IntN(150) == 0 {
			m.disturb()
		}
		m.step()
		m.check(i == 0)
	}
	return m.pairSim, m.violation
}

func (m *unattended) serves() bool {
	return m.pair[0].on.Phase == futago.GroupRunning || m.pair[1].on.Phase == futago.GroupRunning
}

func (m *unattended) disturb() {
	h := m.pair[m.rnd.IntN(2)]
	other := m.peer(h.id)
	switch m.rnd.IntN(9) {
	case 0:
		h.leaving = true
	case 1:
		m.powerOff(h, 1500)
	case 2:
		h.cut = m.upTo(400)
	case 3:
		m.outage = m.upTo(300)
	case 4:
		m.elect(m.rnd.IntN(2))
	case 5: // the hosts notice a shared network fault one after the other
		m.conditions[h.id] = groupdef.Host{NetworkFault: at(m.now)}
		m.conditions[other.id] = groupdef.Host{Healthy: epoch}
		m.flights = append(m.flights, flight{m.upTo(30), func() { clear(m.conditions) }})
	case 6: // a fault of both hosts, which may last on one
		h.cannotStart, other.cannotStart = m.upTo(400), m.upTo(6000)
		fallthrough
	default:
		for _, x := range m.pair {
			if x.on.Phase == futago.GroupRunning {
				m.fail(x)
			}
		}
	}
}

func (m *unattended) check(first bool) {
	// A move that a fault has caused is never taken back, and an outage of the managers delays it.
	s := &m.log.States[0]
	moving := s.Leaving || s.Host == "" || live(m.peer(s.Host).on) || m.host(s.Host).on.Grant != s.Grant
	if m.now < m.excused && moving {
		m.excused = m.now.After(2 * lease)
	}
	for i, h := range m.pair {
		other := m.pair[1-i]
		absent := m.now < max(h.off, h.cut) || h.leaving
		if absent || h.on.Phase == futago.GroupBroken {
			m.excused = m.now.After(2 * lease)
		}
		if first || absent || m.serves() || m.now < max(h.cannotStart, m.outage, other.blind) {
			m.able[i] = m.now
		}
		limit := runsWithin
		if other.cannotStart > m.able[i] {
			limit = triesOtherAfter
		}
		knows := h.order.Grant > other.on.Grant || h.order.Revoked && h.order.Grant == other.on.Grant
		if !knows || !live(other.on) || !m.excludes(other) {
			m.told[i] = m.now
		}
		switch {
		case m.twice():
			m.violation = onTwoHosts
		case m.now.Sub(m.able[i]) > limit:
			m.violation = staysDown
		case m.now.Sub(m.told[i]) > 2*(lease+within):
			m.violation = overstays
		}
	}
}

type simulation func(seed uint64, without string) (*pairSim, string)

func TestPair_Invariants(t *testing.T) {
	for name, simulate := range map[string]simulation{"chaos": chaos, "unattended": runUnattended} {
		var renewals, grants int
		for seed := range *pairSeeds {
			m, violation := simulate(seed, "")
			if violation != "" {
				t.Fatalf("%s, seed %d at %s: %s\n%+v", name, seed, at(m.now), violation, m.log.States[0])
			}
			renewals += m.renewals
			grants += m.grants
		}
		if min(renewals, grants) < 2*int(*pairSeeds) {
			t.Errorf("%s: %d promises and %d grants, want two of each for a seed", name, renewals, grants)
		}
	}
}

// firstSeed shortens the search for the rare violations.
var firstSeed = map[string]uint64{"no renewal after a lapse": 1140, "forgotten promise": 890, "confirmed overlap": 155, "no renewal after an overlapping lease": 295}

func TestPair_EachRuleIsNeeded(t *testing.T) {
	tier.Long(t)
	for rule, c := range map[string]struct {
		simulate simulation
		want     string
	}{
		"kept promise":                          {chaos, onTwoHosts},
		"promise from the request":              {chaos, onTwoHosts},
		"forgotten promise":                     {chaos, onTwoHosts},
		"no renewal after a lapse":              {chaos, onTwoHosts},
		"longest chosen lease":                  {chaos, onTwoHosts},
		"acknowledged release":                  {chaos, onTwoHosts},
		"resume the latest grant":               {chaos, olderGrant},
		"promise names its grant":               {runUnattended, overstays},
		"no promise when leaving":               {runUnattended, overstays},
		"promises":                              {runUnattended, stoppedUnasked},
		"exemption":                             {patchDay, stopsWithOther},
		"acknowledged end of exemption":         {chaosWithShutdowns, onTwoHosts},
		"exemption of nodes":                    {patchNode, stopsWithManager},
		"wait for an exempt node":               {patchNode, onTwoHosts},
		"wait after a lost history":             {patchNode, onTwoHosts},
		"reported exemption":                    {patchNode, onTwoHosts},
		"observe before a grant":                {inherited, onTwoHosts},
		"fresh answer":                          {inherited, onTwoHosts},
		"wait for the other answer":             {inherited, onTwoHosts},
		"observed release":                      {inherited, onTwoHosts},
		"last host":                             {lastHost, stopsWithManager},
		"wait after a takeover":                 {lastHost, onTwoHosts},
		"undecided grant":                       {restoreAndJoin, stoppedByRestore},
		"unlogged promise":                      {restoreAndMistake, onTwoHosts},
		"confirmed overlap":                     {siteChaos, onTwoHosts},
		"withdrawn overlap":                     {siteChaos, onTwoHosts},
		"no renewal after an overlapping lease": {siteChaos, onTwoHosts},
		"retries":                               {runUnattended, staysDown},
	} {
		t.Run(rule, func(t *testing.T) {
			for seed := range uint64(1000) {
				seed += firstSeed[rule]
				_, violation := c.simulate(seed, rule)
				if violation == c.want {
					t.Logf("seed %d: %s", seed, violation)
					return
				}
			}
			t.Errorf("no seed finds that %s", c.want)
		})
	}
}
