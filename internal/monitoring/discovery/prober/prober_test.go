package prober

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/resource"
)

func TestSnmpd(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	p.Run(`printf 'rocommunity secret\nsysName real1\ncreateUser mon SHA-256 authpass1 AES privpass1\nrouser mon priv\n' >config`)
	p.Serve("NET-SNMP version", "env MIBS= SNMP_PERSISTENT_DIR=$PWD snmpd -f -r -Le -C -c config -I -smux udp:127.0.0.1:$PORT")
	profiles, err := device.NewSet(nil, func(oid string) (string, error) { return oid, nil })
	if err != nil {
		t.Fatal(err)
	}
	user := func(name string, password resource.Secret) sweep.Login {
		return sweep.Login{Name: name + "-" + string(password), SNMP: monitoring.SNMPCredential{
			Port: p.Port, User: &monitoring.SNMPLogin{Name: name, Auth: "SHA-256", AuthPass: password, Priv: "AES", PrivPass: "privpass1"},
		}}
	}
	run := func(logins ...sweep.Login) sweep.Reply {
		r, err := Run(t.Context(), &sweep.Request{Addresses: []netip.Addr{netip.MustParseAddr("127.0.0.1")}, Logins: logins, Rate: 100}, profiles)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	wrong := user("mon", "authpass2")
	if r := run(wrong, user("other", "authpass1")); !strings.Contains(strings.Join(r.Problems, ""), "refused credential mon-authpass2, other-authpass1") {
		t.Errorf("got %+v", r)
	}
	for _, l := range []sweep.Login{user("mon", "authpass1"), {Name: "v1", SNMP: monitoring.SNMPCredential{Port: p.Port, Version: "1", Community: "secret"}}} {
		r := run(wrong, l)
		if h := append(r.Hosts, sweep.FoundHost{})[0]; h.Name != "real1" || h.Credential != l.Name || h.Platform != futago.PlatformLinux ||
			!slices.Contains(h.Traits, "storage") || strings.Contains(strings.Join(r.Problems, ""), "127.0.0.1") {
			t.Errorf("%s: got %+v", l.Name, r)
		}
	}
}
