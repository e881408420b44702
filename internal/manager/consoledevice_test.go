package manager_test

import (
	"fmt"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

func TestConsoleAcceptsDevice(t *testing.T) {
	c, p := newConsoleSite(t), monitoringtest.NewPeer(t)
	p.Run(`printf 'rocommunity secret 127.0.0.1\nsysName twin\n' >config`)
	p.Serve("NET-SNMP version", "env MIBS= SNMP_PERSISTENT_DIR=$PWD snmpd -f -r -Le -C -c config -I -smux udp:127.0.0.1:$PORT")
	const node = `{"id":"gw1","platform":"network","addresses":["127.0.0.1"],"snmp":{"port":%d,"community":"secret"},"inventory":{"system_name":"gw1"}}`
	c.admin.do(200, "PUT", "nodes/gw1", fmt.Sprintf(node, p.Port))
	c.admin.do(200, "PUT", "monitors/system", `{"name":"system","on":"gw1","every":"1s","snmp":{"table":"system"}}`)
	isCritical := func(a *alert.Alert) bool { return a.Open() && a.Priority == alert.Critical }
	id := c.admin.awaitAlerts("name=system", 1, isCritical)[0].ID
	c.admin.s.awaitEqual()

	c.Open(c.base + "/nodes/gw1")
	c.See("#accept-device", "Accept this device")
	c.inspectAll("other-device", fmt.Sprint("/alerts/", id))
	c.task("accept another device", 2, func() {
		c.Click("#alerts a", "system")
		c.Click("#accept-device", "")
		c.See("#toasts", "Accepted the device as node gw1.")
	})
	c.admin.await("nodes/gw1", `"system_name":"twin"`)
	c.admin.awaitAlerts("name=system", 0, isCritical)
	c.Until("!document.getElementById('accept-device')")
}
