package console

import (
	"net/http"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/kinds"
	"github.com/futago/futago/internal/mib"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/tzdata"
)

// editable is a collection of the REST API that config.js edits. The script derives its
// forms from the OpenAPI document and sends them to the API, which authorises, audits and
// forwards them like any other request.
type editable struct{ Plural, Name, Doc string }

func editables() []editable {
	list := []editable{
		{"nodes", "node", "A node is a host or device that Futago monitors or runs jobs on."},
		{"scopes", "scope", "A scope is a group of nodes."},
		{"triggers", "trigger", "A trigger starts a job unit by schedule, event or file."},
		{"users", "user", "A user signs in with a password and has one role."},
	}
	for _, k := range kinds.Generic {
		if i := k.Describe(); k != mib.Modules && k != tzdata.Releases { // these are compiled from files
			list = append(list, editable{i.Plural, i.Name, i.Doc})
		}
	}
	slices.SortFunc(list, func(a, b editable) int { return strings.Compare(a.Plural, b.Plural) })
	return list
}

type configBody struct {
	Kinds []editable
	editable
}

func (c *console) configPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	b, plural := configBody{Kinds: editables()}, r.URL.Query().Get("kind")
	if plural == "" {
		plural = monitoring.Monitors.Plural
	}
	i := slices.IndexFunc(b.Kinds, func(e editable) bool { return e.Plural == plural })
	if i < 0 {
		return futago.Errorf(futago.CodeNotFound, "%.64q is not a kind of configuration", plural)
	}
	b.editable = b.Kinds[i]
	c.render(w, http.StatusOK, "config", page{Title: "Configure", Name: plural, Nav: "/config", Caller: who, Unknown: c.unknown(r.Context()), Body: b})
	return nil
}
