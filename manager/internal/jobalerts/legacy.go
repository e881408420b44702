package jobalerts

import (
	"cmp"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/calendar/zone"
	"github.com/futago/futago/internal/fact/runfact"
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

// lateText gives the deadline in the unit's time zone, which the job engine must not read.
func (s *session) lateText(message string) string {
	_, rest, _ := strings.Cut(message, " by ")
	stamp, _, _ := strings.Cut(rest, ";")
	deadline, errTime := time.Parse(time.RFC3339, stamp)
	home, errZone := zone.Load(cmp.Or(s.zone, "UTC"))
	if errTime != nil || errZone != nil {
		return message
	}
	return strings.Replace(message, stamp, deadline.In(home).Format(time.RFC3339), 1)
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
