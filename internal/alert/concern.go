package alert

import "maps"

// Concern tells apart the two problems that one item of a check can have at the same time.
// It is empty in other alerts, and in those of scrapes, queries and calls, which have one problem each.
type Concern string

// The concerns.
const (
	// Failure is a check that fails. An alert that only says that there is no data begins as this one.
	Failure Concern = "failure"
	// Threshold is all thresholds that an item exceeds.
	Threshold Concern = "threshold"
)

// LabelConcern is the extra label of an alert that has opened beside the other problem of its item.
const LabelConcern = "concern"

// Of returns the subject with another concern. Without one, it stands for both problems of the item.
func (s Subject) Of(c Concern) Subject {
	s.Concern = c
	return s
}

// alertOf returns the open alert that a signal is for, or nil. An alert takes the signal's concern if that claims it,
// or if it has none because it was raised below cluster version 7. Receivers notice no change.
func (s *State) alertOf(sig Signal) *Alert {
	a := s.open[sig.Subject]
	if a != nil || sig.Concern == "" {
		return a
	}
	a = s.open[sig.Of("")]
	if a == nil && sig.Kind == Claim {
		a = s.otherProblem(sig.Subject)
	}
	if a == nil {
		return nil
	}
	delete(s.open, a.SignalledAs())
	delete(s.critical[a.Node], a.Subject)
	a.Concern = sig.Concern
	s.policy.forget(a)
	s.index(a)
	s.touch(a)
	return a
}

// opensBeside reports whether a new alert must differ from an open one, which receivers know by the same name, node and key.
func (s *State) opensBeside(subject Subject) bool {
	other := s.otherProblem(subject)
	return other != nil && !other.Beside
}

// otherProblem returns the open alert of an item's other concern, or nil.
func (s *State) otherProblem(subject Subject) *Alert {
	switch subject.Concern {
	case Failure:
		return s.open[subject.Of(Threshold)]
	case Threshold:
		return s.open[subject.Of(Failure)]
	}
	return nil
}

// behindFailure reports whether the alert is of a threshold whose check has a failure that is at least as bad.
// Its values are then out of date, so it sends no reminders.
func (s *State) behindFailure(a *Alert) bool {
	if a.Concern != Threshold {
		return false
	}
	failure := s.otherProblem(a.Subject)
	return failure != nil && !failure.Quiet() && failure.Priority.Rank() >= a.Priority.Rank()
}

// SilencedPriorities returns the priorities that a silence made from the alert covers, or nil for all. A check's
// own warning and its lack of data share an alert with its failure, which their silence must not withhold.
func (a *Alert) SilencedPriorities() []Priority {
	switch {
	case a.Concern != Failure || a.Priority == Critical:
		return nil
	case a.Priority == Warning:
		return []Priority{Warning, Unknown}
	}
	return []Priority{Unknown}
}

// Problems names those of a monitor's item that a silence covers. It is empty if the silence is not for such an item.
func (s *Silence) Problems() string {
	switch {
	case s.Subject == nil || s.Subject.Source != FromMonitor:
		return ""
	case s.Subject.Concern == Failure:
		return "failure"
	case s.Subject.Concern == Threshold:
		return "thresholds"
	}
	return "failure and thresholds"
}

// identity returns the subject as receivers know it.
func (s Subject) identity(beside bool) Subject {
	if beside {
		return s
	}
	return s.Of("")
}

// Identity returns the subject as receivers know it: it has a concern only if the alert has opened beside another.
func (n Notice) Identity() Subject { return n.identity(n.Beside) }

// withConcern returns labels with the concern of an identity, if that has one.
func withConcern(labels map[string]string, identity Subject) map[string]string {
	if identity.Concern == "" {
		return labels
	}
	all := map[string]string{}
	maps.Copy(all, labels)
	all[LabelConcern] = string(identity.Concern)
	return all
}
