package timeline

import (
	"context"
	"encoding/json"
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/tidwall/gjson"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// A subject is what a recorded change is found by: the path of an object, a place, or everywhere.
// It only spares the decoding of other changes. [builder.concerns] and [builder.affects] decide.
const everywhere = "*"

func placeSubject(id futago.FacilityID) string { return "@" + string(id) }

func unitSubject(id string) string { return kinds.JobUnits.Plural + "/" + id }

// subjectsOf returns all that a change can concern.
func subjectsOf(c access.Change) []string {
	subjects := []string{c.Object}
	places, isEverywhere := reachOf(c)
	switch k, _ := KindOf(c); k {
	case kinds.Scopes: // for the nodes that have left it
		s := sidesOf(c)
		for _, id := range slices.Concat(listedNodes(s.before["nodes"]), listedNodes(s.after["nodes"])) {
			places = append(places, futago.FacilityID(id))
		}
	case kinds.Triggers:
		subjects = append(subjects, unitSubject(unitOf(c.Before)), unitSubject(unitOf(c.After)))
	}
	if isEverywhere {
		subjects = append(subjects, everywhere)
	}
	for _, id := range places {
		subjects = append(subjects, placeSubject(id))
	}
	slices.Sort(subjects)
	return slices.Compact(subjects)
}

// outline finds the changes of one stored entry.
type outline struct {
	// head is the entry without its changes.
	head access.Entry
	// spans has where each change is in the entry's JSON.
	spans [][2]int
	// keys pairs the hash of each subject with a change that has it, in the order of the changes.
	keys []subjectKey
}

type subjectKey struct{ subject, change uint32 }

// maxOutlined bounds the keys of all outlines, at 8 bytes each. An entry itself counts as entryKeys.
const (
	maxOutlined = 1 << 18
	entryKeys   = 64
)

// outlines has those of the entries that were read last, by their content.
var outlines = struct {
	sync.Mutex
	byContent map[uint64]*outline
	keys      int
}{byContent: map[uint64]*outline{}}

var outlineSeed = maphash.MakeSeed()

// hashOf may be the same for two subjects, which only decodes a change in vain.
func hashOf(subject string) uint32 { return uint32(maphash.String(outlineSeed, subject) >> 32) }

func outlineOf(doc []byte) (*outline, error) {
	content := maphash.Bytes(outlineSeed, doc)
	outlines.Lock()
	o := outlines.byContent[content]
	outlines.Unlock()
	if o != nil {
		return o, nil
	}
	o = new(outline)
	if err := json.Unmarshal(doc, &o.head); err != nil {
		return nil, err
	}
	var change uint32
	gjson.GetBytes(doc, "changes").ForEach(func(_, raw gjson.Result) bool {
		o.spans = append(o.spans, [2]int{raw.Index, raw.Index + len(raw.Raw)})
		for _, subject := range subjectsOf(o.head.Changes[change]) {
			o.keys = append(o.keys, subjectKey{hashOf(subject), change})
		}
		change++
		return true
	})
	o.head.Changes = nil
	outlines.Lock()
	defer outlines.Unlock()
	size := entryKeys + len(o.keys) + 2*len(o.spans) + len(o.head.Detail)/8
	outlines.keys += size
	if outlines.keys > maxOutlined {
		clear(outlines.byContent)
		outlines.keys = size
	}
	outlines.byContent[content] = o
	return o, nil
}

// narrowTo returns the [access.Query.Narrow] of some subjects.
func narrowTo(subjects []string) func([]byte, *access.Entry) error {
	wanted := make(map[uint32]bool, len(subjects))
	for _, subject := range subjects {
		wanted[hashOf(subject)] = true
	}
	mayConcern := func(object gjson.Result) bool {
		node, isNode := strings.CutPrefix(object.Str, kinds.Nodes.Plural+"/")
		return !isNode || wanted[hashOf(placeSubject(futago.FacilityID(node)))]
	}
	return func(doc []byte, e *access.Entry) error {
		if len(doc) < smallEntry && !slices.ContainsFunc(gjson.GetBytes(doc, "changes.#.object").Array(), mayConcern) {
			e.ID = gjson.GetBytes(doc, "id").Uint()
			return e.At.UnmarshalText([]byte(gjson.GetBytes(doc, "at").Str))
		}
		o, err := outlineOf(doc)
		if err != nil {
			return err
		}
		found := o.changesOf(wanted)
		*e = o.head
		e.Changes = make([]access.Change, len(found))
		for i := 0; err == nil && i < len(found); i++ {
			span := o.spans[found[i]]
			err = json.Unmarshal(doc[span[0]:span[1]], &e.Changes[i])
		}
		return err
	}
}

// smallEntry is up to how many bytes an entry that is only about other nodes gets no outline. Most entries are such.
const smallEntry = 4 << 10

// changesOf returns the positions of the changes with one of some subjects, in order.
func (o *outline) changesOf(wanted map[uint32]bool) (found []uint32) {
	for _, k := range o.keys {
		if wanted[k.subject] && (found == nil || found[len(found)-1] != k.change) {
			found = append(found, k.change)
		}
	}
	return found
}

// reach returns the timeline's nodes with the scopes that they are in or have left, or nil if it is about all.
func (b *builder) reach() []futago.FacilityID {
	if b.members == nil {
		return nil
	}
	places := map[futago.FacilityID]bool{b.on: true}
	nodes := slices.Collect(maps.Keys(b.members))
	if b.related != nil {
		nodes = slices.Concat(nodes, b.related.nodes, b.related.parents)
	}
	for _, node := range nodes {
		for _, place := range b.Nodes.Places(node) {
			places[place] = true
		}
	}
	for scope := range b.former {
		places[scope] = true
	}
	return slices.Collect(maps.Keys(places))
}

// readUnits finds the job units that run on the timeline's nodes.
func (b *builder) readUnits(ctx context.Context) error {
	if b.members == nil || b.Units == nil {
		return nil
	}
	heads, err := b.Units(ctx, resource.Referring(resource.ClassFacility, b.reach()...))
	b.units = map[string]bool{}
	for i := range heads {
		b.units[string(heads[i].ID)] = true
	}
	return err
}

// subjects returns all by which the timeline's changes are found.
func (b *builder) subjects() []string {
	subjects := []string{everywhere}
	for _, place := range b.reach() {
		subjects = append(subjects, placeSubject(place))
	}
	for unit := range b.units {
		subjects = append(subjects, unitSubject(unit))
	}
	if a := b.focus; a != nil {
		subjects = append(subjects, monitoring.Monitors.Plural+"/"+a.Name, eventrule.Rules.Plural+"/"+a.Name)
		for _, unit := range append(slices.Clone(a.Affects.Units), futago.JobID(a.Unit)) {
			if unit != "" {
				subjects = append(subjects, unitSubject(string(unit)))
			}
		}
	}
	return subjects
}

// readAudit returns a page of the changes that can concern the timeline. If those show that a node has left
// a scope, it reads the page again, with the changes of that scope.
func (b *builder) readAudit(ctx context.Context, q access.Query) (access.Page, error) {
	if b.members == nil {
		return b.Audit(ctx, q)
	}
	for subjects := b.subjects(); ; {
		q.Narrow = narrowTo(subjects)
		page, err := b.Audit(ctx, q)
		known := len(subjects)
		for _, request := range page.Entries {
			for _, c := range request.Changes {
				for _, id := range b.scopesLeft(c) {
					subjects = b.withScope(subjects, id)
				}
			}
		}
		if err != nil || len(subjects) == known {
			return page, err
		}
	}
}

// withScope adds a scope and those above it.
func (b *builder) withScope(subjects []string, id futago.FacilityID) []string {
	for id != "" && !slices.Contains(subjects, placeSubject(id)) {
		subjects = append(subjects, placeSubject(id))
		scope, _ := b.Nodes.Scope(id)
		id = scope.Parent
	}
	return subjects
}
