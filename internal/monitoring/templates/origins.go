package templates

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource/origin"
)

// A monitor or dependency belongs to the template that its origin names. A template counts, changes
// and removes no other object, whatever its name is.

// byTarget has monitors by their node or scope, then by their name in the template.
type byTarget map[futago.FacilityID]map[string]*monitoring.Monitor

func (b byTarget) put(on futago.FacilityID, member string, m *monitoring.Monitor) {
	if b[on] == nil {
		b[on] = map[string]*monitoring.Monitor{}
	}
	b[on][member] = m
}

// shared returns the scope whose nodes share the template's monitors.
func (t *Template) shared() futago.FacilityID { return futago.FacilityID(t.Name) }

// originOf returns the origin of a monitor, or without a member that of a dependency.
func (a *Available) originOf(member, name string) *origin.TemplateOrigin {
	o := &origin.TemplateOrigin{Template: a.Name, Member: member, Name: name, Use: a.use}
	if member != "" {
		o.Version = a.Version
	}
	return o
}

func monitorPath(name string) string { return monitoring.Monitors.Plural + "/" + name }

func dependencyPath(name string) string { return alert.Dependencies.Plural + "/" + name }

// made reports whether an origin is that of the template's uses.
func (a *Available) made(o *origin.TemplateOrigin) bool { return o.Owner() == a.Name && o.Use == a.use }

// monitorsIn returns the template's monitors among those of a site.
func (a *Available) monitorsIn(monitors []monitoring.Monitor) byTarget {
	found := byTarget{}
	for i := range monitors {
		m := &monitors[i]
		if a.made(m.From) && found[m.On][m.From.Member] == nil {
			found.put(m.On, m.From.Member, m)
		}
	}
	return found
}

// dependencyIn returns the template's dependency for a node or scope, or nil.
func (a *Available) dependencyIn(dependencies []alert.Dependency, on futago.FacilityID) *alert.Dependency {
	for i := range dependencies {
		d := &dependencies[i]
		if a.made(d.From) && slices.Contains(d.On, on) {
			return d
		}
	}
	return nil
}

// maxName is the longest name. A longer one keeps its first keptOfName bytes, and ends in a hash.
const (
	maxName    = 64
	keptOfName = maxName - 9
)

// nameOn returns the name of a monitor or dependency for a target that does not have the plain one.
func nameOn(name string, on futago.FacilityID) string {
	name += "-" + string(on)
	if len(name) > maxName {
		return fmt.Sprintf("%s-%.4x", name[:keptOfName], sha256.Sum256([]byte(name)))
	}
	return name
}

// freeName returns the first name that is not taken: the plain one if it may be used, the one with
// the target, or that with a number.
func freeName(plain string, on futago.FacilityID, mayBePlain bool, taken func(string) bool) string {
	if mayBePlain && !taken(plain) {
		return plain
	}
	name := nameOn(plain, on)
	for n := 2; taken(name); n++ {
		name = nameOn(plain, on+futago.FacilityID("-"+strconv.Itoa(n)))
	}
	return name
}

// Print returns the template's monitors for a node or scope, for a user to edit and store. They
// have the names that they have there already, or names that replace no other monitor.
func (a *Available) Print(s Site, on futago.FacilityID, values map[string]string) ([]monitoring.Monitor, error) {
	if err := a.planner(s).checkUse([]string{string(on)}); err != nil {
		return nil, err
	}
	list, err := a.Render(on, values)
	if err != nil {
		return nil, err
	}
	have, taken := a.monitorsIn(s.Monitors)[on], map[string]bool{}
	for i := range s.Monitors {
		taken[s.Monitors[i].Name] = true
	}
	allPlain := !slices.ContainsFunc(list, func(m monitoring.Monitor) bool {
		stored := have[m.Name]
		if stored != nil {
			return stored.Name != m.Name
		}
		return taken[m.Name]
	})
	for i := range list {
		m, member := &list[i], list[i].Name
		if have[member] != nil {
			m.Name = have[member].Name
		} else {
			m.Name = freeName(member, a.suffixOn(on), allPlain && a.use == "", func(name string) bool { return taken[name] })
		}
		taken[m.Name] = true
		m.From = a.originOf(member, m.Name)
	}
	return list, nil
}
