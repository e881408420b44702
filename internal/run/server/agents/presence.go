package agents

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/capability"
)

const (
	// patience is how much later than its second poll an agent may come before it is missed.
	patience = 10 * time.Second
	// lookEach is the time between two looks for missed agents: what happened in between
	// becomes one event.
	lookEach = 5 * time.Second
	// comeBack is how long agents have to find the new leader. One without long polls waits for its
	// interval, and may then wait as long for the answer of a manager that hangs.
	comeBack = 2*defaultInterval + patience
	// clockTolerance is how wrong an agent's clock may be before people should know.
	clockTolerance = 10 * time.Second
)

// tellAgain is how long the same trouble with the same agent or node is reported once: a host
// that was taken over could fill the history of events.
const tellAgain = 10 * time.Minute

// report records a warning about somebody. The caller holds mu.
func (l *List) report(topic, about, message string) {
	now := time.Now()
	if key := topic + " " + about; now.Sub(l.told[key]) >= tellAgain {
		l.told[key] = now
		l.o.Report(topic, futago.SeverityWarning, message)
	}
}

// Run misses agents that stop coming, until ctx ends.
func (l *List) Run(ctx context.Context) {
	t := time.NewTicker(lookEach)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-t.C:
			l.look(ctx)
		}
	}
}

// look reports the agents that went and those that came back.
func (l *List) look(ctx context.Context) {
	gone, back, count := l.changes()
	l.tellWays()
	l.recheckConflicts()
	if len(back) > 0 {
		l.o.Report("agents-back", futago.SeverityNotice, "agents reconnected: "+some(back))
	}
	if len(gone) == 0 && !count {
		return
	}
	enrolled, err := l.o.Enrolled(ctx)
	if err != nil {
		l.log.Warn("cannot read the enrolled agents", "err", err)
		return
	}
	if gone = l.forget(enrolled, gone); len(gone) > 0 {
		l.o.Report("agents-missed", futago.SeverityWarning, "agents stopped polling: "+some(gone)+"; see futago agents")
	}
	if !count {
		return
	}
	if never, began := l.never(enrolled); len(never) > 0 {
		l.o.Report("agents-missed", futago.SeverityWarning, fmt.Sprintf("agents have not connected since this manager became leader (%s): %s; see futago agents",
			began.Format(time.TimeOnly), some(never)))
	}
}

// changes returns the ids of the agents that are missed from now on, the names of those
// that came back, and whether it is time to look who did not follow to this manager.
func (l *List) changes() (gone, back []string, count bool) {
	now, enrolled := time.Now(), l.o.Count()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.reviewDepartures(now, enrolled); !l.leads {
		return nil, nil, false
	}
	for id, s := range l.all {
		if s.here == nil && !s.missed && now.After(s.due) {
			s.missed = true
			l.noteAbsence(s)
			l.assign(s, nil, "")
			gone = append(gone, id)
		}
	}
	maps.DeleteFunc(l.told, func(_ string, at time.Time) bool { return now.Sub(at) >= tellAgain })
	if !l.counted && now.Sub(l.began) > comeBack {
		l.counted, count = true, true
	}
	back, l.back = l.back, nil
	slices.Sort(back)
	return gone, back, count
}

// tellWays has all agents hear of it, one after the other, when the managers are somewhere else.
func (l *List) tellWays() {
	ways := l.o.Managers()
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.leads || slices.Equal(ways, l.ways) {
		return
	}
	l.ways = ways
	go func(all []*session) { // ends with the last one
		for i, s := range all {
			l.mu.Lock()
			if s.told = false; s.here != nil {
				s.here.wake()
			}
			l.mu.Unlock()
			pace(i, welcomeCost)
		}
	}(slices.Collect(maps.Values(l.all)))
}

// forget drops those of the missed agents that were removed, and returns the names of the
// others.
func (l *List) forget(enrolled []futago.Agent, gone []string) (names []string) {
	known := make(map[string]string, len(enrolled))
	for _, a := range enrolled {
		known[a.ID] = a.Name
	}
	for _, id := range gone {
		if name, ok := known[id]; ok {
			names = append(names, name)
		} else {
			l.Remove(id)
		}
	}
	slices.Sort(names)
	return names
}

// never returns the names of the agents that were enrolled when this manager began to lead
// and have not come to it.
func (l *List) never(enrolled []futago.Agent) (names []string, began time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, a := range enrolled {
		if l.all[a.ID] == nil && a.EnrolledAt.Before(l.began) {
			names = append(names, a.Name)
		}
	}
	slices.Sort(names)
	return names, l.began
}

// Remove sends an agent away that was removed.
func (l *List) Remove(id string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if s := l.all[id]; s != nil {
		s.dismiss(futago.Errorf(futago.CodeUnauthorized, "the agent was removed").WithAction("re-enrol it (futago token agent)"))
		l.assign(s, nil, "")
		delete(l.all, id)
	}
}

// Connected is how many agents come now.
func (l *List) Connected() (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.all {
		if !s.missed {
			n++
		}
	}
	return n
}

// Status tells how the enrolled agents are, in the order of their names.
func (l *List) Status(enrolled []futago.Agent) []futago.AgentStatus {
	l.mu.Lock()
	defer l.mu.Unlock()
	out := make([]futago.AgentStatus, len(enrolled))
	shared := sync.OnceValue(l.sharedNames)
	for i, a := range enrolled {
		out[i] = l.status(a, shared)
		if l.relieved(a) {
			out[i].Problem = ""
		}
	}
	slices.SortFunc(out, func(a, b futago.AgentStatus) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) })
	return out
}

func (l *List) status(a futago.Agent, sharedNames func() map[string]bool) futago.AgentStatus {
	st := futago.AgentStatus{Agent: a}
	s := l.all[a.ID]
	if s == nil {
		st.Problem = "it has not connected since this manager became leader (" + l.began.UTC().Format(time.DateTime) + " UTC)"
		return st
	}
	p := &s.poll
	st.Connected, st.Since, st.Address, st.ClockOffset = !s.missed, s.since.UTC(), s.from, futago.Duration(s.clock.offset.Round(time.Millisecond))
	st.HostNames, st.Addresses, st.Version, st.Platform, st.StartedAt = p.HostNames, p.Addresses, p.Version, p.Platform, p.StartedAt
	st.Serves, st.Capabilities = s.serves, capability.Of(p)
	if s.missed {
		st.Since, st.Problem = cmp.Or(s.replied, s.last).UTC(), "it stopped polling"
		if s.left != "" {
			st.Problem += ": " + s.left
		}
		return st
	}
	problems := []string{s.problem, l.wrongPlatform(s), s.doubt()}
	if s.awaitsAddress(sharedNames) {
		problems = problems[1:]
	}
	for _, n := range s.serves {
		for _, o := range l.serving[n] {
			if o != s && l.doubled[n] {
				problems = append(problems, o.alsoServes(n, a))
			}
		}
	}
	if s.twin.IsValid() {
		problems = append(problems, "its certificate is also used at "+s.twin.String())
	}
	if s.offset.Abs() > clockTolerance {
		problems = append(problems, "its clock is wrong by "+s.offset.Round(time.Second).String())
	}
	st.Problem = join(problems...)
	return st
}

// doubt says why an agent that is not missed yet may be gone. A poll that was parked is no sign of
// life, because a hung agent has one too. The caller holds mu.
func (s *session) doubt() string {
	switch silence := time.Since(s.replied); {
	case s.left != "":
		return "it has not reconnected yet: " + s.left
	case !s.timed && silence > 0, s.here == nil && s.poll.Hold > 0 && silence > patience:
		return "it has not responded to the leader yet"
	}
	return ""
}
