package device

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/event/mib"
)

// enumerated stands for the profile of the sensors that MIBs enumerate. A site's disabled profile of that name turns them off.
const enumerated = "mib-states"

// shippedTable has a [Enumeration.Line] for each column, in the order of their OIDs. The program in ./mibstates writes it.
//
//go:embed enumerations.tsv
var shippedTable string

// Line returns the OID, the name and the labels, separated by tabs.
func (e *Enumeration) Line() string {
	var labels []string
	for _, number := range slices.SortedFunc(maps.Keys(e.Labels), CompareOIDs) {
		labels = append(labels, number+"="+e.Labels[number])
	}
	return strings.TrimPrefix(e.OID, enterprises+".") + "\t" + e.Name + "\t" + strings.Join(labels, " ")
}

func enumerationIn(line string) Enumeration {
	oid, rest, _ := strings.Cut(line, "\t")
	name, labels, _ := strings.Cut(rest, "\t")
	e := Enumeration{OID: enterprises + "." + oid, Name: name, Labels: mib.Labels{}}
	for pair := range strings.FieldsSeq(labels) {
		number, label, _ := strings.Cut(pair, "=")
		e.Labels[number] = label
	}
	return e
}

// shippedEnumerations compiles the columns of an enterprise when a device first has it.
var shippedEnumerations = sync.OnceValue(func() map[string]func() []*source {
	lines := map[string][]string{}
	for line := range strings.Lines(shippedTable) {
		enterprise, _, _ := strings.Cut(line, ".")
		lines[enterprise] = append(lines[enterprise], line)
	}
	byEnterprise := map[string]func() []*source{}
	for enterprise, own := range lines {
		byEnterprise[enterprise] = sync.OnceValue(func() (list []*source) {
			for _, line := range own {
				e := enumerationIn(line)
				list = append(list, e.source())
			}
			return list
		})
	}
	return byEnterprise
})

// MIBs is what a site's uploaded MIBs add to its profiles.
type MIBs struct {
	Enumerations []Enumeration `json:"enumerations,omitempty"`
	// Labels has those of the columns of the site's profiles, as these name them.
	Labels map[string]mib.Labels `json:"labels,omitempty"`
}

// NewMIBs finds the sensors in a site's MIBs, and the labels that its profiles may use.
func NewMIBs(site []Profile, names *mib.Table) (m MIBs) {
	for o := range names.Objects() {
		if e, isSensor := EnumerationOf(o); isSensor {
			m.Enumerations = append(m.Enumerations, e)
		}
	}
	slices.SortFunc(m.Enumerations, func(a, b Enumeration) int { return CompareOIDs(a.OID, b.OID) })
	m.Labels = map[string]mib.Labels{}
	for i := range site {
		for _, table := range Tables {
			for _, s := range site[i].sources(table) {
				m.addLabels(s, names)
			}
		}
	}
	return m
}

func (m *MIBs) addLabels(s Source, names *mib.Table) {
	columns, _ := absoluteColumns(s) // an invalid source is reported when its profile is compiled
	for _, oid := range columns {
		numeric, _ := names.Resolve(oid) // and an unknown name by each check
		if labels := names.Object(numeric).Labels; labels != nil {
			m.Labels[oid] = labels
		}
	}
}

// Use gives a new set the site's MIBs.
func (s *Set) Use(m MIBs) {
	s.labels, s.uploaded = m.Labels, map[string][]*source{}
	for i := range m.Enumerations {
		enterprise := enterpriseOf(m.Enumerations[i].OID)
		s.uploaded[enterprise] = append(s.uploaded[enterprise], m.Enumerations[i].source())
	}
}

// enumerations returns those of some enterprises that no profile reads, in the order of their OIDs. An uploaded one replaces a shipped one.
func (s *Set) enumerations(enterprises []string, profiled []*source) (list []*source) {
	if !s.enumerates {
		return nil
	}
	taken := map[string]bool{}
	for _, src := range profiled {
		for _, oid := range src.columns {
			numeric, _ := s.resolve(oid) // each check reports an unknown name
			taken[strings.TrimSuffix(numeric, ".0")] = true
		}
	}
	for _, enterprise := range enterprises {
		candidates := s.uploaded[enterprise]
		if shipped := shippedEnumerations()[enterprise]; shipped != nil {
			candidates = slices.Concat(candidates, shipped())
		}
		for _, src := range candidates {
			if !taken[src.stateOID()] {
				list, taken[src.stateOID()] = append(list, src), true
			}
		}
	}
	slices.SortFunc(list, func(a, b *source) int { return CompareOIDs(a.stateOID(), b.stateOID()) })
	return list
}

func (s *source) stateOID() string { return s.columns[s.stateColumn] }

// present returns those of the sorted enumerations that the device has. One request skips all columns up to its next variable.
func (v *visit) present(candidates []*source) (found []*source, _ error) {
	next := ""
	for _, s := range candidates {
		if CompareOIDs(next, s.stateOID()) <= 0 {
			following, err := v.After(s.stateOID(), 1)
			if err != nil {
				return nil, fmt.Errorf("searching for %s: %w", s.stateOID(), err)
			}
			if len(following) == 0 {
				break
			}
			next = strings.TrimPrefix(following[0].OID, ".")
		}
		if within(next, s.stateOID()) {
			found = append(found, s)
		}
	}
	return found, nil
}
