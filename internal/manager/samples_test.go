package manager_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/agent"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/test/tier"
)

const promAPI = "/prometheus/api/v1"

// measure posts a numeric custom trap.
func (s *site) measure(to futago.MemberID, node, key string, value float64) {
	s.t.Helper()
	body := fmt.Sprintf(`{"FacilityID":%q,"DATA":[{"TYPE":"NUM","KEY":%q,"MSG":"%v"}]}`, node, key, value)
	req, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, "http://"+net.JoinHostPort(s.hosts[to], customPort)+"/", strings.NewReader(body))
	s.must(err)
	res, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	s.must(err)
	defer res.Body.Close()
	if reply, _ := io.ReadAll(res.Body); res.StatusCode != http.StatusOK {
		s.t.Fatalf("%s: %s", res.Status, reply)
	}
}

func (s *site) awaitQuery(at futago.MemberID, query, value string) {
	s.t.Helper()
	s.require(query+" = "+value, func() error {
		if body, _ := s.http(at, 200, "GET", promAPI+"/query?query="+url.QueryEscape(query), ""); !strings.Contains(body, `,"`+value+`"]`) {
			return fmt.Errorf("got %s", body)
		}
		return nil
	})
}

func TestMetricHistory(t *testing.T) {
	admin := newAdmin(t)
	s, at := admin.s, admin.at
	admin.do(200, "PUT", "nodes/n1", `{"id":"n1","platform":"linux"}`)
	admin.do(200, "PUT", "nodes/n2", `{"id":"n2","platform":"windows"}`)
	s.measure(at, "n1", "queue", 12.5)
	s.measure(at, "n2", "queue", 700)
	s.awaitQuery(at.Peer(), `sum(customtrap_value{key="queue"})`, "712.5")
	s.awaitQuery(at, `sum(customtrap_value{scope="windows"})`, "700")
	s.awaitQuery(at, `sum(customtrap_value{scope!="windows"})`, "12.5")

	limited := admin.withRole("linux", `"permissions":{"monitors":"read","nodes":"read"},"scopes":["linux"]`)
	for _, path := range []string{promAPI + "/query?query=customtrap_value", promAPI + "/series?match[]=customtrap_value", promAPI + "/label/node/values"} {
		if body, _ := limited.do(200, "POST", path, ""); !strings.Contains(body, `"n1"`) || strings.Contains(body, "n2") {
			t.Errorf("%s: %s", path, body)
		}
	}
	for node, visible := range map[string]bool{"n1": true, "n2": false} {
		if body, _ := limited.do(200, "GET", "/nodes/"+node+"/graphs", ""); strings.Contains(body, "queue") != visible {
			t.Errorf("graphs of %s: %s", node, body)
		}
	}
	if trail, _ := admin.do(200, "GET", "audit", ""); strings.Contains(trail, promAPI) {
		t.Errorf("a query was recorded as a change: %s", trail)
	}

	admin.do(422, "PUT", "monitors/bad", `{"name":"bad","on":"linux","promql":{"query":"sum("}}`)
	s.setMonitor(at, "own", `"promql":{"query":"customtrap_value > 100"}`)
	s.setMonitor(at, "total", `"promql":{"query":"sum(customtrap_value)","all_nodes":true},"thresholds":{"value":{"warning":500}}`)
	s.monitorAlerts(at, false, "total")
	s.awaitQuery(at, `promql_value{monitor="total"}`, "712.5")
	s.awaitQuery(at, `monitor_up{monitor="total"}`, "1")
	blind := admin.withRole("blind", `"permissions":{"nodes":"read"}`)
	blind.do(403, "GET", promAPI+"/labels", "")
	blind.do(403, "GET", "/nodes/n1/graphs", "")
	remote{s, at, ""}.do(401, "GET", promAPI+"/labels", "")
	for reader, visible := range map[remote]bool{limited: true, blind: false} {
		if page, _ := reader.do(200, "GET", "/nodes/n1", ""); strings.Contains(page, "?monitor=total") != visible {
			t.Errorf("monitors must be visible: %t\n%s", visible, page)
		}
	}

	s.mustStop(at)
	at = at.Peer()
	s.awaitReply(at, "/monitor-status?monitor=own", `"at":`)
	s.measure(at, "n1", "queue", 101)
	s.measure(at, "n2", "queue", 1)
	s.monitorAlerts(at, false, "own", "total") // a new leader raises alerts at once, and ends none in its first two minutes
	s.awaitReply(at, "/alerts?name=total", "cannot end before")
	s.awaitQuery(at, `sum(count_over_time(customtrap_value[1h]))`, "4")

	s.rest(at, 200, "PUT", policyPath, `{"name":"default","metrics":{"max_series":1}}`)
	s.measure(at, "n1", "another", 1)
	s.awaitReply(at, "/alerts", "too-many-series")
	s.awaitQuery(at, `absent(customtrap_value{key="another"})`, "1")

	s.awaitReply(at, "/series/top", `"source":"customtrap"`)
	s.rest(at, 422, "POST", "/series/delete", `{}`)
	s.rest(at, 200, "POST", "/series/delete", `{"source":"customtrap"}`)
	s.awaitQuery(at, `absent(last_over_time(customtrap_value[1h]))`, "1")
}

// An agent's samples keep their times, and are committed before its report is acknowledged.
func TestMetricHistory_LateReport(t *testing.T) {
	admin := newAdmin(t)
	s, at := admin.s, admin.at
	cfg, start := s.enrolMonitored(t, at)
	s.setMonitor(at, "memory", `"memory":{}`)
	stop := start()
	s.awaitQuery(at, `count(memory_used_percent)`, "1")
	stop()
	up, err := agent.Uplink(cfg)
	s.must(err)
	defer up.Close()
	var plan monitoring.Plan
	s.must(up.Send(t.Context(), monitoring.PlanPath, struct{}{}, &plan))
	if len(plan.Assignments) != 1 {
		t.Fatalf("plan: %+v", plan)
	}
	var report monitoring.Report
	for i := range 10 {
		report.Entries = append(report.Entries, monitoring.Entry{
			Stream: "s", Number: uint64(i + 1), Monitor: "memory", Node: "n1", Revision: plan.Assignments[0].Revision,
			At: time.Now().Add(time.Duration(i-200) * time.Minute), Result: monitoring.Result{monitoring.Item{}.With("used_percent", 33.3333)},
		})
	}
	s.must(up.Send(t.Context(), monitoring.ReportPath, report, nil))
	s.mustStop(at)
	s.awaitQuery(at.Peer(), `count_over_time(memory_used_percent[1h] offset 3h)`, "10")
	s.awaitQuery(at.Peer(), `memory_used_percent offset 195m`, "33.33")
}

const rsyslogConfig = `module(load="imtcp")
input(type="imtcp" address="127.0.0.1" port="%d")
template(name="line" type="string" string="%%hostname%% %%app-name%% %%msgid%% %%msg%%\n")
action(type="omfile" file="%s/received" template="line")`

// refuseRequest waits for a request to a port of this host, and answers it with 503.
func refuseRequest(t *testing.T, port uint16) {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", fmt.Sprint("127.0.0.1:", port))
	if err != nil {
		t.Fatal(err)
	}
	asked, notify := context.WithCancel(t.Context())
	defer notify()
	server := &httptest.Server{Listener: l, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
		notify()
	})}}
	server.Start()
	defer server.Close()
	select {
	case <-asked.Done():
	case <-time.After(time.Minute):
		tier.Missedf(t, "nothing is sent to port %d", port)
	}
}

// TestDestinations sends to real servers, which start late. The simulations of the forwarding
// task test the alert about a receiver that stays down.
func TestDestinations(t *testing.T) {
	victoria, clickHouse, syslog := monitoringtest.NewPeer(t), monitoringtest.NewPeer(t), monitoringtest.NewPeer(t)
	admin := newAdmin(t)
	s, at := admin.s, admin.at
	admin.do(200, "PUT", "nodes/n1", `{"id":"n1","platform":"linux"}`)
	s.measure(at, "n1", "early", 5)
	s.awaitQuery(at, "customtrap_value", "5")
	admin.do(200, "POST", "destinations", fmt.Sprintf(`[
		{"name":"vm","remote_write":{"url":"http://127.0.0.1:%d/api/v1/write","labels":{"site":"tokyo"}}},
		{"name":"ch","backfill":true,"clickhouse":{"url":"http://127.0.0.1:%d/","user":"default","password":"s3cret"}},
		{"name":"log","backfill":true,"syslog":{"address":"127.0.0.1:%d"}}]`, victoria.Port, clickHouse.Port, syslog.Port))
	refuseRequest(t, clickHouse.Port) // so the cursors exist
	const hostile = `x'); DROP TABLE futago_events; -- "日本語" \`
	s.send(hostile, at)
	s.recorded(at, hostile)
	s.measure(at, "n1", "queue", 1)
	refuseRequest(t, victoria.Port)

	s.measure(at, "n1", "queue", 2)
	s.must(os.WriteFile(filepath.Join(syslog.Dir, "rsyslog.conf"), fmt.Appendf(nil, rsyslogConfig, syslog.Port, syslog.Dir), 0o644))
	syslog.Serve("", "rsyslogd -n -f rsyslog.conf -i $PWD/pid")
	clickHouse.ClickHouse("s3cret")
	victoria.Serve("starting http server", "victoria-metrics -storageDataPath data -httpListenAddr 127.0.0.1:$PORT")
	s.measure(at, "n1", "queue", 3)

	await := func(p *monitoringtest.Peer, want, command string) {
		t.Helper()
		monitoringtest.Await(t, want, func() string {
			time.Sleep(200 * time.Millisecond)
			return p.Run(command + " || true")
		})
	}
	const curl = "curl -s http://127.0.0.1:$PORT"
	await(victoria, `^{"metric":{"__name__":"customtrap_value",[^}]*"site":"tokyo"[^}]*},"values":\[1,2,3\][^\n]*\n$`,
		curl+"/internal/force_flush; "+curl+"/api/v1/export -d 'match[]=customtrap_value'")
	query := curl + " -u default:s3cret --data-binary "
	await(clickHouse, `^(\['n1'\]\t\d+\n){4}$`, query+`"SELECT nodes, id FROM futago_events FINAL WHERE kind = 'customtrap'"`)
	quoted, err := json.Marshal("app: " + hostile)
	s.must(err)
	await(clickHouse, regexp.QuoteMeta(string(quoted)), query+`"SELECT message FROM futago_events WHERE kind = 'syslog' FORMAT JSONEachRow"`)

	// The same events, with the same IDs, go into a table of release 0.5.0 and into a new one, with and without a site.
	clickHouse.Run(query + `"CREATE TABLE old (id UInt64, at DateTime, at_ns Int64, kind String, severity String, source String, host String,
		nodes Array(String), message String) ENGINE = ReplacingMergeTree() PARTITION BY toYYYYMM(at) ORDER BY (at, id)"`)
	for _, table := range []string{"old", "shared"} {
		for i, site := range []string{"", "tokyo", "osaka"} {
			admin.do(200, "POST", "destinations", fmt.Sprintf(`[{"name":%q,"backfill":true,
				"clickhouse":{"url":"http://127.0.0.1:%d/","user":"default","password":"s3cret","table":%q,"site":%q}}]`, table+site, clickHouse.Port, table, site))
			await(clickHouse, fmt.Sprintf(`^%d\n$`, 4*(i+1)), query+`"SELECT count() FROM `+table+` FINAL WHERE kind = 'customtrap'"`)
		}
		await(clickHouse, `^\nosaka\ntokyo\n$`, query+`"SELECT DISTINCT site FROM `+table+` ORDER BY site"`)
	}
	await(syslog, `(?s)futago-syslog \d+ app: `+regexp.QuoteMeta(hostile)+`(.*n1 futago-customtrap){3}`, "cat received")
	s.require("no alert about a destination", func() error {
		if open, _ := s.rest(at, 200, "GET", "/alerts", ""); strings.Contains(open, "destination-") {
			return fmt.Errorf("got %s", open)
		}
		return nil
	})
}

func TestDestinations_Invalid(t *testing.T) {
	admin := newAdmin(t)
	const server = `"url":"http://127.0.0.1:1/"`
	for fields, want := range map[string]string{
		`"description":""`: "exactly one", `"syslog":{"address":"localhost"}`: "host:port",
		`"clickhouse":{` + server + `,"table":"t; DROP"}`:           "clickhouse.table",
		`"clickhouse":{` + server + `,"site":"a\nb"}`:               "clickhouse.site",
		`"clickhouse":{"url":"http://u:p@127.0.0.1:1/"}`:            "credentials",
		`"remote_write":{` + server + `,"labels":{"node":"x"}}`:     "reserved",
		`"remote_write":{` + server + `,"headers":{"A":"x\r\nB:"}}`: "headers",
		`"remote_write":{` + server + `},"backfill":true`:           "only for events",
	} {
		if reply, _ := admin.do(422, "PUT", "destinations/d", `{"name":"d",`+fields+`}`); !strings.Contains(reply, want) {
			t.Errorf("%s: %s", fields, reply)
		}
	}
}
