package alert

import (
	"slices"
	"time"
)

// MaxExplainerWait is the longest time for which an alert waits for its explainer to open.
const MaxExplainerWait = 2 * time.Minute

// MaxExplainers is how many one alert keeps.
const MaxExplainers = 4

// Explainer is the subject of another alert that would report the same fault. The source of an alert names its
// explainers, and the engine withholds the alert from each channel that gets one of them, as a dependency does.
// An explainer of a lower priority withholds nothing.
type Explainer struct {
	Subject  Subject   `json:"subject"`
	Priority Priority  `json:"priority" enum:"critical,warning,unknown" doc:"The priority that it would have."`
	Until    time.Time `json:"until,omitzero" doc:"Up to when the alert waits for it to open."`
	// OnlyIfSent is for an explainer that reports other faults too, so that silencing it says nothing about this one.
	OnlyIfSent bool `json:"only_if_sent,omitzero" doc:"Its silence does not cover the alert."`
	Awaited    bool `json:"awaited,omitzero" doc:"A message of the alert waits for it now."`
	Explained  bool `json:"explained,omitzero" doc:"It has been open beside the alert."`
}

// setExplainers gives an alert the explainers of a signal. A monitor reports one lasting problem again and
// again, which starts no new wait unless the problem gets worse.
func (s *State) setExplainers(a *Alert, list []Explainer, isNews bool) {
	list = slices.Clone(list[:min(len(list), MaxExplainers)])
	for i := range list {
		list[i].Subject = list[i].Subject.Clipped()
		k := slices.IndexFunc(a.Explainers, func(old Explainer) bool { return old.Subject == list[i].Subject })
		if k >= 0 && !isNews {
			list[i] = a.Explainers[k]
		}
	}
	if !slices.Equal(list, a.Explainers) {
		a.Explainers = list
		s.policy.forget(a)
		s.touch(a)
	}
}

// followExplainers is setExplainers for a signal that is no news. One without data cannot tell that the fault is another now.
func (s *State) followExplainers(a *Alert, sig Signal) {
	if len(sig.Explainers) > 0 || !a.NoData {
		s.setExplainers(a, sig.Explainers, false)
	}
}

// explainerRank is that of an alert which reports a failure now, and otherwise 0.
func explainerRank(a *Alert) int {
	if a == nil || !a.Open() || a.Quiet() || a.Concern == Threshold {
		return 0
	}
	return a.Priority.Rank()
}

// noteExplainer is called after an alert has changed, in case others depend on it.
func (p *policy) noteExplainer(a *Alert) {
	x := &p.dependencies
	if len(x.explainers) == 0 || a.Concern == Threshold {
		return
	}
	seen, isNamed := x.explainers[a.Of("")]
	if isNamed && seen != x.explainerState(a.Of("")) {
		x.outdated = true
	}
}

// explainerState is all that the causes know of an explainer's alert.
type explainerState struct {
	alert *Alert
	rank  int
}

func (x *dependencies) explainerState(subject Subject) explainerState {
	a := x.open[subject.Of(Failure)]
	if a == nil {
		a = x.open[subject]
	}
	return explainerState{a, explainerRank(a)}
}

// explainingAlert returns an explainer's open alert, or nil if it has none that is bad enough to explain another.
func (p *policy) explainingAlert(e Explainer, a *Alert) *Alert {
	x := &p.dependencies
	state := x.explainerState(e.Subject)
	x.explainers[e.Subject] = state
	if state.rank == 0 || state.rank < a.LastProblem().Priority.Rank() || state.alert == a {
		return nil
	}
	return state.alert
}

// explainerCauses returns a cause for each explainer that reports an alert's fault now.
func (p *policy) explainerCauses(a *Alert) (causes []*cause) {
	for _, e := range a.Explainers {
		other := p.explainingAlert(e, a)
		if other == nil {
			continue
		}
		causes = append(causes, &cause{
			hold: holdCauseOpen, reason: e.Subject.Name + " reports this fault", parts: [][]*Alert{{other}},
			sameFault: true, onlyIfSent: e.OnlyIfSent,
		})
	}
	return causes
}

// sameFaultHorizon is [policy.alertHorizon] for an explainer. The operator who acknowledges it has taken the
// fault, so that also covers the checks which notice the fault later.
func (p *policy) sameFaultHorizon(explainer *Alert, channel string, onlyIfSent bool) time.Time {
	i := explainer.notified(channel)
	switch {
	case i >= 0 && explainer.Notified[i].Lost == nil:
		return forever
	case i >= 0, onlyIfSent && p.silence(explainer) != "":
		return time.Time{}
	case explainer.Ack != nil && p.leadsToChannel(explainer, channel):
		return forever
	}
	return p.untoldHorizon(explainer, channel)
}

// awaitExplainers returns the channels whose first message waits for an explainer that has yet to open, and
// that explainer's name. A channel that would not get the explainer waits for nothing.
func (s *State) awaitExplainers(p *policy, a *Alert, routes []*Route, isHeld bool) (channels []string, name string) {
	for i := range a.Explainers {
		e := &a.Explainers[i]
		before := *e
		isOpen := p.explainingAlert(*e, a) != nil
		isDue := a.Open() && !passed(p.now, e.Until, MaxExplainerWait)
		var waiting []string
		if isDue && !isOpen && !isHeld && e.Priority.Rank() >= a.Priority.Rank() {
			waiting = p.channelsAwaiting(a, routes, *e)
		}
		if len(waiting) > 0 {
			channels, name = append(channels, waiting...), e.Subject.Name
		}
		e.Awaited, e.Explained = len(waiting) > 0, e.Explained || isOpen
		if *e != before {
			s.touch(a)
		}
	}
	return channels, name
}

// channelsAwaiting returns the channels that have yet to get an alert, and that an explainer's alert would cover.
func (p *policy) channelsAwaiting(a *Alert, routes []*Route, e Explainer) []string {
	expected := &Alert{Subject: e.Subject.Of(Failure), Priority: e.Priority, Since: p.now, ChangedAt: p.now}
	defer p.forget(expected) // all such alerts have the ID 0
	if e.OnlyIfSent && p.silence(expected) != "" {
		return nil
	}
	return slices.DeleteFunc(p.channelsOf(a, routes), func(channel string) bool {
		return a.notified(channel) >= 0 || !p.leadsToChannel(expected, channel)
	})
}

// alsoAwaiting returns the withholding with more channels, which wait for an explainer.
func (w withholding) alsoAwaiting(waiting []string, explainer string, audience []string) withholding {
	w = withholding{hold: holdParentCheck, reason: "waiting in case " + explainer + " reports this fault", only: slices.Concat(w.only, waiting)}
	if !slices.ContainsFunc(audience, w.allows) {
		w.only = nil
	}
	return w
}

// wasExplainedIncident reports whether an alert is about something that has happened once, and that an explainer has
// reported. It stays open after that explainer's recovery, but is no news then.
func (a *Alert) wasExplainedIncident() bool {
	return a.Source == FromSystem && slices.ContainsFunc(a.Explainers, func(e Explainer) bool { return e.Explained })
}

// explainerWaitEnd returns when the alert stops waiting for its explainers.
func (a *Alert) explainerWaitEnd() (end time.Time) {
	for _, e := range a.Explainers {
		if e.Awaited && e.Until.After(end) {
			end = e.Until
		}
	}
	return end
}
