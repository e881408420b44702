package catalog

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/node/relayid"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// A relay receives the credentials of both monitors and nodes. So a caller who may write
// only one of the two must not decide where they go.

// checkRelayedMonitors refuses monitors with a relay from a caller who may not write nodes.
func checkRelayedMonitors(writes []record.Doc, mayWrite func(resource.Info) error) error {
	for _, w := range writes {
		var m struct{ Via futago.FacilityID }
		if mayWrite == nil || w.Class != monitoring.Monitors.Class || w.Value == nil || json.Unmarshal(w.Value, &m) != nil || !monitoring.NamesRelay(m.Via) {
			continue
		}
		if err := mayWrite(kinds.Nodes.Info); err != nil {
			return fmt.Errorf("monitor %q: via decides who receives the credentials of nodes: %w", w.Name, err)
		}
	}
	return nil
}

// checkRelays refuses a change of a relay, or of a node's relay, from a caller who may not write
// monitors and credentials.
func (e Editor) checkRelays(ctx context.Context, x *node.Index, c futago.RepositoryChange) error {
	mayWrite := e.Request.MayWrite
	if mayWrite == nil {
		return nil
	}
	refusal := cmp.Or(mayWrite(monitoring.Monitors.Info), e.mayRelayCredentials(ctx))
	if refusal == nil {
		return nil
	}
	refuse := func(id futago.FacilityID) error {
		return fmt.Errorf("%s: the change decides which relay receives the credentials of monitors: %w", id, refusal)
	}
	next, relays := x.Updated(c, 0, time.Time{}), map[futago.FacilityID]bool{}
	for _, n := range next.Members(futago.ScopeAll) {
		via, before := monitoring.ViaOf(next, n), futago.FacilityID("")
		if old, exists := x.Node(n.ID); exists {
			before = monitoring.ViaOf(x, &old)
		}
		relays[via] = true
		if via != "" && via != before {
			return refuse(n.ID)
		}
	}
	monitors, err := monitoring.Monitors.All(ctx, e.Replica.Records())
	for i := range monitors {
		relays[monitors[i].Via] = true
	}
	for _, via := range slices.Sorted(maps.Keys(relays)) {
		members := x.Nodes(via)
		for _, n := range next.Members(via) {
			old, _ := x.Node(n.ID)
			if !slices.Contains(members, n.ID) || !slices.Equal(n.HostNames, old.HostNames) || !slices.Equal(n.Addresses, old.Addresses) || n.Unmanaged != old.Unmanaged {
				return refuse(n.ID) // another agent could serve as the relay
			}
		}
	}
	return err
}

// missingRelays warns of each via that names nothing. It is no error, because a large import
// has its scopes in a later request than its nodes.
func missingRelays(x *node.Index, c futago.RepositoryChange) (notes []string) {
	vias := map[futago.FacilityID]bool{}
	for i := range c.Nodes {
		vias[c.Nodes[i].Via] = true
	}
	for _, s := range c.Scopes {
		vias[s.Via] = true
	}
	for _, s := range c.Scopes {
		delete(vias, s.ID)
	}
	for i := range c.Nodes {
		delete(vias, c.Nodes[i].ID)
	}
	for _, via := range slices.Sorted(maps.Keys(vias)) {
		_, node := x.Node(via)
		if _, scope := x.Scope(via); !node && !scope && via != "" && via != relayid.Leader {
			notes = append(notes, fmt.Sprintf("via: node or scope %q does not exist, so the checks that use it have no data", via))
		}
	}
	return notes
}
