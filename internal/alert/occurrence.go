package alert

import (
	"slices"
	"strings"
	"time"
)

// occurrence returns the oldest occurrence from a number on that a route owes a channel, or else
// the latest. A job is not started for each of those that were withheld.
func (p *policy) occurrence(a *Alert, from uint64, r *Route, channel string) Occurrence {
	job := p.Traits[channel].Job
	for _, o := range a.Earlier {
		if o.Repeats >= from && (!job && !o.At.Before(r.Since) && (!r.Strict || p.leads(a, o, channel)) || job && !o.Held && p.leads(a, o, channel)) {
			return o
		}
	}
	return Occurrence{Problem: a.LastProblem(), Detail: a.Detail, Repeats: a.Repeats}
}

// owedSince returns when the wait for a follow-up began. Later occurrences must not restart it,
// or an alert that repeats within group_wait would never be sent.
func (p *policy) owedSince(a *Alert, n Notified, r *Route) time.Time {
	times := []time.Time{a.ChangedAt}
	if o := p.occurrence(a, n.Repeats+1, r, n.Channel); !o.At.IsZero() {
		times = append(times, o.At)
	}
	if len(a.Earlier) > 0 && a.Earlier[0].Repeats > n.Repeats+1 || a.Flapping && p.Traits[n.Channel].Job {
		times = append(times, n.At) // the time of the first unsent one is not kept
	}
	return slices.MinFunc(times, time.Time.Compare)
}

// leads reports whether any route to a channel selects an occurrence.
func (p *policy) leads(a *Alert, o Occurrence, channel string) bool {
	then := *a
	then.Problem = &o.Problem
	fallsBack := p.fallsBack(&then)
	if fallsBack && p.Traits[channel].acts() {
		return false
	}
	return slices.ContainsFunc(p.candidateRoutes(a, fallsBack), func(i int) bool {
		r := &p.Routes[i]
		return r.Names(channel) && !o.At.Before(r.Since) && p.routes(r, &then, fallsBack)
	})
}

// passOver has a job channel, or that of a strict route, follow a state that no route leads to it, so that only the next change counts.
func (s *State) passOver(p *policy, a *Alert, n Notified) {
	if n.Priority == a.Priority && n.Repeats == a.Repeats || !a.Open() || p.leads(a, Occurrence{Problem: a.LastProblem(), At: a.ChangedAt}, n.Channel) {
		return
	}
	n.Priority, n.Repeats = a.Priority, a.Repeats
	a.Notified[a.notified(n.Channel)] = n
	what := "no notification"
	if p.Traits[n.Channel].Job {
		what = "no job"
	}
	s.log(a, p.now, what+": no route leads this to channel "+n.Channel)
}

// beforeSince names the first routes that leave out an alert only because of their since, or returns "".
func (p *policy) beforeSince(a *Alert) string {
	var names []string
	for _, r := range p.selecting(a) {
		if len(names) < 5 && r.tooOld(a) {
			p.work += alertWork
			names = append(names, "route "+r.Name+" (since: "+r.Since.UTC().Format("2006-01-02 15:04:05 MST")+")")
		}
	}
	if names == nil {
		return ""
	}
	return "too old for " + strings.Join(names, ", ")
}

// explainSince adds that to the history of an alert that other routes have notified.
func (s *State) explainSince(p *policy, a *Alert) {
	if len(a.Notified) == 0 {
		return
	}
	if text := p.beforeSince(a); text != "" && !slices.ContainsFunc(a.History, func(e Entry) bool { return e.Text == text }) {
		s.log(a, p.now, text)
	}
}

// earlierDetail is what an occurrence keeps of the detail. Rules keep less, because a full
// batch of their alerts must fit into one log entry.
func (a *Alert) earlierDetail() string {
	if a.Source == FromRule {
		return clip(a.Detail, MaxText/4)
	}
	return clipStart(a.Detail, MaxText)
}
