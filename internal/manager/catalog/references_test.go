package catalog_test

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

func (o object) String() string { return fmt.Sprintf("%s %q", o.kind.Describe().Name, o.name) }

// usersOf finds the objects that contain a name, by text search.
func usersOf(all map[object]string, target object) (users []object) {
	name := regexp.MustCompile(`"` + regexp.QuoteMeta(target.name) + `["/]`)
	for o, text := range all {
		// A guest has the name of its node, and a scope loses its members without a word.
		sameName := target.kind == kinds.Guests
		if o != target && o.kind != kinds.Scopes && !sameName && name.MatchString(text) {
			users = append(users, o)
		}
	}
	return users
}

// TestRemoveEachObject removes every object of the site, with and without force.
func TestRemoveEachObject(t *testing.T) {
	for o := range newSite(t).stored() {
		if o.kind.Describe().Only != "" || o.kind == kinds.Pairs { // force does not remove a pair that has groups
			continue
		}
		t.Run(fmt.Sprintf("%s %s", o.kind.Describe().Name, o.name), func(t *testing.T) {
			t.Parallel()
			removeOne(newSite(t), o)
		})
	}
}

func removeOne(s site, o object) {
	before, dry := s.stored(), &resource.Request{DryRun: true, Force: true}
	users := usersOf(before, o)
	s.Must(s.remove(dry, o.kind, o.name))
	if !maps.Equal(before, s.stored()) {
		s.Fatal("the dry run changed something")
	}
	r := &resource.Request{}
	refusal := s.remove(r, o.kind, o.name)
	switch {
	case refusal == nil && len(users) > 0 && o.kind != kinds.Nodes:
		s.Fatalf("it was removed although %v use it", users)
	case refusal == nil && len(s.dangling()) > 0:
		s.Fatalf("it was removed without force, and left %v", s.dangling())
	case refusal != nil:
		if futago.CodeOf(refusal) != futago.CodeConflict || len(users) == 0 || !maps.Equal(before, s.stored()) {
			s.Fatalf("%v; its users are %v", refusal, users)
		}
		for _, u := range users {
			if o.kind != kinds.Nodes && !strings.Contains(refusal.Error(), u.String()) {
				s.Errorf("the refusal does not name %s: %v", u, refusal)
			}
		}
		r.Force = true
		s.Must(s.remove(r, o.kind, o.name))
	}
	if !slices.Equal(dry.Notes, r.Notes) {
		s.Errorf("the dry run said %q, and the removal %q", dry.Notes, r.Notes)
	}
	after, notes := s.stored(), strings.Join(r.Notes, "\n")
	for u, text := range before {
		if u != o && u.kind != kinds.Scopes && (after[u] != text || slices.Contains(users, u)) && !strings.Contains(notes, u.String()) {
			s.Errorf("%s is affected without a word: %s", u, notes)
		}
		if _, exists := after[u]; exists {
			continue
		}
		for _, left := range usersOf(after, u) {
			if !slices.ContainsFunc(s.dangling(), func(l resource.Link) bool { return l.Object == left.name && strings.HasPrefix(l.To.Name, u.name) }) {
				s.Errorf("%s still names %s, and is not reported", left, u)
			}
		}
	}
	if _, exists := after[o]; exists {
		s.Error("it is still stored")
	}
	s.Verify()
}

// TestSiteIsComplete fails for a new kind or field that can name an object, until the site uses it.
func TestSiteIsComplete(t *testing.T) {
	s, used := newSite(t), map[string]bool{}
	if links := s.dangling(); len(links) > 0 {
		t.Errorf("dangling: %v", links)
	}
	for o, text := range s.stored() {
		for _, m := range regexp.MustCompile(`"(\w+)":\[?"x-`).FindAllStringSubmatch(text, -1) {
			used[o.kind.Describe().Plural+": "+m[1]] = true
		}
	}
	naming := []reflect.Type{reflect.TypeFor[futago.FacilityID](), reflect.TypeFor[futago.Role]()}
	for _, k := range kinds.All {
		if k == templates.Templates { // refuses every reference of its monitors
			continue
		}
		eachField(k.Type(), map[reflect.Type]bool{}, func(name string, typ reflect.Type) {
			names := slices.Contains(naming, typ) || typ.Kind() == reflect.String && slices.Contains([]string{"calendar", "channels", "queue", "alerts", "units"}, name) ||
				name == "unit" && typ == reflect.TypeFor[futago.JobID]()
			if field := k.Describe().Plural + ": " + name; names && !used[field] && k != kinds.Scopes {
				t.Errorf("the site does not use %s", field)
			}
		})
	}
}

func eachField(t reflect.Type, seen map[reflect.Type]bool, visit func(name string, elem reflect.Type)) {
	if t.Kind() != reflect.Struct || seen[t] {
		return
	}
	seen[t] = true
	for f := range t.Fields() {
		elem := f.Type
		for slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Map}, elem.Kind()) {
			elem = elem.Elem()
		}
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		visit(name, elem)
		eachField(elem, seen, visit)
	}
}

func TestDecommission(t *testing.T) {
	s, r := newSite(t), &resource.Request{}
	s.Must(s.remove(r, kinds.Nodes, "x-old"))
	want := []string{
		`this ends these silences, which would not cover another name: x-window`,
		`this ends these pauses: x-used on x-old`,
		`this removes monitor "x-own", which uses node "x-old"`,
		`this removes silence "x-window", which uses node "x-old"`,
		`this removes rule "x-noise", which uses node "x-old"`,
		`this removes node "x-old" from role "x-wide" (scopes)`,
		`this removes node "x-old" from monitor "x-ping" (overrides)`,
		`this removes node "x-old" from monitor "x-used" (uses)`,
		`this removes node "x-old" from route "x-route" (on)`,
		`this removes node "x-old" from trigger "x-event" (event.from)`,
	}
	if !slices.Equal(r.Notes, want) {
		t.Errorf("got\n%s", strings.Join(r.Notes, "\n"))
	}
}

// A list that means "all" when it is empty keeps its last name.
func TestForceNeverWidens(t *testing.T) {
	s := newSite(t)
	for _, o := range []object{{kinds.Nodes, "x-old"}, {kinds.Scopes, "x-LAB"}, {kinds.Scopes, "x-WEB"}, {monitoring.Monitors, "x-ping"}} {
		s.Must(s.remove(&resource.Request{Force: true}, o.kind, o.name))
	}
	all := strings.Join(slices.Collect(maps.Values(s.stored())), "\n")
	for _, want := range []string{`"scopes":["x-LAB"]`, `"scopes":["x-WEB"]`, `"on":["x-WEB"],"alerts":["x-ping","x-link"]`, `"disabled":true,"start":{"unit":"x-other"},"event":{"from":["x-LAB"]}`} {
		if !strings.Contains(all, want) {
			t.Errorf("no object has %s", want)
		}
	}
	// An object with a stored dangling name stays editable, but gets no new one.
	r := &resource.Request{}
	s.Must(s.set(r, alert.Routes, `[{"name":"x-route","on":["x-WEB"],"channels":["x-hook"]}]`))
	if want := `route "x-route": on: node or scope "x-WEB" does not exist`; !slices.Equal(r.Notes, []string{want}) {
		t.Errorf("notes: %q", r.Notes)
	}
	if err := s.set(r, alert.Routes, `[{"name":"x-route","on":["x-LAB"],"channels":["x-hook"]}]`); futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("a new dangling name: %v", err)
	}
}

func TestRefusalExplainsIndirectUse(t *testing.T) {
	s := newSite(t)
	s.Must(s.set(&resource.Request{}, alert.Routes, `[{"name":"r","alerts":["x-own"],"channels":["x-hook"]}]`))
	const want = `route "r" still uses monitor "x-own", which goes with node "x-old"; change or remove the route first`
	if err := s.remove(&resource.Request{}, kinds.Nodes, "x-old"); !strings.HasPrefix(fmt.Sprint(err), want) {
		t.Errorf("got %v", err)
	}
}

func TestForceNeedsPermission(t *testing.T) {
	s := newSite(t)
	operator := func(k resource.Info) error {
		if k.Write == futago.RoleAdmin {
			return futago.Errorf(futago.CodeForbidden, "admins only")
		}
		return nil
	}
	if err := s.remove(&resource.Request{Force: true, MayWrite: operator}, kinds.Scopes, "x-LAB"); futago.CodeOf(err) != futago.CodeForbidden {
		t.Errorf("a scope that a role uses: %v", err)
	}
	onlyNodes := func(resource.Info) error { return futago.Errorf(futago.CodeForbidden, "only nodes") }
	if err := s.remove(&resource.Request{MayWrite: onlyNodes}, kinds.Nodes, "x-old"); futago.CodeOf(err) != futago.CodeForbidden {
		t.Errorf("a node with monitors of its own: %v", err)
	}
	s.Must(s.remove(&resource.Request{MayWrite: operator}, kinds.Nodes, "x-old"))
}

func TestWarnings(t *testing.T) {
	s := newSite(t)
	for _, c := range []struct {
		kind resource.Kind
		doc  string
		want []string
	}{
		{kinds.JobUnits, `{"id":"u","jobs":[{"id":"a","start":{"unit":"none","job":"j"}},{"id":"b","start":{"unit":"x-child","job":"k"}},
			{"id":"c","on":"{{n}}","monitor":{"name":"m"}},{"id":"d","on":"x-web1","lb":{"enable":"x-back"}}]}`, []string{
			`job unit "u": job a: start: job unit "none" does not exist`,
			`job unit "u": job b: start: job "x-child/k" does not exist`,
			`job unit "u": job c: monitor: monitor "m" does not exist`,
			`job unit "u": job d: lb: virtual service "x-back" does not exist`,
		}},
		{alert.Silences, `{"name":"s","all":true,"until":"1970-01-01T00:00:00Z"}`, []string{`silence "s" has already ended`}},
		{alert.Routes, `{"name":"r","channels":["x-hook"],"alerts":["pnig","db-*","x-p*","x-link","job-*","failover","*"]}`, []string{
			`route "r": alerts: alert "pnig" does not exist, unless Prometheus sends it`,
			`route "r": alerts: no alert matches "db-*"`,
		}},
		{kinds.JobUnits, `{"id":"x-child","jobs":[{"id":"renamed","approval":{"question":"q"}}]}`, []string{
			`this breaks job unit "x-parent", which still uses job "x-child/j" (job e: start)`,
			`this breaks channel "x-repair", which still uses job "x-child/j" (job.unit)`,
		}},
	} {
		r := &resource.Request{DryRun: true}
		s.Must(s.set(r, c.kind, "["+c.doc+"]"))
		if !slices.Equal(r.Notes, c.want) {
			t.Errorf("%s:\n%s", c.doc, strings.Join(r.Notes, "\n"))
		}
	}
}

func TestExclusionGoesWithItsLastNode(t *testing.T) {
	s := newSite(t)
	s.Must(s.set(&resource.Request{}, alert.Routes, `[{"name":"r","channels":["x-hook"],
		"except":[{"on":["x-old"]},{"priorities":["unknown"]},{"on":["x-old","x-web1"],"alerts":["x-link"]}]}]`))
	s.Must(s.remove(&resource.Request{}, kinds.Nodes, "x-old"))
	if got, want := s.stored()[object{alert.Routes, "r"}], `"except":[{"priorities":["unknown"]},{"on":["x-web1"],"alerts":["x-link"]}]`; !strings.Contains(got, want) {
		t.Errorf("got %s", got)
	}
}

func TestWildcardLosesItsLastMatch(t *testing.T) {
	s, r := newSite(t), &resource.Request{}
	s.Must(s.set(r, monitoring.Monitors, `[{"name":"db1","on":"x-WEB","ping":{}},{"name":"db2","on":"x-WEB","ping":{}}]`))
	s.Must(s.set(r, alert.Routes, `[{"name":"pager","alerts":["db*"],"channels":["x-hook"]}]`))
	s.Must(s.remove(r, monitoring.Monitors, "db1"))
	s.Must(s.remove(r, monitoring.Monitors, "db2"))
	if want := `this leaves route "pager" without any alert that matches "db*" (alerts)`; !slices.Equal(r.Notes, []string{want}) {
		t.Errorf("got %q", r.Notes)
	}
	if links := s.dangling(); len(links) != 1 || links[0].Missing() != `route "pager": alerts: no alert matches "db*"` {
		t.Errorf("dangling: %v", links)
	}
}

func TestRuleNeedsEachModuleThatDefinesItsTrap(t *testing.T) {
	s, r := newSite(t), &resource.Request{}
	s.Must(s.set(r, mib.Modules, `[{"name":"A","objects":[{"name":"fanFail","oid":"1.3.6.1.4.1.32473.1","trap":true}]},
		{"name":"B","objects":[{"name":"fanFail","oid":"1.3.6.1.4.1.32473.2","trap":true}]}]`))
	s.Must(s.set(r, eventrule.Rules, `[{"name":"fan","event":{"trap":"fanFail"}}]`))
	if err := s.remove(r, mib.Modules, "A"); futago.CodeOf(err) != futago.CodeConflict {
		t.Errorf("got %v", err)
	}
	s.Must(s.set(r, eventrule.Rules, `[{"name":"fan","event":{"trap":"B::fanFail"}}]`))
	s.Must(s.remove(r, mib.Modules, "A"))
}
