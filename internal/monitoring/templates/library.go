package templates

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/human"
)

// A monitor's origin names the version of the template that it was made from. That version is the
// base of the three-way merge when the monitor follows another one.

// Available is a template that can be applied. A shipped one is in its newest version.
type Available struct {
	Template
	Shipped  bool                 `json:"shipped" doc:"It comes with Futago, and the site has none of this name."`
	Defaults map[string]string    `json:"defaults" doc:"By parameter."`
	Version  string               `json:"version,omitempty" doc:"A number for a shipped template, and a hash for one of the site's."`
	Versions map[string]*Template `json:"versions,omitempty" doc:"Other definitions, by version: those that its monitors come from, or have in applied files."`
	Account  string               `json:"account,omitempty" doc:"The driver of the account that its checks take from the node's credentials. That for redis is optional."`
	Recorded bool                 `json:"recorded,omitempty" doc:"Always true: monitors record their template in from."`

	// use is the name of the uses that it plans. See [Available.Named].
	use string
}

func available(t Template, version string, shipped bool) Available {
	a := Available{Template: t, Shipped: shipped, Recorded: true, Version: version, Account: t.account(), Defaults: map[string]string{}}
	for _, p := range t.Parameters {
		a.Defaults[p.Name] = t.Default(p)
	}
	return a
}

// hash is the version of a site's template. It covers what decides the monitors and the dependency.
func (t *Template) hash() string {
	doc, _ := json.Marshal(Template{Parameters: t.Parameters, Monitors: t.Monitors, Down: t.Down, Service: t.Service}) // it came from JSON
	return fmt.Sprintf("%.6x", sha256.Sum256(doc))
}

// EarlierName is the stored name of a version of a site's template.
func EarlierName(template, version string) string { return template + "/" + version }

// Library is what a site stores about templates.
type Library struct {
	// Own are the site's templates.
	Own []Template
	// Earlier has their replaced definitions that monitors come from, by [EarlierName].
	Earlier map[string]*Template
}

// All returns a site's templates and the newest shipped ones that they do not replace, by name.
func All(own []Template) []Available { return Library{Own: own}.Available(nil) }

// Available returns the templates of a site with these monitors, by name.
func (l Library) Available(monitors []monitoring.Monitor) []Available {
	return l.available(shipped(), monitors)
}

func (l Library) available(histories map[string]history, monitors []monitoring.Monitor) []Available {
	inUse, byName := versionsInUse(monitors), map[string]Available{}
	for name, h := range histories {
		byName[name] = h[len(h)-1]
	}
	for _, t := range l.Own {
		byName[t.Name] = available(t, t.hash(), false)
	}
	all := slices.SortedFunc(maps.Values(byName), func(a, b Available) int { return strings.Compare(a.Name, b.Name) })
	for i := range all {
		a := &all[i]
		l.addVersions(a, histories[a.Name], inUse[a.Name])
		for _, version := range a.exportedVersions(monitors) {
			if base := l.Earlier[EarlierName(a.Name, version)]; base != nil {
				a.addVersion(version, base)
			}
		}
	}
	return all
}

// versionsInUse returns the versions that monitors come from, by template.
func versionsInUse(monitors []monitoring.Monitor) map[string][]string {
	inUse := map[string][]string{}
	for i := range monitors {
		from := monitors[i].From
		if from.Owner() != "" && !slices.Contains(inUse[from.Template], from.Version) {
			inUse[from.Template] = append(inUse[from.Template], from.Version)
		}
	}
	return inUse
}

// addVersions gives a template the other definitions that its monitors come from.
func (l Library) addVersions(a *Available, h history, inUse []string) {
	for _, version := range inUse {
		base := l.Earlier[EarlierName(a.Name, version)]
		if i := h.index(cmp.Or(version, firstVersion)); i >= 0 && (a.Shipped || version != "") {
			base = &h[i].Template
		}
		if base != nil && version != a.Version {
			a.addVersion(version, base)
		}
	}
}

func (a *Available) addVersion(version string, t *Template) {
	if a.Versions == nil {
		a.Versions = map[string]*Template{}
	}
	a.Versions[version] = t
}

// baseOf returns the definition that a monitor was made from. If that is not known, it is the
// current one, and every difference counts as the site's edit.
func (a *Available) baseOf(m *monitoring.Monitor) *Template {
	return cmp.Or(a.Versions[m.From.Version], &a.Template)
}

// Becomes returns next, the template's new definition, with the versions that the monitors come from or have in files.
func (a *Available) Becomes(next Available, monitors []monitoring.Monitor) *Available {
	known := next.Versions
	next.Versions = nil
	for i := range monitors {
		m := &monitors[i]
		if m.From.Owner() == next.Name && m.From.Version != next.Version {
			next.addVersion(m.From.Version, cmp.Or(known[m.From.Version], a.baseOf(m)))
		}
	}
	for _, version := range next.exportedVersions(monitors) {
		base := cmp.Or(known[version], a.Versions[version])
		if version == a.Version {
			base = &a.Template
		}
		if base != nil {
			next.addVersion(version, base)
		}
	}
	return &next
}

// EarlierVersions returns the definitions that a site must store for the template's monitors, by [EarlierName].
func (a *Available) EarlierVersions() map[string]*Template {
	earlier := map[string]*Template{}
	for version, t := range a.Versions {
		if shipped()[a.Name].index(version) < 0 && len(t.Monitors) > 0 {
			earlier[EarlierName(a.Name, version)] = t
		}
	}
	return earlier
}

// Lookup returns one template of a list. One that does not exist has only its name.
func Lookup(all []Available, name string) *Available {
	i := slices.IndexFunc(all, func(a Available) bool { return a.Name == name })
	if i < 0 {
		return Removed(name)
	}
	return &all[i]
}

// Removed returns a template without monitors. Following it removes those of its name.
func Removed(name string) *Available {
	return &Available{Name: name, Version: "removed"}
}

// Exists reports whether the template is more than a name.
func (a *Available) Exists() bool { return len(a.Monitors) > 0 }

// Find returns one template of a list.
func Find(all []Available, name string) (*Available, error) {
	i := slices.IndexFunc(all, func(a Available) bool { return a.Name == name })
	if i < 0 {
		return nil, unknownTemplate(all, name)
	}
	return &all[i], nil
}

// WithRemoved returns the templates, and the removed ones that have left monitors. Nodes can still pause and drop those.
func WithRemoved(all []Available, monitors []monitoring.Monitor) []Available {
	for _, name := range slices.Sorted(maps.Keys(versionsInUse(monitors))) {
		if !Lookup(all, name).Exists() {
			all = append(slices.Clip(all), *Removed(name))
		}
	}
	return all
}

// FindFor returns the template of a request, which may be a removed one unless the request applies it.
func FindFor(all []Available, s Site, name string, r *Request) (*Available, error) {
	if !r.Applies() {
		all = WithRemoved(all, s.Monitors)
	}
	return Find(all, name)
}

func unknownTemplate(all []Available, name string) error {
	refusal := invalidf("template %.64q does not exist", name)
	var names []string
	for _, a := range all {
		names = append(names, a.Name)
	}
	if meant := human.Nearest(name, names); meant != "" {
		return refusal.WithAction("did you mean %s?", meant)
	}
	return refusal.WithAction("see futago template list")
}
