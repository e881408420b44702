package checkbench

import (
	"context"
	"fmt"
	"math"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/manager"
)

const memberConfig = `data_dir = "%s"
api_listen = "%[2]s:7700"
cluster_listen = "%[2]s:7701"
controller = {listen = "%[2]s:7704", user = ""}
syslog = {udp = "%[2]s:5514", tcp = "", tls = ""}
snmptrap = {udp = ""}
customtrap = {http = "", https = ""}
`

func write(b *testing.B, p *monitoringtest.Peer, name, text string) {
	must(b, os.WriteFile(filepath.Join(p.Dir, name), []byte(text), 0o755))
}

func socketOf(p *monitoringtest.Peer, member string) string {
	return filepath.Join(p.Dir, member, manager.SocketName)
}

// startCluster returns the processes of a cluster: two controllers with their managers, and the witness.
func startCluster(b *testing.B, nodes int) (*monitoringtest.Peer, map[string]int) {
	p := monitoringtest.NewPeer(b)
	program, err := os.ReadFile(os.Getenv("FUTAGO_BIN"))
	must(b, err)
	write(b, p, "futago", string(program))
	host := func(n int) string { return fmt.Sprintf("127.%d.%d.%d", p.Port>>8, p.Port&255, n) }
	until := func(want, line string) {
		monitoringtest.Await(b, want, func() string { return p.Run(line + " || true") })
	}
	for i, name := range []string{"a", "b"} {
		write(b, p, name+".toml", fmt.Sprintf(memberConfig, filepath.Join(p.Dir, name), host(1+i)))
	}
	p.Run("./futago witness invite --data w --cluster bench --url https://" + host(3) + ":7702 >invitation")
	trees := map[string]int{"witness": p.Serve("", "./futago witness --data w --listen "+host(3)+":7702")}
	until("Manager a of", "./futago init --config a.toml --name bench --witness $(cat invitation) --cluster "+host(1)+":7701")
	trees["leader"] = p.Serve("", "./futago controller --config a.toml")
	until("Leader +a", "./futago status --dir a")
	p.Run("./futago join --config b.toml --cluster " + host(2) + ":7701 $(./futago token join --dir a)")
	trees["standby"] = p.Serve("", "./futago controller --config b.toml")
	until(`"FULL"`, "./futago status -o json --dir a")

	var repository strings.Builder
	for n := range nodes {
		fmt.Fprintf(&repository, "- {id: n%d, platform: linux, addresses: [127.0.0.1]}\n", n)
	}
	write(b, p, "nodes.yaml", "nodes:\n"+repository.String())
	p.Run("./futago repository import nodes.yaml --dir a")
	return p, trees
}

func benchFutago(b *testing.B, t *target) float64 {
	p, trees := startCluster(b, nodes)
	var monitors strings.Builder
	for _, port := range t.ports {
		fmt.Fprintf(&monitors, "---\n{name: p%d, on: linux, tcp: {port: %[1]d}, thresholds: {latency_ms: {warning: 2000}}}\n", port)
	}
	write(b, p, "monitors.yaml", monitors.String())
	p.Run("./futago monitor set monitors.yaml --dir a")
	perCheck := t.measure(b, trees)
	lateness, megabytes := leaderMetrics(b, socketOf(p, "a"), 0.95*nodes*ports)
	b.ReportMetric(lateness*1000, "p99-late-ms")
	b.ReportMetric(megabytes, "leader-MB")
	if lateness > 1 || megabytes >= 500 {
		b.Errorf("p99 lateness is %g s and the leader uses %.0f MB; the targets are 1 s and 500 MB", lateness, megabytes)
	}
	return perCheck
}

// leaderMetrics returns the upper bound of the 99th percentile's bucket, and the resident memory.
func leaderMetrics(b *testing.B, socket string, leastChecks uint64) (lateness, megabytes float64) {
	c := http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", socket)
	}}}
	req, err := http.NewRequestWithContext(b.Context(), http.MethodGet, "http://local/metrics", nil)
	must(b, err)
	res, err := c.Do(req)
	must(b, err)
	defer res.Body.Close()
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(res.Body)
	must(b, err)
	h, lateness := families["futago_monitor_lateness_seconds"].Metric[0].Histogram, math.Inf(1)
	if h.GetSampleCount() < leastChecks {
		b.Errorf("manager a ran only %d checks; it may have lost the leadership", h.GetSampleCount())
	}
	for _, bucket := range h.Bucket {
		if 100*bucket.GetCumulativeCount() >= 99*h.GetSampleCount() {
			lateness = min(lateness, bucket.GetUpperBound())
		}
	}
	return lateness, families["process_resident_memory_bytes"].Metric[0].Gauge.GetValue() / 1e6
}
