package jobalerts

import (
	"cmp"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/fact/runfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

// The events of the job engine are hashed state, so they keep the wording of their first release
// and have no facts. Nor have the events of triggers below cluster version 4.

// jobReport matches the job engine's events.
var jobReport = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?:session (\S+) of (\S+)|job (\S+) of session (\S+)) (?:ended as (\w+) |did not (\w+) |started$)`)
})

func reportOf(e *futago.Event) (_ report, ok bool) {
	if e.Trap.Own == nil || e.Trap.Own.Topic != "jobs" || e.Reason == futago.ReasonReplayed {
		return report{}, false
	}
	m := jobReport().FindStringSubmatch(e.Trap.Message)
	if m == nil {
		return report{}, false
	}
	return report{e, sessionJob{m[1] + m[4], futago.JobID(m[2] + m[3])}, m[2] != "", futago.JobStatus(m[5]), m[6]}, true
}

// namesNodes reports whether the event of an end says where a command has failed.
func (e report) namesNodes() bool { return strings.Contains(e.Trap.Message, ": on ") }

// end returns what the event of an end says.
func (e report) end() *futago.Fact {
	what, detail, _ := strings.Cut(e.Trap.Message, ": ")
	return jobfact.Because.New(fact.Sentence(what), jobfact.Detail(detail))
}

// describeLate gives the deadline in the unit's time zone, which the job engine must not read.
func (s *session) describeLate(e report) *futago.Fact {
	_, rest, _ := strings.Cut(e.Trap.Message, " by ")
	stamp, verb, _ := strings.Cut(rest, "; now: ")
	deadline, errTime := time.Parse(time.RFC3339, stamp)
	home, errZone := zone.Load(cmp.Or(s.zone, "UTC"))
	if errTime == nil && errZone == nil {
		stamp = deadline.In(home).Format(time.RFC3339)
	}
	title := jobfact.OfSession.New(e.job, e.session)
	if s.unit != "" {
		title = titleOf(s.unit, e.job)
	}
	if e.must == "start" {
		return jobfact.LateStart.New(title, stamp, verb)
	}
	return jobfact.LateEnd.New(title, stamp, verb)
}

// missReport matches the triggers' events about a start that did not take place.
var missReport = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?s)^trigger ([^\s:]+)(?: could not start a session: |: skipping starts: |: it was due .* no session was started$)`)
})

// triggerReport returns the fact of a trigger's event. Of those without one, it converts the missed starts.
func triggerReport(t *futago.Trap) *futago.Fact {
	if t.Own.Fact != nil {
		return t.Own.Fact
	}
	if match := missReport().FindStringSubmatch(t.Message); match != nil {
		return runfact.StartMissed.Recorded(t.Message, match[1])
	}
	return nil
}

// predatesRecords reports whether an event is about a missed start below cluster version 4, which has no record.
func predatesRecords(t *futago.Trap) bool {
	return t.Own.Fact == nil && triggerReport(t) != nil
}
