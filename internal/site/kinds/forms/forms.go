// Package forms derives the console's forms from the declared kinds. Fields, types and help come
// from a kind's Go type; layouts.txt adds order, units and pickers, and labels.tsv the labels.
package forms

import (
	"cmp"
	"encoding"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// Field is a form, or one of its fields.
type Field struct {
	Key string `json:"key,omitempty"`
	// Type is object, list, map, string, secret, integer, number, boolean, duration, time or date.
	Type     string `json:"type"`
	Label    string `json:"label,omitempty"`
	Help     string `json:"help,omitempty"`
	Unit     string `json:"unit,omitempty"`
	Example  string `json:"example,omitempty"`
	Required bool   `json:"required,omitempty"`
	Advanced bool   `json:"advanced,omitempty"`
	Hidden   bool   `json:"hidden,omitempty"`
	// IsOn marks a boolean that is true unless it is written.
	IsOn bool `json:"is_on,omitempty"`
	// Variant marks the fields of an object of which exactly one is set.
	Variant   bool `json:"variant,omitempty"`
	Multiline bool `json:"multiline,omitempty"`
	// Commas marks a list that is typed on one line.
	Commas bool `json:"commas,omitempty"`
	// Pick has the kinds whose names are offered, separated by spaces.
	Pick    string   `json:"pick,omitempty"`
	Choices []string `json:"choices,omitempty"`
	// Metrics are those of a check, for its thresholds.
	Metrics []string `json:"metrics,omitempty"`
	Fields  []Field  `json:"fields,omitempty"`
	Item    *Field   `json:"item,omitempty"`
	// Description is the English text of the OpenAPI document. A form shows only Help.
	Description string `json:"-"`
	// Struct names the Go type of an object. One within an object of its own type has Recurs, and no fields.
	Struct string `json:"-"`
	Recurs bool   `json:"-"`
}

// These kinds have requests that differ from what is stored.
type (
	node struct {
		futago.Node
		Scopes []futago.FacilityID `json:"scopes,omitempty"`
	}
	user struct {
		Name     string        `json:"name"`
		Role     futago.Role   `json:"role"`
		Password futago.Secret `json:"password"`
	}
)

// Kinds returns the kinds that have a form.
func Kinds() []resource.Kind {
	return slices.DeleteFunc(append([]resource.Kind{kinds.Nodes, kinds.Scopes, kinds.Triggers, kinds.Groups, kinds.Users}, kinds.Generic...), func(k resource.Kind) bool {
		// These are compiled from files, or have a page of their own.
		return slices.Contains([]string{"mibs", "tzdata-releases", "dashboards"}, k.Describe().Plural)
	})
}

// Of returns a kind's form in English or Japanese.
func Of(k resource.Kind, japanese bool) Field {
	return builder{hints: loadHints(), japanese: japanese}.field(typeOf(k))
}

func typeOf(k resource.Kind) reflect.Type {
	switch k {
	case kinds.Nodes:
		return reflect.TypeFor[node]()
	case kinds.Users:
		return reflect.TypeFor[user]()
	}
	return k.Type()
}

type builder struct {
	*hints
	japanese bool
	within   []reflect.Type
}

func (b builder) field(t reflect.Type) Field {
	switch t {
	case reflect.TypeFor[futago.Secret](), reflect.TypeFor[resource.Secret]():
		return Field{Type: "secret"}
	case reflect.TypeFor[futago.Duration]():
		return Field{Type: "duration"}
	case reflect.TypeFor[futago.Date]():
		return Field{Type: "date"}
	case reflect.TypeFor[time.Time]():
		return Field{Type: "time"}
	case reflect.TypeFor[map[string]access.Level]():
		return b.permissions()
	case reflect.TypeFor[templates.Member]():
		f := b.object(reflect.TypeFor[monitoring.Monitor]())
		f.Fields = slices.DeleteFunc(f.Fields, func(f Field) bool { return f.Key == "on" })
		return f
	}
	if reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) {
		return Field{Type: "string"}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return b.field(t.Elem())
	case reflect.Struct:
		return b.object(t)
	case reflect.Map:
		return Field{Type: "map", Item: new(b.field(t.Elem()))}
	case reflect.Slice:
		if t.Elem() == reflect.TypeFor[byte]() { // base64
			return Field{Type: "string"}
		}
		return Field{Type: "list", Item: new(b.field(t.Elem()))}
	case reflect.String:
		return Field{Type: "string"}
	case reflect.Bool:
		return Field{Type: "boolean"}
	case reflect.Float32, reflect.Float64:
		return Field{Type: "number"}
	default:
		return Field{Type: "integer"}
	}
}

func keyOf(f reflect.StructField) string {
	key, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return strings.TrimPrefix(key, "-")
}

func (b builder) object(t reflect.Type) Field {
	o, layout := Field{Type: "object", Struct: t.String(), Recurs: slices.Contains(b.within, t)}, b.layouts[t.String()]
	if o.Recurs {
		return o
	}
	b.within = append(slices.Clip(b.within), t)
	for _, declared := range reflect.VisibleFields(t) {
		key := keyOf(declared)
		if key == "" {
			continue
		}
		f := b.field(declared.Type)
		optional := strings.Contains(declared.Tag.Get("json"), ",omit") || declared.Tag.Get("required") == "false"
		isRevision := key == "revision" // every reply has it, but a file may leave it out
		f.Key, f.Required, f.Help = key, !optional && !isRevision, declared.Tag.Get("doc")
		f.IsOn = declared.Tag.Get("unset") == "true"
		f.Description = descriptionOf(t, declared)
		if enum := declared.Tag.Get("enum"); enum != "" {
			f.Choices = strings.Split(enum, ",")
		}
		own, listed := layout[key]
		f.apply(cmp.Or(own.marks, b.layouts["*"][key].marks))
		f.Variant, f.Advanced = own.variant, layout != nil && !f.Required && (own.advanced || !listed)
		if f.Variant && t == reflect.TypeFor[monitoring.Monitor]() {
			var m monitoring.Monitor
			reflect.ValueOf(&m).Elem().FieldByIndex(declared.Index).Set(reflect.New(declared.Type.Elem()))
			f.Metrics = m.Type().Metrics
		}
		b.describe(&f, t.String())
		o.Fields = append(o.Fields, f)
	}
	rank := func(f Field) int { return cmp.Or(layout[f.Key].position, len(layout)+1) }
	slices.SortStableFunc(o.Fields, func(x, y Field) int { return rank(x) - rank(y) })
	return o
}

// permissions offers each kind with the levels that a role can have for it. Those of daily work are in sight.
func (b builder) permissions() Field {
	o, levels := Field{Type: "object"}, access.Levels()
	for _, kind := range slices.Sorted(maps.Keys(levels)) {
		f := Field{Key: kind, Type: "string", Choices: levels[kind], Description: "What the role may do with " + kind + "."}
		f.Advanced = !slices.Contains([]string{"alerts", "events", "jobs", "monitors", "nodes", "silences"}, kind)
		b.describe(&f, "permissions")
		o.Fields = append(o.Fields, f)
	}
	return o
}

func (b builder) describe(f *Field, owner string) {
	l := cmp.Or(b.labels[owner+"."+f.Key], b.labels[f.Key])
	f.Label = cmp.Or(l.english, strings.ToUpper(f.Key[:1])+strings.ReplaceAll(f.Key[1:], "_", " "))
	f.Help = cmp.Or(l.help, f.Help)
	if b.japanese {
		f.Label, f.Help = cmp.Or(l.japanese, f.Label), cmp.Or(b.help[f.Help], f.Help)
	}
}
