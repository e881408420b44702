package httpapi_test

import (
	"context"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/service"
)

func (f *fake) Repository(context.Context) (*node.Index, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.index(), nil
}

// index makes one of copies, for it sorts what it gets. The caller holds mu.
func (f *fake) index() *node.Index {
	r := f.nodes
	r.Nodes, r.Scopes = slices.Clone(r.Nodes), slices.Clone(r.Scopes)
	return node.Of(r)
}

func (f *fake) ChangeRepository(ctx context.Context, a service.Actor, edit func(*node.Edit) error) (d []node.Difference, err error) {
	return d, f.propose(ctx, a, func() error {
		x := f.index()
		e := x.Edit()
		if err := edit(e); err != nil {
			return err
		}
		c, err := e.Change()
		if err != nil {
			return err
		}
		d = x.Differences(c)
		if a.Request.DryRun {
			return nil
		}
		r := &f.nodes
		for _, id := range c.Remove {
			if x.Nodes(id) == nil {
				return futago.Errorf(futago.CodeNotFound, "there is no %s", id)
			}
		}
		put := func(id futago.FacilityID) bool {
			return slices.Contains(c.Remove, id) || slices.ContainsFunc(c.Nodes, func(n futago.Node) bool { return n.ID == id }) ||
				slices.ContainsFunc(c.Scopes, func(s futago.Scope) bool { return s.ID == id })
		}
		r.Nodes = append(slices.DeleteFunc(r.Nodes, func(n futago.Node) bool { return put(n.ID) }), c.Nodes...)
		r.Scopes = append(slices.DeleteFunc(r.Scopes, func(s futago.Scope) bool { return put(s.ID) }), c.Scopes...)
		r.Revision++
		return nil
	})
}

func (f *fake) Registration(context.Context) (futago.Registration, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.rules, nil
}

func (f *fake) PutRegistration(ctx context.Context, a service.Actor, r futago.Registration) (futago.Registration, error) {
	return r, f.propose(ctx, a, func() error {
		if r.Revision != f.rules.Revision {
			return futago.Errorf(futago.CodeConflict, "the rules are at revision %d", f.rules.Revision)
		}
		f.rules = r
		f.rules.Revision++
		return nil
	})
}

// operator makes a change as an operator.
func (s *server) operator(t *testing.T, method, path, body string, header ...string) answer {
	t.Helper()
	h := http.Header{}
	for i := 0; i < len(header); i += 2 {
		h.Set(header[i], header[i+1])
	}
	return s.do(t, request{method: method, path: path, body: body, token: s.tokens[futago.RoleOperator], header: h})
}

const (
	nodes      = "/api/v1/nodes"
	scopes     = "/api/v1/scopes"
	repoPath   = "/api/v1/repository"
	fileOfYAML = "application/yaml"
)

func TestNodes(t *testing.T) {
	s := newServer(t)
	web := `{"id":"web1","platform":"linux","host_names":["web1"],"addresses":["192.0.2.11","2001:db8::11"],"ssh":{"user":"root","password":"hunter2"},"scopes":["WEB"]}`
	wantProblem(t, s.operator(t, http.MethodPut, nodes+"/web1", web), http.StatusNotFound, futago.CodeNotFound)
	wantStatus(t, s.operator(t, http.MethodPut, scopes+"/WEB", `{"id":"WEB","name":"Web servers"}`), http.StatusOK)
	a := s.operator(t, http.MethodPut, nodes+"/web1", web)
	wantStatus(t, a, http.StatusOK)
	if d := decode[httpapi.Imported](t, a).Differences; len(d) != 2 || d[1].Effect != node.Added || strings.Contains(string(a.body), "hunter2") {
		t.Errorf("got %s", a.body)
	}
	// What is shown can be sent back.
	a = s.get(t, nodes+"/web1")
	wantStatus(t, a, http.StatusOK)
	if strings.Contains(string(a.body), "hunter2") || !strings.Contains(string(a.body), futago.Masked) {
		t.Errorf("the password is shown: %s", a.body)
	}
	if d := decode[httpapi.Imported](t, s.operator(t, http.MethodPut, nodes+"/web1", string(a.body))).Differences; len(d) != 0 {
		t.Errorf("sent back, it changes %+v", d)
	}
	if n := s.fake.nodes.Nodes[0]; n.SSH.Password != "hunter2" {
		t.Errorf("the password is %q now", n.SSH.Password.Reveal())
	}
	wantStatus(t, s.operator(t, http.MethodPut, nodes+"/sw1", `{"id":"sw1","platform":"network"}`), http.StatusOK)
	for path, want := range map[string]int{nodes: 2, nodes + "?scope=WEB": 1, nodes + "?scope=network": 1, nodes + "?scope=windows": 0, nodes + "?scope=sw1": 1} {
		if got := decode[[]httpapi.NodeView](t, s.get(t, path)); len(got) != want {
			t.Errorf("%s has %d nodes, want %d", path, len(got), want)
		}
	}
	var counts []string
	for _, v := range decode[[]httpapi.ScopeView](t, s.get(t, scopes)) {
		if v.Count == 1 {
			counts = append(counts, string(v.ID))
		}
	}
	if d := cmp.Diff([]string{"WEB", "linux", "network"}, counts); d != "" {
		t.Error(d)
	}
	if got := decode[futago.Scope](t, s.get(t, scopes+"/WEB")); len(got.Nodes) != 1 {
		t.Errorf("got %+v", got)
	}

	wantProblem(t, s.get(t, nodes+"?scope=NOWHERE"), http.StatusUnprocessableEntity, futago.CodeInvalid)
	wantProblem(t, s.get(t, nodes+"/web9"), http.StatusNotFound, futago.CodeNotFound)
	wantProblem(t, s.get(t, scopes+"/web1"), http.StatusNotFound, futago.CodeNotFound)
	wantProblem(t, s.operator(t, http.MethodPut, nodes+"/web2", web), http.StatusUnprocessableEntity, futago.CodeInvalid)
	wantProblem(t, s.operator(t, http.MethodPut, nodes+"/WEB", `{"id":"WEB","platform":"linux"}`), http.StatusUnprocessableEntity, futago.CodeInvalid)
	wantProblem(t, s.operator(t, http.MethodDelete, nodes+"/WEB", ""), http.StatusNotFound, futago.CodeNotFound)
	wantProblem(t, s.operator(t, http.MethodDelete, scopes+"/web1", ""), http.StatusNotFound, futago.CodeNotFound)
	wantProblem(t, s.operator(t, http.MethodDelete, nodes+"/web9", ""), http.StatusNotFound, futago.CodeNotFound)
	wantStatus(t, s.operator(t, http.MethodDelete, nodes+"/web1", ""), http.StatusNoContent)
	wantStatus(t, s.operator(t, http.MethodDelete, scopes+"/WEB", ""), http.StatusNoContent)
}

func TestRepository(t *testing.T) {
	s := newServer(t)
	in := "nodes:\n- id: web1\n  addresses: [192.0.2.11]\n  snmp: {version: 2c, community: hunter2}\nscopes:\n- {id: WEB, nodes: [web1]}\n"
	a := s.operator(t, http.MethodPut, repoPath+"?dry_run=true", in, "Content-Type", fileOfYAML)
	wantStatus(t, a, http.StatusOK)
	if got := decode[httpapi.Imported](t, a); !got.DryRun || len(got.Differences) != 2 || len(s.fake.nodes.Nodes) != 0 {
		t.Errorf("a dry run says %+v and left %d nodes", got, len(s.fake.nodes.Nodes))
	}
	wantStatus(t, s.operator(t, http.MethodPut, repoPath, in, "Content-Type", fileOfYAML), http.StatusOK)

	for format, kind := range map[string]string{"json": "application/json", "yaml": fileOfYAML, "csv": "text/csv"} {
		out := s.get(t, repoPath+"?format="+format)
		wantStatus(t, out, http.StatusOK)
		if got := out.header.Get("Content-Type"); !strings.HasPrefix(got, kind) {
			t.Errorf("%s comes as %s", format, got)
		}
		if text := string(out.body); !strings.Contains(text, "web1") || strings.Contains(text, "hunter2") {
			t.Errorf("as %s: %s", format, text)
		}
		back := s.operator(t, http.MethodPut, repoPath, string(out.body), "Content-Type", out.header.Get("Content-Type"))
		wantStatus(t, back, http.StatusOK)
		if got := decode[httpapi.Imported](t, back); len(got.Differences) != 0 {
			t.Errorf("%s comes back with differences: %+v", format, got.Differences)
		}
	}
	for name, c := range map[string]struct {
		path, body, kind string
		status           int
		code             futago.Code
		want             string
	}{
		"old revision":  {repoPath, "revision: 99\nnodes: []", fileOfYAML, http.StatusConflict, futago.CodeConflict, "export it again"},
		"unknown field": {repoPath, "nodes:\n- id: a\n  colour: red", fileOfYAML, http.StatusUnprocessableEntity, futago.CodeInvalid, "line 3"},
		"unknown form":  {repoPath, "x", "text/html", http.StatusUnprocessableEntity, futago.CodeInvalid, "text/csv"},
		"pruning table": {repoPath + "?prune=true", "id\na\n", "text/csv", http.StatusUnprocessableEntity, futago.CodeInvalid, "import YAML"},
		"nothing":       {repoPath, "", fileOfYAML, http.StatusBadRequest, futago.CodeInvalid, ""},
	} {
		a := s.operator(t, http.MethodPut, c.path, c.body, "Content-Type", c.kind)
		if p := wantProblem(t, a, c.status, c.code); !strings.Contains(p.Detail+p.Action, c.want) {
			t.Errorf("%s: %+v", name, p)
		}
	}
	wantStatus(t, s.operator(t, http.MethodPut, repoPath+"?prune=true", "nodes: []", "Content-Type", fileOfYAML), http.StatusOK)
	if n := len(s.fake.nodes.Nodes) + len(s.fake.nodes.Scopes); n != 0 {
		t.Errorf("%d are left after pruning", n)
	}
}

func TestRegistration(t *testing.T) {
	s := newServer(t)
	const path = "/api/v1/settings/registration"
	if got := string(s.get(t, path).body); !strings.Contains(got, `"rules":[]`) {
		t.Errorf("without rules: %s", got)
	}
	rule := `{"revision":0,"rules":[{"subnet":"10.0.0.0/8","host_name":"web*","id":"web-{n}","scopes":["WEB"]}]}`
	wantStatus(t, s.operator(t, http.MethodPut, path, rule), http.StatusOK)
	wantProblem(t, s.operator(t, http.MethodPut, path, rule), http.StatusConflict, futago.CodeConflict)
	want := futago.Registration{Revision: 1, Rules: []futago.RegistrationRule{{
		Subnet: netip.MustParsePrefix("10.0.0.0/8"), HostName: "web*", ID: "web-{n}", Scopes: []futago.FacilityID{"WEB"},
	}}}
	if d := cmp.Diff(want, decode[futago.Registration](t, s.get(t, path)), cmp.Comparer(func(a, b netip.Prefix) bool { return a == b })); d != "" {
		t.Error(d)
	}
}

func TestEvents_ByFacility(t *testing.T) {
	s := newServer(t)
	wantStatus(t, s.get(t, "/api/v1/events?facility=web1&facility=DB"), http.StatusOK)
	if d := cmp.Diff([]futago.FacilityID{"web1", "DB"}, s.fake.lastQuery.Facilities); d != "" {
		t.Error(d)
	}
}
