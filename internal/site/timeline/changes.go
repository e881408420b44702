package timeline

import (
	"context"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/dashboard"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/objectdiff"
)

func (b *builder) readChanges(ctx context.Context) error {
	if b.Audit == nil || b.Shown == nil {
		return nil
	}
	q := access.Query{From: b.From, To: b.To, Limit: b.firstPage()}
	if err := b.readUnits(ctx); err != nil {
		return err
	}
	if err := b.readLaterDepartures(ctx, q); err != nil {
		return err
	}
	return b.pages(func() (bool, error) {
		q.From = b.floor
		page, err := b.readAudit(ctx, q)
		requests := make([][]Entry, len(page.Entries))
		for i := range page.Entries {
			requests[i] = b.entriesOf(&page.Entries[i])
		}
		slices.Reverse(requests)
		for _, e := range slices.Concat(requests...) {
			b.add(e)
		}
		q.Before, q.Limit = page.Next, futago.MaxPage
		return page.Next != 0, err
	}, Change, Silence)
}

// entriesOf returns what the timeline shows of a request. It must get the newest request first.
func (b *builder) entriesOf(request *access.Entry) []Entry {
	var parts []Entry
	for _, c := range request.Changes {
		b.noteDepartures(c, request.At)
		c, shown := b.Shown(c)
		if !shown {
			continue
		}
		affects := b.related != nil && b.affects(c)
		if affects || b.concerns(c) && (b.related == nil || b.accompanies(c)) {
			e := b.changeEntry(request, c)
			e.Affects = affects
			parts = append(parts, e)
		}
	}
	if !b.byRequest {
		return parts
	}
	parts = slices.DeleteFunc(parts, func(e Entry) bool { return !b.wants(e.Kind) })
	if len(parts) == 0 {
		return nil
	}
	return []Entry{requestEntry(parts)}
}

// requestEntry is a silence only if all of its parts are.
func requestEntry(parts []Entry) Entry {
	e := Entry{At: parts[0].At, Kind: Silence, Who: parts[0].Who, Parts: parts}
	if len(parts) == 1 {
		e = parts[0]
		e.Change, e.Parts = nil, parts
	}
	for i := range parts {
		e.Affects = e.Affects || parts[i].Affects
		if parts[i].Kind == Change {
			e.Kind = Change
		}
	}
	return e
}

// KindOf returns the kind of a change's object, or nil, and the object's name.
func KindOf(c access.Change) (k resource.Kind, name string) {
	plural, name, _ := strings.Cut(c.Object, "/")
	return kindsByPlural()[plural], name
}

var kindsByPlural = sync.OnceValue(func() map[string]resource.Kind {
	byPlural := map[string]resource.Kind{}
	for _, k := range slices.Backward(kinds.All) {
		byPlural[k.Describe().Plural] = k
	}
	return byPlural
})

// aside are the kinds that affect no check, alert, notification or job of a node. An object of
// them concerns only the nodes that it names.
var aside = []resource.Kind{
	kinds.Users, kinds.Tokens, access.Roles, access.Directories, access.Certificates, access.Endpoints, sso.Providers,
	retention.Policies, retention.BackupSchedules, fence.Devices, kinds.Pairs, destination.Destinations,
	templates.Templates, discovery.Discoveries, dashboard.Dashboards, display.Displays,
}

// concerns reports whether either side of a change can concern the timeline's nodes.
func (b *builder) concerns(c access.Change) bool {
	if b.members == nil {
		return true
	}
	places, isEverywhere := reachOf(c)
	if k, _ := KindOf(c); k == kinds.Triggers && places == nil && !isEverywhere {
		return b.units[unitOf(c.Before)] || b.units[unitOf(c.After)]
	}
	return isEverywhere || places != nil && b.concernsAny(places)
}

// reachOf returns the nodes and scopes that either side of a change names, and whether one applies everywhere.
// A trigger that names none has the reach of its unit.
func reachOf(c access.Change) (places []futago.FacilityID, isEverywhere bool) {
	k, name := KindOf(c)
	unrecorded := c.Before == nil && c.After == nil // it was too large
	switch {
	case k == nil:
		return nil, true
	case k == kinds.Nodes, k == kinds.Scopes && unrecorded:
		return []futago.FacilityID{futago.FacilityID(name)}, false
	case unrecorded:
		return nil, !slices.Contains(aside, k)
	}
	if edited := editedNodes(k, c); edited != nil {
		return edited, false
	}
	for _, side := range []json.RawMessage{c.Before, c.After} {
		if side == nil {
			continue
		}
		named := placesOf(k, name, side)
		places = append(places, named...)
		isEverywhere = isEverywhere || len(named) == 0 && k != kinds.Triggers && !slices.Contains(aside, k)
	}
	return places, isEverywhere
}

// editedNodes returns the nodes whose use of a monitor has changed, or nil if anything else has.
func editedNodes(k resource.Kind, c access.Change) (nodes []futago.FacilityID) {
	var before, after monitoring.Monitor
	if k != monitoring.Monitors || json.Unmarshal(c.Before, &before) != nil || json.Unmarshal(c.After, &after) != nil {
		return nil
	}
	for _, u := range slices.Concat(before.Uses, after.Uses) {
		if !reflect.DeepEqual(before.UseOf(u.Node), after.UseOf(u.Node)) && !slices.Contains(nodes, u.Node) {
			nodes = append(nodes, u.Node)
		}
	}
	before.Uses, after.Uses = nil, nil
	if !reflect.DeepEqual(before, after) {
		return nil
	}
	return nodes
}

// placesOf returns the nodes and scopes to which an object is limited.
func placesOf(k resource.Kind, name string, object json.RawMessage) (places []futago.FacilityID) {
	var silence alert.Silence
	if k == alert.Silences && json.Unmarshal(object, &silence) == nil {
		return silence.Places()
	}
	if k == kinds.Scopes {
		places = []futago.FacilityID{futago.FacilityID(name)}
	}
	refs, _ := k.JSON().Refs(object) // an import records only the fields that differ, as text
	limited := len(places) > 0
	for _, r := range refs {
		if r.Class == resource.ClassFacility {
			places = append(places, futago.FacilityID(r.Name))
			limited = limited || r.Field != "except"
		}
	}
	if !limited {
		return nil
	}
	return places
}

func (b *builder) changeEntry(request *access.Entry, c access.Change) Entry {
	e := Entry{At: request.At, Kind: Change, Who: request.Who, Subject: c.Object, State: "changed", Change: &c}
	switch {
	case c.Truncated:
	case c.Before == nil:
		e.State = "added"
	case c.After == nil:
		e.State = "removed"
	}
	switch k, name := KindOf(c); k {
	case kinds.Nodes:
		e.Node = name
	case monitoring.Monitors:
		edited := editedNodes(k, c)
		if len(edited) == 1 {
			e.Node = string(edited[0])
		}
	case alert.Silences:
		var s alert.Silence
		_ = json.Unmarshal(c.After, &s) // a removed one has no comment
		e.Kind, e.Text, e.Node = Silence, s.Comment, b.onlyNode(&s)
	}
	return e
}

// describe compares the sides of the changes that are on the page, which is the costly part of reading them.
func (b *builder) describe(entries []Entry) {
	for i := range entries {
		e := &entries[i]
		b.describe(e.Parts)
		if len(e.Parts) == 1 {
			e.Edit = e.Parts[0].Edit
		}
		if e.Change == nil {
			continue
		}
		if b.byRequest { // the console compares those that it shows
			e.Edit = EditOf(*e.Change)
		} else {
			e.Diff, e.Change = Diff(*e.Change), nil
		}
	}
}

// Diff returns the first lines of a change's diff.
func Diff(c access.Change) []string {
	lines := objectdiff.Lines(c.Before, c.After)
	if len(lines) > maxDiffLines {
		return append(lines[:maxDiffLines], "…")
	}
	return lines
}
