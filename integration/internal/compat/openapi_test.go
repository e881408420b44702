package compat

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/integration/internal/release"
)

// document is the part of an OpenAPI document that clients depend on.
type document struct {
	Paths      map[string]map[string]operation
	Components struct {
		Schemas   map[string]*schema
		Responses map[string]message
	}
}

type operation struct {
	ID         string `yaml:"operationId"`
	Role       string `yaml:"x-futago-role"`
	Parameters []value
	Request    message `yaml:"requestBody"`
	Responses  map[string]message
}

// message is a request body or a response.
type message struct {
	Ref              string `yaml:"$ref"`
	Required         bool
	Content, Headers map[string]value
}

// value is a parameter, a header or a body of one media type.
type value struct {
	Name, In string
	Required bool
	Schema   *schema
}

type schema struct {
	Ref            string `yaml:"$ref"`
	Type           typeNames
	Enum, Required []string
	Properties     map[string]*schema
	Items          *schema
	Values         mapValues `yaml:"additionalProperties"`
}

// typeNames is one type name or a list of them.
type typeNames []string

func (t *typeNames) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind == yaml.ScalarNode {
		*t = typeNames{n.Value}
		return nil
	}
	return n.Decode((*[]string)(t))
}

// mapValues is a schema, or nil where the document has a boolean.
type mapValues struct{ schema *schema }

func (v *mapValues) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind == yaml.ScalarNode {
		return nil
	}
	return n.Decode(&v.schema)
}

// apiDiff compares two documents. The names of schemas count, because generated clients use them.
type apiDiff struct {
	before, after document
	seen          map[comparison]bool // schemas may be recursive
	breaks        []string
}

type comparison struct {
	was, now *schema
	request  bool
}

func restBreaks(t *testing.T, before, after string) []string {
	t.Helper()
	d := apiDiff{seen: map[comparison]bool{}}
	must(t, yaml.Unmarshal([]byte(before), &d.before))
	must(t, yaml.Unmarshal([]byte(after), &d.after))
	for route, methods := range d.before.Paths {
		for method, was := range methods {
			at := strings.ToUpper(method) + " " + route
			if now, ok := d.after.Paths[route][method]; d.want(ok, at, "removed") {
				d.operation(at, was, now)
			}
		}
	}
	for name := range d.before.Components.Schemas {
		d.want(d.after.Components.Schemas[name] != nil, "schema "+name, "removed")
	}
	return d.breaks
}

// want records a break unless ok, which it returns.
func (d *apiDiff) want(ok bool, at, problem string) bool {
	if !ok {
		d.breaks = append(d.breaks, at+": "+problem)
	}
	return ok
}

func (d *apiDiff) operation(at string, was, now operation) {
	d.want(was.ID == now.ID, at, "operationId is no longer "+was.ID)
	d.want(was.Role == now.Role, at, "role is no longer "+was.Role)
	d.values(at, was.parameters(), now.parameters(), true)
	d.want(was.Request.Required || !now.Request.Required, at, "body is now required")
	d.values(at+" request", was.Request.Content, now.Request.Content, true)
	for status, a := range was.Responses {
		at := at + " response " + status
		if b, ok := now.Responses[status]; d.want(ok, at, "removed") {
			a, b = resolve(a, a.Ref, d.before.Components.Responses), resolve(b, b.Ref, d.after.Components.Responses)
			d.values(at, a.Content, b.Content, false)
			d.values(at+" header", a.Headers, b.Headers, false)
		}
	}
}

func (o operation) parameters() map[string]value {
	all := map[string]value{}
	for _, p := range o.Parameters {
		all[p.In+" parameter "+p.Name] = p
	}
	return all
}

func resolve[T message | *schema](inline T, ref string, components map[string]T) T {
	if ref == "" {
		return inline
	}
	return components[path.Base(ref)]
}

func (d *apiDiff) values(at string, was, now map[string]value, request bool) {
	for name, a := range was {
		if b, ok := now[name]; d.want(ok, at+" "+name, "removed") {
			d.schema(at+" "+name, a.Schema, b.Schema, request)
		}
	}
	for name, b := range now {
		d.want(!request || !b.Required || was[name].Required, at+" "+name, "now required")
	}
}

func (d *apiDiff) schema(at string, was, now *schema, request bool) {
	if was == nil || !d.want(now != nil, at, "removed") {
		return
	}
	if was.Ref != "" {
		at = path.Base(was.Ref)
	}
	was, now = resolve(was, was.Ref, d.before.Components.Schemas), resolve(now, now.Ref, d.after.Components.Schemas)
	key := comparison{was, now, request}
	if d.seen[key] || !d.want(now != nil, at, "removed") {
		return
	}
	d.seen[key] = true
	d.want(slices.Equal(was.Type, now.Type), at, fmt.Sprintf("type changed from %v to %v", was.Type, now.Type))
	for _, v := range was.Enum {
		d.want(now.Enum == nil || slices.Contains(now.Enum, v), at, "value "+v+" removed")
	}
	for _, name := range without(now.Required, was.Required) {
		d.want(!request, at+"."+name, "now required")
	}
	for _, name := range without(was.Required, now.Required) {
		d.want(request, at+"."+name, "no longer always returned")
	}
	for name, p := range was.Properties {
		d.schema(at+"."+name, p, now.Properties[name], request)
	}
	d.schema(at+"[]", was.Items, now.Items, request)
	d.schema(at+".*", was.Values.schema, now.Values.schema, request)
}

const openAPIFile = "httpapi/testdata/openapi.yaml"

func TestOpenAPI(t *testing.T) {
	before := read(t, released(t), openAPIFile)
	wantOnlyDeliberate(t, rest, restBreaks(t, before, read(t, release.Root(t), openAPIFile)))
}

func TestOpenAPI_DetectsBreaks(t *testing.T) {
	before := read(t, released(t), openAPIFile)
	for _, m := range []mutation{
		{"route removed", "/api/v1/agents:", "/api/v1/other:", "GET /api/v1/agents: removed"},
		{"method removed", "\n    post:", "\n    trace:", "POST /api/v1/agent-tokens: removed"},
		{"parameter removed", "name: consistency", "name: other", "query parameter consistency: removed"},
		{"parameter required", "name: consistency", "name: consistency\n          required: true", "consistency: now required"},
		{"response field removed", " heard_at:", " other:", "GroupOnHostStatus.heard_at: removed"},
		{"response field optional", "- host\n", "- other\n", "host: no longer always returned"},
		{"request field removed", " password:", " other:", "NewUser.password: removed"},
		{"request field required", "- password\n", "- other\n", "NewUser.other: now required"},
		{"enum value removed", "- strong\n", "\n", "value strong removed"},
		{"status removed", `"201":`, `"299":`, "response 201: removed"},
		{"header removed", "Location:", "Other:", "header Location: removed"},
		{"type changed", "type: boolean", "type: string", "type changed"},
		{"role changed", "role: viewer", "role: admin", "role is no longer viewer"},
		{"field added", " heard_at:", " other: {type: string}\n        heard_at:", ""},
		{"schema renamed", "AgentStatus", "Other", "schema AgentStatus: removed"},
	} {
		t.Run(m.name, func(t *testing.T) { m.check(t, restBreaks(t, before, m.apply(t, before))) })
	}
}
