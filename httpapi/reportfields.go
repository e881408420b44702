package httpapi

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/readonly"
)

// ignoreReadOnly returns the middleware of an operation that sets objects of type t. It removes the
// fields that show and set print beside an object, so that their output can be sent again.
func ignoreReadOnly(t reflect.Type) func(huma.Context, func(huma.Context)) {
	return func(ctx huma.Context, next func(huma.Context)) {
		rewriteBody(ctx, func(doc []byte) []byte { return withoutReadOnly(t, doc) })
		next(ctx)
	}
}

// withoutReadOnly takes one object or a list of them. It returns any other body unchanged.
func withoutReadOnly(t reflect.Type, doc []byte) []byte {
	mentions := func(name string) bool { return bytes.Contains(doc, []byte(strconv.Quote(name))) }
	if !mentions(effect.FieldEffect) && !mentions(readonly.FieldState) && !mentions(readonly.FieldSituation) {
		return doc
	}
	var list []json.RawMessage
	if json.Unmarshal(doc, &list) != nil {
		return objectWithoutReadOnly(t, doc)
	}
	for i := range list {
		list[i] = objectWithoutReadOnly(t, list[i])
	}
	doc, _ = json.Marshal(list) // it was decoded from JSON
	return doc
}

func objectWithoutReadOnly(t reflect.Type, doc []byte) []byte {
	var fields map[string]json.RawMessage
	if json.Unmarshal(doc, &fields) != nil {
		return doc
	}
	isObject := func(name string) bool { return bytes.HasPrefix(fields[name], []byte("{")) }
	marks := readonly.Marks{HasState: isObject(readonly.FieldState), HasSituation: isObject(readonly.FieldSituation)}
	_ = json.Unmarshal(fields[effect.FieldEffect], &marks.Effect) // any other value is no mark
	ignored := readonly.Fields(t, marks)
	for _, name := range ignored {
		delete(fields, name)
	}
	if len(ignored) == 0 || len(fields) == 0 { // a report without an object must not become an empty object
		return doc
	}
	doc, _ = json.Marshal(fields) // it was decoded from JSON
	return doc
}
