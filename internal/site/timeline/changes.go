package timeline

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/objectdiff"
)

func (b *builder) readChanges(ctx context.Context) error {
	if b.Audit == nil || b.Shown == nil {
		return nil
	}
	q := access.Query{From: b.From, To: b.To, Limit: futago.MaxPage}
	return b.pages(func() (bool, error) {
		page, err := b.Audit(ctx, q)
		for _, request := range slices.Backward(page.Entries) {
			for _, c := range request.Changes {
				c, shown := b.Shown(c)
				if shown && b.concernsAny(placesOf(c)) {
					b.add(b.changeEntry(&request, c))
				}
			}
		}
		q.Before = page.Next
		return page.Next != 0, err
	}, Change, Silence)
}

// KindOf returns the kind of a change's object, or nil, and the object's name.
func KindOf(c access.Change) (k resource.Kind, name string) {
	plural, name, _ := strings.Cut(c.Object, "/")
	i := slices.IndexFunc(kinds.All, func(k resource.Kind) bool { return k.Describe().Plural == plural })
	if i < 0 {
		return nil, name
	}
	return kinds.All[i], name
}

// placesOf returns the nodes and scopes that either side of a change names.
func placesOf(c access.Change) (places []futago.FacilityID) {
	k, name := KindOf(c)
	if k == nil {
		return nil
	}
	if k == kinds.Nodes {
		return []futago.FacilityID{futago.FacilityID(name)}
	}
	if k == kinds.Scopes {
		places = []futago.FacilityID{futago.FacilityID(name)}
	}
	for _, side := range []json.RawMessage{c.Before, c.After} {
		var silence alert.Silence
		if k == alert.Silences && json.Unmarshal(side, &silence) == nil {
			places = append(places, silence.Places()...)
			continue
		}
		refs, _ := k.Refs(side) // an import records only the fields that differ, as text
		for _, r := range refs {
			if r.Class == resource.ClassFacility {
				places = append(places, futago.FacilityID(r.Name))
			}
		}
	}
	return places
}

func (b *builder) changeEntry(request *access.Entry, c access.Change) Entry {
	e := Entry{At: request.At, Kind: Change, Who: request.Who, Subject: c.Object, State: "changed", Diff: Diff(c)}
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
	case alert.Silences:
		var s alert.Silence
		_ = json.Unmarshal(c.After, &s) // a removed one has no comment
		e.Kind, e.Text, e.Node = Silence, s.Comment, b.onlyNode(&s)
	}
	return e
}

// Diff returns the first lines of a change's diff.
func Diff(c access.Change) []string {
	lines := objectdiff.Lines(c.Before, c.After)
	if len(lines) > maxDiffLines {
		return append(lines[:maxDiffLines], "…")
	}
	return lines
}
