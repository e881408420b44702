package packaging

import (
	"runtime"
	"testing"
	"time"
)

const addNightHosts = `
	serve agent futago-linux-$ARCH
	m channel set - <<<"{name: ops, webhook: {url: 'http://$INBOX/'}}"
	m route set - <<<'{name: all, channels: [ops], group_wait: 1s}'
	for h in slow gone; do
		m node set $h --platform linux --address "$(at $h ip -4 -o address show scope global | grep -oP -m1 'inet \K[\d.]+')"
		m token agent --facility $h --install sh | at $h sh
		m monitor add linux-host $h
		m monitor add ping $h
		await says "linux-units +$h +- +ok" m monitor status --on $h
	done
`

// TestRebootNight has two hosts go down in order. One returns after a slow reboot with a broken service, and the other stays away.
func TestRebootNight(t *testing.T) {
	const allowance = 5 * time.Minute
	needContainers(t)
	s := newSite(t, "slow", "gone")
	l, err := s.Lab.Host("w").Listen(t.Context(), "tcp", ":8080")
	if err != nil {
		t.Fatal(err)
	}
	box := newInbox(t, l)
	s.env = append(s.env, "ARCH="+runtime.GOARCH, "INBOX="+s.Lab.Host("w").AddrPort(8080).String())
	shell(t, `CGO_ENABLED=0 go build -o "$OUT" ./cmd/futago-agent`, "OUT="+s.Scratch("agent"))
	slow := s.bootDebian("slow")
	s.bootDebian("gone")
	s.on("a", hostPrelude+addNightHosts+`
		unit slow app.service '[Service]\nExecStart=false\nRestart=always\nRestartSec=5min\n[Install]\nWantedBy=multi-user.target'
		at slow systemctl enable app`)

	began := time.Now()
	s.on("a", hostPrelude+`for h in slow gone; do at $h systemctl poweroff --no-block || true; done`)
	<-slow.Done()
	time.Sleep(150 * time.Second)
	s.bootDebian("slow")
	time.Sleep(allowance - time.Since(began) - 5*time.Second)
	box.expect(0)
	box.expect(toldWithin,
		`^critical gone agent-connection \[\]: the host was shut down in order at`, `^warning slow linux-units \[app.service\]: app.service has failed: exit code 1`)
}
