package forms

import (
	"cmp"
	_ "embed"
	"iter"
	"reflect"
	"strings"
	"sync"
)

// descriptionText describes the fields that have no doc tag. After a line with the name of a type,
// or * for every type, each line has a key, a tab and the description.
//
//go:embed descriptions.txt
var descriptionText string

var descriptions = sync.OnceValue(func() map[string]string {
	all, owner := map[string]string{}, ""
	for line := range strings.Lines(descriptionText) {
		key, text, isField := strings.Cut(strings.TrimSpace(line), "\t")
		if isField {
			all[owner+"."+key] = text
		} else if key != "" {
			owner = key
		}
	}
	return all
})

// Described is a JSON field of a kind's type.
type Described struct {
	Key, Description string
	Type             reflect.Type
}

// Fields returns the fields of a struct and of the structs that it embeds, with their English descriptions.
func Fields(t reflect.Type) iter.Seq[Described] {
	return func(yield func(Described) bool) {
		for _, f := range reflect.VisibleFields(t) {
			key := keyOf(f)
			if key != "" && !yield(Described{key, descriptionOf(t, f), f.Type}) {
				return
			}
		}
	}
}

// descriptionOf describes a visible field of a struct.
func descriptionOf(t reflect.Type, f reflect.StructField) string {
	key, owner := keyOf(f), t
	if len(f.Index) > 1 {
		owner = t.FieldByIndex(f.Index[:len(f.Index)-1]).Type
	}
	all := descriptions()
	return cmp.Or(f.Tag.Get("doc"), all[t.String()+"."+key], all[owner.String()+"."+key], all["*."+key])
}
