package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/httpapi/internal/jsoncheck"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/mergepatch"
)

const patchDoc = "A JSON merge patch (RFC 7396) of what GET returns: null removes a field, and a list is replaced. " +
	"The leader merges it into the current object, and the result is treated as a PUT."

// patcher is what a kind adds to its PATCH.
type patcher struct {
	// members describes the members of a patch that are no fields of the object.
	members map[string]*huma.Schema
	// finish carries them out on the merged object, and removes them. It may be nil.
	finish func(merged, patch mergepatch.Object)
	// blank has the fields of an object that a patch creates, besides its name.
	blank mergepatch.Object
	// many writes a list of merged objects. Without its function, the collection has no PATCH.
	many setter
}

// errOvertaken says that an object has changed since it was read for a change.
var errOvertaken error = futago.Errorf(futago.CodeConflict, "the object was changed concurrently").WithAction("try again")

// amend runs a change that reads an object and writes it back. No other change of this manager
// runs meanwhile. It begins again if the object is changed all the same, by way of the other manager.
func (w write) amend(ctx context.Context, current func(context.Context) (resource.Object, error), change func(context.Context) error) error {
	request := w.who.Request
	own, notes := request.Precondition, request.Notes
	return w.to.Objects.InTurn(ctx, w.who, func(ctx context.Context) error {
		for {
			read, err := current(ctx)
			if err != nil {
				return err
			}
			request.Notes = notes
			request.Precondition = func(ctx context.Context) error {
				if own != nil {
					if err := own(ctx); err != nil {
						return err
					}
				}
				now, err := current(ctx)
				if err == nil && now.Revision != read.Revision {
					return errOvertaken
				}
				return err
			}
			err = change(ctx)
			if !errors.Is(err, errOvertaken) {
				return err
			}
		}
	})
}

// amendVerified is [write.amend] for a request that only the leader serves. It reads every confirmed
// change: a new leader may not have applied them all yet, and a deposed one never will.
func (w write) amendVerified(ctx context.Context, current func(context.Context) (resource.Object, error), change func(context.Context) error) error {
	return w.amend(ctx, current, func(ctx context.Context) error {
		err := w.o.Services.Cluster.VerifyRead(ctx)
		if err != nil {
			return err
		}
		return change(ctx)
	})
}

func (r kindRoutes) registerPatch() {
	op := r.onOne("patch-"+r.noun, http.MethodPatch, "Change fields of", patchDoc, nil, r.put.reply)
	op.MaxBodyBytes = r.put.maxBytes
	r.acceptPatch(&op, &huma.Schema{Type: huma.TypeObject, Properties: r.patch.members, AdditionalProperties: true})
	if r.Only != "" {
		op.Summary = "Change some of the " + r.Only + " settings"
	} else if r.create == nil {
		r.addOption(&op, &huma.Param{Name: "create", Schema: &huma.Schema{Type: huma.TypeBoolean}, Description: "Create the object if it does not exist."})
	}
	schema := r.api.OpenAPI().Components.Schemas.Schema(r.put.request, true, "")
	r.registerSetter(op, func(ctx context.Context, w write, doc json.RawMessage) (reply shown, _ error) {
		patch, err := mergepatch.Decode(doc)
		if err != nil {
			return reply, fieldProblem("body", err.Error())
		}
		w.who.Request.Merged = true
		current := func(ctx context.Context) (resource.Object, error) {
			return w.snapshotOf(ctx, objectKey{r.kind, w.name})
		}
		err = w.amendVerified(ctx, current, func(ctx context.Context) error {
			reply, err = r.putMerged(ctx, w, patch, schema)
			return err
		})
		return reply, err
	})
}

// acceptPatch gives an operation a merge patch as its body.
func (r kindRoutes) acceptPatch(op *huma.Operation, schema *huma.Schema) {
	schema.PrecomputeMessages()
	content := &huma.MediaType{Schema: schema}
	op.RequestBody = &huma.RequestBody{Content: map[string]*huma.MediaType{formJSON: content, mergepatch.MediaType: content}}
	op.Middlewares = append(op.Middlewares, r.a.refuseOtherPatches)
}

// refuseOtherPatches keeps another patch format, such as RFC 6902, from being read as a merge patch.
func (a *API) refuseOtherPatches(ctx huma.Context, next func(huma.Context)) {
	ctx.SetHeader("Accept-Patch", mergepatch.MediaType)
	if ctx.Header("Content-Type") != "application/json-patch+json" {
		next(ctx)
		return
	}
	r, w := humachi.Unwrap(ctx)
	p := fieldProblem("header.Content-Type", "expected "+mergepatch.MediaType)
	p.Status, p.Title = http.StatusUnsupportedMediaType, http.StatusText(http.StatusUnsupportedMediaType)
	writeProblem(w, r, p)
}

// merge applies a patch to an object as the caller sees it, and returns the body of a valid PUT.
// field is the place of the patch in the request.
func (r kindRoutes) merge(ctx context.Context, w write, patch mergepatch.Object, schema *huma.Schema, field string) (json.RawMessage, error) {
	current, err := r.patchTarget(ctx, w)
	if err != nil {
		return nil, err
	}
	merged := mergepatch.Apply(current, patch)
	if r.patch.finish != nil {
		r.patch.finish(merged, patch)
	}
	doc, err := json.Marshal(merged)
	if err != nil {
		return nil, err
	}
	return doc, cmp.Or(r.checkBody(field, schema, doc), r.checkName(w.name, doc))
}

func (r kindRoutes) putMerged(ctx context.Context, w write, patch mergepatch.Object, schema *huma.Schema) (shown, error) {
	doc, err := r.merge(ctx, w, patch, schema, "body")
	if err != nil {
		return shown{}, err
	}
	reply, err := r.put.write(ctx, w, doc)
	settingsKept := r.Only != "" && w.who.Request.Effect.Report.Effect == effect.Unchanged
	if err == nil && settingsKept { // the reply of a PUT has the next revision
		return r.get.read(ctx, w.to, w.name)
	}
	return reply, err
}

// patchTarget returns the current object, or a blank one if the request may create it.
func (r kindRoutes) patchTarget(ctx context.Context, w write) (mergepatch.Object, error) {
	current, err := r.get.read(ctx, w.to, w.name)
	if flagOf(ctx, "create") && futago.CodeOf(err) == futago.CodeNotFound {
		return mergepatch.Apply(mergepatch.Object{r.keyField(): w.name}, r.patch.blank), nil
	}
	if err != nil {
		return nil, err
	}
	doc, err := json.Marshal(current.value)
	if err != nil {
		return nil, err
	}
	return mergepatch.Decode(doc)
}

// checkBody validates a document as the framework validates the body of a request.
func (r kindRoutes) checkBody(field string, schema *huma.Schema, doc []byte) error {
	if len(doc) > jsoncheck.Small {
		found := jsoncheck.Find(r.api.OpenAPI().Components.Schemas, schema, field, doc)
		if found.Count > 0 {
			return fieldProblem(found.First[0].Location, found.First[0].Message)
		}
	}
	var decoded any
	if err := json.Unmarshal(doc, &decoded); err != nil {
		return fieldProblem("body", err.Error())
	}
	var result huma.ValidateResult
	path := huma.NewPathBuffer(nil, 0)
	path.Push(field)
	huma.Validate(r.api.OpenAPI().Components.Schemas, schema, path, huma.ModeWriteToServer, decoded, &result)
	for _, failure := range result.Errors {
		detail, ok := errors.AsType[*huma.ErrorDetail](failure)
		if ok {
			return fieldProblem(detail.Location, detail.Message)
		}
	}
	return nil
}
