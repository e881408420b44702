package console

import (
	"net/http"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// pickedNodes is what the text of a field that picks nodes stands for.
type pickedNodes struct {
	IDs     []string `json:"ids"`
	Problem string   `json:"problem,omitempty"`
}

// pickedPart resolves q to the IDs of nodes and scopes. With many, q may be a list.
func (c *console) pickedPart(w http.ResponseWriter, r *http.Request, who Caller) error {
	v := r.URL.Query()
	var known []suggestion
	for _, kind := range []string{"nodes", "scopes"} {
		if !slices.Contains(strings.Fields(v.Get("kinds")), kind) {
			continue
		}
		list, err := c.namesOfRoles(r.Context(), who, kind, formatterOf(w))
		if err != nil {
			return err
		}
		known = append(known, list...)
	}
	ids, err := indexNames(known).resolve(typed(v.Get("q")), v.Has("many"))
	if err != nil {
		return writeJSON(w, pickedNodes{Problem: asError(err).Message})
	}
	return writeJSON(w, pickedNodes{IDs: ids})
}

// placesIn splits the IDs of nodes and scopes that a picker has listed.
func placesIn(text string) (ids []futago.FacilityID) {
	for id := range strings.FieldsSeq(strings.ReplaceAll(text, ",", " ")) {
		ids = append(ids, futago.FacilityID(id))
	}
	return ids
}

// nodesIn returns the nodes of several places, which must exist.
func nodesIn(x *node.Index, places []futago.FacilityID) (map[futago.FacilityID]bool, error) {
	nodes := map[futago.FacilityID]bool{}
	for _, place := range places {
		if _, scope := x.Scope(place); !scope && len(x.Nodes(place)) == 0 {
			return nil, futago.Errorf(futago.CodeInvalid, "there is no node or scope %q", place)
		}
		for _, id := range x.Nodes(place) {
			nodes[id] = true
		}
	}
	return nodes, nil
}

// nameIndex has the IDs that each ID or display name stands for.
type nameIndex map[string][]string

func foldName(name string) string { return strings.TrimSpace(norm.NFKC.String(name)) }

// indexNames indexes nodes and scopes. An ID takes precedence over an equal display name.
func indexNames(known []suggestion) nameIndex {
	index := nameIndex{}
	for _, s := range known {
		name := foldName(s.Detail)
		index[name] = append(index[name], s.Name)
	}
	delete(index, "")
	for _, s := range known {
		index[s.Name] = []string{s.Name}
	}
	return index
}

// resolve returns the IDs that a text stands for. An unknown ID is returned as it is, for the API to judge.
func (index nameIndex) resolve(text string, many bool) (ids []string, _ error) {
	names := []string{foldName(text)}
	if many && index[names[0]] == nil {
		names = index.split(names[0])
	}
	for _, name := range names {
		switch found := index[name]; {
		case len(found) > 1:
			return nil, futago.Errorf(futago.CodeInvalid, "several nodes or scopes are named %q; choose one from the suggestions", name)
		case len(found) == 1:
			ids = append(ids, found[0])
		case futago.FacilityID(name).Valid():
			ids = append(ids, name)
		default:
			return nil, futago.Errorf(futago.CodeNotFound, "there is no node or scope %q", name)
		}
	}
	return ids, nil
}

// split separates a list at commas, and also at spaces where every word is a known name.
func (index nameIndex) split(text string) (names []string) {
	unknown := func(name string) bool { return index[name] == nil }
	for _, item := range strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(",;、", r) }) {
		item = strings.TrimSpace(item)
		words := strings.Fields(item)
		if unknown(item) && !slices.ContainsFunc(words, unknown) {
			names = append(names, words...)
		} else {
			names = append(names, item)
		}
	}
	return names
}
