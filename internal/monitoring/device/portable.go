package device

import (
	"errors"
	"strings"
)

// Portable is a site's profiles for a relay, which has no MIBs.
type Portable struct {
	Profiles []Profile `json:"profiles,omitempty"`
	// Names has the numeric form of each named OID, and Unknown the error of each that has none.
	Names   map[string]string `json:"names,omitempty"`
	Unknown map[string]string `json:"unknown,omitempty"`
	MIBs    MIBs              `json:"mibs,omitzero"`
}

// NewPortable resolves the names in a site's profiles.
func NewPortable(site []Profile, resolve func(oid string) (string, error)) (Portable, error) {
	p := Portable{Profiles: site, Names: map[string]string{}, Unknown: map[string]string{}}
	set, err := Only(site, resolve)
	if err != nil {
		return p, err
	}
	for _, program := range set.programs {
		for _, sources := range program.tables {
			for _, s := range sources {
				for _, oid := range s.columns {
					p.add(oid, resolve)
				}
			}
		}
	}
	return p, nil
}

func (p Portable) add(oid string, resolve func(string) (string, error)) {
	if !namedOID.MatchString(oid) {
		return
	}
	name, _, _ := strings.Cut(oid, ".")
	if numeric, err := resolve(name); err != nil {
		p.Unknown[name] = err.Error()
	} else {
		p.Names[name] = numeric
	}
}

// Set returns what [NewSet] returns on the leader.
func (p Portable) Set() (*Set, error) {
	set, err := NewSet(p.Profiles, func(oid string) (string, error) {
		name, _, _ := strings.Cut(oid, ".")
		if problem, unknown := p.Unknown[name]; unknown {
			return "", errors.New(problem)
		}
		if numeric, named := p.Names[name]; named {
			return numeric + oid[len(name):], nil
		}
		return oid, nil
	})
	if err == nil {
		set.Use(p.MIBs)
	}
	return set, err
}
