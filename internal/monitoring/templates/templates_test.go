package templates

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestShipped(t *testing.T) {
	names := map[string]bool{}
	for _, a := range All(nil) {
		if err := a.validate(); err != nil || !a.Shipped || a.Description == "" {
			t.Errorf("%s: %v", a.Name, err)
		}
		for _, m := range a.Monitors {
			if names[m.Name] {
				t.Errorf("two templates have a monitor %s", m.Name)
			}
			names[m.Name] = true
		}
	}
	own := All([]Template{{Name: "nginx"}})
	if i := slices.IndexFunc(own, func(a Available) bool { return a.Name == "nginx" }); len(own) != len(All(nil)) || own[i].Shipped {
		t.Error("a site's template does not replace the shipped one")
	}
}

func TestValidate(t *testing.T) {
	const ping = "monitors: [{name: a, tcp: {port: 1}}]"
	for doc, want := range map[string]string{
		"monitors: []": "needs 1 to 50",
		"monitors: [{name: a, on: web, ping: {}}]":                                            "monitors[0].on: is chosen",
		"monitors: [{name: a, ping: {}, calendar: day}]":                                      "calendar: a template cannot name",
		"monitors: [{name: a, ping: {}, overrides: [{on: web}]}]":                             "overrides: a template cannot name",
		"monitors: [{name: a}]":                                                               "exactly one check",
		"monitors: [&m {name: a, ping: {}}, *m]":                                              "monitors[1].name: \"a\" is used twice",
		"down: b, " + ping:                                                                    "neither a monitor",
		"parameters: [{name: p}], " + ping:                                                    "either sets or variable",
		"parameters: [{name: P!, variable: true}], " + ping:                                   "not a valid parameter name",
		"parameters: [{name: p, sets: [b.tcp.port]}], " + ping:                                "does not start with",
		"parameters: [{name: p, sets: [a.tcp.prot]}], " + ping:                                `no field "prot"`,
		"parameters: [{name: p, sets: [a.tcp.port.x]}], " + ping:                              `no field "x"`,
		"parameters: [{name: p, sets: [a.tcp]}], " + ping:                                     "not a single value",
		"parameters: [{name: p, sets: [a.http.url]}], " + ping:                                "not a http check",
		"parameters: [{name: p, sets: [a.on]}], " + ping:                                      "cannot set on",
		"parameters: [{name: p, sets: [a.sql.password]}], " + ping:                            "cannot set a secret",
		"monitors: [{name: a, sql: {driver: mysql, user: u, password: hunter22}}]":            "holds no secrets",
		"monitors: [{name: a, http: {url: 'http://h/', headers: {Authorization: hunter22}}}]": "holds no secrets",
	} {
		v, err := yamljson.ReadOne[Template]([]byte("{name: t, " + doc + "}"))
		if err == nil {
			err = v.validate()
		}
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter22") {
			t.Errorf("%s: %v; want %s", doc, err, want)
		}
	}
}

var shippedOnce = sync.OnceValue(func() []Available { return All(nil) })

func find(t *testing.T, name string) *Available {
	t.Helper()
	v, err := Find(shippedOnce(), name)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestRender(t *testing.T) {
	host := find(t, "linux-host")
	list, err := host.Render("db1", map[string]string{"disk_warning": "70"})
	if disk := list[2].Thresholds["used_percent"]; err != nil || *disk.Warning != 70 || *disk.Recover != 68 || *disk.Critical != 90 {
		t.Errorf("%+v, %v", disk, err)
	}
	list, _ = host.Render("db1", nil)
	if *list[2].Thresholds["used_percent"].Recover != 78 {
		t.Error("rendering changed the template")
	}
	text := `a", "insecure": true, "x": "{{`
	list, err = find(t, "web-site").Render("shop", map[string]string{"contains": text})
	if err != nil || list[0].HTTP.Contains != text || list[0].HTTP.Insecure {
		t.Errorf("text did not stay text: %+v, %v", list, err)
	}
	list, err = find(t, "postgresql").Render("db1", map[string]string{"port": "5433", "tls": "true", "database": "007"})
	for _, m := range list {
		if m.SQL.Port != 5433 || !m.SQL.TLS || m.SQL.Database != "007" {
			t.Errorf("%+v", m.SQL)
		}
	}
	if err != nil {
		t.Error(err)
	}
	for pair, want := range map[string]string{"disk_warning=much": "not a valid warning", "disk_warning=": "not a valid warning", "disk_warning=NaN": "not a valid", "disk_warning=95": "beyond critical", "disc=1": "no parameter"} {
		values, _ := ParseValues([]string{pair})
		if _, err := host.Render("db1", values); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", pair, err)
		}
	}
}

// site stores plans.
type site struct {
	Site
	t *testing.T
}

func newSite(t *testing.T) *site {
	return &site{t: t, Index: node.Of(futago.Repository{
		Nodes:  []futago.Node{{ID: "a"}, {ID: "b"}, {ID: "c"}, {ID: "d"}, {ID: "spare", Unmanaged: true}},
		Scopes: []futago.Scope{{ID: "osaka", Nodes: []futago.FacilityID{"c"}}, {ID: "both", Nodes: []futago.FacilityID{"a", "d"}}},
	})}
}

// add returns what the plan stores, or its error.
func (s *site) add(template string, r Request) string { return s.plan(find(s.t, template), r) }

func (s *site) plan(a *Available, r Request) string {
	p, err := a.Plan(s.Site, r)
	if err != nil {
		return err.Error()
	}
	var out []string
	if p.Repository != nil {
		all := s.Index.Repository()
		for _, n := range p.Repository.Nodes {
			all.Nodes = append(slices.DeleteFunc(all.Nodes, func(o futago.Node) bool { return o.ID == n.ID }), n)
			out = append(out, fmt.Sprint("node ", n.ID, " ", n.Variables))
		}
		for _, sc := range p.Repository.Scopes {
			all.Scopes = append(slices.DeleteFunc(all.Scopes, func(o futago.Scope) bool { return o.ID == sc.ID }), sc)
			out = append(out, fmt.Sprint("scope ", sc.ID, " ", sc.Nodes))
		}
		s.Index = node.Of(all)
	}
	for _, m := range p.Monitors {
		s.Monitors = append(slices.DeleteFunc(s.Monitors, func(o monitoring.Monitor) bool { return o.Name == m.Name && o.On == m.On }), m)
		out = append(out, fmt.Sprint(m.Name, "@", m.On))
	}
	s.Monitors = slices.DeleteFunc(s.Monitors, func(m monitoring.Monitor) bool { return slices.Contains(p.Removals, "monitors/"+m.Name) })
	for _, d := range p.Dependencies {
		s.Dependencies = append(s.Dependencies, d)
		out = append(out, fmt.Sprint("dependency ", d.Name, " ", d.Alerts))
	}
	return strings.Join(append(out, p.Warnings...), "; ")
}

func TestPlan(t *testing.T) {
	s := newSite(t)
	ports := func(v string) map[string]string { return map[string]string{"ports": v} }
	for i, step := range []struct {
		Request
		want string
	}{
		{Request{Names: []string{"a", "a"}}, "scope snmp-switch [a]; switch-ping@snmp-switch; switch-ports@snmp-switch; dependency snmp-switch [switch-ping]"},
		{Request{Names: []string{"a"}}, ""},
		{Request{Names: []string{"osaka"}}, "switch-ping-osaka@osaka; switch-ports-osaka@osaka; dependency snmp-switch-osaka [switch-ping-osaka]"},
		{Request{Names: []string{"c", "osaka"}}, ""},
		{Request{Names: []string{"c"}, Values: ports("^Gi")}, "node c is monitored as snmp-switch through scope osaka; name that scope to change all its nodes, add overrides to its monitors, or take the node out of it first"},
		{Request{Names: []string{"b"}, Replace: true}, "node b is not monitored as snmp-switch, so there is nothing to replace"},
		{Request{Names: []string{"b"}, Values: ports("^Gi")}, "scope snmp-switch [a b]; switch-ping-b@b; switch-ports-b@b; switch-ping@snmp-switch; switch-ports@snmp-switch; dependency snmp-switch-b [switch-ping-b]"},
		{Request{Names: []string{"b"}, Values: ports("^Gi")}, ""},
		{Request{Names: []string{"b"}}, ""},
		{Request{Names: []string{"b"}, Values: ports("^Te")}, "b is already monitored as snmp-switch, with other settings; pass --replace to rewrite its monitors"},
		{Request{Names: []string{"b"}, Values: ports("^Te"), Replace: true}, "switch-ping-b@b; switch-ports-b@b"},
		{Request{Names: []string{"d", "spare"}}, "node spare is unmanaged, so it would not be monitored"},
		{Request{Names: []string{"e"}}, `"e" is neither a node nor a connected agent; see futago nodes and futago agents`},
		{Request{Names: []string{"both"}}, "switch-ping-both@both; switch-ports-both@both; dependency snmp-switch-both [switch-ping-both]; " +
			"these nodes are also monitored as snmp-switch through snmp-switch, and alert twice: a"},
	} {
		if got := s.add("snmp-switch", step.Request); got != step.want {
			t.Errorf("step %d: %s\nwant %s", i, got, step.want)
		}
	}
}

func TestPlan_KeepsWhatTheSiteHas(t *testing.T) {
	s := newSite(t)
	template, err := Find(All(nil), "snmp-switch")
	if err != nil {
		t.Fatal(err)
	}
	s.Monitors, _ = template.Render("osaka", nil)
	s.Monitors[1].Overrides = []monitoring.Override{{Key: "Gi1", Disabled: true}}
	s.Site = s.InferOrigins(nil)
	if got := s.add("snmp-switch", Request{Names: []string{"a"}}); !strings.Contains(got, "switch-ping-snmp-switch@snmp-switch") {
		t.Errorf("the plain names belong to osaka: %s", got)
	}
	got := s.add("snmp-switch", Request{Names: []string{"osaka"}, Replace: true})
	if last := s.Monitors[len(s.Monitors)-1]; last.Name != "switch-ports" || len(last.Overrides) != 1 {
		t.Errorf("%s: %+v", got, last)
	}
	for on, want := range map[futago.FacilityID]string{"osaka": "switch-ping", "tokyo": "switch-ping-tokyo", futago.FacilityID(strings.Repeat("x", 64)): "switch-ping-xxx"} {
		list, err := template.Print(s.Site, on, nil)
		if err != nil || !strings.HasPrefix(list[0].Name, want) || on == "osaka" && list[0].Name != want || !futago.FacilityID(list[0].Name).Valid() {
			t.Errorf("%s: %s, %v", on, list[0].Name, err)
		}
	}
}

func TestPlan_VariablesAndAgents(t *testing.T) {
	s := newSite(t)
	url := func(v string) map[string]string { return map[string]string{"url": v} }
	for i, step := range []struct {
		template string
		Request
		want string
	}{
		{"web-site", Request{Names: []string{"a"}}, "node a has no variable url"},
		{"web-site", Request{Names: []string{"shop"}, Values: url("https://u:p@shop/")}, "without credentials"},
		{"web-site", Request{Names: []string{"shop"}, Values: url("https://shop/?a=1&token=TOKSECRET")}, "contains a credential"},
		{"web-site", Request{Names: []string{"shop"}, Values: url("https://shop/#access_token=TOKSECRET")}, "contains a credential"},
		{"web-site", Request{Names: []string{"shop"}, Values: url("https://shop/")}, "node shop map[url:https://shop/]; scope web-site [shop]; web-page@web-site"},
		{"web-site", Request{Names: []string{"osaka"}}, "these nodes have no variable url: c"},
		{"web-site", Request{Names: []string{"osaka"}, Values: url("https://shop/")}, "osaka is a scope"},
		{"linux-host", Request{Names: []string{"a"}}, "node a has no agent"},
	} {
		if got := s.add(step.template, step.Request); !strings.Contains(got, step.want) {
			t.Errorf("step %d: %s\nwant %s", i, got, step.want)
		}
	}
}

// Each site is in the scope and checked once, in whichever order the sites are added.
func TestPlan_OwnValuesInTheScope(t *testing.T) {
	s := newSite(t)
	add := func(name, contains, want string) {
		t.Helper()
		values := map[string]string{"url": "https://shop/"}
		if contains != "" {
			values["contains"] = contains
		}
		stored := s.add("web-site", Request{Names: []string{name}, Values: values})
		var got []string
		for _, id := range s.Index.Nodes("web-site") {
			for _, m := range s.Monitors {
				if _, enabled := monitoring.NewPolicy(&m).ForNode(s.Index, id); enabled && (m.On == id || m.On == "web-site") {
					got = append(got, fmt.Sprint(id, ":", m.HTTP.Contains))
				}
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("after %s: got %q, want %s", stored, got, want)
		}
	}
	add("a", "Cart", "a:Cart")
	add("b", "", "a:Cart b:")
	add("c", "News", "a:Cart b: c:News")
	if got := s.add("web-site", Request{Names: []string{"web-site"}, Replace: true}); got != "web-page@web-site" {
		t.Errorf("replacing the shared monitor: %s", got)
	}
	s.Monitors = slices.DeleteFunc(s.Monitors, func(m monitoring.Monitor) bool { return m.On != "web-site" })
	add("a", "", "a: b:")
	add("c", "Blog", "a: b: c:Blog")
}

func TestSiteNeedsAMonitorThatChecksItsURL(t *testing.T) {
	web := find(t, "web-site")
	for url, accepted := range map[string]bool{"{{node.url}}/health": true, "http://other.test/": false} {
		shared := monitoring.Monitor{Name: "web-page", On: "web-site", From: web.originOf("web-page", "web-page"), HTTP: &monitoring.HTTP{}}
		shared.HTTP.URL = url
		site := Site{Index: node.New(nil, []futago.Scope{{ID: "web-site"}}), Monitors: []monitoring.Monitor{shared}}
		_, err := web.Plan(site, Request{Names: []string{"shop"}, Values: map[string]string{"url": "http://shop.test/"}})
		if (err == nil) != accepted {
			t.Errorf("%s: %v", url, err)
		}
	}
}
