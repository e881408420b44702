package discovery

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/node/relayid"
)

func TestTargets(t *testing.T) {
	for ranges, want := range map[string]string{
		"192.0.2.9/24": "246 {192.0.2.8 } {192.0.2.253 }", "192.0.2.8/31 192.0.2.9": "2 {192.0.2.8 } {192.0.2.9 }", "192.0.2.10-12@gw 192.0.2.10": "4 {192.0.2.10 gw} {192.0.2.10 }",
		"2001:db8::/126@_leader": "4 {2001:db8:: } {2001:db8::3 }", "10.0.0.0/16": "65534 ", "10.0.0.0/15": "more than 65536", "2001:db8::/64": "more than 65536",
		"224.0.0.1": "multicast", "fe80::1": "link-local", "192.0.2.9-3": "not a valid range", "host-1": "not a valid range", "192.0.2.9@": "not a valid relay",
		"192.0.2.7": "leaves no address", "": "list 1 to",
	} {
		list, err := (&ScanSettings{Ranges: strings.Fields(ranges), Exclude: []string{"192.0.2.0/29", "192.0.2.254"}}).Targets()
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(len(list), list[0], list[len(list)-1])
		}
		if !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", ranges, got, want)
		}
	}
}

func FuzzSpan(f *testing.F) {
	for _, text := range []string{"192.0.2.0/24", "192.0.2.1-9", "::1-f", "-"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if s, err := parseSpan(text); err == nil && (!s.contains(s.first) || !s.contains(s.last) || s.contains(s.last.Next())) {
			t.Errorf("%q is %v", text, s)
		}
	})
}

func addresses(list ...byte) (all []netip.Addr) {
	for _, n := range list {
		all = append(all, netip.AddrFrom4([4]byte{192, 0, 2, n}))
	}
	return all
}

func host(n byte, name string, neighbours ...string) sweep.FoundHost {
	h := sweep.FoundHost{Address: addresses(n)[0], Name: name, Platform: futago.PlatformLinux, Traits: []string{"ping"}}
	for _, name := range neighbours {
		h.Platform, h.Credential, h.Traits = futago.PlatformNetwork, "campus", []string{"ping", "snmp", "interfaces"}
		h.Neighbours = append(h.Neighbours, sweep.Neighbour{Name: name})
	}
	return h
}

type testSite struct {
	*testing.T
	Site
	scan      Scan
	selection ScanSelection
}

func newSite(t *testing.T, nodes []futago.Node, scopes ...futago.Scope) *testSite {
	return &testSite{T: t, scan: Scan{State: Complete, Settings: ScanSettings{Ranges: []string{"192.0.2.0/24"}}}, Site: Site{
		Site: templates.Site{Index: node.New(nodes, scopes)}, Templates: templates.All(nil),
		Credentials: []monitoring.Credential{{Name: "campus", SNMP: &monitoring.SNMPCredential{}}},
	}}
}

func (s *testSite) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// accept compares and stores a proposal, and requires that the next one is empty.
func (s *testSite) accept(want string, hosts ...sweep.FoundHost) ScanProposal {
	s.Helper()
	p, w, err := Propose(s.Site, &s.scan, hosts, s.selection)
	s.must(err)
	var got []string
	for _, n := range p.Nodes {
		got = append(got, strings.ReplaceAll(fmt.Sprint(n.ID, n.Templates, n.Parents), " []", ""))
	}
	if text := strings.ReplaceAll(strings.Join(got, "; "), "snmp-switch snmp-health", "switch"); text != want {
		s.Errorf("got  %s\nwant %s\n%q", text, want, p.Notes)
	}
	e := s.Index.Edit()
	s.must(e.Import(w.Repository, false))
	c, err := e.Change()
	s.must(err)
	s.Index, s.Monitors = s.Index.Updated(c, 0, time.Time{}), append(s.Monitors, w.Monitors...)
	for _, d := range w.Dependencies {
		s.must(alert.Dependencies.Validate(&d))
		s.Dependencies = append(slices.DeleteFunc(s.Dependencies, func(old alert.Dependency) bool { return old.Name == d.Name }), d)
	}
	if again, _, err := Propose(s.Site, &s.scan, hosts, s.selection); err != nil || len(again.Nodes) > 0 {
		s.Errorf("a second proposal has %+v, %v", again.Nodes, err)
	}
	return p
}

func TestNames(t *testing.T) {
	newSite(t, nil).accept("web1[ping]; twin-192-0-2-2[ping]; twin-192-0-2-3[ping]; ping-192-0-2-4[ping]; linux-192-0-2-5[ping]; ip-192-0-2-6[ping]; ip-192-0-2-7[ping]; b-x-b[ping]",
		host(1, "Web1.example.com"), host(2, "twin"), host(3, "twin"), host(4, "ping"), host(5, "linux"), host(6, "localhost"), host(7, "本社"), host(8, "<b>x</b>"))
}

func TestOneDeviceIsOneNode(t *testing.T) {
	a, b, clone, branch := host(1, "r"), host(2, "r"), host(3, "r"), host(1, "far")
	a.Addresses, b.Addresses, clone.Addresses, branch.Via = addresses(1, 2), addresses(1, 2), addresses(1, 2), "gw"
	s := newSite(t, []futago.Node{{ID: "gw"}})
	s.accept("r-192-0-2-1[ping]; r-192-0-2-3[ping]", a, b, clone)
	s.accept("far[ping]", b, branch)
}

func TestExistingNodes(t *testing.T) {
	s := newSite(t, []futago.Node{
		{ID: "mine", Platform: futago.PlatformNetwork, Addresses: addresses(1)},
		{ID: "off", Addresses: addresses(2), Unmanaged: true},
		{ID: "named"},
		{ID: "gone", Addresses: addresses(9)},
	})
	s.Monitors = []monitoring.Monitor{{Name: "alive", On: "mine", Ping: &monitoring.Ping{}}}
	s.selection.Skip = []string{"192.0.2.4-5"}
	p := s.accept("mine[snmp-ports snmp-health]", host(1, "sw", "x"), host(2, "b"), host(3, "named"), host(4, "skipped"))
	if n, _ := s.Index.Node("mine"); fmt.Sprint(n.Credentials, p.Silent) != "[campus] [gone]" {
		t.Errorf("got %v and %v", n.Credentials, p.Silent)
	}
	s.scan.State = Incomplete
	if s.accept("", host(4, "skipped")).Silent != nil {
		t.Error("an incomplete scan calls nodes silent")
	}
}

func TestNewNodesAreCheckedAsTheyWereFound(t *testing.T) {
	s := newSite(t, []futago.Node{{ID: "gw"}}, futago.Scope{ID: "OSAKA", Via: "gw", Credentials: []string{"campus"}})
	inherits, differs := host(1, "a", "x"), host(2, "b", "x")
	s.scan.Settings.Scope, inherits.Via, differs.Credential, differs.SNMPVersion = "OSAKA", "gw", "", "1"
	s.accept("a[switch]; b[switch]", inherits, differs)
	a, _ := s.Index.Node("a")
	if b, _ := s.Index.Node("b"); a.Via != "" || a.Credentials != nil || b.Via != relayid.Leader || *b.SNMP != (futago.SNMPAccess{Version: "1", Community: "public"}) {
		t.Errorf("got %+v and %+v", a, b)
	}
}

func TestTopology(t *testing.T) {
	edge, core, left, right, server := host(1, "edge", "core", "manager"), host(2, "core", "left", "right"), host(3, "left", "right", "srv"), host(4, "right", "srv"), host(5, "srv")
	all := []sweep.FoundHost{edge, core, left, right, server}
	const below = "left[switch] [core]; right[switch] [core]; srv[ping] [left right]"
	newSite(t, nil).accept("edge[switch] [core]; core[switch]; "+below, all...)
	s := newSite(t, nil)
	s.scan.Probers = []string{"manager.example.com"}
	s.accept("edge[switch]; core[switch] [edge]; "+below, all...)
	s = newSite(t, nil)
	s.scan.Settings.Roots = []string{"192.0.2.1"}
	s.accept("edge[switch]; core[switch] [edge]; "+below, all...)
	s.scan.Settings.Roots = nil
	s.accept("", all...)
	s.accept("", left, right, server)
	s.accept("", core, right, server) // left is down
	s.accept("srv[] [right]", edge, core, host(3, "left", "right"), right, server)
}

func TestRestrictedViewIsNoted(t *testing.T) {
	h := host(1, "srv")
	h.Platform, h.Credential, h.Traits = futago.PlatformLinux, "campus", []string{"ping", "snmp", "port-5432", "postgresql"}
	notes := fmt.Sprint(newSite(t, nil).accept("srv[ping postgresql-port snmp-health]", h).Notes)
	if !strings.Contains(notes, "widen the view") || !strings.Contains(notes, "a scope with an SQL credential") {
		t.Error(notes)
	}
}

func named(n byte, name string, reports ...byte) sweep.FoundHost {
	h := host(n, name)
	h.Inventory, h.Addresses = &futago.Inventory{SystemName: name}, addresses(reports...)
	return h
}

func (s *testSite) expectAddresses(id futago.FacilityID, want ...byte) {
	s.Helper()
	if n, _ := s.Index.Node(id); !slices.Equal(n.Addresses, addresses(want...)) {
		s.Errorf("%s has %v, want %v", id, n.Addresses, want)
	}
}

func TestNodeIsNotWhateverAnswers(t *testing.T) {
	s := newSite(t, nil)
	s.accept("gw1[ping]; gw2[ping]; files[ping]; app1[ping]", named(1, "gw1", 1, 2), named(2, "gw1", 1, 2), named(3, "gw2", 3), named(5, "files"), named(10, "app1"))
	twin := []sweep.FoundHost{named(1, "gw2", 1, 3), named(3, "gw2", 1, 3)}
	p := s.accept("app1[]", append(twin, named(5, "mover"), named(50, "app1"))...)
	if !strings.HasSuffix(p.Notes[0], "gw1 (gw2 at 192.0.2.1), files (mover at 192.0.2.5)") || p.Unchanged != 1 || p.Silent != nil {
		t.Errorf("got %+v", p)
	}
	s.expectAddresses("app1", 50)

	s.accept("gw1[]", append(twin, named(2, "gw1", 2))...)
	s.expectAddresses("gw1", 2)

	s.scan.Settings.Ranges = []string{"192.0.2.60"} // nothing says that it has left its address
	if notes := s.accept("app1-192-0-2-60[ping]", named(60, "app1")).Notes; !strings.Contains(notes[0], "may be one") {
		t.Error(notes)
	}
}

func keyed(n byte, name, key string, others ...string) sweep.FoundHost {
	h := named(n, name)
	h.Inventory.HostKey, h.OtherHostKeys = key, others
	return h
}

func TestNameAndKeyProveAMove(t *testing.T) {
	s := newSite(t, nil)
	s.accept("app[ping]", keyed(1, "app", "rsa"))
	s.accept("ip-192-0-2-1[ping]; app[]", host(1, ""), keyed(2, "app", "rsa"))
	s.expectAddresses("app", 2)

	s.scan.Settings.Ranges = []string{"192.0.2.60"}
	s.accept("app[]", keyed(60, "app", "ed25519", "rsa"))
	s.expectAddresses("app", 60, 2)
	if n, _ := s.Index.Node("app"); n.Inventory.HostKey != "rsa" {
		t.Errorf("got %+v", n.Inventory)
	}
}

func TestOpenPortIsNoService(t *testing.T) {
	h := host(1, "ftp")
	h.Traits = []string{"ping", "port-22", "port-3389", "port-445", "port-5432"}
	newSite(t, nil).accept("ftp[ping]", h)
}

func TestSharedAddressComesLast(t *testing.T) {
	s := newSite(t, nil)
	s.accept("gw1[ping]; gw2[ping]", named(1, "gw1", 1, 2), named(2, "gw1", 1, 2), named(3, "gw2", 1, 3))
	s.expectAddresses("gw1", 2, 1)
}

func TestOneHostKeyIsOneNode(t *testing.T) {
	a, b, clone := named(22, "stock"), named(23, "stock"), named(24, "clone")
	a.Inventory.HostKey, b.Inventory.HostKey, clone.Inventory.HostKey = "k", "k", "k"
	s := newSite(t, nil)
	if notes := s.accept("stock[ping]; clone[ping]", a, b, clone).Notes; !strings.HasSuffix(notes[0], "clone (stock)") {
		t.Error(notes)
	}
	s.expectAddresses("stock", 22, 23)
}

func TestRelayKnowsItsAddresses(t *testing.T) {
	s := newSite(t, []futago.Node{{ID: "relay", Platform: futago.PlatformLinux, Addresses: addresses(1)}})
	s.Agents = []futago.AgentStatus{{Serves: []futago.FacilityID{"relay"}, Addresses: addresses(1, 2)}}
	second := host(2, "")
	second.Via = "relay"
	s.accept("", second)
}

func TestImportedNodeGetsItsPlatformAndServices(t *testing.T) {
	h := host(1, "web")
	h.Traits = []string{"http", "ping", "port-22", "port-80", "ssh", "storage"}
	newSite(t, []futago.Node{{ID: "target", Platform: futago.PlatformOther, Addresses: addresses(1)}}).accept("target[snmp-disks http ping ssh]", h)
}
