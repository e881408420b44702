package alert

import (
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
)

// change is what a signal does to the alert of its subject.
type change uint8

const (
	ignored      change = iota // there is no alert, or nothing more to do with it
	informed                   // it reports something once
	opened                     // a problem begins
	answered                   // the check has lost or regained its answer
	confirmed                  // the check that the alert awaited has run
	refreshed                  // only the message and the labels are new
	removed                    // the subject is no longer monitored
	calmed                     // the subject of a flapping alert is healthy
	recovered                  // the problem is over
	worsened                   // the priority rises
	improved                   // the priority falls
	repeated                   // a further occurrence has the same priority
	relapsed                   // the healthy subject of a flapping alert fails again
	lostData                   // the state can no longer be determined
	regainedData               // it can be determined again
	continued                  // the problem persists
)

// signal applies one signal.
func (s *State) signal(now time.Time, sig Signal) {
	sig = s.bounded(sig)
	if s.weighPoll(now, sig) {
		return
	}
	a := s.alertOf(sig)
	if sig.Source == FromRule {
		sig.Condition = s.sharedCondition(a, sig)
		if !s.weighEvent(a, now, sig) {
			return
		}
	}
	if a == nil {
		a = s.resume(now, sig)
	}
	if a != nil {
		sig = s.withinMemory(a, sig)
	}
	again := sig.Kind == Again
	if a != nil && sig.Renews {
		again = s.renew(a, now) || again
	}
	if a != nil && a.followsLull(now, sig) {
		again = true
		s.endAckAfterLull(a, now)
	}
	c := s.changeOf(a, sig, again)
	if a != nil {
		a.noteFinding(now, sig, c)
	}
	switch c {
	case ignored:
	case informed:
		s.inform(now, sig)
	case opened:
		s.begin(now, sig)
	case answered:
		s.noteAnswer(a, now, sig)
	case confirmed:
		s.confirm(a, sig)
	case refreshed:
		s.refresh(a, sig)
	case removed:
		s.close(a, now, string(Removed), sig)
		s.endWithPoll(a, now, sig)
	case calmed:
		s.calm(a, now, sig)
		s.endWithPoll(a, now, sig)
	case recovered:
		s.close(a, now, Resolved, sig)
		s.endWithPoll(a, now, sig)
	default:
		wasOnlyASymptom := a.Source == FromMonitor && a.Hold.ofCause() && len(a.Notified) == 0
		if again && !wasOnlyASymptom {
			a.keepOccurrence()
		}
		s.update(a, now, sig, c, again)
	}
}

// bounded returns a signal within the limits.
func (s *State) bounded(sig Signal) Signal {
	sig.Subject = sig.Clipped()
	sig.Message = strings.Clone(clip(sig.Message, MaxText)) // a part would keep the whole text in memory
	sig.Fact = fact.Bounded(sig.Fact)
	sig.Session = clip(sig.Session, maxKey)
	sig.Labels = boundLabels(sig.Labels)
	if sig.Source == FromRule {
		sig.Detail = clip(sig.Detail, MaxText)
	}
	sig.Detail = strings.Clone(clipStart(sig.Detail, MaxDetail))
	sig.Unit = clip(sig.Unit, maxKey)
	sig.Condition = PartCondition(clip(string(sig.Condition), maxKey))
	valid := sig.Priority.Rank() >= 0 || sig.Priority == Removed || sig.Priority == Info
	if sig.NoData || !valid {
		sig.Priority = Unknown
	}
	return sig
}

// changeOf names what a signal does to an alert, which is nil if none is open. The earlier rule wins.
func (s *State) changeOf(a *Alert, sig Signal, again bool) change {
	reportsProblem := sig.reportsProblem()
	switch {
	case sig.Priority == Info:
		return informed
	case a == nil && reportsProblem:
		return opened
	case a == nil, sig.Kind == Claim:
		return ignored
	case reportsProblem:
		return a.changeOfProblem(sig, again)
	case sig.Kind == Answer:
		return answered
	case sig.Kind == Confirm:
		return confirmed
	case sig.Kind == Refresh:
		return refreshed
	case sig.Priority == Removed:
		return removed
	case sig.Priority == OK && a.Flapping:
		return calmed
	}
	return recovered
}

// changeOfProblem names what a further report of a problem does to its open alert.
func (a *Alert) changeOfProblem(sig Signal, again bool) change {
	keepsPriority := sig.NoData || a.Flapping && !again
	switch {
	case sig.Priority.Rank() > a.Priority.Rank():
		return worsened
	case sig.Priority != a.Priority && !keepsPriority:
		return improved
	case again:
		return repeated
	case a.Quiet() && !sig.NoData:
		return relapsed
	case sig.NoData && !a.NoData:
		return lostData
	case a.NoData && !sig.NoData:
		return regainedData
	}
	return continued
}

// longestConfirmation is the age beyond which the time of a first check is put down to an agent's wrong clock.
const longestConfirmation = 7 * 24 * time.Hour

// begin opens an alert, if the limit admits it.
func (s *State) begin(now time.Time, sig Signal) {
	if !s.admit(now, sig) {
		return
	}
	a := s.raise(now, sig.Subject)
	a.Beside = s.opensBeside(sig.Subject)
	a.onset = sig.Onset
	a.noteFinding(now, sig, opened)
	if earlier := now.Sub(sig.FirstSeen); earlier > time.Second && earlier < longestConfirmation {
		a.FirstSeen = sig.FirstSeen
	}
	s.locate(a, sig)
	if sig.Labels != nil {
		a.Annotations = map[string]string{}
	}
	s.update(a, now, sig, opened, false)
	s.awaitLink(a, now, sig)
}

func (s *State) refresh(a *Alert, sig Signal) {
	a.say(sig)
	if a.Source == FromMonitor { // it belongs to the message
		a.Detail = sig.Detail
		s.followExplainers(a, sig)
		s.setCondition(a, sig)
	}
	s.label(a, sig)
	s.touch(a)
}

// calm keeps a flapping alert open until its subject has been healthy for flapQuiet.
func (s *State) calm(a *Alert, now time.Time, sig Signal) {
	if !a.Quiet() || a.ExpiresAt.After(now.Add(flapQuiet)) {
		a.ExpiresAt = now.Add(flapQuiet)
	}
	if !a.Healthy {
		a.Healthy, a.NoData, a.Easing = true, false, nil
		s.policy.nodeChanged(a.Node)
		s.tellPeers(a)
		a.say(sig.Saying(alertfact.HealthyButFlapping.New(Said(sig.Source, sig.Message, sig.Fact))))
		s.logFact(a, now, a.Message, a.Fact)
	}
	s.touch(a)
}

// keepOccurrence saves what an alert says, before a further occurrence replaces it.
func (a *Alert) keepOccurrence() {
	kept := a.Earlier[max(0, len(a.Earlier)+1-maxEarlier):]
	a.Earlier = append(kept, Occurrence{a.LastProblem(), a.earlierDetail(), a.Repeats, a.Hold != "", a.ChangedAt})
	a.Repeats++
}

// update applies the report of a problem to its alert.
func (s *State) update(a *Alert, now time.Time, sig Signal, c change, again bool) {
	s.label(a, sig)
	wasUnanswered, wasStranger, condition := a.unanswered(), a.reportsStranger(), a.Condition
	s.recordChange(a, now, sig, c)
	isNews := c == worsened || again || a.Quiet()
	allSent := len(a.Notified) > 0 && len(a.Pending) == 0
	if isNews && allSent { // until it is sent, the first change counts
		a.onset = sig.Onset
	}
	switch {
	case c == opened:
		s.continueEscalation(a, now)
		s.countFlap(a, now)
	case c == worsened:
		s.worsen(a, now)
	case sig.NoData != a.NoData:
		s.noteData(a, now, sig.NoData)
	}
	if c != continued {
		s.tellPeers(a)
	}
	s.adopt(a, now, sig)
	s.setCondition(a, sig)
	s.setTies(a, sig)
	if c == improved || condition.isLink() {
		s.endFormerCondition(a, now, condition)
	}
	if c == opened || c == worsened || a.Source != FromMonitor {
		s.setExplainers(a, sig.Explainers, true)
	} else {
		s.followExplainers(a, sig)
	}
	if a.unanswered() != wasUnanswered || a.reportsStranger() != wasStranger {
		s.policy.nodeChanged(a.Node)
	}
	s.touch(a)
}

// recordChange gives an alert the priority, the time and the line of history of a change.
func (s *State) recordChange(a *Alert, now time.Time, sig Signal, c change) {
	switch c {
	case opened, worsened, improved:
		s.notePeak(a, sig.Priority)
		s.noteWorst(a, sig.Priority)
		a.Priority, a.ChangedAt = sig.Priority, now
		s.logSignal(a, now, string(sig.Priority), sig)
		s.index(a)
	case repeated:
		a.ChangedAt = now
		s.logSignal(a, now, "again", sig)
	case relapsed:
		a.ChangedAt = now
		s.logSignal(a, now, "failing again", sig)
	case lostData:
		s.logSignal(a, now, "no data", sig)
	case regainedData:
		s.logSignal(a, now, string(sig.Priority), sig)
	default:
	}
}

// worsen ends what has kept an alert quiet at its lower priority.
func (s *State) worsen(a *Alert, now time.Time) {
	s.countFlap(a, now)
	a.Withheld, a.Hold, a.WithheldBy = "", "", "" // other routes and silences may select it now
	if a.Ack != nil {
		a.Ack = nil
		s.log(a, now, "the acknowledgement ended because the alert got worse")
	}
}

// adopt copies what a signal says about a problem into its alert.
func (s *State) adopt(a *Alert, now time.Time, sig Signal) {
	a.noteEasing(now, sig)
	s.noteEvent(a, now, sig)
	a.say(sig)
	a.NoData = sig.NoData
	a.Event = sig.Event
	a.Origin, a.RaisedBy = sig.Origin, sig.RaisedBy
	a.Exceeded = sig.Exceeded
	a.Exact = sig.Exact
	a.Detail = sig.Detail
	a.Unit = sig.Unit
	a.Healthy, a.fromHost = false, sig.FromHost
	a.Count++
	if !sig.NoData {
		a.Answered = sig.Answered
		a.Degraded = sig.Degraded
	}
	a.Sender = sig.Sender
	a.reposted = sig.Sender != ""
	a.ExpiresAt = time.Time{}
	if sig.Expire > 0 {
		a.ExpiresAt = now.Add(sig.Expire)
	}
}
