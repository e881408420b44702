// Package packs holds the shipped event rules, grouped by the devices that they are for.
package packs

import (
	_ "embed"
	"slices"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

//go:embed packs.yaml
var file []byte

// order puts the shipped rules after a site's own, which can then replace or ignore an event.
const order = 1000

// Pack is the rules for one family of devices.
type Pack struct {
	Name        string           `json:"name"`
	Description string           `json:"description"`
	Rules       []eventrule.Rule `json:"rules"`
}

// All returns the shipped packs.
func All() []Pack { return read(file) }

func read(text []byte) []Pack {
	all, err := yamljson.Read[Pack](text)
	if err != nil {
		panic(err) // a test reads the file
	}
	for _, p := range all {
		for i := range p.Rules {
			p.Rules[i].Order = order
		}
	}
	return all
}

// Rules returns the rules of the named packs. For a node or scope, their names end in its ID,
// so that they never replace those of another.
func Rules(names []string, on futago.FacilityID) (list []eventrule.Rule, _ error) {
	all := All()
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		i := slices.IndexFunc(all, func(p Pack) bool { return p.Name == name })
		if i < 0 {
			return nil, futago.Errorf(futago.CodeNotFound, "no rule pack is named %.64q", name).WithAction("see futago rule shipped")
		}
		for _, r := range all[i].Rules {
			r.On = on
			if on != "" {
				r.Name += "-" + string(on)
			}
			list = append(list, r)
		}
	}
	return list, nil
}
