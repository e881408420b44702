package catalog_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/raftfsm/command"
)

func (s site) addLinuxNode(id futago.FacilityID, address string) {
	_, err := s.Editor().ChangeRepository(s.Context(), func(e *node.Edit) error {
		return e.PutNode(futago.Node{ID: id, Platform: futago.PlatformLinux, Addresses: []netip.Addr{netip.MustParseAddr(address)}})
	})
	s.Must(err)
}

func TestUnconfirmedNodeIsNotReplaced(t *testing.T) {
	s := newSite(t)
	s.addLinuxNode("x-fs3", "192.0.2.33")
	replace := func() error {
		return s.set(&resource.Request{}, kinds.Pairs, `[{"name":"x-files","nodes":["x-fs1","x-fs3"]}]`)
	}
	s.Must(s.Propose(&command.StepGroupHost{State: futago.GroupHostState{Host: "x-fs2", Pair: "x-files", Step: 1, Unconfirmed: true}}))
	if err := replace(); !strings.Contains(fmt.Sprint(err), "release x-share --confirm-off x-fs2") {
		t.Fatalf("got %v, want a refusal with its advice", err)
	}
	s.Must(s.Propose(&command.StepGroupHost{State: futago.GroupHostState{Host: "x-fs2", Pair: "x-files", Step: 2}}))
	s.Must(replace())
}
