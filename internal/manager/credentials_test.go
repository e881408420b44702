package manager_test

import (
	"fmt"
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/futago/futago/internal/monitoring/device/simulator"
	"github.com/futago/futago/internal/test/tier"
)

func TestCredentialsAndInventory(t *testing.T) {
	tier.Long(t)
	admin := newAdmin(t)
	c, err := new(net.ListenConfig).ListenPacket(t.Context(), "udp4", "127.0.0.1:0")
	admin.s.must(err)
	defer c.Close()
	go func() { _ = simulator.Device{Model: simulator.Switch, Name: "sw", Community: "s3cret"}.Serve(c) }()
	admin.await("status", newestVersion)
	admin.do(200, "PUT", "credentials/k", fmt.Sprintf(`{"name":"k","snmp":{"community":"s3cret","port":%d}}`, netip.MustParseAddrPort(c.LocalAddr().String()).Port()))
	const sw = `{"id":"sw","platform":"network","addresses":["127.0.0.1"]`
	admin.do(200, "PUT", "nodes/sw", sw+`,"inventory":{"firmware":"old"}}`)
	admin.do(200, "PUT", "nodes/gw", `{"id":"gw","platform":"linux","via":"_leader"}`)
	admin.do(200, "PUT", "nodes/far", `{"id":"far","platform":"other","via":"gw"}`)
	admin.do(200, "PUT", "scopes/S", `{"id":"S","nodes":["sw","far"],"credentials":["k"]}`)
	admin.do(200, "PUT", "monitors/system", `{"name":"system","on":"sw","via":"_leader","every":"1s","snmp":{"table":"system"}}`)
	admin.await("nodes/sw", `"firmware":"1.4.2"`)
	admin.do(204, "DELETE", "monitors/system", "")
	admin.do(409, "DELETE", "credentials/k", "")

	role := admin.withRole("editor", `"permissions":{"nodes":"write","monitors":"write","settings":"write","credentials":"read"}`)
	role.do(200, "PUT", "nodes/sw", sw+`,"notes":"rack 7"}`)
	admin.await("nodes/sw", `"firmware":"1.4.2"`)
	role.do(422, "PUT", "monitors/m", `{"name":"m","on":"sw","disabled":true,"sql":{"driver":"postgres","host":"127.0.0.2"}}`)
	role.do(403, "POST", "scans", `{"ranges":["127.0.0.1"],"credentials":["k"],"no_tcp":true}`)
	const relayed = `{"name":"m","on":"sw","via":"gw","snmp":{"table":"cpu"}}`
	role.do(403, "POST", "monitor-tests", relayed)
	trusted := admin.withRole("trusted", `"permissions":{"nodes":"write","monitors":"write","settings":"write","credentials":"write"}`)
	for _, change := range []string{
		`nodes/sw {"id":"sw","platform":"network","addresses":["127.0.0.2"]}`, `nodes/sw ` + sw + `,"snmp":{"port":9}}`, `nodes/sw ` + sw + `,"via":"gw"}`,
		`nodes/x {"id":"x","platform":"other","credentials":["k"]}`, `nodes/x {"id":"x","platform":"other","scopes":["S"]}`,
		`nodes/gw {"id":"gw","platform":"linux","host_names":["other"]}`, `scopes/T {"id":"T","parent":"S"}`, `monitors/m ` + relayed,
		`settings/registration {"revision":0,"rules":[{"subnet":"127.0.0.0/8","scopes":["S"]}]}`,
	} {
		path, doc, _ := strings.Cut(change, " ")
		role.do(403, "PUT", path, doc)
		trusted.do(200, "PUT", path+"?dry_run=true", doc)
	}
}
