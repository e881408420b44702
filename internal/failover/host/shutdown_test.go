package host

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

// Each resource takes a second to stop, and then notes that it has.
const orderedGroup = `
name: ordered
revision: 1
resources:
- {name: store, ocf: {agent: "own:Store"}}
- {name: db, after: [store], unit: {unit: db}}
- {name: app, after: [db], unit: {unit: app}}
- {name: client, after: [app], exec: {start: "true", stop: "sleep 1; echo client >>/site/stopped"}}
`

// storeAgent starts its daemon in a login session, as runuser does.
const storeAgent = `#!/bin/bash
case $1 in
meta-data) echo '<resource-agent/>' ;;
start)
	systemd-run --quiet --scope --unit=session-c1 bash -c 'trap "echo store >>/site/stopped; exit" TERM; echo $$ >/site/store; while :; do sleep 0.1; done' >/dev/null 2>&1 &
	until [ -s /site/store ]; do sleep 0.1; done ;;
monitor) kill -0 "$(cat /site/store)" || exit 7 ;;
stop) kill "$(cat /site/store)"; until grep -q store /site/stopped; do sleep 0.1; done; rm /site/store ;;
esac
`

func slowUnit(name, unitSection string) string {
	return "[Unit]\n" + unitSection + "\n[Service]\nExecStart=sleep 600\nExecStop=bash -c 'sleep 1; echo " + name + " >>/site/stopped'\n"
}

// A power-off stops a group in the order of a move, also where systemd knows no order, or the opposite one.
func TestServe_ShutdownStopsInOrder(t *testing.T) {
	g, err := yamljson.ReadOne[futago.Group]([]byte(orderedGroup))
	if err != nil {
		t.Fatal(err)
	}
	root, console, err := boots(t, map[string]string{
		"site/orders": ordersFile(t, "1", run(1, g)), "ocf/resource.d/own/Store": storeAgent,
		"etc/systemd/system/app.service":                slowUnit("app", ""),
		"etc/systemd/system/db.service":                 slowUnit("db", "After=app.service"),
		"etc/systemd/system/" + Unit + ".d/agents.conf": "[Service]\nEnvironment=OCF_ROOT=/ocf\n",
		"etc/systemd/system/session.service":            "[Service]\nType=oneshot\nExecStart=bash /session.sh\nExecStopPost=systemctl --no-block poweroff\n",
		"session.sh": `systemctl start futago-groups
			for _ in $(seq 300); do grep -q 'group=ordered phase=running' /site/trace && break; sleep 0.1; done`,
	})
	stopped, _ := os.ReadFile(filepath.Join(root, "site/stopped"))
	trace, _ := os.ReadFile(filepath.Join(root, "site/trace"))
	orderly := !strings.Contains(string(trace), "by force")
	if string(stopped) != "client\napp\ndb\nstore\n" || !orderly {
		t.Errorf("the order was %q: %v\n%s\n%s", stopped, err, trace, console)
	}
}
