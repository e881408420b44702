package checkbench

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

const (
	scrapeInterval = 15 * time.Second
	exporterSeries = 470
)

// siteRules are the usual alerts about hosts. Their thresholds are out of reach, so that the site is
// healthy on any machine.
var siteRules = []string{
	`up == 0`,
	`1 - avg by (instance) (rate(node_cpu_seconds_total{mode="idle"}[5m])) > 2`,
	`avg by (instance) (rate(node_cpu_seconds_total{mode="iowait"}[5m])) > 2`,
	`avg by (instance) (rate(node_cpu_seconds_total{mode="steal"}[5m])) > 2`,
	`node_load5 / on (instance) count by (instance) (node_cpu_seconds_total{mode="idle"}) > 1000`,
	`node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes < 0`,
	`node_memory_SwapFree_bytes / node_memory_SwapTotal_bytes < 0`,
	`rate(node_vmstat_pgmajfault[5m]) > 1e9`,
	`increase(node_vmstat_oom_kill[5m]) > 1000`,
	`node_filesystem_avail_bytes{fstype!="tmpfs"} / node_filesystem_size_bytes < 0`,
	`predict_linear(node_filesystem_avail_bytes{fstype!="tmpfs"}[1h], 86400) < -1e18`,
	`node_filesystem_files_free / node_filesystem_files < 0`,
	`node_filesystem_readonly > 1`,
	`rate(node_disk_io_time_seconds_total[5m]) > 10`,
	`rate(node_disk_read_time_seconds_total[5m]) / rate(node_disk_reads_completed_total[5m]) < 0`,
	`rate(node_disk_write_time_seconds_total[5m]) / rate(node_disk_writes_completed_total[5m]) < 0`,
	`rate(node_network_receive_errs_total[5m]) > 1e9`,
	`rate(node_network_transmit_errs_total[5m]) > 1e9`,
	`sum by (instance) (rate(node_network_receive_bytes_total[5m])) > 1e12`,
	`sum by (instance) (rate(node_network_transmit_bytes_total[5m])) > 1e12`,
	`node_filefd_allocated / node_filefd_maximum > 1`,
	`abs(node_timex_offset_seconds) > 1000`,
	`changes(node_boot_time_seconds[15m]) > 1000`,
	`rate(node_context_switches_total[5m]) > 1e9`,
}

// exporterPage is one response of a node exporter.
type exporterPage struct{ plain, compressed []byte }

// recordPages scrapes this machine's node exporter several times.
func recordPages(b *testing.B) []exporterPage {
	p := monitoringtest.NewPeer(b)
	p.Serve("Listening on", "prometheus-node-exporter --no-collector.systemd --web.listen-address 127.0.0.1:$PORT")
	pages := make([]exporterPage, 16)
	for i := range pages {
		time.Sleep(100 * time.Millisecond)
		page := cutPage(b, p.Run("curl -sf http://127.0.0.1:$PORT/metrics"))
		var compressed bytes.Buffer
		w := gzip.NewWriter(&compressed)
		_, err := w.Write(page)
		must(b, err)
		must(b, w.Close())
		pages[i] = exporterPage{page, compressed.Bytes()}
	}
	return pages
}

// cutPage leaves exporterSeries samples, among them all that the rules read.
func cutPage(b *testing.B, text string) (page []byte) {
	surplus := strings.Count(text, "\n") - strings.Count("\n"+text, "\n#") - exporterSeries
	rules := strings.Join(siteRules, " ")
	for line := range strings.Lines(text) {
		name := line[:strings.IndexAny(line, "{ \n")]
		if surplus > 0 && name != "#" && !strings.Contains(rules, name) {
			surplus--
			continue
		}
		page = append(page, line...)
	}
	if surplus != 0 {
		b.Logf("an exporter has %d series instead of %d", exporterSeries+surplus, exporterSeries)
	}
	return page
}

// serveExporters replays the pages at one loopback address for each host.
func serveExporters(b *testing.B, pages []exporterPage, hosts int) (targets []string) {
	server := &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page := pages[time.Now().UnixNano()/int64(scrapeInterval)%int64(len(pages))]
		body := page.plain
		w.Header().Set("Content-Type", "text/plain; version=0.0.4")
		if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
			w.Header().Set("Content-Encoding", "gzip")
			body = page.compressed
		}
		_, _ = w.Write(body)
	})}
	b.Cleanup(func() { _ = server.Close() })
	addresses := load{ownAddresses: true}
	for host := range hosts {
		l, err := new(net.ListenConfig).Listen(b.Context(), "tcp", addresses.address(host)+":0")
		must(b, err)
		go func() { _ = server.Serve(l) }()
		targets = append(targets, l.Addr().String())
	}
	return targets
}

// writePrometheusConfig writes prometheus.yml and its rules.
func writePrometheusConfig(b *testing.B, p *monitoringtest.Peer, targets []string) {
	const config = `global: {scrape_interval: %s, evaluation_interval: 30s}
rule_files: [rules.yml]
scrape_configs: [{job_name: node, static_configs: [{targets: ['%s']}]}]
`
	write(b, p, "prometheus.yml", fmt.Sprintf(config, scrapeInterval, strings.Join(targets, "', '")))
	var rules strings.Builder
	for i, rule := range siteRules {
		fmt.Fprintf(&rules, "  - {alert: Rule%d, expr: '%s', for: 5m}\n", i, rule)
	}
	write(b, p, "rules.yml", "groups:\n- name: hosts\n  rules:\n"+rules.String())
}
