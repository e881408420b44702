package node_test

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

func TestEqualShortNames(t *testing.T) {
	address := func(n byte) netip.Addr { return netip.AddrFrom4([4]byte{192, 0, 2, n}) }
	x := node.New([]futago.Node{
		{ID: "tokyo", HostNames: []string{"app.tokyo.example.com"}, Addresses: []netip.Addr{address(40)}},
		{ID: "osaka", HostNames: []string{"app.osaka.example.com"}, Addresses: []netip.Addr{address(41)}},
		{ID: "app"},
		{ID: "relay", Addresses: []netip.Addr{address(9)}},
	}, nil)
	for origin, want := range map[futago.Origin]string{
		{Host: "app", Address: address(41)}:                   "[osaka]",
		{Host: "app.tokyo.example.com", Address: address(41)}: "[tokyo]",
		{Host: "app", Address: address(9)}:                    "[app osaka tokyo]",
		{Host: "app.kobe.example.com", Address: address(9)}:   "[app]",
	} {
		if got := fmt.Sprint(x.Origin(origin)); got != want {
			t.Errorf("%v: got %s, want %s", origin, got, want)
		}
	}
}
