package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/mergepatch"
	"github.com/futago/futago/internal/site/service"
)

// maxPatches bounds the objects of one PATCH of a collection.
const maxPatches = 20_000

// registerPatchMany registers the PATCH of a collection, which the console's lists use.
func (r kindRoutes) registerPatchMany() {
	const doc = "The body has a JSON merge patch (RFC 7396) under the name of each object. All of them are changed, or none."
	op := r.operation("patch-"+r.Plural, http.MethodPatch, "Change fields of several "+r.Plural, doc, nil, r.patch.many.reply)
	op.MaxBodyBytes = maxRepositoryBytes
	onePatch := &huma.Schema{Type: huma.TypeObject, AdditionalProperties: true}
	r.acceptPatch(&op, &huma.Schema{Type: huma.TypeObject, AdditionalProperties: onePatch, MinProperties: new(1), MaxProperties: new(maxPatches)})
	schema := r.api.OpenAPI().Components.Schemas.Schema(r.put.request, true, "")
	change(r.a, r.api, op, r.writers, func(ctx context.Context, who service.Actor, in *body[json.RawMessage]) (*body[any], error) {
		patches, err := mergepatch.Decode(in.Body)
		if err != nil {
			return nil, fieldProblem("body", err.Error())
		}
		w, names := write{API: r.a, to: r.a.services(ctx), who: who}, slices.Sorted(maps.Keys(patches))
		var reply shown
		err = w.amendVerified(ctx, w.revisionOfAll(r.kind, names), func(ctx context.Context) error {
			docs := make([]json.RawMessage, len(names))
			for i, name := range names {
				patch, _ := patches[name].(mergepatch.Object) // it has passed its schema
				docs[i], err = r.merge(ctx, write{w.API, w.to, who, name}, patch, schema, "body."+name)
				if err != nil {
					return fmt.Errorf("%s %q: %w", r.Name, name, err)
				}
			}
			list, _ := json.Marshal(docs) // each is valid
			reply, err = r.patch.many.write(ctx, w, list)
			return err
		})
		return &body[any]{reply.value}, err
	})
}

// revisionOfAll returns the function that reads a revision which changes with each of some objects.
func (a *API) revisionOfAll(k resource.Kind, names []string) func(context.Context) (resource.Object, error) {
	return func(ctx context.Context) (resource.Object, error) {
		var revisions []byte
		for _, name := range names {
			o, err := a.snapshotOf(ctx, objectKey{k, name})
			if err != nil {
				return o, err
			}
			revisions = append(revisions, o.Revision+","...)
		}
		return resource.Object{Revision: resource.Revision(revisions)}, nil
	}
}
