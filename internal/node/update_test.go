package node

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
)

func numbered(prefix string, i int) futago.FacilityID {
	return futago.FacilityID(fmt.Sprint(prefix, i))
}

func testAddress(i int) netip.Addr {
	return netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)})
}

func answers(x *Index) string {
	var b strings.Builder
	for i := range 8 {
		n, host := numbered("n", i), fmt.Sprint("h", i)
		fmt.Fprintln(&b, x.Nodes(n), x.ScopesOf(n), x.ListedIn(n), x.Origin(futago.Origin{Host: host}),
			x.Origin(futago.Origin{Host: host + ".example"}), x.Origin(futago.Origin{Address: testAddress(i)}))
	}
	for _, s := range x.Scopes() {
		fmt.Fprintln(&b, s.ID, x.Nodes(s.ID))
	}
	return b.String()
}

func TestUpdated_EqualsRebuilt(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	id := func(prefix string) futago.FacilityID { return numbered(prefix, r.IntN(8)) }
	x := New(nil, nil)
	for revision := range uint64(500) {
		c := futago.RepositoryChange{Remove: idList{id("n"), id("s")}[:r.IntN(3)]}
		for range r.IntN(3) {
			c.Nodes = append(c.Nodes, futago.Node{
				ID: id("n"), Platform: platforms[r.IntN(2)], Addresses: []netip.Addr{testAddress(r.IntN(8)), testAddress(r.IntN(8))},
				HostNames: []string{string(id("h")) + ".example", string(id("h")), string(id("H"))}[r.IntN(4):],
			})
			c.Scopes = append(c.Scopes, futago.Scope{ID: id("s"), Parent: id("s"), Nodes: idList{id("n"), id("n")}})
		}
		before, next := answers(x), x.Updated(c, revision, time.Time{})
		if got, want := answers(next), answers(Of(next.Repository())); got != want {
			t.Fatalf("after %+v:\n%s\nwant\n%s", c, got, want)
		}
		if answers(x) != before {
			t.Fatalf("%+v changed the previous index", c)
		}
		x = next
	}
}

func TestCheckSize(t *testing.T) {
	e := New([]futago.Node{{ID: "old"}}, nil).Edit()
	if e.checkSize(limits.ChangedFacilities+1) == nil {
		t.Error("an oversized change is accepted")
	}
	node := &futago.Node{}
	for i := range limits.Nodes {
		e.nodes[numbered("n", i)] = node
	}
	if e.checkSize(0) == nil {
		t.Error("one node too many is accepted")
	}
	e.nodes["old"] = nil
	if err := e.checkSize(0); err != nil {
		t.Error(err)
	}
}
