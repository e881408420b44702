package timeline

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/site/kinds"
)

// relation is what an alert depends on.
type relation struct {
	// nodes are its own, or those on which its job ran.
	nodes, parents []futago.FacilityID
}

// maxLogNodes is how many nodes of a job are searched for log lines.
const maxLogNodes = 100

func (b *builder) relate(parents []futago.FacilityID) {
	r := &relation{nodes: slices.Clone(b.focus.Affects.Nodes), parents: parents}
	if b.on != "" && !slices.Contains(r.nodes, b.on) {
		r.nodes = append(r.nodes, b.on)
	}
	b.related = r
	if b.on != "" || len(r.nodes) == 0 {
		return
	}
	b.members, b.places = map[futago.FacilityID]bool{}, r.nodes[:min(len(r.nodes), maxLogNodes)]
	for _, id := range r.nodes {
		b.members[id] = true
	}
}

// unrelated reports whether an entry that is not a change is about other nodes or jobs than were asked for.
func (b *builder) unrelated(e *Entry) bool {
	own := b.focus != nil && (e.Alert == b.focus.ID || e.Node != "" && e.Node == b.focus.Node)
	switch {
	case own || e.Kind == Change || e.Kind == Silence || e.Kind == Failover:
		return false
	case b.places != nil:
		return !b.members[futago.FacilityID(e.Node)]
	case b.related == nil || b.members != nil:
		return false
	case e.Kind == Job:
		return e.Subject != b.focus.Unit
	}
	return e.Node != ""
}

// accompanies reports whether a change that does not affect the alert's check is still worth showing beside it.
func (b *builder) accompanies(c access.Change) bool {
	switch k, _ := KindOf(c); k {
	case kinds.Nodes, kinds.Scopes, kinds.JobUnits, kinds.Triggers, eventrule.Rules, alert.Dependencies:
		return false
	case monitoring.Monitors:
		return b.changesCheck(c)
	case alert.Silences:
		return b.members != nil || len(placesOf(k, "", c.After)) == 0 && len(placesOf(k, "", c.Before)) == 0
	default:
		return k == nil || k.Describe().Plural != credentials
	}
}

const credentials = "credentials"

// affects reports whether a change can have caused the alert.
func (b *builder) affects(c access.Change) bool {
	a, r := b.focus, b.related
	switch k, name := KindOf(c); k {
	case nil:
		return false
	case kinds.Nodes:
		return slices.Contains(r.nodes, futago.FacilityID(name)) || slices.Contains(r.parents, futago.FacilityID(name))
	case kinds.Scopes:
		return b.changesScope(c, futago.FacilityID(name))
	case monitoring.Monitors:
		return name == a.Name && (a.Node == "" || b.changesCheck(c))
	case eventrule.Rules:
		return name == a.Name && a.Source == alert.FromRule
	case alert.Dependencies:
		return len(r.nodes) > 0 && b.concerns(c)
	case kinds.JobUnits:
		return name == a.Unit || slices.Contains(a.Affects.Units, futago.JobID(name))
	case kinds.Triggers:
		return a.Unit != "" && (unitOf(c.Before) == a.Unit || unitOf(c.After) == a.Unit)
	default:
		return k.Describe().Plural == credentials && b.usesCredential(name)
	}
}

func unitOf(trigger json.RawMessage) string {
	var t struct{ Start struct{ Unit string } }
	_ = json.Unmarshal(trigger, &t) // an absent side has none
	return t.Start.Unit
}

// hasNodeIn reports whether one of the alert's nodes is a place, or is in it.
func (b *builder) hasNodeIn(place futago.FacilityID) bool {
	return slices.ContainsFunc(b.related.nodes, func(node futago.FacilityID) bool {
		return node == place || slices.Contains(b.Nodes.ScopesOf(node), place)
	})
}

// changesScope ignores other nodes that join or leave the scope.
func (b *builder) changesScope(c access.Change, scope futago.FacilityID) bool {
	s := sidesOf(c)
	before, after := listedNodes(s.before["nodes"]), listedNodes(s.after["nodes"])
	moved := slices.ContainsFunc(b.related.nodes, func(node futago.FacilityID) bool {
		return slices.Contains(before, string(node)) != slices.Contains(after, string(node))
	})
	onlyMembers := slices.Equal(s.differing(), []string{"nodes"})
	return moved || !onlyMembers && b.hasNodeIn(scope)
}

// listedNodes reads a list, or the text that an import records of one.
func listedNodes(field json.RawMessage) (ids []string) {
	var text string
	if json.Unmarshal(field, &ids) != nil && json.Unmarshal(field, &text) == nil {
		return strings.Fields(text)
	}
	return ids
}

func (b *builder) usesCredential(name string) bool {
	return slices.ContainsFunc(b.related.nodes, func(id futago.FacilityID) bool {
		node, _ := b.Nodes.Node(id)
		return slices.Contains(node.Credentials, name) || slices.ContainsFunc(b.Nodes.ScopesOf(id), func(id futago.FacilityID) bool {
			scope, _ := b.Nodes.Scope(id)
			return slices.Contains(scope.Credentials, name)
		})
	})
}

// changesCheck reports whether a monitor checks one of the alert's nodes differently after a change.
func (b *builder) changesCheck(c access.Change) bool {
	if c.Truncated {
		return len(b.related.nodes) > 0
	}
	return slices.ContainsFunc(b.related.nodes, func(node futago.FacilityID) bool {
		return !reflect.DeepEqual(b.checkOf(c.Before, node), b.checkOf(c.After, node))
	})
}

// checkOf returns what a stored monitor means for one node, or nil if it does not check it.
func (b *builder) checkOf(doc json.RawMessage, node futago.FacilityID) *monitoring.Monitor {
	var m monitoring.Monitor
	applies := func(place futago.FacilityID) bool {
		return place == "" || place == node || slices.Contains(b.Nodes.ScopesOf(node), place)
	}
	if json.Unmarshal(doc, &m) != nil || !applies(m.On) {
		return nil
	}
	own, _ := m.UsedBy(node) // after an error, both sides still differ in what has changed
	own.Disabled = own.Disabled || m.UseOf(node).Paused
	own.Overrides = nil
	for _, o := range m.Overrides {
		if applies(o.On) {
			own.Overrides = append(own.Overrides, o)
		}
	}
	return &own
}
