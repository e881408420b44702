package httpapi

import (
	"bytes"
	"encoding/json"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/resource/effect"
)

// ignoreReport is the middleware of an operation that sets objects. It removes the fields that
// "futago set -o json" prints beside an object, so that this output can be sent again.
func ignoreReport(ctx huma.Context, next func(huma.Context)) {
	rewriteBody(ctx, withoutReport)
	next(ctx)
}

// withoutReport takes one object or a list of them. It returns any other body unchanged.
func withoutReport(doc []byte) []byte {
	if !bytes.Contains(doc, []byte(strconv.Quote(effect.FieldEffect))) {
		return doc
	}
	var list []json.RawMessage
	if json.Unmarshal(doc, &list) != nil {
		return objectWithoutReport(doc)
	}
	for i := range list {
		list[i] = objectWithoutReport(list[i])
	}
	doc, _ = json.Marshal(list) // it was decoded from JSON
	return doc
}

func objectWithoutReport(doc []byte) []byte {
	var fields map[string]json.RawMessage
	if json.Unmarshal(doc, &fields) != nil {
		return doc
	}
	var did effect.Effect
	if json.Unmarshal(fields[effect.FieldEffect], &did) != nil || !did.Valid() {
		return doc
	}
	delete(fields, effect.FieldEffect)
	delete(fields, effect.FieldChanges)
	doc, _ = json.Marshal(fields) // it was decoded from JSON
	return doc
}
