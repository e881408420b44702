package main

import (
	"encoding/json"
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/vishvananda/netlink"
)

func TestStaticAddressKeepsWhatNoOptionReplaces(t *testing.T) {
	var have linkSettings
	if err := json.Unmarshal([]byte(`{"DNS":[{"Address":[192,0,2,53]}],"NTP":[{"Server":"ntp"}],"SearchDomains":[{"Domain":"plant.test"}]}`), &have); err != nil {
		t.Fatal(err)
	}
	_, branch, _ := net.ParseCIDR("10.1.0.0/16")
	routes := []netlink.Route{{Gw: net.ParseIP("192.0.2.1")}, {Gw: net.ParseIP("192.0.2.2"), Dst: branch}, {Gw: net.ParseIP("198.51.100.1")}, {Dst: branch}}
	static, other := netip.MustParsePrefix("192.0.2.11/24"), netip.MustParseAddr("192.0.2.9")
	const route = " [Route] Gateway=192.0.2.2 Destination=10.1.0.0/16"
	for want, h := range map[string]hostNetwork{
		"DNS=192.0.2.53 NTP=ntp Domains=plant.test [Route] Gateway=192.0.2.1" + route: {Static: static},
		"Domains=plant.test" + route: {Static: static, Gateway: other, DNS: []netip.Addr{other}, NTP: []string{"x"}},
	} {
		if got := strings.Join(h.keep(have, routes), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
