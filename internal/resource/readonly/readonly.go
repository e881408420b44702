// Package readonly names the fields that commands print beside an object. Files and the API ignore
// them in input, so that the output can be set again.
package readonly

import (
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/effect"
)

// FieldState is the field by which the status of an object is recognised.
const FieldState = "state"

// FieldSituation is the field that a GET adds to an object on request.
const FieldSituation = "situation"

// reportFields are those of the report of a write.
var reportFields = []string{effect.FieldEffect, effect.FieldChanges, "differences", "dry_run"}

// statusTypes has the type that show prints, by the type that it embeds.
var statusTypes = map[reflect.Type]reflect.Type{
	reflect.TypeFor[futago.Group](): reflect.TypeFor[futago.GroupStatus](),
}

// Marks tell a printed object from a written one, in which a read-only field is a mistake.
type Marks struct {
	// Effect is the value of the field effect.
	Effect effect.Effect
	// HasState is true if the value of [FieldState] is an object.
	HasState bool
	// HasSituation is true if the value of [FieldSituation] is an object.
	HasSituation bool
}

// Fields returns the fields to ignore in an object of type t.
func Fields(t reflect.Type, m Marks) (names []string) {
	if m.Effect.Valid() {
		names = slices.Clone(reportFields)
	}
	if m.HasSituation {
		names = append(names, FieldSituation)
	}
	status := statusTypes[t]
	if status == nil || !m.HasState {
		return names
	}
	for f := range status.Fields() {
		if !f.Anonymous {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			names = append(names, name)
		}
	}
	return names
}

// OnlyReport reports whether these are the fields of a report that has no object.
func OnlyReport(names []string) bool {
	isOwn := func(name string) bool { return !slices.Contains(reportFields, name) }
	return len(names) > 0 && !slices.ContainsFunc(names, isOwn)
}

// NoObject is the error for a report that has no object.
func NoObject() *futago.Error {
	return futago.Errorf(futago.CodeInvalid, "this is the report of a change, and contains no object")
}
