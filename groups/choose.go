package groups

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
)

// choose returns the first host that can run a group, beside one that is left out: the one
// that a person wants, then in the order of the definition. why says what keeps the others
// from it, or all; await that a better one is only not heard.
func (p *planner) choose(g *futago.Group, s *futago.GroupState, but futago.MemberID) (h futago.MemberID, why string, await bool) {
	list := g.HostList()
	if s.To != "" && slices.Contains(list, s.To) {
		list = append([]futago.MemberID{s.To}, slices.DeleteFunc(list, func(h futago.MemberID) bool { return h == s.To })...)
	}
	var reasons []string
	for _, h := range list {
		if h == but {
			continue
		}
		no, unheard := p.unable(g, s, h)
		if no == "" {
			return h, strings.Join(reasons, ", "), await
		}
		reasons, await = append(reasons, no), await || unheard
	}
	if len(reasons) == 0 {
		reasons = []string{"it has no other host"}
	}
	return "", strings.Join(reasons, ", "), await
}

// unable says why a host cannot run a group now; "" when it can. unheard: that may change
// every moment.
func (p *planner) unable(g *futago.Group, s *futago.GroupState, h futago.MemberID) (why string, unheard bool) {
	if why = p.excluded(g, s, h); why != "" {
		return why, false
	}
	if !p.well(h, p.now) {
		return fmt.Sprintf("host %s is silent", h), true
	}
	if p.heard[h].Leaving {
		return fmt.Sprintf("host %s is about to go down", h), false
	}
	if o := p.on(h, g.Name); o.Unfit != "" {
		return fmt.Sprintf("host %s is not eligible (%s)", h, o.Unfit), false
	}
	for _, name := range p.apart(g) {
		if o := p.state(name); o != nil && (o.Host == h || o.Host != "" && o.Leaving && o.To == h) {
			return fmt.Sprintf("%s is on host %s, and the two must run apart", name, h), false
		}
	}
	return "", false
}

// excluded returns the bar or the recent failure that keeps a group off a host, if any.
func (p *planner) excluded(g *futago.Group, s *futago.GroupState, h futago.MemberID) string {
	if host := p.host(h); host.Barred {
		return fmt.Sprintf("host %s is barred from running groups (%s)", h, barReason(host))
	}
	for _, f := range recent(s.Failed, p.now) {
		if f.Host == h && !f.Lost && !p.recovered(g, f) {
			p.again(f.At.Add(futago.GroupCalm))
			if unfit := currentFault(p.on(h, g.Name), recheck(g, f)); unfit != "" { // the recorded failure may be repaired
				return fmt.Sprintf("host %s is not eligible (%s)", h, unfit)
			}
			return fmt.Sprintf("it failed on %s at %s UTC (%s)", h, f.At.UTC().Format(time.TimeOnly), f.Why)
		}
	}
	return ""
}

// currentFault returns why a host is unfit, or else a failed check of one monitor that is still being retried.
func currentFault(on futago.GroupOnHost, monitor string) string {
	for _, c := range on.Monitors {
		if on.Unfit == "" && c.Name == monitor && c.Detail != "" {
			return c.Name + ": " + c.Detail
		}
	}
	return on.Unfit
}

// Exclusions returns, by group, why a host would not be chosen even if it reports no problem.
func Exclusions(_ private.Key, w *World, h futago.MemberID, now time.Time) map[string]string {
	p, reasons := newPlanner(w, now), map[string]string{}
	for i := range p.Groups {
		g := &p.Groups[i]
		if s := p.state(g.Name); s != nil {
			manual := slices.ContainsFunc(recent(s.Failed, now), func(f futago.GroupFailure) bool {
				return f.Host == h && !f.Lost && recheck(g, f) == ""
			})
			if why := p.excluded(g, s, h); manual && !p.host(h).Barred {
				reasons[g.Name] = why + "; after the repair, run futago groups clear " + g.Name
			} else if why != "" {
				reasons[g.Name] = why
			}
		}
	}
	return reasons
}

// recovered reports whether the monitor behind a failure passes again on the host that the group
// has left. Only a monitor with Always runs there.
func (p *planner) recovered(g *futago.Group, f futago.GroupFailure) bool {
	on, monitor := p.on(f.Host, g.Name), recheck(g, f)
	return !live(on) && slices.ContainsFunc(on.Monitors, func(c futago.CheckStatus) bool {
		return c.Name == monitor && c.State == futago.CheckOK && c.Detail == ""
	})
}

// recheck names the monitor behind a failure, if it has Always.
func recheck(g *futago.Group, f futago.GroupFailure) string {
	for _, m := range g.Monitors {
		if m.Always && strings.HasPrefix(f.Why, failure(futago.GroupOnHost{Monitor: m.Name})) {
			return m.Name
		}
	}
	return ""
}

// maxFailures bounds what a state remembers.
const maxFailures = 8

// recent are the failures that count still.
func recent(all []futago.GroupFailure, now time.Time) (list []futago.GroupFailure) {
	for _, f := range all {
		if now.Sub(f.At) < futago.GroupCalm {
			list = append(list, f)
		}
	}
	return list[max(0, len(list)-maxFailures):]
}

// failedUnder reports whether a group has failed under its present grant, and that was dealt with.
func failedUnder(s *futago.GroupState) bool {
	return slices.ContainsFunc(s.Failed, func(f futago.GroupFailure) bool { return f.Grant == s.Grant && !f.Lost })
}
