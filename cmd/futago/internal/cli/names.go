package cli

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"time"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/internal/futago"
)

// completionTimeout bounds the wait after a press of Tab.
const completionTimeout = 2 * time.Second

type NamedObject struct{ ID, Name futago.FacilityID }

// ObjectsIn reads a collection of the REST API.
func ObjectsIn(e *Env, collection string) (objects []NamedObject, _ error) {
	cl, err := e.Client()
	if err != nil {
		return nil, err
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(e.Ctx, completionTimeout)
	defer cancel()
	err = cl.Get(ctx, "/api/v1/"+url.PathEscape(collection), nil, &objects)
	return objects, err
}

func NamesOfObjects(objects []NamedObject) (names []string) {
	for _, o := range objects {
		name := cmp.Or(o.ID, o.Name)
		if name.Valid() { // the shell expands what is printed
			names = append(names, string(name))
		}
	}
	return names
}

const facilityNames = "@nodes @scopes"

// FlagNames are the values of flags that declare no enum.
var FlagNames = map[string]string{
	"on": facilityNames, "facility": facilityNames, "via": facilityNames, "nodes": facilityNames, "node": "@nodes", "scope": "@scopes", "parent": "@scopes",
	"unit": "@jobs", "trigger": "@triggers", "credential": "@credentials", "role": "admin operator viewer @roles", "priority": "critical warning unknown",
}

// ArgumentNames returns the words for a command's positional arguments.
func ArgumentNames(n *kong.Node) string {
	if len(n.Positional) == 0 {
		return ""
	}
	switch arg, k := n.Positional[0].Name, KindNamed(n.Parent.Name); {
	case arg == "template":
		return "@available-templates " + facilityNames
	case n.Name == "update" && n.Parent.Name == "template":
		return "@available-templates"
	case arg == "session", arg == "work":
		return "@jobs"
	case k != nil && slices.Contains([]string{"name", "names", "id", n.Parent.Name}, arg) && n.Name != "add" && n.Name != "create":
		return "@" + k.Describe().Plural
	default:
		return FlagNames[arg]
	}
}
