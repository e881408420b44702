package httpapi_test

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// fakeGroups are the failover groups of a fake.
type fakeGroups struct {
	list  []futago.GroupStatus
	hosts []futago.GroupHostState
	words []string // that were said
}

func (f *fake) Groups(context.Context) ([]futago.GroupStatus, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.groups.list), nil
}

func (f *fake) Group(_ context.Context, name string) (futago.Group, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, g := range f.groups.list {
		if g.Name == name {
			return g.Group, nil
		}
	}
	return futago.Group{}, futago.Errorf(futago.CodeNotFound, "group %q does not exist", name)
}

func (f *fake) SetGroups(ctx context.Context, a service.Actor, list []futago.Group) error {
	g := list[0]
	return f.propose(ctx, a, func() error {
		f.groups.list = append(f.groups.list, futago.GroupStatus{Group: g, State: futago.GroupState{Group: g.Name, Wanted: true, Host: futago.MemberA, Since: at}})
		return nil
	})
}

func (f *fake) DeleteGroup(ctx context.Context, a service.Actor, name string) error {
	if _, err := f.Group(ctx, name); err != nil {
		return err
	}
	return f.propose(ctx, a, func() error { f.groups.list = nil; return nil })
}

func (f *fake) OperateGroup(ctx context.Context, a service.Actor, name string, w futago.GroupWord) (futago.Progress, error) {
	if _, err := f.Group(ctx, name); err != nil {
		return futago.Progress{}, err
	}
	return futago.Progress{Outcome: futago.OutcomeSucceeded}, f.propose(ctx, a, func() error {
		f.groups.words = append(f.groups.words, strings.Join([]string{a.Name, string(w.Verb), name, string(w.Host)}, " "))
		return nil
	})
}

func (f *fake) GroupHosts(context.Context) ([]futago.GroupHostState, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.groups.hosts), nil
}

func (f *fake) OperateGroupHost(ctx context.Context, a service.Actor, h futago.MemberID, w futago.GroupHostWord) error {
	return f.propose(ctx, a, func() error {
		f.groups.hosts = []futago.GroupHostState{{Host: h, Barred: w.Barred, Why: w.Why, By: a.Name}}
		return nil
	})
}

func TestGroups(t *testing.T) {
	s := newServer(t)
	const path = "/api/v1/groups"
	const files = `{"name":"files","failback":true,"stop_within":"30s","resources":[` +
		`{"name":"ip","address":{"address":"192.0.2.20/24"}},{"name":"smbd","after":["ip"],"unit":{"unit":"smbd.service"}}],` +
		`"monitors":[{"name":"share","target":"smbd","samba":{"share":"data"},"restarts":2,"moves":0,"final":"stop"}]}`
	wantStatus(t, s.admin(t, http.MethodPut, path+"/files", files), http.StatusNoContent)
	if d := cmp.Diff(files, strings.TrimSpace(string(s.get(t, path+"/files").body))); d != "" {
		t.Errorf("it does not come back as it was sent: %s", d)
	}
	if list := decode[[]futago.GroupStatus](t, s.get(t, path)); len(list) != 1 || list[0].State.Host != "a" || !list[0].State.Since.Equal(at) || list[0].Resources[1].After[0] != "ip" {
		t.Errorf("got %+v", list)
	}
	wantStatus(t, s.admin(t, http.MethodPost, path+"/files/operations", `{"verb":"move","host":"b"}`), http.StatusNoContent)
	if d := cmp.Diff([]string{"token admin move files b"}, s.fake.groups.words); d != "" {
		t.Error(d)
	}
	wantStatus(t, s.admin(t, http.MethodPut, "/api/v1/group-hosts/b", `{"barred":true,"why":"new disks"}`), http.StatusNoContent)
	if list := decode[[]futago.GroupHostState](t, s.get(t, "/api/v1/group-hosts")); len(list) != 1 || !list[0].Barred || list[0].Why != "new disks" {
		t.Errorf("got %+v", list)
	}
	// The managers' own takes as much as a switch does.
	const own, move = path + "/" + futago.ManagersGroup + "/operations", `{"verb":"move"}`
	s.fake.groups.list = append(s.fake.groups.list, futago.GroupStatus{Group: futago.Group{Name: futago.ManagersGroup}, BuiltIn: true})
	wantProblem(t, s.operator(t, http.MethodPost, own, move), http.StatusForbidden, futago.CodeForbidden)
	wantStatus(t, s.operator(t, http.MethodPost, path+"/files/operations", move), http.StatusNoContent)
	wantStatus(t, s.admin(t, http.MethodPost, own, move), http.StatusNoContent)
	wantStatus(t, s.admin(t, http.MethodPost, path+"/files/operations", `{"verb":"move","host":"fs2"}`), http.StatusNoContent)
	for what, a := range map[string]answer{
		`from "home" in the path`:   s.admin(t, http.MethodPut, path+"/home", files),
		"body.resources[0].addr":    s.admin(t, http.MethodPut, path+"/files", strings.Replace(files, `"address":{`, `"addr":{`, 1)),
		"body.monitors[0].final":    s.admin(t, http.MethodPut, path+"/files", strings.Replace(files, `"stop"`, `"panic"`, 1)),
		"body.verb":                 s.admin(t, http.MethodPost, path+"/files/operations", `{"verb":"jump"}`),
		"a letter or digit first":   s.admin(t, http.MethodPut, path+"/-", files),
		"path.host":                 s.admin(t, http.MethodPut, "/api/v1/group-hosts/w", `{"barred":true}`),
		"body: expected required p": s.admin(t, http.MethodPut, path+"/files", "{}"),
	} {
		if p := wantProblem(t, a, http.StatusUnprocessableEntity, futago.CodeInvalid); !strings.Contains(p.Detail, what) {
			t.Errorf("got %q, want %q", p.Detail, what)
		}
	}
	wantStatus(t, s.admin(t, http.MethodDelete, path+"/files", ""), http.StatusNoContent)
	wantProblem(t, s.get(t, path+"/files"), http.StatusNotFound, futago.CodeNotFound)
}

// The managers' own group is on the page as others are. Who may not switch has no button for it.
func TestConsole_ManagersGroup(t *testing.T) {
	s := newServer(t)
	s.fake.switches = []futago.Switch{{Term: 7, From: "b", To: "a", At: at, Cause: futago.CausePlanned, Detail: "asked by mai"}}
	own := futago.GroupStatus{Group: futago.Group{Name: futago.ManagersGroup, Description: "its addresses"}, BuiltIn: true, State: futago.GroupState{Host: "a", Wanted: true, Since: at}}
	own.On = []futago.GroupOnHostStatus{{Host: "a", HeardAt: at, GroupOnHost: futago.GroupOnHost{
		Phase: futago.GroupRunning, Resources: []futago.ResourceOnHost{{Name: "192.0.2.10", Phase: futago.GroupRunning}},
	}}}
	s.fake.groups.list = []futago.GroupStatus{own}
	button := `<button name="verb" value="move b" class="danger">Move to b: managers</button>`
	for role, may := range map[futago.Role]bool{futago.RoleAdmin: true, futago.RoleOperator: false, futago.RoleViewer: false} {
		page := string(s.do(t, request{path: "/groups", token: s.tokens[role]}).body)
		wantContains(t, page, "<h2>managers</h2>", "running on a", "192.0.2.10", "There are no other groups")
		if strings.Contains(page, button) != may || strings.Contains(page, `<form class="operate"`) != may {
			t.Errorf("%s: a button is there: %t\n%s", role, !may, page)
		}
		want := http.StatusForbidden
		if may {
			want = http.StatusSeeOther
		}
		wantStatus(t, s.press(t, role, "/groups/managers", url.Values{"key": {formKey}, "verb": {"move b"}}), want)
	}
	if d := cmp.Diff([]string{"token admin move managers b"}, s.fake.groups.words); d != "" {
		t.Error(d)
	}
	wantContains(t, s.page(t, "/groups/managers"), "manager a took over from b as planned (asked by mai)")
}
