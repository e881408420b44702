package targets

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/test/tier"
)

// inOwnNetwork reports whether the test runs in namespaces whose name server is 127.0.0.1, with
// the search domain lan. Otherwise it runs the test there.
func inOwnNetwork(t *testing.T) bool {
	t.Helper()
	const marker = "FUTAGO_TEST_RESOLV_CONF"
	if os.Getenv(marker) != "" {
		return true
	}
	conf := filepath.Join(t.TempDir(), "resolv.conf")
	if err := os.WriteFile(conf, []byte("nameserver 127.0.0.1\nsearch lan\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	const script = `ip link set lo up && echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start && mount --bind "$` + marker + `" /etc/resolv.conf && exec "$@"`
	cmd := exec.CommandContext(t.Context(), "unshare", "--net", "--mount", "sh", "-c", script, "sh", os.Args[0], "-test.run", "^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), marker+"="+conf)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	return false
}

func TestFollowsDnsmasq(t *testing.T) {
	tier.Lab(t)
	if !inOwnNetwork(t) {
		return
	}
	names := []monitoring.DNSTarget{{Name: "_m._tcp.shop.test"}, {Name: "web.test", Type: "A", Port: 9100}}
	f, err := Follow("m", &monitoring.Scrape{Targets: &monitoring.Targets{DNS: names}}, SystemResolver())
	if err != nil {
		t.Fatal(err)
	}
	const (
		zone    = "--local=/test/ --srv-host=_m._tcp.shop.test,"
		changed = "[http://192.0.2.2:9100/metrics http://b.test:2/metrics] "
	)
	for _, step := range []struct {
		name, records string
		signal        syscall.Signal
		want          string
	}{
		{"first", zone + "a.test,1 --host-record=web.test,192.0.2.1", 0, "[http://192.0.2.1:9100/metrics http://a.test:1/metrics] 0"},
		{"changed", zone + "b.test,2 --host-record=web.test,192.0.2.2", 0, changed + "0"},
		{"silent", "", syscall.SIGSTOP, changed + "2"},
		{"gone", "", syscall.SIGKILL, changed + "2"},
		{"refusing", "", 0, changed + "2"},
		{"one removed", zone + "b.test,2", 0, "[http://b.test:2/metrics] 0"},
		{"all removed", "--local=/test/", 0, "[] 0"},
	} {
		t.Run(step.name, func(t *testing.T) {
			pid := monitoringtest.NewPeer(t).Serve("started", "dnsmasq -d -C /dev/null -R -h -z -a 127.0.0.1 --local=/lan/ "+step.records)
			patience := time.Minute
			if step.signal != 0 {
				patience = 300 * time.Millisecond
				if err := syscall.Kill(pid, step.signal); err != nil {
					t.Fatal(err)
				}
				defer func() { _ = syscall.Kill(pid, syscall.SIGCONT) }() // so that it can exit
			}
			found := f.Find(t.Context(), patience)
			if describe(found) != step.want {
				t.Errorf("got %s with %v, want %s", describe(found), found.Problems, step.want)
			}
		})
	}
}
