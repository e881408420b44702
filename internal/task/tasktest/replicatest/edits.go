package replicatest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
)

// Forgetful returns the same replica without its indexes and shared views, which it then loads whole.
func Forgetful(r *task.Replica) *task.Replica {
	return &task.Replica{Store: r.Store, Machine: r.Machine, Keys: r.Keys, Repository: r.Repository}
}

// Edits makes seeded changes to a few objects that refer to each other.
type Edits struct {
	solo *Solo
	rand *rand.Rand
}

// NewEdits returns the changes of a seed.
func NewEdits(s *Solo, seed uint64) Edits {
	s.MarkMigrated(catalog.SplitUses)
	return Edits{s, rand.New(rand.NewPCG(seed, 0))}
}

// editForm is an object, in which <a|b> is one of a and b.
type editForm struct {
	kind resource.Kind
	text string
}

const (
	anyNode  = "<n1|n2|n3|n4>"
	anyScope = "<s1|s2|s3>"
	anyPlace = "<n1|n2|n3|s1|s2|s3|linux|ALL>"
	anyVia   = `<||,"via":"n1"|,"via":"s1">`
	anyLogin = `<|,"credentials":["k1"]|,"credentials":["k2"]>`
)

var editForms = []editForm{
	{kinds.Nodes, `{"id":"` + anyNode + `","name":"<a|b>","platform":"<linux|linux|windows>","addresses":["127.0.0.<1|2>"]<||||,"unmanaged":true>` + anyVia + anyLogin + `}`},
	{kinds.Nodes, `{"id":"` + anyNode + `","platform":"<linux|windows>","addresses":["127.0.0.1"]}`},
	{kinds.Scopes, `{"id":"` + anyScope + `","nodes":["` + anyNode + `"<|,"n1"|,"n2">]<||,"parent":"s1"|,"parent":"s2">` + anyVia + anyLogin + `}`},
	{kinds.Scopes, `{"id":"` + anyScope + `","nodes":["` + anyNode + `"]}`},
	{monitoring.Monitors, `{"name":"m<1|2|3>","on":"` + anyPlace + `",<"cpu":{}|"agent":{}|"snmp":{"table":"interfaces"}><||,"disabled":true|,"calendar":"c1">}`},
	{monitoring.Monitors, `{"name":"m<3|4>","on":"` + anyPlace + `","ping":{}` + anyVia + `<|,"overrides":[{"on":"s1","disabled":true}]|,"overrides":[{"on":"s2","thresholds":{"latency_ms":{"warning":5}}}]>}`},
	{monitoring.Monitors, `{"name":"m5","on":"` + anyPlace + `","ping":{},"uses":[{"node":"<n1|n3>","paused":true}<|,{"node":"n2","values":{"every":"<5s|6s>"}}>]}`},
	{monitoring.Credentials, `{"name":"k<1|2>","snmp":{"community":"<public|private>"}}`},
	{kinds.Calendars, `{"name":"c1","time_zone":"<UTC|Asia/Tokyo>"}`},
	{alert.Silences, `{"name":"q<1|2|3>","until":"2100-01-01T00:00:00Z",<"on":["n1"]|"on":["s1","n2"]|"alerts":["m1"]|"alerts":["m[12]"]|"units":["u*"]>}`},
	{kinds.JobUnits, `{"id":"u<1|2>",<|"variables":[{"name":"v","ask":"Which?"}],>"jobs":[{"id":"<a|b>","on":"` + anyPlace + `","run":{"command":"<true|false; true|echo $HOME>"}}<|,{"id":"c","start":{"unit":"u1","job":"a"}}>]}`},
	{kinds.Triggers, `{"name":"t<1|2|3>","start":{"unit":"u<1|2>"},<"schedule":{"cron":"0 3 * * *"}|"schedule":{"cron":"0 4 * * *","calendar":"c1"}|"event":{"from":["s1"]}|"file":{"on":"s1","path":"/in/*"}><||,"disabled":true>}`},
}

// useForms are the intents for one web site.
var useForms = []string{
	`"values":{"url":"http://web.test/"<|,"slow_ms":"900"|,"slow_ms":"1000">}`,
	`"values":{"url":"http://web.test/",<"every":"10s"|"every":"20s"|"contains":"Shop">}<|,"replace":true>`,
	`"values":{"url":"http://web.test/"},"http":{<|"user":"u","password":"open sesame"|"headers":{"X-Api-Key":"another one"}>}`,
	`"unset":["<slow_ms|every>"]`,
	`"action":"<pause|pause|resume|resume|drop>"`,
}

var choice = regexp.MustCompile(`<[^>]*>`)

// Step commits one change, and describes it. It may remove an object that is in use.
func (e Edits) Step() string {
	e.solo.Helper()
	var err error
	for range 100 {
		if e.rand.IntN(3) == 0 {
			in := e.Intent()
			if _, err = e.solo.Editor().UseTemplate(e.solo.Context(), in); err == nil {
				return fmt.Sprintf("intent %+v", in)
			}
		}
		form := editForms[e.rand.IntN(len(editForms))]
		doc := e.choose(form.text)
		removes := e.rand.IntN(6) == 0
		if err = e.commit(form.kind, json.RawMessage(doc), removes); err == nil {
			return fmt.Sprintf("%s %s (removal: %t)", form.kind.Describe().Name, doc, removes)
		}
	}
	e.solo.Must(err)
	return ""
}

// Intent returns a change of one web site, which may be refused.
func (e Edits) Intent() (in templates.TemplateIntent) {
	doc := e.choose(`{"template":"web-site","names":["` + anyNode + `"],` + useForms[e.rand.IntN(len(useForms))] + `}`)
	e.solo.Must(json.Unmarshal([]byte(doc), &in))
	return in
}

func (e Edits) choose(form string) string {
	return choice.ReplaceAllStringFunc(form, func(options string) string {
		list := strings.Split(strings.Trim(options, "<>"), "|")
		return list[e.rand.IntN(len(list))]
	})
}

func (e Edits) commit(k resource.Kind, doc json.RawMessage, removes bool) error {
	name, err := k.Describe().NameOf(doc)
	if err != nil {
		return err
	}
	editor := e.solo.Editor()
	editor.Request.Force = true
	if k.Describe().Alias == resource.ClassFacility {
		_, err = editor.ChangeRepository(e.solo.Context(), func(edit *node.Edit) error {
			if removes {
				return edit.Remove(futago.FacilityID(name))
			}
			return putFacility(edit, k, doc)
		})
		return err
	}
	change := resource.Change{Set: []json.RawMessage{doc}}
	if removes {
		change = resource.Change{Remove: name}
	}
	_, err = editor.Change(e.solo.Context(), k, func(context.Context) (resource.Change, error) { return change, nil })
	return err
}

func putFacility(edit *node.Edit, k resource.Kind, doc json.RawMessage) error {
	var n futago.Node
	var s futago.Scope
	if err := cmp.Or(json.Unmarshal(doc, &n), json.Unmarshal(doc, &s)); err != nil {
		return err
	}
	if k == kinds.Nodes {
		return edit.PutNode(n)
	}
	return edit.PutScope(s)
}
