package costliest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/kinds"
)

// seeds are valid objects to start from. Any other kind starts from its example. A # becomes
// the number of the copy.
var seeds = map[string][]string{
	"nodes":  {`{"id":"x","host_names":["h"]}`},
	"scopes": {`{"id":"x","nodes":FLEET}`},
	"roles":  {`{"name":"x","permissions":{"jobs":"read"},"scopes":["fleet"],"units":["unit*"]}`},
	"users":  {`{"name":"x","role":"viewer","password":"sample-password"}`},
	"tokens": {`{"name":"x","role":"viewer"}`},
	"monitors": {
		`{"name":"x","on":"fleet","http":{"url":"http://{{node.address}}:9/","ca":"BUNDLE"},"overrides":[{"key":"k#"}]}`,
		`{"name":"x","on":"n1","http":{"steps":[{"url":"http://{{node.address}}:9/"}]}}`,
		`{"name":"x","on":"fleet","command":{"run":["true","{{node.id}}"]}}`,
		`{"name":"x","on":"n1","promql":{"query":"count(last_over_time(count_values('v', vector(time()))[200000s:1s]))"}}`,
	},
	"oidc-providers":   {`{"name":"x","issuer":"https://127.0.0.1:1","client_id":"i","skip_test":true,"groups":[{"name":"g","role":"viewer"}]}`},
	"pairs":            {`{"name":"x","nodes":["p#-0","p#-1"]}`},
	"fence-devices":    {`{"name":"x","host":"a","agent":"fence_true"}`},
	"backup-schedules": {`{"name":"x","directory":DIRECTORY,"passphrase":"at least twelve characters"}`},
	"job-queues":       {`{"places":1}`},
	"groups":           {`{"name":"x","manual":true,"resources":[{"name":"r","exec":{"start":"true"}}]}`},
	"jobs":             {`{"id":"x","variables":[{"name":"v","job":"j0","pattern":"a"}],"jobs":[{"id":"j0","on":"n1","run":{"command":"true"}}]}`},
	"routes":           {`{"name":"x","alerts":["rule-*"],"channels":["mailbox"],"except":[{"keys":["k"]}]}`},
	"silences":         {`{"name":"x","on":["fleet"],"until":"2200-01-01T00:00:00Z"}`},
	"dependencies":     {`{"name":"x","on":["fleet"],"parents":["n1"]}`},
	"displays":         {`{"name":"x","services":[{"name":"s#","on":"fleet"}]}`},
	"mibs":             {`{"name":"x","objects":[{"name":"o","oid":"1.3.6.1.4.1.32473.#.1","labels":{"1":"up"}}]}`},
	"rules":            {`{"name":"x","on":"fleet","event":{"pattern":"a"}}`, `{"name":"x","event":{"tag":"t#","pattern":"a"}}`, `{"name":"x","on":"fleet","absent":"700h","event":{"tag":"t"}}`},
	"guests":           {`{"name":"n#","hypervisor":"web1","probes":[{"name":"p","process":{"names":["nginx"]}}]}`},
	"triggers": {
		`{"name":"x","start":{"unit":"unit"},"event":{"from":["fleet"],"pattern":"a"}}`,
		`{"name":"x","start":{"unit":"unit"},"file":{"on":"fleet","path":"/in/*"}}`, `{"name":"x","start":{"unit":"unit"},"schedule":{"cron":"0 0 29 2 *"}}`,
	},
	"tzdata-releases": {`{"name":"iana","version":"2999a","zones":ZONES}`},
}

// route is how objects of a kind are set, if not as a list that is posted to its collection.
type route struct {
	method, path string
	// wrap is the format of a body around the list. Without it, a body is one object.
	wrap string
}

var routes = map[resource.Kind]route{
	kinds.Nodes:          {http.MethodPut, "/api/v1/repository", `{"nodes":[%s]}`},
	kinds.Scopes:         {http.MethodPut, "/api/v1/repository", `{"scopes":[%s]}`},
	kinds.Users:          {method: http.MethodPost, path: kinds.Users.Path()},
	kinds.Tokens:         {method: http.MethodPost, path: kinds.Tokens.Path()},
	kinds.JobQueues:      {method: http.MethodPut, path: kinds.JobQueues.Path() + "/{name}"},
	kinds.IntakeSettings: {method: http.MethodPut, path: kinds.IntakeSettings.Path()},
	kinds.Registration:   {method: http.MethodPut, path: kinds.Registration.Path()},
}

type object = map[string]any

// model is an object that is copied under new names.
type model struct {
	kind   resource.Kind
	object object
	// named says that its name is free to choose.
	named bool
}

func (m model) request(name string, from, count int) (method, path string, body []byte) {
	r := cmp.Or(routes[m.kind], route{http.MethodPost, m.kind.Describe().Path(), "[%s]"})
	var docs []string
	for i := from; i < from+count; i++ {
		o := maps.Clone(m.object)
		if m.named && o[m.key()] != nil && !strings.Contains(fmt.Sprint(o[m.key()]), "#") {
			o[m.key()] = fmt.Sprint(name, "-", i)
		}
		text, _ := json.Marshal(o)
		docs = append(docs, strings.ReplaceAll(string(text), "#", fmt.Sprint(i)))
	}
	return r.method, strings.Replace(r.path, "{name}", fmt.Sprint(name, "-", from), 1), fmt.Appendf(nil, cmp.Or(r.wrap, "%s"), strings.Join(docs, ","))
}

func (m model) key() string {
	if _, ok := m.object["id"]; ok {
		return "id"
	}
	return "name"
}

// models returns, for each seed of a kind, the one with the costliest patterns and the largest one.
func (c *cluster) models(t *testing.T, k resource.Kind) (list []model) {
	t.Helper()
	info := k.Describe()
	texts, listed := seeds[info.Plural]
	switch {
	case info.Only != "":
		var stored json.RawMessage
		must(t, c.Get(t.Context(), info.Path(), nil, &stored))
		texts = []string{string(stored)}
	case !listed && info.Example == "":
		t.Fatalf("the kind %s needs an example, or a seed here", info.Name)
	case !listed:
		examples := reflect.New(reflect.SliceOf(k.Type())).Elem()
		must(t, yamljson.ReadList([]byte(info.Example), examples))
		text, err := json.Marshal(examples.Index(0).Interface())
		must(t, err)
		texts = []string{string(text)}
	}
	for _, text := range texts {
		m := model{kind: k, named: info.Only == ""}
		must(t, json.Unmarshal([]byte(c.placeholders.Replace(text)), &m.object))
		valid := func() error { return c.send(t, m, "try", 0, 1, true) }
		if m.named && valid() != nil { // as with a kind that has one name
			m.named = false
		}
		if err := valid(); err != nil {
			t.Errorf("the seed of %s is refused: %v", info.Plural, err)
			continue
		}
		if routes[k].method == http.MethodPost { // its body is not the stored type, and has no free field
			list = append(list, m)
			continue
		}
		previous := ""
		for _, sizes := range []bool{false, true} {
			grower{sizes, func() bool { return valid() == nil }}.grow(m.object, k.Type(), m.key())
			snapshot, _ := json.Marshal(m.object)
			done := model{kind: k, named: m.named}
			must(t, json.Unmarshal(snapshot, &done.object))
			if text := string(snapshot); text != previous && (m.named || sizes) {
				previous, list = text, append(list, done)
			}
		}
	}
	return list
}

// grower replaces each field of an object with the costliest value that the managers accept.
type grower struct {
	sizes bool // otherwise only patterns
	valid func() bool
}

var patterns = []string{`^#[\pL\pN ]{1,200}$`, `(?:.?){1000}q#`, `(?:.?){1000}(?:.?){1000}q#`, strings.Repeat(`(?:.?){1000}`, 80)}

// grow tries each field on its own, which is quick, and then combines what was accepted.
func (g grower) grow(o object, t reflect.Type, key string) {
	for _, e := range g.edits(o, t, key) {
		if undo := e.apply(); !g.valid() {
			undo()
		}
	}
}

// edit sets a field.
type edit struct {
	in    object
	name  string
	value any
}

func (e edit) apply() (undo func()) {
	old, present := e.in[e.name]
	e.in[e.name] = e.value
	return func() {
		e.in[e.name] = old
		if !present {
			delete(e.in, e.name)
		}
	}
}

func (g grower) edits(o object, t reflect.Type, key string) (list []edit) {
	for _, f := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "" || name == "-" || name == key {
			continue
		}
		list = append(list, g.inside(o[name], f.Type)...)
		var best []edit
		for v := range g.values(name, o[name], f.Type) {
			e := edit{o, name, v}
			undo := e.apply()
			valid := g.valid()
			undo()
			if !valid {
				break
			}
			best = []edit{e}
		}
		list = append(list, best...)
	}
	return list
}

// inside enters a list only for the patterns of its first element, which the list then repeats.
func (g grower) inside(v any, t reflect.Type) []edit {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if o, ok := v.(object); ok && t.Kind() == reflect.Struct {
		return g.edits(o, t, "")
	} else if list, ok := v.([]any); ok && len(list) > 0 && t.Kind() == reflect.Slice && !g.sizes {
		return g.inside(list[0], t.Elem())
	}
	return nil
}

// values returns candidates for a field, the costliest last.
func (g grower) values(name string, old any, t reflect.Type) iter.Seq[any] {
	return func(yield func(any) bool) {
		pattern := t.Implements(reflect.TypeFor[resource.Pattern]()) || name == "pattern"
		for i, n := range []int{16, 100, 1000, 5000} {
			var v any
			switch {
			case pattern == g.sizes:
			case pattern:
				v = patterns[i]
			case t.Kind() == reflect.String && old == nil:
				v = strings.Repeat("x", 16*n)
			case t.Kind() == reflect.Slice && t.Elem().Kind() != reflect.Uint8 && (old != nil || t.Elem().Kind() == reflect.String):
				first, _ := old.([]any)
				v = repeat(append(first, "x")[0], n, old == nil)
			case t.Kind() == reflect.Map && t.Elem().Kind() == reflect.String:
				entries := object{}
				for i := range n {
					entries[fmt.Sprint("k", i)] = strings.Repeat("x", 100)
				}
				v = entries
			}
			if v == nil || !yield(v) {
				return
			}
		}
	}
}

// repeat returns n copies of an element, with different names.
func repeat(element any, n int, numbered bool) (list []any) {
	for i := range n {
		next := element
		if o, ok := element.(object); ok && i > 0 {
			o = maps.Clone(o)
			for _, key := range []string{"id", "name", "key"} {
				if name, ok := o[key].(string); ok {
					o[key] = fmt.Sprint(name, "x", i)
				}
			}
			next = o
		} else if numbered {
			next = fmt.Sprint(element, i)
		}
		list = append(list, next)
	}
	return list
}
