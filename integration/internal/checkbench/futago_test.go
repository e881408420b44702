package checkbench

import (
	"context"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

const memberConfig = `data_dir = "%s"
api_listen = "%[2]s:7700"
cluster_listen = "%[2]s:7701"
controller = {listen = "%[2]s:7704", user = ""}
syslog = {udp = "%[2]s:5514", tcp = "%[2]s:5514", tls = ""}
snmptrap = {udp = ""}
customtrap = {http = "", https = ""}
`

func write(b *testing.B, p *monitoringtest.Peer, name, text string) {
	must(b, os.WriteFile(filepath.Join(p.Dir, name), []byte(text), 0o755))
}

func socketOf(p *monitoringtest.Peer, member string) string {
	return filepath.Join(p.Dir, member, manager.SocketName)
}

// hostOf returns the loopback address of a cluster's nth host.
func hostOf(p *monitoringtest.Peer, n int) string {
	return fmt.Sprintf("127.%d.%d.%d", p.Port>>8, p.Port&255, n)
}

// startCluster returns the processes of a cluster: two controllers with their managers, and the witness.
func startCluster(b *testing.B, nodes int, l *load) (*monitoringtest.Peer, map[string]int) {
	p := monitoringtest.NewPeer(b)
	trees := startHosts(b, p, os.Getenv("FUTAGO_BIN"), true)
	l.importNodes(b, p, nodes)
	return p, trees
}

// startHosts starts a pair with its witness, or a single host. Their data directories are a, b and w.
func startHosts(b *testing.B, p *monitoringtest.Peer, binary string, pair bool) map[string]int {
	program, err := os.ReadFile(binary)
	must(b, err)
	write(b, p, "futago", string(program))
	if os.Geteuid() == 0 { // as the service has it
		must(b, exec.CommandContext(b.Context(), "setcap", "cap_net_raw+ep", filepath.Join(p.Dir, "futago")).Run())
	}
	host := func(n int) string { return hostOf(p, n) }
	until := func(want, line string) {
		monitoringtest.Await(b, want, func() string { return p.Run(line + " || true") })
	}
	for i, name := range []string{"a", "b"} {
		write(b, p, name+".toml", fmt.Sprintf(memberConfig, filepath.Join(p.Dir, name), host(1+i)))
	}
	trees, vote := map[string]int{}, "--single"
	if pair {
		p.Run("./futago witness invite --data w --cluster bench --url https://" + host(3) + ":7702 >invitation")
		trees["witness"] = p.Serve("", "./futago witness --data w --listen "+host(3)+":7702")
		vote = "--witness $(cat invitation)"
	}
	until("Manager a of", "./futago init --config a.toml --name bench "+vote+" --cluster "+host(1)+":7701")
	trees["leader"] = p.Serve("", "./futago controller --config a.toml")
	until("Leader +a", "./futago status --dir a")
	if !pair {
		return trees
	}
	p.Run("./futago join --config b.toml --cluster " + host(2) + ":7701 $(./futago token join --dir a)")
	trees["standby"] = p.Serve("", "./futago controller --config b.toml")
	until(`"FULL"`, "./futago status -o json --dir a")
	return trees
}

func (l *load) importNodes(b *testing.B, p *monitoringtest.Peer, nodes int) {
	var repository strings.Builder
	for n := range nodes {
		access := ""
		if l.snmpPort != 0 {
			access = fmt.Sprintf(", snmp: {port: %d, community: public}", l.snmpPort)
		}
		fmt.Fprintf(&repository, "- {id: n%d, platform: linux, addresses: [%s]%s}\n", n, l.address(n), access)
	}
	write(b, p, "nodes.yaml", "nodes:\n"+repository.String())
	p.Run("./futago repository import nodes.yaml --dir a")
}

func (l *load) setMonitors(b *testing.B, p *monitoringtest.Peer) {
	var monitors strings.Builder
	for i, check := range l.monitors {
		fmt.Fprintf(&monitors, "---\n{name: m%d, on: linux, every: %s, %s}\n", i, l.every, check)
	}
	write(b, p, "monitors.yaml", monitors.String())
	p.Run("./futago monitor set monitors.yaml --dir a")
}

func benchFutago(b *testing.B, l *load) float64 {
	p, trees := startCluster(b, *nodes, l)
	l.setMonitors(b, p)
	perCheck, arrived := l.measure(b, trees)
	if arrived < 0.95 {
		b.Errorf("only %.0f %% of the checks arrived", 100*arrived)
	}
	late, megabytes := leaderMetrics(b, socketOf(p, "a"))
	lateness := late.since(nil).percentile99(b, 0.95*l.dueIn(window))
	b.ReportMetric(lateness*1000, "p99-late-ms")
	b.ReportMetric(megabytes, "leader-MB")
	if lateness > 1 || megabytes >= 500 {
		b.Errorf("p99 lateness is %g s and the leader uses %.0f MB; the targets are 1 s and 500 MB", lateness, megabytes)
	}
	return perCheck
}

// BenchmarkCapacity shortens the interval of the TCP checks until they are late or missing. The
// targets and both managers share the machine.
func BenchmarkCapacity(b *testing.B) {
	l := tcpLoad(b)
	p, trees := startCluster(b, *nodes, l)
	capacity := 0.0
	for _, seconds := range []int{30, 20, 15, 10, 8, 6, 5, 4, 3, 2, 1} {
		l.every = time.Duration(seconds) * time.Second
		if l.every > *longest {
			continue
		}
		l.setMonitors(b, p)
		time.Sleep(5 * time.Second) // the change restarts every check
		before, _ := leaderMetrics(b, socketOf(p, "a"))
		_, arrived := l.measure(b, trees)
		after, _ := leaderMetrics(b, socketOf(p, "a"))
		lateness := after.since(before).percentile99(b, 0)
		b.Logf("%.0f checks a minute: %.1f %% arrived, p99 lateness %g s", l.dueIn(time.Minute), 100*arrived, lateness)
		if arrived < 0.98 || lateness > 1 {
			break
		}
		capacity = l.dueIn(time.Minute)
	}
	if capacity == 0 {
		b.Error("checks were late or missing at the first interval, so the capacity is unknown")
	}
	b.ReportMetric(capacity, "capacity-checks/min")
}

// histogram has the cumulative counts by their upper bounds.
type histogram map[float64]uint64

func (h histogram) since(before histogram) histogram {
	for bound, count := range before {
		h[bound] -= count
	}
	return h
}

// percentile99 returns the upper bound of that percentile's bucket.
func (h histogram) percentile99(b *testing.B, leastCount float64) float64 {
	bound := math.Inf(1)
	total := h[bound]
	if float64(total) < leastCount {
		b.Errorf("manager a ran only %d checks; it may have lost the leadership", total)
	}
	for upper, count := range h {
		if 100*count >= 99*total {
			bound = min(bound, upper)
		}
	}
	return bound
}

// leaderMetrics returns how late the checks have started, and the resident memory.
func leaderMetrics(b *testing.B, socket string) (lateness histogram, megabytes float64) {
	c := localClient(socket)
	req, err := http.NewRequestWithContext(b.Context(), http.MethodGet, "http://local/metrics", nil)
	must(b, err)
	res, err := c.Do(req)
	must(b, err)
	defer res.Body.Close()
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(res.Body)
	must(b, err)
	h := families["futago_monitor_lateness_seconds"].Metric[0].Histogram
	lateness = histogram{math.Inf(1): h.GetSampleCount()}
	for _, bucket := range h.Bucket {
		lateness[bucket.GetUpperBound()] = bucket.GetCumulativeCount()
	}
	return lateness, families["process_resident_memory_bytes"].Metric[0].Gauge.GetValue() / 1e6
}

func localClient(socket string) *http.Client {
	return &http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", socket)
	}}}
}

// request returns the status and the body, or the error's text with the status 0.
func request(ctx context.Context, socket, method, path, body string) (int, string) {
	req, err := http.NewRequestWithContext(ctx, method, "http://local"+path, strings.NewReader(body))
	if err != nil {
		return 0, err.Error()
	}
	req.Header.Set("Content-Type", "application/json")
	res, err := localClient(socket).Do(req)
	if err != nil {
		return 0, err.Error()
	}
	defer res.Body.Close()
	if strings.Contains(res.Header.Get("Content-Type"), "event-stream") {
		return res.StatusCode, ""
	}
	reply, err := io.ReadAll(res.Body)
	if err != nil {
		return 0, err.Error()
	}
	return res.StatusCode, string(reply)
}
