package configdir

import (
	"bytes"
	"context"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/futago/futago"
	"github.com/futago/futago/repository"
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
	if got, err := repository.ReadYAML(&text); err != nil || !reflect.DeepEqual(inventory{got.Nodes, got.Scopes}, r) {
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
	if err := p.addFacilityWrites(r); err != nil || len(p.writes) != 4 {
		t.Errorf("%d requests, want two of nodes and one for each scope: %v", len(p.writes), err)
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
			err := step{run: func(_ context.Context, key string) error {
				if keys = append(keys, key); c.replies[len(keys)-1] == "" {
					return nil
				}
				return futago.Errorf(c.replies[len(keys)-1], "no")
			}}.persist(t.Context())
			if futago.CodeOf(err) != c.want || len(keys) != len(c.replies) || len(slices.Compact(keys)) != 1 {
				t.Errorf("%s: %v after %q", name, err, keys)
			}
		})
	}
}
