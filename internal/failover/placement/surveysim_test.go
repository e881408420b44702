package placement

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// surveyor is a host's observation of the group's one resource.
type surveyor struct {
	answer  futago.Presence
	request uint64
	fresh   bool
	// next is when the observation in flight ends.
	next controllerlink.Instant
}

// presence is what an observation would find now.
func (m *pairSim) presence(h *pairHost) futago.Presence {
	switch {
	case m.now < h.blind:
		return futago.PresenceUnknown
	case h.outside:
		return futago.PresenceRunning
	case h.cannotStart == grant.Never:
		return futago.PresenceUnfit
	}
	return futago.PresenceStopped
}

// observe is a tick of a host's survey. An observation takes up to 2 s.
func (m *pairSim) observe(h *pairHost) {
	s := &h.survey
	switch {
	case h.on.Phase == futago.GroupStopping:
		*s = surveyor{answer: futago.PresenceStopped, fresh: true, next: m.now.After(10 * time.Second)}
	case live(h.on):
		h.outside = false // the group has adopted it
		*s = surveyor{}
	case h.order.Survey != 0 && h.order.Survey != s.request:
		s.request = h.order.Survey
		s.fresh = s.fresh && m.without == "fresh answer"
		s.next = m.upTo(20)
	case m.now >= s.next:
		s.answer, s.fresh = m.presence(h), true
		s.next = m.now.After(10 * time.Second)
	}
}

// addSurvey completes a host's report.
func (m *pairSim) addSurvey(h *pairHost, r *futago.GroupReport) {
	if m.without == "observe before a grant" {
		return
	}
	r.Surveys = true
	on, s := &r.Groups[0], h.survey
	requested := h.order.Survey != 0 && h.order.Survey != s.request
	on.Survey = futago.GroupSurvey{Request: h.order.Survey, Revision: h.order.Group.Revision}
	if !live(*on) {
		on.Survey.Complete = s.fresh && !requested
		on.Survey.Answers = []futago.ResourceAnswer{{Resource: "disk", Presence: s.answer}}
		on.StrayRuns = s.answer == futago.PresenceRunning
	}
}

// inherited begins with a disk that is mounted, missing or unobservable on either host. Faults follow,
// and an operator who mounts the disk by hand while the group is stopped or held.
// A host with such a mount stays in contact, because nothing can be known of a silent one.
func inherited(seed uint64, without string) (*pairSim, string) {
	m := &unattended{pairSim: newPairSim(seed, without)}
	m.quiet, m.surveys = true, true
	m.log.Groups[0].Resources = []futago.GroupResource{{Name: "disk", Mount: &futago.GroupMount{}}}
	h := m.pair[m.rnd.IntN(2)]
	switch m.rnd.IntN(4) {
	case 0:
		h.cannotStart = grant.Never
	case 1:
		h.outside, h.blind = true, m.upTo(300)
	default:
		h.outside = true
	}
	m.pair[m.rnd.IntN(2)].asks = m.upTo(10)
	const faultyTicks = 1500
	for i := 0; m.violation == "" && (i < faultyTicks || !m.serves()); i++ {
		if i < faultyTicks {
			m.meddle()
		}
		m.step()
		m.check(i == 0)
	}
	return m.pairSim, m.violation
}

func (m *unattended) meddle() {
	a, b := m.pair[0], m.pair[1]
	settled := func(h *pairHost) bool { return m.now > max(h.off, h.cut, m.outage).After(2*lease) && !h.leaving }
	switch {
	case a.outside || b.outside:
		if m.rnd.IntN(100) == 0 {
			m.elect(m.rnd.IntN(2))
		}
	case m.rnd.IntN(200) == 0:
		missing := [2]bool{a.cannotStart == grant.Never, b.cannotStart == grant.Never}
		m.disturb()
		for i, h := range m.pair {
			if missing[i] {
				h.cannotStart = grant.Never
			}
		}
	case m.rnd.IntN(200) == 0 && m.serves() && settled(a) && settled(b):
		m.mountByHand()
	}
}

// mountByHand mounts the disk on a host while the group is stopped or held, and at once returns it to the leader.
func (m *unattended) mountByHand() {
	s := &m.log.States[0]
	await := func(done func() bool) bool {
		for i := 0; i < 100 && !done(); i++ {
			m.step()
		}
		return done()
	}
	h := m.pair[m.rnd.IntN(2)]
	if h.cannotStart > m.now || s.Leaving || s.Host == "" {
		return
	}
	if h.id == s.Host || m.rnd.IntN(2) == 0 {
		m.operate(futago.GroupVerbStop)
		h.outside = await(func() bool { return s.Host == "" })
		m.operate(futago.GroupVerbStart)
		return
	}
	holder := m.host(s.Host)
	m.operate(verbHold)
	if await(func() bool { return holder.lease.Held }) {
		holder.on.Phase, h.outside = futago.GroupStopped, true
	}
	for range 2 { // the first release is refused, and the operator unmounts the disk
		before := *s
		m.operate(verbRelease)
		if m.without != "observed release" {
			*s = ObserveBeforeRelease(before, *s)
		}
		if await(m.twice) {
			m.violation = onTwoHosts
		}
		h.outside = false
	}
}

func TestPair_ObservesBeforeEachGrant(t *testing.T) {
	grants := 0
	for seed := range *pairSeeds {
		m, violation := inherited(seed, "")
		if violation != "" {
			t.Fatalf("seed %d at %s: %s\n%+v", seed, at(m.now), violation, m.log.States[0])
		}
		grants += m.grants
	}
	if grants < 2*int(*pairSeeds) {
		t.Errorf("%d grants, want two for a seed", grants)
	}
}
