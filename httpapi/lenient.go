package httpapi

import (
	"bytes"
	"encoding/json"
	"io"
	"maps"
	"reflect"
	"slices"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/internal/resource/yamljson"
)

// addLenience gives an operation the option lenient, with which its body is read like a file with the object t.
func (r kindRoutes) addLenience(op *huma.Operation, t reflect.Type) {
	const name = "lenient"
	r.addOption(op, &huma.Param{
		Name: name, Schema: &huma.Schema{Type: huma.TypeBoolean},
		Description: "Accept the spellings of files: a string for a number or boolean and the reverse, one value for a list, durations, units and any letter case.",
	})
	extra := slices.Collect(maps.Keys(r.patch.members))
	op.Middlewares = append(op.Middlewares, func(ctx huma.Context, next func(huma.Context)) {
		if flagOf(ctx.Context(), name) {
			if err := respellBody(ctx, t, extra); err != nil {
				r.a.refuse(ctx, err)
				return
			}
		}
		next(ctx)
	})
}

// respellBody converts a request's body. One that is not JSON stays, for the framework to refuse.
func respellBody(ctx huma.Context, t reflect.Type, extra []string) (refusal error) {
	rewriteBody(ctx, func(doc []byte) []byte {
		if !json.Valid(doc) {
			return doc
		}
		respelt, field, err := yamljson.Respell(withoutReadOnly(t, doc), t, extra)
		if err != nil {
			p := fieldProblem("body."+field, err.Error())
			p.Action, p.Fact = "", nil // the message has the advice
			refusal = p
		}
		return respelt
	})
	return refusal
}

// rewriteBody replaces a request's body. One that is too long or cut off stays, for the framework to refuse.
func rewriteBody(ctx huma.Context, rewrite func([]byte) []byte) {
	request, _ := humachi.Unwrap(ctx)
	limit := ctx.Operation().MaxBodyBytes
	doc, err := io.ReadAll(io.LimitReader(request.Body, limit))
	if err != nil || int64(len(doc)) == limit {
		request.Body = io.NopCloser(io.MultiReader(bytes.NewReader(doc), request.Body))
		return
	}
	request.Body = io.NopCloser(bytes.NewReader(rewrite(doc)))
}
