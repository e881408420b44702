package templates

import (
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/origin"
)

// A write that keeps the target and the type of a template's monitor edits it. Any other write takes
// its name for a monitor of the site's own, and the template's monitor continues under another name.

// Planned, as an assumed target, says that the client has called [Displace] for the monitors that it writes,
// and itself has the monitors follow the templates that it writes.
var Planned = resource.Target{Class: "template-plan", Name: "*"}

// Displace makes the written monitors that take the name of a template's monitor the site's own. It
// renames the templates' monitors in s, and returns them with the dependencies that name them.
// A monitor that returns to its former target is the template's again, and the one that stood in for it is removed.
// The writes' warnings begin with one for each monitor, in the same order.
func Displace(all []Available, s *Site, written []monitoring.Monitor) (Writes, error) {
	return displace(all, s, written, func(_, _ *monitoring.Monitor) bool { return false })
}

// displace is [Displace], except that a written monitor keeps its origin if followsTarget accepts it and the stored one.
func displace(all []Available, s *Site, written []monitoring.Monitor, followsTarget func(next, stored *monitoring.Monitor) bool) (w Writes, _ error) {
	s.Monitors, s.Dependencies = slices.Clone(s.Monitors), slices.Clone(s.Dependencies)
	place, taken, continued := map[string]int{}, map[string]bool{}, map[string]monitoring.Monitor{}
	for i := range s.Monitors {
		m := &s.Monitors[i]
		place[m.Name], taken[m.Name] = i, true
		if m.From != nil && m.From.Former != "" {
			continued[m.From.Former] = *m
		}
	}
	for i := range written {
		taken[written[i].Name] = true
	}
	var returning []*monitoring.Monitor
	for i := range written {
		next := &written[i]
		j, exists := place[next.Name]
		if renamed, found := continued[next.Name]; found && (!exists || s.Monitors[j].From.Owner() == "") {
			if returns(all, next, &renamed, exists) {
				returning = append(returning, next)
			} else if exists && sameMember(next.From, renamed.From) { // the same write again
				next.From = &origin.TemplateOrigin{}
			}
		}
		if !exists || s.Monitors[j].From.Owner() == "" {
			continue
		}
		stored := s.Monitors[j]
		if editsInPlace(all, next, &stored) {
			continue
		}
		if sameMember(origin.Settle(next.Name, next.From, stored.From), stored.From) && !followsTarget(next, &stored) {
			next.From = &origin.TemplateOrigin{}
		}
		s.Monitors[j] = monitoring.Monitor{Name: stored.Name}
		if s.Index.Nodes(stored.On) == nil || replaces(written, &stored) {
			continue
		}
		if err := w.rename(s, stored, taken); err != nil {
			return Writes{}, err
		}
	}
	for _, next := range returning {
		w.restore(s, next, continued[next.Name], written)
	}
	return w, nil
}

// returns reports whether a write moves a monitor back to where the template's continues under another name.
func returns(all []Available, next, renamed *monitoring.Monitor, exists bool) bool {
	claimsMember := sameMember(next.From, renamed.From) && (next.From.Name == "" || next.From.Name == next.Name)
	return editsInPlace(all, next, renamed) && (claimsMember || exists && next.From == nil)
}

// restore gives a template's monitor its former name back, and has next edit it. If the site has come to
// rely on the other name, both monitors stay.
func (w *Writes) restore(s *Site, next *monitoring.Monitor, renamed monitoring.Monitor, written []monitoring.Monitor) {
	isWritten := slices.ContainsFunc(written, func(m monitoring.Monitor) bool { return m.Name == renamed.Name })
	if isWritten || hasSecrets(&renamed) || s.inUse(resource.Target{Class: monitoring.Monitors.Class, Name: renamed.Name}) {
		next.From = &origin.TemplateOrigin{}
		w.warn(inputfact.MemberRepeated.New(next.Name, next.On, renamed.Name))
		return
	}
	from, interim := *renamed.From, renamed.Name
	from.Name, from.Former = next.Name, ""
	renamed.Name, renamed.From, next.From = next.Name, &from, &from
	s.Monitors = slices.DeleteFunc(s.Monitors, func(m monitoring.Monitor) bool { return m.Name == interim || m.Name == next.Name })
	s.Monitors = append(s.Monitors, renamed)
	w.Removals = append(w.Removals, monitorPath(interim))
	w.warn(inputfact.MemberReturns.New(next.Name, from.Template, interim))
	w.renameInDependency(s, &renamed, interim)
}

func hasSecrets(m *monitoring.Monitor) (found bool) {
	resource.EachSecret(m, func(string, string) { found = true })
	return found
}

func sameMember(a, b *origin.TemplateOrigin) bool {
	return a.Owner() != "" && a.Owner() == b.Owner() && a.Member == b.Member && a.Use == b.Use
}

// editsInPlace reports whether next has the target of a template's monitor, and its type or that of its member.
func editsInPlace(all []Available, next, stored *monitoring.Monitor) bool {
	t, kind := Lookup(all, stored.From.Template), next.Type().Name
	i := t.member(stored.From.Member)
	isMembersType := i >= 0 && t.Monitors[i].Type().Name == kind
	return next.On == stored.On && (kind == stored.Type().Name || isMembersType)
}

// replaces reports whether a write has a stored monitor's member on its target under another name.
func replaces(written []monitoring.Monitor, stored *monitoring.Monitor) bool {
	return slices.ContainsFunc(written, func(m monitoring.Monitor) bool {
		return m.On == stored.On && sameMember(m.From, stored.From) && m.From.Name == m.Name
	})
}

// rename plans a template's monitor under a name that is not taken.
func (w *Writes) rename(s *Site, m monitoring.Monitor, taken map[string]bool) error {
	from := *m.From
	if hasSecrets(&m) {
		return inputfact.MemberHasSecrets.Error(futago.CodeConflict, m.Name, m.On, from.Template)
	}
	from.Former = m.Name
	from.Name = freeName(from.Member, Removed(from.Template).Named(from.Use).suffixOn(m.On), false, func(name string) bool { return taken[name] })
	m.Name, m.From = from.Name, &from
	taken[m.Name] = true
	s.Monitors, w.Monitors = append(s.Monitors, m), append(w.Monitors, m)
	w.warn(inputfact.MemberContinues.New(from.Former, from.Template, m.On, m.Name))
	w.renameInDependency(s, &m, from.Former)
	return nil
}

// renameInDependency plans the template's dependency with a monitor's name in place of its former one.
func (w *Writes) renameInDependency(s *Site, m *monitoring.Monitor, former string) {
	d := Removed(m.From.Template).Named(m.From.Use).dependencyIn(s.Dependencies, m.On)
	if d != nil && slices.Contains(slices.Concat(d.Alerts, d.Only), former) {
		d.Alerts, d.Only = replaced(d.Alerts, former, m.Name), replaced(d.Only, former, m.Name)
		w.Dependencies = append(slices.DeleteFunc(w.Dependencies, func(o alert.Dependency) bool { return o.Name == d.Name }), *d)
	}
}

// replaced returns a copy of a list with another name in place of one.
func replaced(names []string, old, next string) []string {
	names = slices.Clone(names)
	if i := slices.Index(names, old); i >= 0 {
		names[i] = next
	}
	return names
}
