package httpapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"math"
	"reflect"
	"strconv"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/resource/mergepatch"
	"github.com/futago/futago/internal/text/textfile"
)

// addLenience gives an operation the option lenient, which converts its body to the types of the object t.
func (r kindRoutes) addLenience(op *huma.Operation, t reflect.Type) {
	const name = "lenient"
	schemas := r.api.OpenAPI().Components.Schemas
	schema := schemas.Schema(t, true, "")
	r.addOption(op, &huma.Param{
		Name: name, Schema: &huma.Schema{Type: huma.TypeBoolean},
		Description: "Accept a string for a number or boolean and the reverse, one value for a list, and durations as in files.",
	})
	op.Middlewares = append(op.Middlewares, func(ctx huma.Context, next func(huma.Context)) {
		if flagOf(ctx.Context(), name) {
			convertBody(ctx, converter{schemas}, schema)
		}
		next(ctx)
	})
}

// convertBody converts a request's body. One that is not a JSON object stays, for the framework to refuse.
func convertBody(ctx huma.Context, c converter, schema *huma.Schema) {
	rewriteBody(ctx, func(doc []byte) []byte {
		object, err := mergepatch.Decode(doc)
		if err == nil && json.Valid(doc) {
			doc, _ = json.Marshal(c.convert(object, schema)) // it was decoded from JSON
		}
		return doc
	})
}

// rewriteBody replaces a request's body. One that is too long or cut off stays, for the framework to refuse.
func rewriteBody(ctx huma.Context, rewrite func([]byte) []byte) {
	request, _ := humachi.Unwrap(ctx)
	op := ctx.Operation()
	_ = ctx.SetReadDeadline(time.Now().Add(cmp.Or(op.BodyReadTimeout, requestTimeout))) // not every connection has deadlines
	doc, err := io.ReadAll(io.LimitReader(request.Body, op.MaxBodyBytes))
	if err != nil || int64(len(doc)) == op.MaxBodyBytes {
		request.Body = io.NopCloser(io.MultiReader(bytes.NewReader(doc), request.Body))
		return
	}
	request.Body = io.NopCloser(bytes.NewReader(rewrite(doc)))
}

// converter gives decoded JSON the types of a schema. It leaves what it cannot convert for validation to report.
type converter struct{ schemas huma.Registry }

func (c converter) convert(value any, s *huma.Schema) any {
	if s != nil && s.Ref != "" {
		s = c.schemas.SchemaFromRef(s.Ref)
	}
	if s == nil || value == nil {
		return value
	}
	if s.Type == huma.TypeArray {
		items, isList := value.([]any)
		if !isList {
			items = []any{value}
		}
		for i := range items {
			items[i] = c.convert(items[i], s.Items)
		}
		return items
	}
	switch v := value.(type) {
	case mergepatch.Object:
		others, _ := s.AdditionalProperties.(*huma.Schema)
		for name := range v {
			v[name] = c.convert(v[name], cmp.Or(s.Properties[name], others))
		}
	case string:
		return fromString(v, s)
	case json.Number:
		if s.Type == huma.TypeString {
			return v.String()
		}
	case bool:
		if s.Type == huma.TypeString {
			return strconv.FormatBool(v)
		}
	}
	return value
}

func fromString(text string, s *huma.Schema) any {
	switch {
	case s.Type == huma.TypeBoolean:
		b, valid := textfile.Bool(text)
		if valid {
			return b
		}
	case s.Type == huma.TypeInteger:
		i, err := textfile.Int(text)
		if err == nil {
			return i
		}
	case s.Type == huma.TypeNumber:
		f, err := strconv.ParseFloat(text, 64)
		if err == nil && !math.IsNaN(f) && !math.IsInf(f, 0) {
			return f
		}
	case s.Extensions[formatExtension] == formatDuration:
		var d futago.Duration
		if err := d.UnmarshalText([]byte(text)); err == nil {
			return d.D().String()
		}
	}
	return text
}
