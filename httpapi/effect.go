package httpapi

import (
	"bytes"
	"encoding/json"
	"io"
	"mime"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/loss"
	"github.com/futago/futago/internal/resource/warning"
	"github.com/futago/futago/internal/site/kinds"
)

// writesWithOwnOptions are the operations that change configuration objects without the options of [configures].
var writesWithOwnOptions = []string{"upload-mibs", "accept-scan", "load-probe", "unload-probe", "add-job"}

func reportsEffect(op *huma.Operation) bool {
	return configures(op) || slices.Contains(writesWithOwnOptions, op.OperationID)
}

// subjectOf returns the object that a request's path names, or names a part of. The kind is nil if there is none.
func subjectOf(ctx huma.Context) objectKey {
	collection, _, named := strings.Cut(ctx.Operation().Path, "/{")
	k := kinds.At(collection)
	if k == nil || !named {
		return objectKey{}
	}
	return objectKey{k, objectName(ctx)}
}

// reportEffect is the middleware that tells the client what a write did.
func reportEffect(ctx huma.Context, next func(huma.Context)) {
	recorder := &effect.Recorder{WantsFields: acceptsReport(ctx)}
	subject := subjectOf(ctx)
	if subject.kind != nil {
		recorder.Subject = effect.Object{Kind: subject.kind.Describe().Plural, Name: subject.name}
	}
	requestIn(ctx.Context()).Effect = recorder
	reply := &effectReply{humaContext: ctx, recorder: recorder}
	next(reply)
	if reply.held != nil {
		reply.sendReport()
	}
}

func acceptsReport(ctx huma.Context) bool {
	for accepted := range strings.SplitSeq(ctx.Header("Accept"), ",") {
		mediaType, _, _ := mime.ParseMediaType(accepted) // an invalid one is not ours
		if mediaType == effect.MediaType {
			return true
		}
	}
	return false
}

// humaContext can be embedded, although it has a method Context.
type humaContext = huma.Context

// effectReply adds the effect to a successful response, and holds its body back if a report is to replace it.
type effectReply struct {
	humaContext
	recorder *effect.Recorder

	status int
	held   *bytes.Buffer
}

// Unwrap is for [humachi.Unwrap].
func (r *effectReply) Unwrap() huma.Context { return r.humaContext }

func (r *effectReply) SetStatus(status int) {
	did := r.recorder.Report.Effect
	if status < http.StatusMultipleChoices && did != "" {
		r.SetHeader(effect.Header, string(did))
		if r.recorder.WantsFields {
			r.status, r.held = status, &bytes.Buffer{}
			return
		}
	}
	r.humaContext.SetStatus(status)
}

func (r *effectReply) BodyWriter() io.Writer {
	if r.held != nil {
		return r.held
	}
	return r.humaContext.BodyWriter()
}

func (r *effectReply) sendReport() {
	_, w := humachi.Unwrap(r)
	report := r.recorder.Report
	report.Changes = visibleChanges(callerOf(r.Context()), orEmpty(report.Changes))
	report.Warnings = w.Header().Values(warning.Header)
	report.Ends = loss.Endings(report.Losses)
	report.Result = r.held.Bytes()
	if r.status == http.StatusNoContent {
		r.status = http.StatusOK
	}
	w.Header().Set("Content-Type", effect.MediaType)
	w.WriteHeader(r.status)
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(report) // the client is gone if this fails
}

// visibleChanges leaves out the values of the kinds that a caller cannot write without limits,
// because its role may not show all of them.
func visibleChanges(c caller, changes []effect.Change) []effect.Change {
	hidden := map[string]bool{}
	for _, k := range kinds.All {
		granted := resource.Kind(kinds.Nodes) // that permission covers scopes too
		if k != kinds.Scopes {
			granted = k
		}
		hidden[k.Describe().Plural] = c.mayWrite(granted.Describe()) != nil
	}
	for _, change := range changes {
		for i := 0; hidden[change.Kind] && i < len(change.Fields); i++ {
			change.Fields[i] = effect.Field{Path: change.Fields[i].Path}
		}
	}
	return changes
}

// describeEffect documents the header and the report of a write.
func describeEffect(doc *huma.OpenAPI, op *huma.Operation) {
	if op.Responses["204"] != nil {
		op.Responses["200"] = &huma.Response{Description: "The report, if it was asked for."}
	}
	report := &huma.MediaType{Schema: doc.Components.Schemas.Schema(reflect.TypeFor[effect.Report](), true, "")}
	for status, res := range op.Responses {
		if !strings.HasPrefix(status, "2") {
			continue
		}
		if res.Headers == nil {
			res.Headers = map[string]*huma.Param{}
		}
		res.Headers[effect.Header] = &huma.Param{Ref: "#/components/headers/Effect"}
		if res.Content == nil && status != "204" {
			res.Content = map[string]*huma.MediaType{}
		}
		if res.Content != nil {
			res.Content[effect.MediaType] = report
		}
	}
	doc.Components.Headers = map[string]*huma.Param{"Effect": {
		Description: "What the request did, or in a dry run would do. With Accept: " + effect.MediaType + ", the body is a report with the diff.",
		Schema:      &huma.Schema{Type: huma.TypeString, Enum: []any{effect.Created, effect.Changed, effect.Unchanged, effect.Removed}},
	}}
}
