package manager_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// seriesIn lists a reply's series without the label node, and with their values if those must be equal.
func seriesIn(t *testing.T, reply string, values bool) (list []string) {
	t.Helper()
	var answer struct{ Data struct{ Result model.Vector } }
	if err := json.Unmarshal([]byte(reply), &answer); err != nil {
		t.Fatal(err, reply)
	}
	for _, s := range answer.Data.Result {
		delete(s.Metric, "node")
		if !values {
			s.Value = 0
		}
		list = append(list, fmt.Sprint(s.Metric, s.Value))
	}
	slices.Sort(list)
	return list
}

// A real Prometheus and Futago scrape the same node exporter. Prometheus also sends a second job
// and its alerts to the standby.
func TestBesidePrometheus(t *testing.T) {
	exporter, prometheus := monitoringtest.NewPeer(t), monitoringtest.NewPeer(t)
	admin := newAdmin(t)
	s, standby := admin.s, admin.at.Peer()
	page := func(text string) {
		s.must(os.WriteFile(filepath.Join(exporter.Dir, "new"), []byte(text), 0o644))
		s.must(os.Rename(filepath.Join(exporter.Dir, "new"), filepath.Join(exporter.Dir, "own.prom")))
	}
	page("backup_failed{job=\"nightly\",path=\"C:\\\\日本\"} 1\n")
	exporter.Serve("Listening on", "prometheus-node-exporter --web.listen-address 127.0.0.1:$PORT --collector.textfile.directory . "+
		"--collector.disable-defaults --collector.textfile --collector.cpu --collector.meminfo --collector.uname --collector.stat")
	admin.do(200, "PUT", "nodes/n1", `{"id":"n1","platform":"linux","addresses":["127.0.0.1"]}`)
	s.eventually("cluster version 3", func() error {
		monitor := fmt.Sprintf(`{"name":"node","on":"n1","every":"1s","scrape":{"url":"http://{{node.address}}:%d/metrics"}}`, exporter.Port)
		if got := admin.status("PUT", "monitors/node", monitor); got != 200 {
			return fmt.Errorf("status %d", got)
		}
		return nil
	})
	sender := admin.withRole("sender", `"permissions":{"prometheus":"write"}`)
	ca, err := os.ReadFile(filepath.Join(s.dir(futago.MemberA), "pki", "ca.crt"))
	s.must(err)
	for name, text := range map[string]string{
		"ca.crt":    string(ca),
		"rules.yml": `groups: [{name: g, rules: [{alert: Backup, expr: 'backup_failed{job="node"}', labels: {severity: warning}, annotations: {summary: "in {{ $labels.path }}"}}]}]`,
		"prometheus.yml": fmt.Sprintf(`
global: {scrape_interval: 1s, evaluation_interval: 1s, external_labels: {monitor: example}}
rule_files: [rules.yml]
scrape_configs:
- {job_name: node, static_configs: [{targets: ["127.0.0.1:%[1]d"]}]}
- {job_name: sent, static_configs: [{targets: ["127.0.0.1:%[1]d"]}]}
alerting: {alertmanagers: [{scheme: https, %[3]s, static_configs: [{targets: [%[2]q]}]}]}
remote_write:
- {url: "https://%[2]s/prometheus/api/v1/write", %[3]s, queue_config: {batch_send_deadline: 500ms},
   write_relabel_configs: [{source_labels: [job], regex: sent, action: keep}]}
`, exporter.Port, s.addresses(standby).API, fmt.Sprintf("tls_config: {ca_file: ca.crt}, authorization: {credentials: %q}", strings.TrimPrefix(sender.authorization, "Bearer "))),
	} {
		s.must(os.WriteFile(filepath.Join(prometheus.Dir, name), []byte(text), 0o644))
	}
	prometheus.Serve("Server is ready", "prometheus --config.file prometheus.yml --storage.tsdb.path data --storage.remote.flush-deadline 1s --web.listen-address 127.0.0.1:$PORT")

	same := func(query, here string, values bool) {
		t.Helper()
		s.require(here, func() error {
			req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, fmt.Sprintf("http://127.0.0.1:%d/api/v1/query?query=%s", prometheus.Port, url.QueryEscape(query)), http.NoBody)
			s.must(err)
			res, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
			s.must(err)
			defer res.Body.Close()
			theirs, _ := io.ReadAll(res.Body)
			if os.Getenv(monitoringtest.CurrentPeers) != "" { // Prometheus 3 stores the exporter's 1 as 1.0
				theirs = regexp.MustCompile(`("quantile":"\d)\.0"`).ReplaceAll(theirs, []byte(`$1"`))
			}
			ours, _ := admin.do(200, "GET", promAPI+"/query?query="+url.QueryEscape(here), "")
			if want, got := seriesIn(t, string(theirs), values), seriesIn(t, ours, values); len(want) == 0 || !slices.Equal(got, want) {
				return fmt.Errorf("Prometheus has %.2000s, and Futago %.2000s", fmt.Sprint(want), fmt.Sprint(got))
			}
			return nil
		})
	}
	for query, values := range map[string]bool{
		`{job="node",__name__!~"ALERTS.*"}`: false, `sum by (instance, mode) (rate(node_cpu_seconds_total{job="node"}[1m]))`: false,
		`{job="node",__name__=~"up|backup_failed|node_uname_info|node_boot_time_seconds|scrape_samples_.*"}`:              true,
		`node_memory_MemTotal_bytes{job="node"} / on (instance) count by (instance) (node_cpu_seconds_total{job="node"})`: true,
		`node_memory_MemTotal_bytes{job="node"} / count by (instance, job) (node_cpu_seconds_total{job="node"})`:          true,
	} {
		same(query, query, values)
	}
	same(`count(go_gc_duration_seconds{quantile=~"1|1.0"})`, `count(go_gc_duration_seconds{quantile="1.0"})`, true)
	same(`count by (__name__) ({job="sent"})`, `count by (__name__) ({job="sent",monitor="example",scope="linux"})`, true)
	for path, want := range map[string]string{"/label/scope/values?match[]=up": `"linux"`, "/labels": `"scope"`, "/label/job/values?match[]=up{scope=~%22linux%22}": `["node","sent"]`} {
		if got, _ := admin.do(200, "GET", promAPI+path, ""); !strings.Contains(got, want) {
			t.Errorf("%s: %s", path, got)
		}
	}
	if got := admin.await("alerts", `"name":"Backup"`); !strings.Contains(got, `"node":"n1"`) || !strings.Contains(got, `in C:\\日本`) {
		t.Errorf("the alert of Prometheus: %s", got)
	}

	admin.await("/api/v2/alerts/groups", `"labels":{"alertname":"Backup"}`)
	admin.await("/api/v2/status", `"versionInfo"`)
	admin.do(200, "PUT", "monitors/slow", `{"name":"slow","on":"n1","every":"1s","promql":{"query":"backup_failed","for":"1h"}}`)
	admin.do(200, "PUT", "monitors/quick", `{"name":"quick","on":"n1","every":"1s","promql":{"query":"up","annotations":{"job":"is {{ $labels.job }}"}}}`)
	atStandby := s.withToken(standby, "operator")
	atStandby.await(promAPI+"/rules", `"state":"pending"`)
	atStandby.await(promAPI+"/rules?type=alert", `"annotations":{"job":"is node"},"state":"firing"`)
	admin.await("alerts", `"annotations":{"job":"is node"}`)

	s.awaitQuery(standby, `count(backup_failed)`, "2")
	page("")
	s.awaitQuery(standby, `absent(backup_failed)`, "1")
	admin.await("alerts?resolved=true", "resolved by its sender")

	brief := fmt.Sprintf(`[{"labels":{"alertname":"Brief"},"endsAt":%q}]`, time.Now().Add(3*time.Second).Format(time.RFC3339))
	sender.do(200, "POST", "/api/v2/alerts", brief)
	admin.await("alerts?resolved=true", `"ending":"expired"`)
	sender.do(400, "POST", "/api/v2/alerts", `[{"labels":{}}]`)
	sender.do(400, "POST", promAPI+"/write", "not snappy")
	sender.do(415, "POST", promAPI+"/write", "", "Content-Type", "application/x-protobuf;proto=io.prometheus.write.v2.Request")
	sender.do(403, "GET", promAPI+"/labels", "")
	viewer := s.withToken(admin.at, "viewer")
	viewer.do(403, "POST", "/api/v2/alerts", brief)
	viewer.do(403, "POST", promAPI+"/write", "")
}
