package provider

import (
	"encoding/json"

	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// A node's write leaves a pause alone unless it names it. So the state has "paused" only where the
// configuration has set it, and dropping it from there ends the pause. An operator's pause stays.

const (
	templatesKey = "templates"
	pausedKey    = "paused"
)

// nodeTemplates are a node's values, by template and parameter.
type nodeTemplates map[string]map[string]json.RawMessage

// templatesIn returns those of a node's state or plan. Any other resource has none.
func (o *object) templatesIn(state tftypes.Value) (list nodeTemplates) {
	for _, f := range o.kind.Fields {
		if f.Shared && f.Key == templatesKey {
			doc, _ := f.encode(attributesIn(state)[f.Name], false) // the values are known
			_ = json.Unmarshal(doc, &list)
		}
	}
	return list
}

// endPauses makes the members of a write end each pause that the prior state has set, and they no longer name.
func (o *object) endPauses(members map[string]json.RawMessage, prior tftypes.Value) {
	var next nodeTemplates
	if json.Unmarshal(members[templatesKey], &next) != nil {
		return
	}
	for name, values := range o.templatesIn(prior) {
		_, stays := next[name]
		began := values[pausedKey] != nil && string(values[pausedKey]) != `"false"`
		if began && stays && next[name][pausedKey] == nil {
			next[name][pausedKey] = json.RawMessage(`"false"`)
			members[templatesKey], _ = json.Marshal(next) // it came from JSON
		}
	}
}

// withoutOthersPauses returns a stored node without the pauses that the prior state does not name.
func (o *object) withoutOthersPauses(stored json.RawMessage, prior tftypes.Value) json.RawMessage {
	var members map[string]json.RawMessage
	var list nodeTemplates
	if o.kind.Resource != "node" || json.Unmarshal(stored, &members) != nil || json.Unmarshal(members[templatesKey], &list) != nil {
		return stored
	}
	named := o.templatesIn(prior)
	for name, values := range list {
		if named[name][pausedKey] == nil {
			delete(values, pausedKey)
		}
	}
	members[templatesKey], _ = json.Marshal(list) // both came from JSON
	stored, _ = json.Marshal(members)
	return stored
}
