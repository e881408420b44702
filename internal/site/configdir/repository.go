package configdir

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// batchFacilities is how many nodes and scopes one request changes.
const batchFacilities = 10_000

// addRepository plans nodes and scopes. It compares them here, by the manager's own rules,
// because the whole file can be far larger than a request.
func (p *Plan) addRepository(ctx context.Context) error {
	x, wanted := p.templates.Index, p.templates.wanted
	p.compareNodeSecrets(ctx, x, wanted.Nodes)
	if err := x.Edit().Import(wanted, false); err != nil {
		return err
	}
	sortByDepth(wanted.Scopes)
	changed, err := p.compare(x, wanted)
	if err != nil {
		return err
	}
	p.Unchanged += len(wanted.Nodes) + len(wanted.Scopes) - len(changed.Nodes) - len(changed.Scopes)
	first, err := p.addOwners(ctx, changed)
	if err != nil {
		return err
	}
	if err := p.addFacilityChanges(x, first); err != nil {
		return err
	}
	if err := p.addLeavers(changed); err != nil {
		return err
	}
	if p.prune {
		if err := p.pruneFacilities(x.Repository(), wanted); err != nil {
			return err
		}
	}
	whole := changeOf(x, changed)
	for t := range p.pruned { // only nodes and scopes so far
		whole.Remove = append(whole.Remove, futago.FacilityID(t.Name))
	}
	p.departures = append(kinds.Departures(x, whole), p.departures...)
	return nil
}

// sortByDepth puts each scope after its parent.
func sortByDepth(scopes []futago.Scope) {
	parent, depth := map[futago.FacilityID]futago.FacilityID{}, map[futago.FacilityID]int{}
	for _, s := range scopes {
		parent[s.ID] = s.Parent
	}
	for _, s := range scopes {
		for at := s.Parent; at != "" && depth[s.ID] < len(scopes); at = parent[at] { // a cycle is refused later
			depth[s.ID]++
		}
	}
	slices.SortStableFunc(scopes, func(a, b futago.Scope) int { return cmp.Compare(depth[a.ID], depth[b.ID]) })
}

// compare notes the differences, and returns the nodes and scopes that have any.
func (p *Plan) compare(x *node.Index, wanted futago.Repository) (futago.Repository, error) {
	var parts []futago.Repository
	for nodes := range slices.Chunk(wanted.Nodes, batchFacilities) {
		parts = append(parts, futago.Repository{Nodes: nodes})
	}
	for scopes := range slices.Chunk(wanted.Scopes, batchFacilities) {
		parts = append(parts, futago.Repository{Scopes: scopes})
	}
	differs := map[futago.FacilityID]bool{}
	for _, part := range parts {
		e := x.Edit()
		if err := e.Import(part, false); err != nil {
			return part, err
		}
		c, err := e.Change()
		if err != nil {
			return part, err
		}
		for _, d := range x.Differences(c) {
			differs[d.ID] = true
			p.noteFacility(d)
		}
		x = x.Updated(c, 0, time.Time{})
	}
	wanted.Nodes = slices.DeleteFunc(slices.Clone(wanted.Nodes), func(n futago.Node) bool { return !differs[n.ID] })
	wanted.Scopes = slices.DeleteFunc(slices.Clone(wanted.Scopes), func(s futago.Scope) bool { return !differs[s.ID] })
	return wanted, nil
}

func (p *Plan) noteFacility(d node.Difference) {
	c, t := access.ImportChange(d), resource.Target{Class: resource.ClassFacility, Name: string(d.ID)}
	p.Changes = append(p.Changes, Change{c.Object, d.Effect, c.Before, c.After})
	switch d.Effect {
	case node.Added:
		p.pending[t] = true
	case node.Removed:
		p.pruned[t] = true
	case node.Changed:
	}
}

// facilityWrites imports the changed nodes and scopes, in one request if they fit.
func (p *Plan) facilityWrites(changed futago.Repository) (steps []step, _ error) {
	type request struct {
		Revision uint64            `json:"revision,omitempty"`
		Nodes    []json.RawMessage `json:"nodes,omitempty"`
		Scopes   []json.RawMessage `json:"scopes,omitempty"`
	}
	put := func(route string, body []byte) {
		send := func(ctx context.Context, c *client.Client, query, key string) error {
			return c.Upload(ctx, http.MethodPut, route+query, key, "application/json", body, nil)
		}
		steps = append(steps, step{
			file:    repositoryFile,
			run:     func(ctx context.Context, c *client.Client, key string) error { return send(ctx, c, "", key) },
			preview: func(ctx context.Context, c *client.Client) error { return send(ctx, c, "?dry_run=true", newKey()) },
		})
	}
	r, size := request{Revision: changed.Revision}, 0
	flush := func() {
		if size > 0 {
			body, _ := json.Marshal(r) // its parts are valid JSON
			put(repositoryRoute, body)
			r, size = request{}, 0
		}
	}
	add := func(list *[]json.RawMessage, doc []byte) {
		if size+len(doc) > batchBytes || len(r.Nodes)+len(r.Scopes) == batchFacilities {
			flush()
		}
		*list, size = append(*list, doc), size+len(doc)
	}
	for i := range changed.Nodes {
		doc, err := encode(reflect.ValueOf(&changed.Nodes[i]))
		if err != nil {
			return nil, err
		}
		add(&r.Nodes, doc)
	}
	for _, s := range changed.Scopes {
		if doc, _ := json.Marshal(s); len(doc) > batchBytes { // strings always encode
			flush()
			put(kinds.Scopes.Path()+"/"+string(s.ID), doc)
		} else {
			add(&r.Scopes, doc)
		}
	}
	flush()
	return steps, nil
}

// pruneFacilities removes scopes before their parents, and nodes once no scope lists them.
func (p *Plan) pruneFacilities(stored, wanted futago.Repository) error {
	stays := map[futago.FacilityID]bool{"": true}
	for i := range wanted.Nodes {
		stays[wanted.Nodes[i].ID] = true
	}
	for _, s := range wanted.Scopes {
		stays[s.ID] = true
	}
	for _, s := range wanted.Scopes {
		names := append([]futago.FacilityID{s.Parent}, s.Nodes...)
		if i := slices.IndexFunc(names, func(id futago.FacilityID) bool { return !stays[id] }); i >= 0 {
			return futago.Errorf(futago.CodeInvalid, "scope %s: %q would be pruned", s.ID, names[i]).WithAction("add it to the file, or remove it from the scope")
		}
	}
	var scopes, nodes []futago.FacilityID
	stored.Scopes = slices.Clone(stored.Scopes)
	sortByDepth(stored.Scopes)
	for _, s := range slices.Backward(stored.Scopes) {
		if !stays[s.ID] {
			scopes = append(scopes, s.ID)
			p.noteFacility(node.Difference{ID: s.ID, Scope: true, Effect: node.Removed})
		}
	}
	for i := range stored.Nodes {
		if id := stored.Nodes[i].ID; !stays[id] {
			nodes = append(nodes, id)
			p.noteFacility(node.Difference{ID: id, Effect: node.Removed})
		}
	}
	shown := url.Values{"assume": {resource.AnyDeparture.Class + ":" + resource.AnyDeparture.Name}}
	route := repositoryRoute + "/removals?" + shown.Encode()
	removing := func(ids []futago.FacilityID) step {
		return step{file: repositoryFile, run: func(ctx context.Context, c *client.Client, key string) error {
			return c.Do(ctx, http.MethodPost, route, key, ids, nil)
		}}
	}
	for ids := range slices.Chunk(scopes, batchFacilities) { // nothing uses them by then, so they end nothing
		p.facilityRemovals = append(p.facilityRemovals, removing(ids))
	}
	for ids := range slices.Chunk(nodes, batchFacilities) {
		s := removing(ids)
		s.preview = func(ctx context.Context, c *client.Client) error {
			return c.Do(ctx, http.MethodPost, route+"&dry_run=true&force=true", newKey(), ids, nil)
		}
		p.facilityRemovals = append(p.facilityRemovals, s)
	}
	return nil
}
