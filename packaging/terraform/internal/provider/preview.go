package provider

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// maxNamed is how many losses of a kind a warning names.
const maxNamed = 8

// loss is something that a write ends besides the object that it names.
type loss struct {
	Kind string
	Of   struct{ Kind, Name string }
	What string
}

// previewRemoval gives a plan the warnings that removing an object would give. A plan needs neither
// a leader nor the permission to write, so a failure gives none.
func (o *object) previewRemoval(ctx context.Context, prior tftypes.Value, to *diag.Diagnostics) {
	if o.api == nil || o.kind.Key == "" || !o.api.assumes(ctx) {
		return
	}
	_, err := o.send(ctx, request{method: http.MethodDelete, path: o.changeOf(o.pathOf(prior)) + "&dry_run=true"}, to)
	if statusOf(err) != http.StatusConflict {
		return
	}
	// The apply changes the object's users first. So of a forced removal, only the object's own losses remain.
	answer, err := o.api.do(ctx, request{method: http.MethodDelete, path: o.pathOf(prior) + "?declarative=true&dry_run=true&force=true", reports: true})
	var would struct{ Losses []loss }
	if err != nil || json.Unmarshal(answer.body, &would) != nil {
		return
	}
	byKind := map[string][]string{}
	for _, l := range would.Losses {
		if l.Of.Name == o.nameOf(prior) && strings.HasSuffix(o.kind.Path, "/"+l.Of.Kind) {
			byKind[l.Kind] = append(byKind[l.Kind], l.What)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		names := byKind[kind]
		if len(names) > maxNamed {
			names = append(names[:maxNamed], "and more")
		}
		to.AddWarning("Futago's warning about a "+o.kind.Resource, "its removal ends this ("+kind+"): "+strings.Join(names, ", "))
	}
}
