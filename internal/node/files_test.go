package node_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

var sameAddresses = cmpopts.EquateComparable(netip.Addr{})

func TestCSV_RoundTrip(t *testing.T) {
	nodes := plant().Repository().Nodes
	nodes[0].Variables = map[string]string{"RACK": "7", "OWNER": "a, b"}
	nodes[0].Name, nodes[0].Notes = "=1+1", "- item\n"
	nodes[1].Notes, nodes[1].Name = "two\nlines", `"quoted"; and more`
	nodes[2].Unmanaged, nodes[2].AwakePort, nodes[2].JobPriority, nodes[2].JobSlots = true, 24006, -3, 4
	x := node.New(nodes, plant().Repository().Scopes)
	var b strings.Builder
	if err := x.WriteCSV(&b); err != nil {
		t.Fatal(err)
	}
	if head := "id,name,description,platform,host_names,addresses,scopes,unmanaged,awake_port,job_priority,job_slots,notes,variable.OWNER,variable.RACK\n"; !strings.HasPrefix(b.String(), head) {
		t.Errorf("the table is\n%s", b.String())
	}
	in := func(x *node.Index) futago.RepositoryChange {
		return edit(t, x, func(e *node.Edit) error { return e.ImportCSV(strings.NewReader(b.String())) })
	}
	if d := cmp.Diff(futago.RepositoryChange{}, in(x)); d != "" {
		t.Error(d)
	}
	// Into a repository with the same scopes.
	empty := node.New(nil, []futago.Scope{{ID: "SHOP"}, {ID: "WEB", Parent: "SHOP"}})
	after := apply(empty, in(empty))
	if d := cmp.Diff(x.Repository().Nodes, after.Repository().Nodes, sameAddresses, cmpopts.EquateEmpty()); d != "" {
		t.Error(d)
	}
	if d := cmp.Diff(ids{"db1", "web1", "web2"}, after.Nodes("SHOP")); d != "" {
		t.Error(d)
	}
}

// A table has the columns that somebody cares for; the rest of a node stays.
func TestImportCSV_Partly(t *testing.T) {
	n := withSecrets()
	n.Notes = "stays"
	c := edit(t, node.New([]futago.Node{n}, nil), func(e *node.Edit) error {
		return e.ImportCSV(strings.NewReader("\ufeffaddresses;id;variable.RACK\r\n192.0.2.51 2001:db8::51;sw;7\r\n;new;\r\n"))
	})
	n.Addresses, n.Variables = addresses("192.0.2.51", "2001:db8::51"), map[string]string{"RACK": "7"}
	if d := cmp.Diff([]futago.Node{{ID: "new", Platform: "other"}, n}, c.Nodes, sameAddresses, cmpopts.EquateEmpty()); d != "" {
		t.Error(d)
	}
}

func TestImportCSV_Refuses(t *testing.T) {
	for in, want := range map[string]string{
		"":                  "has no head",
		"name\nx\n":         "column id is missing",
		"id,color\nx,red\n": `column "color" is unknown; use id, name,`,
		"id\na\nb\na\n":     `line 4: node "a" appears twice`,
		"id\na\nTotal\n":    "line 3: \"Total\" looks like a row of totals",
		"id,variable.DB_PASSWORD\nx,\x93\x8c\x8b\x9e-2027\n": "line 2: variable.DB_PASSWORD: the encoding of a secret is not guessed",
		"id,id\nx,x\n":                 "twice",
		"id,name\nx\n":                 "line 2",
		"id\n\nx y\n":                  `line 3: node x y: "x y" is not a valid ID`,
		"id,addresses\na,\nb,10.0.0\n": `line 3: addresses: "10.0.0" is not a valid address`,
		"id,awake_port\na,70000\n":     `line 2: awake_port: "70000" is not a number from 0 to 65535`,
		"id,unmanaged\na,perhaps\n":    `"perhaps" is neither true nor false`,
		"id,scopes\na,NOWHERE\n":       `line 2: scope "NOWHERE" does not exist`,
		"id,name\nx,\"open\n":          "cannot be read",
		"PK\x03\x04":                   "save it as CSV UTF-8",
	} {
		if err := plant().Edit().ImportCSV(strings.NewReader(in)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", in, err, want)
		}
	}
}
