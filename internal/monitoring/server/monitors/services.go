package monitors

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/task"
)

// Several monitors notice that one service has failed. Each keeps its own result and alert, and names the service's
// primary monitors as its [alert.Explainer]. The alert engine then decides which channel gets which alert.

// confirmationMargin is the time that a confirmed result takes to reach the alert engine.
const confirmationMargin = 2*sweepInterval + time.Second

// watchDownMonitors views [config.downOf], which reads the templates on first use.
func watchDownMonitors() *task.View[func() map[string]string] {
	own := task.WatchAll(templates.Templates.Records())
	return task.Watch(func(ctx context.Context, r *task.Replica, _ func() map[string]string) (func() map[string]string, error) {
		list, err := own.Get(ctx, r)
		return sync.OnceValue(func() map[string]string {
			downOf := map[string]string{}
			for _, t := range templates.All(list) {
				downOf[t.Name] = t.Down
			}
			return downOf
		}), err
	}, own)
}

// primaries returns the primary monitors of a node's services.
func (c *config) primaries(node futago.FacilityID) []*instance {
	return c.checksOf(node, func(in *instance) bool { return in.isPrimary(c.downOf()) })
}

// isPrimary reports whether an instance stands for a whole service: it is its template's down monitor, or a unit's own.
// An SQL query can fail for its own reasons, so it stands for a service only as down.
func (in *instance) isPrimary(downOf map[string]string) bool {
	p := in.policy
	if in.namedUnit() == "" && p.Session() == "" {
		return false
	}
	template := p.From.Owner()
	if downOf[template] != "" {
		return p.From.Member == downOf[template]
	}
	return p.SQL == nil && (template != "" || in.namedUnit() != "")
}

// namedUnit returns the unit whose faults an agent's check reports, or "".
func (in *instance) namedUnit() string {
	switch {
	case in.assignment == nil:
		return ""
	case in.assignment.Check.Systemd != nil:
		return in.assignment.Check.Systemd.Unit
	}
	return cmp.Or(in.unit, in.assignment.Unit)
}

// followUnit notes the unit that a result names. The caller holds mu.
func (in *instance) followUnit(r monitoring.Result) {
	if len(r) > 0 && r[0].Unit != "" {
		in.unit = r[0].Unit
	}
}

// showsSameFault reports whether a primary monitor fails for the same reason as an item of another monitor.
func (in *instance) showsSameFault(other *instance, item monitoring.Item) bool {
	unit := in.namedUnit()
	switch item.SignIn {
	case monitoring.Denied:
		return in.via == other.via && in.policy.Session() != "" && in.policy.Session() == other.policy.Session()
	case monitoring.Unreached:
		isSameUnit := unit != "" && unit == other.namedUnit()
		return isSameUnit || in.via == other.via && in.hasSameServer(other)
	}
	return unit != "" && item.OwnedBy(unit)
}

// hasSameServer reports whether two checks sign in to one server, with whichever accounts.
func (in *instance) hasSameServer(other *instance) bool {
	a, b := in.policy, other.policy
	if a.Session() == "" || b.Session() == "" || a.Socket() != b.Socket() {
		return false
	}
	return a.Socket() != "" || a.Endpoint().Host == b.Endpoint().Host && a.Endpoint().Port == b.Endpoint().Port
}

// explainersOf returns the explainers of a result's items, by key.
func (c *config) explainersOf(in *instance, at time.Time, r monitoring.Result) (byKey map[string][]alert.Explainer) {
	for _, item := range r {
		if item.SignIn == "" && item.Owners == nil {
			continue
		}
		candidates := c.primaries(in.node)
		if slices.ContainsFunc(candidates, func(primary *instance) bool { return primary.target == in.target }) {
			return nil
		}
		for _, primary := range candidates {
			if !primary.showsSameFault(in, item) || !c.operates(primary.policy.Calendar, at) {
				continue
			}
			own, expected := in.policy.FailurePriority(), primary.policy.FailurePriority()
			if item.Outcome == monitoring.NoData {
				own, expected = alert.Unknown, alert.Unknown
			}
			if in.policy.WarnsOf(item) {
				own = alert.Warning
			}
			if primary.policy.WarnsOf(item) {
				expected = alert.Warning
			}
			if byKey == nil {
				byKey = map[string][]alert.Explainer{}
			}
			byKey[item.Key] = append(byKey[item.Key], primary.asExplainer("", expected, own, at))
		}
	}
	return byKey
}

// explainersOfKill returns the alerts that report a unit which has failed because the kernel killed its process.
func (c *config) explainersOfKill(node futago.FacilityID, incident monitoring.Incident, now time.Time) (list []alert.Explainer) {
	if len(incident.Owners) == 0 {
		return nil
	}
	unit := monitoring.Item{Owners: incident.Owners}
	for _, in := range c.primaries(node) {
		if in.namedUnit() != "" && unit.OwnedBy(in.namedUnit()) && c.operates(in.policy.Calendar, now) {
			list = append(list, in.asExplainer("", in.policy.FailurePriority(), alert.Warning, now))
		}
	}
	watchesAllUnits := func(in *instance) bool { return in.policy.SystemdUnits != nil && !in.isPrimary(c.downOf()) }
	for _, in := range c.checksOf(node, watchesAllUnits) {
		isSelected := len(in.policy.Select(monitoring.Result{{Key: incident.Unit}})) > 0
		if isSelected && c.operates(in.policy.Calendar, now) {
			e := in.asExplainer(incident.Unit, in.policy.FailurePriority(), alert.Warning, now)
			e.OnlyIfSent = true
			list = append(list, e)
		}
	}
	return list
}

// asExplainer describes the alert that an item would have with an expected priority, for a problem of its own priority.
// A milder problem waits for the usual confirmation. One that is as bad waits only for the check that hurry starts.
func (in *instance) asExplainer(key string, expected, own alert.Priority, now time.Time) alert.Explainer {
	p := in.policy
	wait := time.Duration(max(p.Confirm, 1)) * p.Interval()
	if own == expected {
		wait = min(p.Interval(), shortInterval)
	}
	wait = min(wait+p.TimeLimit()+confirmationMargin, alert.MaxExplainerWait)
	return alert.Explainer{Subject: in.subject(key), Priority: expected, Until: now.Add(wait).UTC()}
}

// urgentExplainers returns the instances for which a message waits that is as bad as their own would be.
func (c *config) urgentExplainers(a *alert.Alert) (list []*instance) {
	for _, e := range a.Explainers {
		in := c.find(target{e.Subject.Name, futago.FacilityID(e.Subject.Node)})
		if in != nil && e.Awaited && e.Priority == a.Priority {
			list = append(list, in)
		}
	}
	return list
}

// hurry has the urgent explainers checked at once. The waiting problem is the confirmation of their
// next failure, so the service's one message is no later than that problem's own would be. The caller holds mu.
func (c *config) hurry(urgent map[*instance]bool) {
	for _, in := range c.instances {
		if urgent[in] && !in.isHurried && in.demand == nil {
			in.demand = &demand{since: time.Now()}
		}
		in.isHurried = urgent[in]
	}
}

// policyFor returns the policy that judges a result. The caller holds mu.
func (in *instance) policyFor(r monitoring.Result) *monitoring.Policy {
	fails := func(item monitoring.Item) bool { return item.Outcome == monitoring.Failed || item.SignIn != "" }
	if !in.isHurried || !slices.ContainsFunc(r, fails) {
		return in.policy
	}
	return confirming(in.policy, 1)
}

// noteOutage has an open alert notified again when its service stops answering, after a failure that it had answered,
// unless another monitor reports that. It may explain the others from then on, so its channels must know. The caller holds mu.
func (in *instance) noteOutage(r monitoring.Result) {
	isUnreached := len(r) == 1 && r[0].SignIn == monitoring.Unreached
	isNewOutage := isUnreached && in.failedWithSession && in.explainers == nil
	in.newCause = in.newCause || isNewOutage
	in.failedWithSession = r.FailedWhole() && r[0].SignIn == "" && in.policy.Session() != ""
}
