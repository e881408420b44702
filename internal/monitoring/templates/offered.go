package templates

import (
	"maps"
	"slices"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node/relayid"
	"github.com/futago/futago/internal/text/human"
)

// A request may take values from offers. A scope's monitors then run on each member's own agent, and record the members' values.

// maxTestedMembers is for how many members of a scope a plan lists the monitors to test.
const maxTestedMembers = 10

// withOffer returns the request for one name, with the offered values that it does not give itself.
func (p *planner) withOffer(r Request, name string) Request {
	values := map[string]string{}
	maps.Copy(values, r.Offered[name])
	if r.Offered[name] != nil && p.isScope(name) && p.mayCheckFromInside(futago.FacilityID(name), r.Replace) {
		values[viaParameter] = string(relayid.Agent)
	}
	maps.Copy(values, r.Values)
	r.Values = values
	return r
}

// mayCheckFromInside reports whether a scope's monitors can get via: _agent without losing anything.
func (p *planner) mayCheckFromInside(scope futago.FacilityID, replace bool) bool {
	if _, settable := p.settable(viaParameter); !settable {
		return false
	}
	isInside := p.valuesOn(p.definitionOn(scope), scope)[viaParameter] == string(relayid.Agent)
	return p.installed[scope] == nil || replace || isInside
}

// recordOffers gives the members of a scope their offered values, except those that the scope has got.
func (p *planner) recordOffers(scope futago.FacilityID) error {
	request, uses := p.Request, p.Uses
	if request.Offered[string(scope)] == nil {
		return nil
	}
	var lacking []futago.FacilityID
	for _, n := range p.Index.Members(scope) {
		values := maps.Clone(request.Offered[string(n.ID)])
		if values == nil {
			lacking = append(lacking, n.ID)
			continue
		}
		if slices.Contains(request.Names, string(n.ID)) || p.installed[n.ID] != nil {
			continue // it is planned by itself
		}
		maps.DeleteFunc(values, func(name, _ string) bool { return request.Values[name] != "" })
		p.Request = Request{Action: Set, Values: values}
		if err := p.record(n.ID, scope); err != nil {
			return err
		}
		p.offered = append(p.offered, Use{ID: n.ID, On: scope})
	}
	p.Request, p.Uses = request, uses
	if len(lacking) > 0 {
		p.warn(inputfact.MembersNotOffered.New(p.Name, human.Few(lacking)))
	}
	return nil
}
