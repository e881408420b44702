package lb

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestDefinition(t *testing.T) {
	const static = "port: 80, real_servers: [{address: 192.0.2.1}], "
	for fields, want := range map[string]string{
		"port: 80, scope: web":                                       "",
		"firewall_mark: 1, scope: web, check: {type: ping}":          "",
		static + "fallback: {address: 192.0.2.2}":                    "",
		static + "setup: true":                                       "",
		static + "sync: {interface: eth1, id: 1}":                    "",
		static + "check: {type: https, path: '/a?b', status: [200]}": "",
		"port: 80":                  "real_servers",
		static + "firewall_mark: 1": "has no port",
		"firewall_mark: 1, scope: web, check: {type: tcp}":   "check.port",
		"port: 80, scope: web, scope_port: 81":               "scope_port",
		static + "fallback: {address: 192.0.2.1}":            "fallback.address",
		static + "fallback: {address: 192.0.2.2, port: 81}":  "fallback.port",
		static + "sync: {interface: eth1}":                   "sync.id",
		static + "check: {interval: 1s}":                     "check.type",
		static + "check: {type: tcp, path: /}":               "require http",
		static + "check: {type: http, path: '@example.com'}": "check.path",
		static + "check: {type: dns}":                        "check.host",
		static + "check: {type: command}":                    "check.command",
		static + "check: {type: tcp, interval: 1ms}":         "check.interval",
		static + "sync: {interface: eth1, id: 1}}}, {name: b, virtual_service: {address: 192.0.2.21, " + static + "sync: {interface: eth1, id: 2}": "differs",
	} {
		g, err := yamljson.ReadOne[futago.Group](fmt.Appendf(nil, "{name: g, resources: [{name: a, virtual_service: {address: 192.0.2.20, %s}}]}", fields))
		if err != nil {
			t.Fatal(err)
		}
		if err := g.Validate(); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %q", fields, err, want)
		}
	}
}
