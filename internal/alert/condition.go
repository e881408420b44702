package alert

import (
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

// PartCondition is a fault of one part of a device, which several kinds of event or a poll can report. The alerts of one
// node with the same condition are peers. Each channel gets the first of the worst, and they end together.
type PartCondition string

// OnBattery is the condition of a UPS that has lost its input power.
const OnBattery PartCondition = "on-battery"

// BatteryTest is the condition of a UPS that runs on battery to test it. Only polls report it, and it is no fault.
const BatteryTest PartCondition = "battery-test"

// Restart is the condition of a device that has just restarted.
const Restart PartCondition = "restart"

// Overload is the condition of a UPS whose load is too high. It has the OID of that alarm in the UPS-MIB.
const Overload PartCondition = sensorPrefix + "1.3.6.1.2.1.33.1.6.3.8"

// pollWait is how long the alert of an event waits for its poll, if its condition [PartCondition.AwaitsPoll].
const pollWait = 10 * time.Second

const (
	linkPrefix   = "link "
	sensorPrefix = "sensor "
)

// CacheTime is how long after a change an SNMP agent may still answer with the earlier state.
const CacheTime = 30 * time.Second

// LinkDown returns the condition of a port that has lost its link.
func LinkDown(port string) PartCondition { return PartCondition(linkPrefix + port) }

// SensorFault returns the condition of a failed part, by the numeric OID of its state.
func SensorFault(oid string) PartCondition { return PartCondition(sensorPrefix + oid) }

// Port returns the port of a [LinkDown].
func (c PartCondition) Port() (name string, isLink bool) {
	return strings.CutPrefix(string(c), linkPrefix)
}

// IsPolled reports whether a poll can show the condition.
func (c PartCondition) IsPolled() bool {
	_, isLink := c.Port()
	return isLink || c == Restart || c.IsSensor()
}

// IsSensor reports whether the table of a device's sensors shows the condition.
func (c PartCondition) IsSensor() bool {
	return c == OnBattery || strings.HasPrefix(string(c), sensorPrefix)
}

// AwaitsPoll reports whether a poll may change what an event's message must say. It may find that a UPS
// only tests its battery, or continue the alert of the outage that a restart has ended.
func (c PartCondition) AwaitsPoll() bool { return c == OnBattery || c == Restart }

// Over says that the condition has ended.
func (c PartCondition) Over() *futago.Fact {
	if port, isLink := c.Port(); isLink {
		return alertfact.LinkUp.New(port)
	}
	if protocol, name, isNeighbour := c.neighbour(); isNeighbour {
		address, _, _ := strings.Cut(name, " ")
		return alertfact.NeighbourUp.New(strings.ToUpper(protocol), address)
	}
	switch c {
	case OnBattery:
		return alertfact.OffBattery.New()
	case Restart:
		return alertfact.RunsAfterRestart.New()
	default:
		return alertfact.PartHealthy.New()
	}
}

type conditionKey struct {
	node      string
	condition PartCondition
}

// conditions has the live alerts of each condition and of each of its aliases, oldest first.
type conditions map[conditionKey][]*Alert

func (x conditions) of(node string, c PartCondition) []*Alert { return x[conditionKey{node, c}] }

func (x conditions) add(a *Alert) {
	if a.Condition == "" {
		return
	}
	for _, c := range append(a.Condition.aliases(), a.Condition) {
		key := conditionKey{a.Node, c}
		at, _ := slices.BinarySearchFunc(x[key], a, byID)
		x[key] = slices.Insert(x[key], at, a)
	}
}

func (x conditions) remove(a *Alert) {
	for _, c := range append(a.Condition.aliases(), a.Condition) {
		key := conditionKey{a.Node, c}
		x[key] = slices.DeleteFunc(x[key], func(other *Alert) bool { return other == a })
		if len(x[key]) == 0 {
			delete(x, key)
		}
	}
}

// setCondition gives an alert the condition of a signal. A signal without data cannot tell that the fault is
// another now, and neither can an event that does not name its part.
func (s *State) setCondition(a *Alert, sig Signal) {
	isUninformed := sig.NoData || a.Source == FromRule
	if sig.Condition == a.Condition || sig.Condition == "" && isUninformed {
		return
	}
	s.tellPeers(a)
	s.conditions.remove(a)
	a.Condition, a.ReportedBy = sig.Condition, 0
	s.conditions.add(a)
	s.tellPeers(a)
	for _, peer := range s.openPeers(a) {
		if a.Ack == nil && peer.Ack != nil && peer.Priority.Rank() >= a.Priority.Rank() {
			a.Ack = new(*peer.Ack)
		}
	}
}

// tellPeers has the next Plan evaluate the peers of an alert whose state has changed.
func (s *State) tellPeers(a *Alert) {
	peers := s.conditions.peersOf(a)
	if len(peers) < 2 && !a.Condition.isLink() { // another port may be tied to it
		return
	}
	s.policy.dependencies.outdated = true
	for _, peer := range peers {
		s.active[peer.ID] = true
	}
}

func (s *State) openPeers(a *Alert) []*Alert {
	peers := slices.Clone(s.conditions.of(a.Node, a.Condition))
	return slices.DeleteFunc(peers, func(peer *Alert) bool { return peer == a || !peer.Open() })
}

// withPeers returns an alert, and the open peers that an operator's action on it covers.
func (s *State) withPeers(a *Alert) []*Alert {
	covered := slices.DeleteFunc(s.openPeers(a), func(peer *Alert) bool { return peer.Priority.Rank() > a.Priority.Rank() })
	return append([]*Alert{a}, covered...)
}

// reports says whether a peer stands for an alert: it is worse, or as bad and older. One that has ended
// stands only for another that has ended, and that began in its time. So does one that flaps and is healthy now.
func reports(peer, a *Alert) bool {
	own, other := a.LastProblem().Priority.Rank(), peer.LastProblem().Priority.Rank()
	precedes := other > own || other == own && peer.ID < a.ID
	if peer.Open() {
		return precedes && (!peer.Quiet() || a.Quiet()) && (a.Open() || !a.ChangedAt.Before(peer.Since))
	}
	return precedes && (!a.Open() || a.Quiet()) && !peer.ChangedAt.Before(a.Since)
}

// peerCauses returns a cause for each peer that stands for an alert now.
func (p *policy) peerCauses(a *Alert) (causes []*cause) {
	for _, peer := range p.dependencies.conditions.peersOf(a) {
		if reports(peer, a) {
			causes = append(causes, &cause{hold: holdCauseOpen, reason: peer.Name + " reports this fault", parts: [][]*Alert{{peer}}, sameFault: true})
		}
	}
	return causes
}

// noteReporter stores which peer stands for an open alert.
func (s *State) noteReporter(a *Alert) {
	if !a.Open() {
		return
	}
	first := a
	for _, peer := range s.conditions.of(a.Node, a.Condition) {
		if reports(peer, first) {
			first = peer
		}
	}
	var id uint64
	if first != a {
		id = first.ID
	}
	if id != a.ReportedBy {
		a.ReportedBy = id
		s.touch(a)
	}
}

// silenceOf returns the silence of an alert, or else that of a peer which is at least as bad.
func (s *State) silenceOf(p *policy, a *Alert) string {
	silence := p.silence(a)
	for _, peer := range s.conditions.of(a.Node, a.Condition) {
		covers := peer.Open() && !peer.Quiet() && peer.Priority.Rank() >= a.LastProblem().Priority.Rank()
		if silence == "" && covers {
			silence = p.silence(peer)
		}
	}
	return silence
}

// polledAsFailed reports whether a monitor's latest verdict on a condition is that it lasts.
func (s *State) polledAsFailed(node string, c PartCondition) bool {
	return slices.ContainsFunc(s.conditions.of(node, c), func(a *Alert) bool {
		return a.Source == FromMonitor && a.Open() && !a.Quiet() && !a.NoData
	})
}

// isOfOtherPort reports whether an event has the index of an alert's port, which the device has given to another.
func (a *Alert) isOfOtherPort(sig Signal) bool {
	isIndex := a.Key != "" && strings.Trim(a.Key, "0123456789") == ""
	return isIndex && a.Condition != "" && sig.Condition != "" && a.Condition != sig.Condition
}

// weighEvent applies the signal of a rule to the peers of its alert, which may be nil. It reports whether the
// signal counts for that alert too. A recovery does not while a poll contradicts it: the alert then ends with the poll's.
func (s *State) weighEvent(a *Alert, now time.Time, sig Signal) (counts bool) {
	condition := sig.Condition
	if condition == "" && a != nil {
		condition = a.Condition
	}
	if condition == Restart && !sig.Priority.Closes() {
		s.noteRestart(now, sig.Node)
	}
	counts = a == nil || !a.isOfOtherPort(sig)
	if sig.Priority != OK || condition == "" || s.hasNamesakes(sig.Subject, condition) {
		return counts
	}
	if s.polledAsFailed(sig.Node, condition) {
		if a != nil && counts {
			s.log(a, now, "an event reports the recovery; waiting for a poll to confirm it")
		}
		return false
	}
	s.endEvents(now, Signal{Subject: sig.Subject, Condition: condition, Priority: OK, Onset: sig.Onset}.Saying(condition.Over()))
	return counts
}

// endWithPoll ends the peers of a monitor's alert that a signal has just ended.
func (s *State) endWithPoll(a *Alert, now time.Time, sig Signal) {
	if a.Source != FromMonitor || a.Condition == "" {
		return
	}
	sig.Condition, sig.Onset = a.Condition, time.Time{}
	if sig.Priority == OK {
		sig = sig.Saying(a.Condition.Over())
	}
	s.endEvents(now, sig)
}

// endFormerCondition ends the events of a part's fault when a poll shows a milder one in its place,
// as when a UPS changes from its battery to its bypass, or a link returns at a lower speed.
func (s *State) endFormerCondition(a *Alert, now time.Time, former PartCondition) {
	if a.Source == FromMonitor && (former.IsSensor() || former.isLink()) && former != a.Condition {
		s.endEvents(now, Signal{Subject: a.Subject, Condition: former, Priority: OK}.Saying(former.Over()))
	}
}

// endEvents ends the rules' other alerts about a signal's condition, unless a poll still shows it.
// With an onset, it leaves those that have had an event since.
func (s *State) endEvents(now time.Time, sig Signal) {
	if s.polledAsFailed(sig.Node, sig.Condition) {
		return
	}
	for _, a := range s.conditions.of(sig.Node, sig.Condition) {
		isNewer := !sig.Onset.IsZero() && a.EventAt.After(sig.Onset)
		switch {
		case a.Source != FromRule || !a.Open() || isNewer || a.Subject == sig.Subject:
		case sig.Priority == Removed:
			s.closeUnsignalled(a, now, string(Removed), Said(sig.Source, sig.Message, sig.Fact))
		case a.Flapping:
			s.calm(a, now, sig)
		default:
			s.closeUnsignalled(a, now, Resolved, sig.Fact)
		}
	}
}

// awaitsPoll reports whether the alert of an event still waits for the poll that it has caused.
func (p *policy) awaitsPoll(a *Alert) bool {
	return a.Source == FromRule && a.Condition.AwaitsPoll() && !passed(p.now, a.Since.Add(pollWait), pollWait)
}

// weighPoll applies a signal that only says what a poll has found of a condition. It reports false for any other.
func (s *State) weighPoll(now time.Time, sig Signal) bool {
	switch sig.Kind {
	case Polled:
		s.endEvents(now, sig)
	case Excused:
		s.excuseEvents(now, sig)
	case Expected:
		s.expect(now, sig)
	case Seen:
		s.completeEvents(sig)
	default:
		return false
	}
	return true
}

// completeEvents adds what a poll has measured to the alerts of a condition's events that have yet to be sent.
func (s *State) completeEvents(sig Signal) {
	for _, a := range s.conditions.of(sig.Node, sig.Condition) {
		isComplete := a.Fact != nil && fact.Find(a.Fact, alertfact.Reserve) != nil
		if a.Source == FromRule && a.Open() && len(a.Notified) == 0 && !isComplete {
			a.say(sig.Saying(fact.All(Said(a.Source, a.Message, a.Fact), sig.Fact)))
			s.touch(a)
		}
	}
}

// excuseEvents ends the alerts of a condition's events. Channels that have not heard of them never will.
func (s *State) excuseEvents(now time.Time, sig Signal) {
	for _, a := range s.conditions.of(sig.Node, sig.Condition) {
		if a.Source != FromRule {
			continue
		}
		if a.Open() {
			s.closeUnsignalled(a, now, Resolved, sig.Fact)
		}
		if len(a.Notified)+len(a.Closed) == 0 {
			s.withhold(a, now, withholding{hold: holdCauseOpen, reason: sig.Message})
		}
	}
}
