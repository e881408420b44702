package hostconfig

import (
	"encoding/json"
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

func TestStaticAddressKeepsWhatNoOptionReplaces(t *testing.T) {
	var have linkSettings
	if err := json.Unmarshal([]byte(`{"DNS":[{"Address":[192,0,2,53]}],"NTP":[{"Server":"ntp"}],"SearchDomains":[{"Domain":"plant.test"}]}`), &have); err != nil {
		t.Fatal(err)
	}
	_, branch, _ := net.ParseCIDR("10.1.0.0/16")
	routes := []netlink.Route{{Gw: net.ParseIP("192.0.2.1")}, {Gw: net.ParseIP("192.0.2.2"), Dst: branch, Priority: 50}, {Gw: net.ParseIP("198.51.100.1")}, {Dst: branch}}
	routes = append(routes, netlink.Route{Gw: net.ParseIP("fe80::1"), Protocol: unix.RTPROT_STATIC}, netlink.Route{Gw: net.ParseIP("fe80::2"), Protocol: unix.RTPROT_RA})
	addresses := []HostAddress{{Prefix: netip.MustParsePrefix("192.0.2.5/24")}, {Prefix: netip.MustParsePrefix("2001:db8::5/64")}}
	static, other := netip.MustParsePrefix("192.0.2.11/24"), netip.MustParseAddr("192.0.2.9")
	const route = " [Route] Gateway=192.0.2.2 Metric=50 Destination=10.1.0.0/16 [Route] Gateway=fe80::1 Metric=0"
	for want, h := range map[string]HostNetwork{
		"DNS=192.0.2.53 NTP=ntp Domains=plant.test [Route] Gateway=192.0.2.1 Metric=0" + route: {Static: static},
		"Domains=plant.test" + route: {Static: static, Gateway: other, DNS: []netip.Addr{other}, NTP: []string{"x"}},
	} {
		if got := strings.Join(h.keep(have, addresses, routes), " "); got != "Address=2001:db8::5/64 "+want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
