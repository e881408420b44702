package groups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago"
)

// lastFailure describes the failure under the current grant, if there was one.
func lastFailure(s *futago.GroupState) string {
	for _, f := range slices.Backward(s.Failed) {
		if f.Grant == s.Grant && f.Lost {
			return f.Why
		} else if f.Grant == s.Grant {
			return fmt.Sprintf("on host %s, %s", f.Host, f.Why)
		}
	}
	return ""
}

// cause says why the leader took a group off its host.
func (p *planner) cause(s *futago.GroupState) string {
	if _, why, found := strings.Cut(s.Why, ". Cause: "); found && s.Host == "" {
		return why
	}
	if !strings.HasPrefix(s.Why, "host ") { // the transitions that a host causes start with that
		return cmp.Or(lastFailure(s), "see futago groups why "+s.Group)
	}
	why, _, _ := strings.Cut(s.Why, "; it ")
	why, _, _ = strings.Cut(why, ", and no other")
	if p.off(s.Host) && strings.Contains(why, " is silent") { // fencing may have finished since
		return p.silence(s.Host)
	}
	if h := p.host(s.Host); h.Barred && strings.Contains(why, " is barred ") {
		why += " (" + barReason(h) + ")"
	}
	return why
}

// barReason says who or what barred a host, for a sentence that already mentions the bar.
func barReason(h futago.GroupHostState) string {
	return strings.Replace(h.Why, " barred it from running groups", "", 1)
}

// sameFailure reports whether a record is of the current grant and of the monitor that fails now.
func sameFailure(f futago.GroupFailure, s *futago.GroupState, monitor string) bool {
	return f.Grant == s.Grant && !f.Lost && (monitor == "" || strings.HasPrefix(f.Why, failure(futago.GroupOnHost{Monitor: monitor})))
}

// arrival describes a group's start on a host. The group-failover alert is raised from this text.
func (p *planner) arrival(s *futago.GroupState, h futago.MemberID) string {
	switch {
	case s.Event != futago.GroupFailover:
		return fmt.Sprintf("it starts on %s", h)
	case s.Host == "":
		return fmt.Sprintf("it resumes on %s. Cause: %s", h, p.cause(s))
	case s.Host == h:
		return fmt.Sprintf("it restarts on %s. Cause: %s", h, p.cause(s))
	}
	return fmt.Sprintf("it fails over to %s. Cause: %s", h, p.cause(s))
}
