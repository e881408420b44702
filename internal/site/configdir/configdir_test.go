package configdir

import (
	"bytes"
	"context"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

func TestInventoryInParts(t *testing.T) {
	r := inventory{Scopes: []futago.Scope{{ID: "S", Nodes: []futago.FacilityID{"n0"}}}}
	for i := range 2001 {
		r.Nodes = append(r.Nodes, futago.Node{ID: futago.FacilityID(fmt.Sprint("n", i)), Platform: futago.PlatformLinux, Notes: "nodes:\nlast line\n\n"})
	}
	var text bytes.Buffer
	if err := r.write(&text); err != nil {
		t.Fatal(err)
	}
	if got, err := node.ReadYAML(&text); err != nil || !reflect.DeepEqual(inventory{got.Nodes, got.Scopes}, r) {
		t.Errorf("read %d nodes and %d scopes back: %v", len(got.Nodes), len(got.Scopes), err)
	}
}

// A mask would tell the manager to keep the old secret.
func TestEncodeKeepsSecrets(t *testing.T) {
	u := futago.SNMPUser{Name: "u", AuthPass: `a "new" one`, PrivPass: futago.Masked}
	if doc, err := encode(reflect.ValueOf(&u)); err != nil || string(doc) != `{"name":"u","auth_pass":"a \"new\" one","priv_pass":"********"}` {
		t.Errorf("got %s, %v", doc, err)
	}
}

func TestRepositoryIsSentInParts(t *testing.T) {
	var r futago.Repository
	big := futago.Scope{ID: "BIG"}
	for i := range 100_000 {
		big.Nodes = append(big.Nodes, futago.FacilityID(fmt.Sprintf("%060d", i)))
	}
	for _, id := range big.Nodes[:batchFacilities+1] {
		r.Nodes = append(r.Nodes, futago.Node{ID: id})
	}
	r.Scopes = []futago.Scope{big, {ID: "SMALL"}}
	var p Plan
	if steps, err := p.facilityWrites(r); err != nil || len(steps) != 4 {
		t.Errorf("%d requests, want two of nodes and one for each scope: %v", len(steps), err)
	}
}

func TestStepIsRepeatedWithItsKey(t *testing.T) {
	for name, c := range map[string]struct {
		replies []futago.Code
		want    futago.Code
	}{
		"lost reply":   {[]futago.Code{futago.CodeUnknown, futago.CodeUnavailable, ""}, ""},
		"refused":      {[]futago.Code{futago.CodeInvalid}, futago.CodeInvalid},
		"never learnt": {[]futago.Code{futago.CodeUnknown, futago.CodeUnavailable, futago.CodeUnavailable, futago.CodeUnavailable}, futago.CodeUnknown},
	} {
		synctest.Test(t, func(t *testing.T) {
			var keys []string
			err := step{run: func(_ context.Context, _ *client.Client, key string) error {
				keys = append(keys, key)
				if c.replies[len(keys)-1] == "" {
					return nil
				}
				return futago.Errorf(c.replies[len(keys)-1], "no")
			}}.persist(t.Context(), nil)
			if futago.CodeOf(err) != c.want || len(keys) != len(c.replies) || len(slices.Compact(keys)) != 1 {
				t.Errorf("%s: %v after %q", name, err, keys)
			}
		})
	}
}

// While a parent scope is renamed, the nodes below it are in the old scope and the new one.
func TestNodesLeaveScopesLast(t *testing.T) {
	ids := func(list ...futago.FacilityID) []futago.FacilityID { return list }
	x := node.New([]futago.Node{{ID: "n1"}, {ID: "n2"}}, []futago.Scope{{ID: "WEB", Nodes: ids("n1")}, {ID: "EU", Parent: "WEB", Nodes: ids("n2")}})
	first, last := holdDepartures(x, futago.Repository{Scopes: []futago.Scope{{ID: "WWW", Nodes: ids("n1")}, {ID: "EU", Parent: "WWW", Nodes: ids("n2")}}})
	x = x.Updated(changeOf(x, first), 0, time.Time{})
	if before, after := x.Nodes("WEB"), x.Nodes("WWW"); !slices.Equal(before, ids("n1", "n2")) || !slices.Equal(after, before) {
		t.Errorf("in between, WEB has %v and WWW %v", before, after)
	}
	x = x.Updated(changeOf(x, last), 0, time.Time{})
	if !slices.Equal(x.Nodes("WEB"), ids("n1")) {
		t.Errorf("in the end, WEB has %v", x.Nodes("WEB"))
	}
}
