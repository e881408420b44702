package node_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// apply is what the log makes of a change.
func apply(x *node.Index, c futago.RepositoryChange) *node.Index {
	r := x.Repository()
	nodes, scopes := map[futago.FacilityID]futago.Node{}, map[futago.FacilityID]futago.Scope{}
	for _, n := range r.Nodes {
		nodes[n.ID] = n
	}
	for _, s := range r.Scopes {
		scopes[s.ID] = s
	}
	for _, id := range c.Remove {
		delete(nodes, id)
		delete(scopes, id)
	}
	for _, n := range c.Nodes {
		nodes[n.ID] = n
	}
	for _, s := range c.Scopes {
		scopes[s.ID] = s
	}
	out := futago.Repository{Revision: r.Revision + 1}
	for _, n := range nodes {
		out.Nodes = append(out.Nodes, n)
	}
	for _, s := range scopes {
		out.Scopes = append(out.Scopes, s)
	}
	return node.Of(out)
}

// edit makes a change that must succeed.
func edit(t *testing.T, x *node.Index, f func(*node.Edit) error) futago.RepositoryChange {
	t.Helper()
	e := x.Edit()
	if err := f(e); err != nil {
		t.Fatal(err)
	}
	c, err := e.Change()
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestEdit_Refuses(t *testing.T) {
	full := func(spoil func(*futago.Node)) func(*node.Edit) error {
		return func(e *node.Edit) error {
			n := newNode("new", futago.PlatformLinux, "new", "192.0.2.99")
			spoil(&n)
			return e.PutNode(n)
		}
	}
	scope := func(s futago.Scope) func(*node.Edit) error {
		return func(e *node.Edit) error { return e.PutScope(s) }
	}
	remove := func(id futago.FacilityID) func(*node.Edit) error {
		return func(e *node.Edit) error { return e.Remove(id) }
	}
	for name, c := range map[string]struct {
		f    func(*node.Edit) error
		want string
	}{
		"no id":                   {full(func(n *futago.Node) { n.ID = "" }), `"" is not a valid ID`},
		"id with a blank":         {full(func(n *futago.Node) { n.ID = "a b" }), "letters, digits"},
		"id begins with a dot":    {full(func(n *futago.Node) { n.ID = ".a" }), "letter or digit first"},
		"id too long":             {full(func(n *futago.Node) { n.ID = futago.FacilityID(strings.Repeat("a", 65)) }), "1 to 64"},
		"id of a built-in scope":  {full(func(n *futago.Node) { n.ID = "Linux" }), "is a built-in scope"},
		"id of a scope":           {full(func(n *futago.Node) { n.ID = "SHOP" }), "share one namespace"},
		"scope with a node's id":  {scope(futago.Scope{ID: "web1"}), "share one namespace"},
		"platform":                {full(func(n *futago.Node) { n.Platform = "amiga" }), `platform "amiga" is unknown; use one of`},
		"address as a name":       {full(func(n *futago.Node) { n.HostNames = []string{"192.0.2.1"} }), "put it among the addresses"},
		"name with a blank":       {full(func(n *futago.Node) { n.HostNames = []string{"a b"} }), "not a valid host name"},
		"any address":             {full(func(n *futago.Node) { n.Addresses = addresses("0.0.0.0") }), "not a unicast address"},
		"group address":           {full(func(n *futago.Node) { n.Addresses = addresses("ff02::1") }), "not a unicast address"},
		"address with a zone":     {full(func(n *futago.Node) { n.Addresses = addresses("fe80::1%eth0") }), "leave the zone out"},
		"two lines":               {full(func(n *futago.Node) { n.Name = "a\nb" }), "more than one line"},
		"SNMP version":            {full(func(n *futago.Node) { n.SNMP = &futago.SNMPAccess{Version: "4"} }), "use 1, 2c or 3"},
		"SNMPv3 without a user":   {full(func(n *futago.Node) { n.SNMP = &futago.SNMPAccess{Version: "3"} }), "is required for version 3"},
		"SSH without a user":      {full(func(n *futago.Node) { n.SSH = &futago.SSHAccess{Port: 22} }), "ssh.user is missing"},
		"variable":                {full(func(n *futago.Node) { n.Variables = map[string]string{"A B": "x"} }), "not a valid variable name"},
		"masked, and nothing was": {full(func(n *futago.Node) { n.SSH = &futago.SSHAccess{User: "u", Password: futago.Masked} }), "give the secret itself"},
		"another cluster's":       {full(func(n *futago.Node) { n.SSH = &futago.SSHAccess{User: "u", Password: "sealed:x"} }), "ssh.password begins with"},
		"unknown member":          {scope(futago.Scope{ID: "S", Nodes: ids{"web1", "web9"}}), `scope S: its member "web9" is not a node`},
		"scope as a member":       {scope(futago.Scope{ID: "S", Nodes: ids{"SHOP"}}), `"SHOP" is not a node`},
		"unknown parent":          {scope(futago.Scope{ID: "S", Parent: "T"}), `parent "T" is not a scope`},
		"below a built-in scope":  {scope(futago.Scope{ID: "S", Parent: "linux"}), "have none below them"},
		"below itself":            {scope(futago.Scope{ID: "S", Parent: "S"}), "its own ancestor"},
		"in a circle":             {scope(futago.Scope{ID: "SHOP", Parent: "EMPTY"}), "its own ancestor, through"},
		"remove a built-in scope": {remove("ALL"), "is built in"},
		"remove a parent":         {remove("SHOP"), "WEB: it is below SHOP, which is to be removed; move or remove it first"},
		"join an unknown scope":   {func(e *node.Edit) error { return e.Join("web1", ids{"S"}) }, "futago scope set S"},
		"join a built-in scope":   {func(e *node.Edit) error { return e.Join("web1", ids{"ALL"}) }, "cannot be set"},
	} {
		t.Run(name, func(t *testing.T) {
			e := plant().Edit()
			err := c.f(e)
			if err == nil {
				_, err = e.Change()
			}
			if code := futago.CodeOf(err); code != futago.CodeInvalid && code != futago.CodeNotFound {
				t.Fatalf("got %v", err)
			}
			if !strings.Contains(err.Error(), c.want) {
				t.Errorf("%q is not in: %v", c.want, err)
			}
		})
	}
}

func TestEdit_Change(t *testing.T) {
	x := plant()
	// What is like that already is no change.
	same := edit(t, x, func(e *node.Edit) error {
		n := newNode("web1", futago.PlatformLinux, "web1.example.com", "www", "::ffff:192.0.2.11", "2001:db8::11")
		n.Variables = map[string]string{}
		if err := e.PutNode(n); err != nil {
			return err
		}
		return e.Join("web1", ids{"WEB"})
	})
	if d := cmp.Diff(futago.RepositoryChange{}, same); d != "" {
		t.Error(d)
	}
	// A node that goes leaves its scopes.
	c := edit(t, x, func(e *node.Edit) error { return e.Remove("web1") })
	if d := cmp.Diff(futago.RepositoryChange{Remove: ids{"web1"}, Scopes: []futago.Scope{{ID: "WEB", Parent: "SHOP", Nodes: ids{"web2"}}}}, c); d != "" {
		t.Error(d)
	}
	if got := x.Nodes("WEB"); len(got) != 2 {
		t.Errorf("the index was changed: %v", got)
	}
	// What is gone may come back as something else.
	c = edit(t, x, func(e *node.Edit) error {
		if err := e.Remove("web1"); err != nil {
			return err
		}
		if err := e.PutScope(futago.Scope{ID: "web1", Nodes: ids{"db1"}}); err != nil {
			return err
		}
		return e.Join("core", ids{"WEB", "web1"})
	})
	after := apply(x, c)
	if d := cmp.Diff(ids{"core", "db1"}, after.Nodes("web1")); d != "" {
		t.Error(d)
	}
	if d := cmp.Diff(ids{"core", "web2"}, after.Nodes("WEB")); d != "" {
		t.Error(d)
	}
	// What never was is for the log to refuse.
	c = edit(t, x, func(e *node.Edit) error { return e.Remove("web9") })
	if d := cmp.Diff(futago.RepositoryChange{Remove: ids{"web9"}}, c); d != "" {
		t.Error(d)
	}
}

// withSecrets is a node as the log keeps it.
func withSecrets() futago.Node {
	n := newNode("sw", futago.PlatformNetwork, "sw", "192.0.2.50")
	n.SNMP = &futago.SNMPAccess{Version: "3", User: &futago.SNMPUser{Name: "u", Auth: "SHA", AuthPass: "sealed:1", Priv: "AES", PrivPass: "sealed:2"}}
	n.SSH = &futago.SSHAccess{User: "u", Password: "sealed:3"}
	return n
}

func TestEdit_Secrets(t *testing.T) {
	x := node.New([]futago.Node{withSecrets()}, nil)
	back := node.MaskedNode(withSecrets())
	if back.SNMP.User.AuthPass != futago.Masked || back.SSH.Password != futago.Masked || back.SSH.PrivateKey != "" {
		t.Fatalf("masked as %+v %+v", back.SNMP.User, back.SSH)
	}
	if c := edit(t, x, func(e *node.Edit) error { return e.PutNode(back) }); len(c.Nodes) > 0 {
		t.Errorf("what came back masked changed: %+v", c.Nodes)
	}
	back.SNMP.User.PrivPass = "a new passphrase"
	back.SSH = nil
	c := edit(t, x, func(e *node.Edit) error { return e.PutNode(back) })
	u := c.Nodes[0].SNMP.User
	if u.AuthPass != "sealed:1" || u.PrivPass != "a new passphrase" || c.Nodes[0].SSH != nil {
		t.Errorf("got %q %q", u.AuthPass.Reveal(), u.PrivPass.Reveal())
	}
	want := []node.Difference{{ID: "sw", Effect: node.Changed, Fields: []node.FieldDifference{
		{Field: "snmp.user.priv_pass", Old: "********", New: "******** (new)"},
		{Field: "ssh.password", Old: "********"},
		{Field: "ssh.user", Old: "u"},
	}}}
	if d := cmp.Diff(want, x.Differences(c)); d != "" {
		t.Error(d)
	}
}

func TestEdit_Import(t *testing.T) {
	x := node.Of(futago.Repository{Revision: 7, Nodes: plant().Repository().Nodes, Scopes: plant().Repository().Scopes})
	in := futago.Repository{
		Nodes:  []futago.Node{newNode("web1", futago.PlatformLinux, "www", "web1.example.com", "192.0.2.11"), newNode("new", "", "192.0.2.99")},
		Scopes: []futago.Scope{{ID: "WEB", Nodes: ids{"web1", "new"}}},
	}
	do := func(in futago.Repository, prune bool) (futago.RepositoryChange, error) {
		e := x.Edit()
		if err := e.Import(in, prune); err != nil {
			return futago.RepositoryChange{}, err
		}
		return e.Change()
	}
	c, err := do(in, false)
	if err != nil {
		t.Fatal(err)
	}
	want := []node.Difference{
		{ID: "WEB", Scope: true, Effect: node.Changed, Fields: []node.FieldDifference{
			{Field: "nodes", Old: "web2", New: "new"}, {Field: "parent", Old: "SHOP"},
		}},
		{ID: "new", Effect: node.Added, Fields: []node.FieldDifference{
			{Field: "addresses", New: "192.0.2.99"}, {Field: "platform", New: "other"},
		}},
		{ID: "web1", Effect: node.Changed, Fields: []node.FieldDifference{
			{Field: "addresses", Old: "2001:db8::11"},
			{Field: "host_names", Old: "web1.example.com www", New: "www web1.example.com"},
		}},
	}
	if d := cmp.Diff(want, x.Differences(c)); d != "" {
		t.Error(d)
	}
	if got := apply(x, c).Nodes("ALL"); len(got) != 6 {
		t.Errorf("nodes are %v", got)
	}

	c, err = do(in, true)
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(ids{"EMPTY", "SHOP", "core", "db1", "relay", "web2"}, c.Remove); d != "" {
		t.Error(d)
	}
	if d := cmp.Diff(ids{"new", "web1"}, apply(x, c).Nodes("ALL")); d != "" {
		t.Error(d)
	}

	in.Revision = 6
	if _, err := do(in, false); futago.CodeOf(err) != futago.CodeConflict || !strings.Contains(err.Error(), "at revision 7") {
		t.Errorf("an old export: %v", err)
	}
	in.Revision = 7
	in.Scopes[0].Nodes = append(in.Scopes[0].Nodes, "web2")
	if _, err := do(in, true); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), `"web2" is not a node`) {
		t.Errorf("a member that is pruned: %v", err)
	}
	in.Nodes[0].Platform, in.Nodes[1].ID = "amiga", "-"
	if _, err := do(in, false); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), "2 nodes and scopes are invalid; the first is node web1") {
		t.Errorf("several errors: %v", err)
	}
	in.Nodes[1].ID = "web1"
	if _, err := do(in, false); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), "appears twice") {
		t.Errorf("an id twice: %v", err)
	}
}

// A whole repository that is exported and imported is the same.
func TestEdit_ImportOfAnExport(t *testing.T) {
	nodes, scopes := large(1000)
	x := node.New(append(nodes, withSecrets()), scopes)
	var b strings.Builder
	if err := node.WriteYAML(&b, x.Repository()); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(b.String(), "sealed") {
		t.Error("secrets are in the export")
	}
	r, err := node.ReadYAML(strings.NewReader(b.String()))
	if err != nil {
		t.Fatal(err)
	}
	c := edit(t, x, func(e *node.Edit) error { return e.Import(r, true) })
	if d := cmp.Diff(futago.RepositoryChange{}, c, cmpopts.EquateEmpty()); d != "" {
		t.Error(d)
	}
}

// BenchmarkImport is what an import of 10,000 nodes takes before it is proposed.
func BenchmarkImport(b *testing.B) {
	nodes, scopes := large(10_000)
	var doc strings.Builder
	if err := node.WriteYAML(&doc, futago.Repository{Nodes: nodes, Scopes: scopes}); err != nil {
		b.Fatal(err)
	}
	x := node.New(nil, nil)
	for b.Loop() {
		r, err := node.ReadYAML(strings.NewReader(doc.String()))
		if err != nil {
			b.Fatal(err)
		}
		e := x.Edit()
		if err := e.Import(r, true); err != nil {
			b.Fatal(err)
		}
		c, err := e.Change()
		if err != nil || len(x.Differences(c)) != len(nodes)+len(scopes) {
			b.Fatal(err)
		}
	}
}
