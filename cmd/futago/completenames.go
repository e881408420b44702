package main

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/internal/futago"
)

// completionTimeout bounds the wait after a press of Tab.
const completionTimeout = 2 * time.Second

// namesCmd serves the completion scripts. In their lists of words, @ and a collection of the
// REST API stand for the names in it.
type namesCmd struct {
	Collection string `arg:"" help:"Such as nodes."`
}

// Run prints one name on each line.
func (c *namesCmd) Run(e *env) error {
	objects, err := objectsIn(e, c.Collection)
	if err != nil {
		return err
	}
	return e.print(objects, func(t *tabwriter.Writer) {
		for _, name := range namesOfObjects(objects) {
			row(t, name)
		}
	})
}

type namedObject struct{ ID, Name futago.FacilityID }

// objectsIn reads a collection of the REST API.
func objectsIn(e *env, collection string) (objects []namedObject, _ error) {
	cl, err := e.client()
	if err != nil {
		return nil, err
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(e.ctx, completionTimeout)
	defer cancel()
	err = cl.Get(ctx, "/api/v1/"+url.PathEscape(collection), nil, &objects)
	return objects, err
}

func namesOfObjects(objects []namedObject) (names []string) {
	for _, o := range objects {
		name := cmp.Or(o.ID, o.Name)
		if name.Valid() { // the shell expands what is printed
			names = append(names, string(name))
		}
	}
	return names
}

const facilityNames = "@nodes @scopes"

// flagNames are the values of flags that declare no enum.
var flagNames = map[string]string{
	"on": facilityNames, "facility": facilityNames, "via": facilityNames, "nodes": facilityNames, "node": "@nodes", "scope": "@scopes", "parent": "@scopes",
	"unit": "@jobs", "trigger": "@triggers", "credential": "@credentials", "role": "admin operator viewer @roles", "priority": "critical warning unknown",
}

// argumentNames returns the words for a command's positional arguments.
func argumentNames(n *kong.Node) string {
	if len(n.Positional) == 0 {
		return ""
	}
	switch arg, k := n.Positional[0].Name, kindNamed(n.Parent.Name); {
	case arg == "template":
		return "@available-templates " + facilityNames
	case n.Name == "update" && n.Parent.Name == "template":
		return "@available-templates"
	case arg == "session", arg == "work":
		return "@jobs"
	case k != nil && slices.Contains([]string{"name", "names", "id", n.Parent.Name}, arg) && n.Name != "add" && n.Name != "create":
		return "@" + k.Describe().Plural
	default:
		return flagNames[arg]
	}
}

// collectEdit adds the kinds that follow futago edit, and their names.
func (t *completions) collectEdit(root *kong.Node) {
	at := slices.IndexFunc(t.paths, func(p pathWords) bool { return p.path == "edit" })
	for _, noun := range root.Children {
		if k := kindNamed(noun.Name); k != nil && slices.ContainsFunc(noun.Children, func(n *kong.Node) bool { return n.Name == "edit" }) {
			t.paths[at].words = append(t.paths[at].words, noun.Name)
			t.paths = append(t.paths, pathWords{"edit " + noun.Name, []string{"@" + k.Describe().Plural}})
		}
	}
}
