package resource

import (
	"maps"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/moby/ipvs"
	"github.com/vishvananda/netlink"
	"pgregory.net/rapid"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// serve defines a virtual service with real servers by their last byte.
func serve(weights map[byte]int) *virtual {
	def := futago.GroupVirtualService{Address: netip.MustParseAddr("192.0.2.20"), Port: 80, PersistenceTimeout: futago.Duration(time.Minute)}
	for last := range byte(8) {
		if w, ok := weights[last]; ok {
			def.RealServers = append(def.RealServers, futago.RealServer{Address: netip.AddrFrom4([4]byte{192, 0, 2, last}), Weight: &w})
		}
	}
	v := virtual(def.Defaults())
	return &v
}

// What the table has becomes what is defined by changing what differs, and nothing else.
func TestVirtualService_Changes(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		weights := rapid.MapOf(rapid.ByteRange(0, 7), rapid.IntRange(0, 2))
		from, to := weights.Draw(rt, "from"), weights.Draw(rt, "to")
		add, alter, remove := changes(serve(from).servers(), serve(to).servers())
		got := maps.Clone(from)
		last := func(d *ipvs.Destination) byte { return d.Address[3] }
		for _, d := range remove {
			delete(got, last(d))
		}
		for _, d := range add {
			if _, ok := from[last(d)]; ok {
				rt.Errorf("%s is there already", where(d))
			}
			got[last(d)] = d.Weight
		}
		for _, d := range alter {
			if w, ok := from[last(d)]; !ok || w == d.Weight {
				rt.Errorf("%s is not to be changed", where(d))
			}
			got[last(d)] = d.Weight
		}
		if diff := cmp.Diff(to, got); diff != "" {
			rt.Errorf("the table has (-want +got):\n%s", diff)
		}
	})
}

// A look at the table names what another program has changed.
func TestVirtualService_Difference(t *testing.T) {
	for _, tt := range []struct {
		want   string
		change func(s *ipvs.Service, servers *[]*ipvs.Destination)
	}{
		{"", func(s *ipvs.Service, _ *[]*ipvs.Destination) { s.Flags |= hashed; s.Stats.Connections = 7 }},
		{"another program has changed tcp 192.0.2.20:80", func(s *ipvs.Service, _ *[]*ipvs.Destination) { s.SchedName = "rr" }},
		{"another program has changed tcp 192.0.2.20:80", func(s *ipvs.Service, _ *[]*ipvs.Destination) { s.Flags = 0 }},
		{"another program has changed tcp 192.0.2.20:80", func(s *ipvs.Service, _ *[]*ipvs.Destination) { s.Timeout++ }},
		{"real server 192.0.2.2:80 of tcp 192.0.2.20:80 is no longer", func(_ *ipvs.Service, d *[]*ipvs.Destination) { *d = (*d)[:1] }},
		{"another program has changed real server 192.0.2.1:80", func(_ *ipvs.Service, d *[]*ipvs.Destination) { (*d)[0].Weight = 0 }},
		{"another program has changed real server 192.0.2.1:80", func(_ *ipvs.Service, d *[]*ipvs.Destination) { (*d)[0].ConnectionFlags = ipvs.ConnFwdTunnel }},
		{"another program has changed real server 192.0.2.2:80", func(_ *ipvs.Service, d *[]*ipvs.Destination) { (*d)[1].UpperThreshold = 9 }},
		{"another program has added real server 192.0.2.3:80", func(_ *ipvs.Service, d *[]*ipvs.Destination) { *d = serve(map[byte]int{1: 1, 2: 1, 3: 1}).servers() }},
	} {
		v := serve(map[byte]int{1: 1, 2: 1})
		s, servers := v.service(), v.servers()
		tt.change(s, &servers)
		if got := v.difference(s, servers); !strings.HasPrefix(got, tt.want) || tt.want == "" && got != "" {
			t.Errorf("%q, want %q", got, tt.want)
		}
	}
}

// Without IPVS in the kernel a start says what to do, and a stop has nothing to do.
func TestVirtualService_NoIPVS(t *testing.T) {
	if _, err := netlink.GenlFamilyGet("IPVS"); err == nil {
		tier.Lacks(t, "a kernel without IPVS")
	}
	t.Setenv("PATH", t.TempDir()) // nothing is loaded here
	l := lab.New(t, lab.Config{Hosts: []string{"a"}})
	def := futago.GroupVirtualService(*serve(map[byte]int{1: 1}))
	r := open(t, futago.GroupResource{VirtualService: &def}, nil)
	on := l.Host("a").Do
	wantError(t, on(func() error { return r.Start(patient(t, 20*time.Second)) }), futago.CodeIncompatible, "no IPVS", "modprobe ip_vs")
	if r.Find(t.Context()) {
		t.Error("it is found")
	}
	if r.State().Problem == "" {
		t.Error("it has no problem")
	}
	if err := on(func() error { return r.Stop(t.Context()) }); err != nil {
		t.Error(err)
	}
}
