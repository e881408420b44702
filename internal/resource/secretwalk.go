package resource

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/text/credential"
)

// Owned is an element of a list whose secrets belong to a named owner, wherever it stands in the list.
type Owned interface{ SecretOwner() string }

// slot is the place of one secret in an object.
type slot struct {
	// field is the JSON path. id finds the same secret in another version of the object.
	field, id string
	// part names the enclosing job, resource or other named element. It is empty at the top.
	part string
	// owner is that of the enclosing [Owned] element.
	owner    string
	embedded bool
	// inCommand is the name of a password in a command or script. It is masked, but cannot be sealed.
	inCommand string
	// origin is that of the request that an embedded credential belongs to.
	origin string
}

// target is a setting that decides who receives the secrets of its part.
type target struct{ name, value string }

// targetFields are the JSON fields that are targets, besides URLs, "on", "tls" and "insecure".
var targetFields = []string{"host", "port", "server", "servers", "address", "device", "driver", "run", "ca", "security", "via", "issuer", "targets"}

// replacer gets each non-empty secret. After an error the secret stays as it is.
type replacer func(at slot, s string) (string, error)

func replaceSecrets[T any](v *T, f replacer) error { return walkSecrets(reflect.ValueOf(v), f).err }

// targetsOf returns the targets of each part of an open object.
func targetsOf[T any](v *T) map[string][]target {
	return walkSecrets(reflect.ValueOf(v), func(_ slot, s string) (string, error) { return s, nil }).targets
}

type secretWalk struct {
	replace replacer
	targets map[string][]target
	counts  map[string]int // of embedded credentials with the same ID
	err     error
}

// position is where a walk is.
type position struct {
	path, part, origin string
	name, key          string   // of the enclosing JSON field and map entry
	inList             bool     // below an element of the part that has no name
	owner, ownerPath   string   // of the enclosing [Owned] element
	earlier            []string // the program and the arguments before this one
}

// isCommand reports whether a string there is a command, a script or a program's argument.
func (p position) isCommand() bool {
	isOfScript := strings.HasSuffix(p.path, "script.start") || strings.HasSuffix(p.path, "script.stop")
	return isOfScript || slices.Contains([]string{"command", "script", "stop_command", "run"}, p.name)
}

func (p position) credentials(text string) []credential.Span {
	if p.earlier != nil {
		return credential.InArgument(p.earlier, text)
	}
	if p.isCommand() {
		return credential.InCommand(text)
	}
	return credential.In(p.name, p.key, text)
}

// secretID finds a field of the type Secret in another version of the object.
func (p position) secretID() string {
	if p.owner == "" {
		return p.path
	}
	return p.part + strings.TrimPrefix(p.path, p.ownerPath)
}

func walkSecrets(v reflect.Value, f replacer) *secretWalk {
	w := &secretWalk{replace: f, targets: map[string][]target{}, counts: map[string]int{}}
	if holdsSecrets(v.Type()) {
		w.walk(v, position{})
	}
	return w
}

func jsonName(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return name
}

type walkedField struct {
	index      int
	name, json string
}

var structFields sync.Map // reflect.Type to []walkedField

// walkedFields is cached, because a job unit has thousands of values of the same few types.
func walkedFields(t reflect.Type) []walkedField {
	known, _ := structFields.Load(t)
	fields, found := known.([]walkedField)
	if !found {
		for f := range t.Fields() {
			if f.IsExported() || f.Anonymous {
				fields = append(fields, walkedField{f.Index[0], f.Name, jsonName(f)})
			}
		}
		structFields.Store(t, fields)
	}
	return fields
}

// stringField returns a struct's own string field, or "".
func stringField(v reflect.Value, name string) string {
	if v.Kind() == reflect.Struct {
		for _, f := range walkedFields(v.Type()) {
			if f.name == name && v.Field(f.index).Kind() == reflect.String {
				return v.Field(f.index).String()
			}
		}
	}
	return ""
}

func (w *secretWalk) walk(v reflect.Value, at position) {
	switch v.Kind() {
	case reflect.String:
		w.note(v, at)
		w.text(v, at)
	case reflect.Bool, reflect.Int, reflect.Uint16:
		w.note(v, at)
	case reflect.Pointer:
		if at.name == "targets" { // as a whole, by its String method
			w.note(v, at)
		}
		w.walk(v.Elem(), at)
	case reflect.Struct:
		if url := stringField(v, "URL"); url != "" {
			at.origin = credential.Origin(url)
		}
		for _, f := range walkedFields(v.Type()) {
			value, next := v.Field(f.index), at
			if k := value.Kind(); (k == reflect.Pointer || k == reflect.Slice || k == reflect.Map) && value.IsNil() {
				continue
			}
			next.name, next.key = f.json, ""
			next.path = strings.Trim(at.path+"."+next.name, ".")
			if at.name == "ocf" && next.name == "params" { // they become the agent's environment
				next.name = "env"
			}
			w.walk(value, next)
		}
	case reflect.Slice:
		hasOwners := v.Type().Elem().Implements(reflect.TypeFor[Owned]())
		for i := 0; v.Type().Elem().Kind() != reflect.Uint8 && i < v.Len(); i++ {
			next := at
			next.path, next.inList = fmt.Sprintf("%s[%d]", at.path, i), true
			for _, field := range []string{"Name", "ID"} { // a job has both
				if name := stringField(v.Index(i), field); name != "" {
					next.part, next.inList = at.name+"/"+name, false
				}
			}
			if arguments, ok := reflect.TypeAssert[[]string](v); ok && at.isCommand() {
				next.earlier = arguments[:i]
			}
			if hasOwners {
				element, _ := reflect.TypeAssert[Owned](v.Index(i))
				next.owner, next.ownerPath = element.SecretOwner(), next.path
				next.part = at.name + "/" + next.owner
			}
			w.walk(v.Index(i), next)
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			value, next := reflect.New(v.Type().Elem()).Elem(), at // map values are not addressable
			value.Set(v.MapIndex(key))
			next.key = fmt.Sprint(key)
			next.path += "." + next.key
			// An object that is only read may be shared, so only a change is written.
			w.walk(value, next)
			if !reflect.DeepEqual(value.Interface(), v.MapIndex(key).Interface()) {
				v.SetMapIndex(key, value)
			}
		}
	default:
	}
}

// note records a value that is a target. Making a connection safer changes no target.
func (w *secretWalk) note(v reflect.Value, at position) {
	t := target{name: at.name}
	switch {
	case credential.IsURL(at.name):
		t.value = credential.Origin(v.String())
		if t.value == "" && at.name != "proxy" {
			return
		}
	case at.name == "run", at.name == "params":
		t.value = at.path + "=" + v.String()
	case slices.Contains(targetFields, at.name), at.name == "on" && !at.inList:
		t.value = fmt.Sprint(v)
	case at.name == "insecure" && !v.IsZero(), at.name == "tls" && v.IsZero():
	default:
		return
	}
	w.targets[at.part] = append(w.targets[at.part], t)
}

func (w *secretWalk) text(v reflect.Value, at position) {
	text := v.String()
	if v.Type() == reflect.TypeFor[Secret]() {
		if text != "" {
			text = w.one(slot{field: at.path, id: at.secretID(), part: at.part, owner: at.owner}, text)
		}
	} else if spans := at.credentials(text); len(spans) > 0 {
		var out strings.Builder
		done := 0
		for _, s := range spans {
			// The ID has no index, so it survives the insertion of a step or job.
			id := fmt.Sprintf("%q", []string{at.part, at.origin, at.name, at.key, s.Name})
			w.counts[id]++
			place := slot{field: at.path, id: fmt.Sprint(id, w.counts[id]), part: at.part, owner: at.owner, embedded: true, origin: at.origin}
			if at.isCommand() {
				place.inCommand = s.Name
			}
			out.WriteString(text[done:s.Start] + w.one(place, text[s.Start:s.End]))
			done = s.End
		}
		text = out.String() + text[done:]
	}
	if text != v.String() {
		v.SetString(text)
	}
}

func (w *secretWalk) one(at slot, s string) string {
	replaced, err := w.replace(at, s)
	w.err = errors.Join(w.err, err)
	if err != nil {
		return s
	}
	return replaced
}

var secretTypes sync.Map // reflect.Type to bool

// holdsSecrets reports whether any value of a type can have a secret, so that others are not walked.
func holdsSecrets(t reflect.Type) bool {
	known, found := secretTypes.Load(t)
	if !found {
		known, _ = secretTypes.LoadOrStore(t, hasSlot(t, map[reflect.Type]bool{}))
	}
	return known == true
}

func hasSlot(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return hasSlot(t.Elem(), seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if (f.IsExported() || f.Anonymous) && (credential.Bearing(jsonName(f)) || hasSlot(f.Type, seen)) {
				return true
			}
		}
	default:
	}
	return t == reflect.TypeFor[Secret]()
}
