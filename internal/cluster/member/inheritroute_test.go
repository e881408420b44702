package member

import (
	"net/netip"
	"reflect"
	"testing"

	"github.com/futago/futago/internal/config"
)

func TestJoinInheritsARoutedAddress(t *testing.T) {
	first := config.Default()
	first.Floating = config.FloatingConfig{
		Addresses: []netip.Prefix{netip.MustParsePrefix("172.31.0.10/32")}, Interface: "eth0", Take: "/bin/take", Release: "/bin/true", Check: "/bin/check",
	}
	var a Admission
	a.Bequeath(&first)
	token, err := joinToken{API: "a:7700", Pin: "pin", Secret: "secret", Member: "b", Inheritance: a.inheritance}.encode()
	if err != nil {
		t.Fatal(err)
	}
	second, err := Inherit(token, config.Default())
	if err != nil || !reflect.DeepEqual(second.Floating, first.Floating) {
		t.Errorf("got %+v and %v, want %+v", second.Floating, err, first.Floating)
	}
}
