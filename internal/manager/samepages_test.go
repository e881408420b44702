package manager_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/importer/prometheus"
)

// usualRules have the forms of published rules, with short ranges.
const usualRules = `
groups:
- name: usual
  rules:
  - {alert: TargetDown, expr: 'up == 0', for: 4s}
  - {alert: RaidFailed, expr: 'raid_failed > 0'}
  - {alert: NoPrimary, expr: 'max by (cluster) (db_is_primary) < 1', for: 4s}
  - {alert: NoPrimaryAbsent, expr: 'absent(db_is_primary == 1)'}
  - {alert: ErrorShare, expr: 'sum(rate(requests_total{status=~"5.."}[20s])) / sum(rate(requests_total[20s])) > 0.05', for: 10s}
  - {record: 'job:orders:rate20s', expr: 'sum by (job) (rate(orders_total[20s]))'}
  - {alert: OrdersLow, expr: 'job:orders:rate20s < 6', for: 20s}
  - {alert: BackupStale, expr: 'time() - last_success_seconds > 10'}
`

// pageLog has the time of each page, by the name of its rule.
type pageLog struct {
	mu    sync.Mutex
	seen  map[string]bool
	times map[string][]time.Time
}

func newPageLog() *pageLog { return &pageLog{seen: map[string]bool{}, times: map[string][]time.Time{}} }

// add enters an alert once, however often it is sent.
func (l *pageLog) add(rule, identity string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.seen[identity] {
		l.seen[identity] = true
		l.times[rule] = append(l.times[rule], time.Now())
	}
}

func (l *pageLog) all() map[string][]time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.times)
}

// fakeExporter serves a page, and fails while it has none.
type fakeExporter struct {
	address string
	page    atomic.Pointer[func() string]
}

func newFakeExporter(t *testing.T, text string) *fakeExporter {
	e := &fakeExporter{}
	e.serve(text)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		text := (*e.page.Load())()
		if text == "" {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		fmt.Fprint(w, text)
	}))
	t.Cleanup(server.Close)
	e.address = server.Listener.Addr().String()
	return e
}

func (e *fakeExporter) serve(text string) { e.page.Store(new(func() string { return text })) }

// shopPage is that of a shop whose orders stop, and whose errors begin, at some times. The zero time is never.
func shopPage(began, ordersStop, errorsBegin time.Time) *func() string {
	return new(func() string {
		ordered, failing := time.Since(began), time.Duration(0)
		if !ordersStop.IsZero() {
			ordered = ordersStop.Sub(began)
		}
		if !errorsBegin.IsZero() {
			failing = time.Since(errorsBegin)
		}
		return fmt.Sprintf("orders_total %f\nrequests_total{status=\"200\"} %f\nrequests_total{status=\"500\"} %f\nlast_success_seconds %d\n",
			10*ordered.Seconds(), 10*time.Since(began).Seconds(), 5*failing.Seconds(), time.Now().Unix())
	})
}

// Prometheus and Futago evaluate the same rules on the same exporters, and only Futago is disturbed.
func TestSamePagesAsPrometheus(t *testing.T) {
	peer := monitoringtest.NewPeer(t)
	admin := newAdmin(t)
	s, began := admin.s, time.Now()
	const primary, replica = "db_is_primary{cluster=\"shop\"} 1\n", "db_is_primary{cluster=\"shop\"} 0\n"
	db1, db2, files, shop := newFakeExporter(t, primary), newFakeExporter(t, replica), newFakeExporter(t, "raid_failed 0\n"), newFakeExporter(t, "")
	shop.page.Store(shopPage(began, time.Time{}, time.Time{}))

	theirs, ours := newPageLog(), newPageLog()
	alertmanager := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var posted []struct {
			Labels   map[string]string
			StartsAt time.Time
		}
		_ = json.NewDecoder(r.Body).Decode(&posted) // the count of pages shows a damaged request
		for _, a := range posted {
			theirs.add(a.Labels["alertname"], fmt.Sprint(a))
		}
	}))
	t.Cleanup(alertmanager.Close)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m alert.Message
		_ = json.NewDecoder(r.Body).Decode(&m) // a stopping manager may cut a request short
		for _, n := range m.Alerts {
			if n.Priority == alert.Critical && !n.NoData {
				ours.add(n.Name, fmt.Sprint(n.ID))
			}
		}
	}))
	t.Cleanup(hook.Close)
	admin.do(200, "PUT", "channels/ops", fmt.Sprintf(`{"name":"ops","webhook":{"url":%q}}`, hook.URL))
	admin.do(200, "PUT", "routes/all", `{"name":"all","channels":["ops"],"group_wait":"0s"}`)

	file := filepath.Join(peer.Dir, "prometheus.yml")
	s.must(os.WriteFile(filepath.Join(peer.Dir, "rules.yml"), []byte(usualRules), 0o644))
	s.must(os.WriteFile(file, fmt.Appendf(nil, `
global: {scrape_interval: 2s, evaluation_interval: 2s}
rule_files: [rules.yml]
scrape_configs: [{job_name: all, static_configs: [{targets: [%q, %q, %q, %q]}]}]
alerting: {alertmanagers: [{static_configs: [{targets: [%q]}]}]}
`, db1.address, db2.address, files.address, shop.address, alertmanager.Listener.Addr()), 0o644))
	imported, err := prometheus.Convert([]string{file}, prometheus.Site{Nodes: node.New(nil, nil)})
	s.must(err)
	for _, n := range imported.Nodes {
		s.must(s.putNode(admin.at, n))
	}
	for _, m := range imported.Monitors {
		s.must(s.put(admin.at, "/api/v1/monitors/"+m.Name, m))
	}
	peer.Serve("Server is ready", "prometheus --config.file prometheus.yml --storage.tsdb.path data --web.listen-address 127.0.0.1:$PORT")
	time.Sleep(25 * time.Second)
	// Prometheus evaluates before its first scrape, so it may have found the primary absent.
	atStart := theirs.all()

	// down has the times without a leader.
	var down []futago.Period
	disturb := func(length time.Duration, fault func(), members ...futago.MemberID) {
		from := time.Now()
		for _, id := range members {
			s.mustStop(id)
		}
		fault()
		time.Sleep(length)
		for _, id := range members {
			s.start(id)
		}
		s.awaitWord(futago.MemberA, futago.RedundancyFull)
		down = append(down, futago.Period{From: from, Until: time.Now()})
		time.Sleep(12 * time.Second)
	}
	var ordersStop time.Time
	disturb(0, func() { files.serve("raid_failed 1\n") }, s.leader(futago.MemberA))
	disturb(15*time.Second, func() {
		ordersStop = time.Now()
		shop.page.Store(shopPage(began, ordersStop, time.Time{}))
		files.serve("")
	}, futago.MemberA, futago.MemberB)
	disturb(15*time.Second, func() { shop.page.Store(shopPage(began, ordersStop, time.Now())) }, futago.MemberA, futago.MemberB)
	for _, step := range []func(){func() { db1.serve("") }, func() { db2.serve(primary) }, func() { db2.serve(replica) }} {
		step()
		time.Sleep(14 * time.Second)
	}

	want := map[string]int{"TargetDown": 2, "RaidFailed": 1, "NoPrimary": 2, "NoPrimaryAbsent": 2, "ErrorShare": 1, "OrdersLow": 1, "BackupStale": 0}
	for _, rule := range slices.Sorted(maps.Keys(want)) {
		their, our := theirs.all()[rule][len(atStart[rule]):], ours.all()[rule]
		if len(their) != want[rule] || len(our) != want[rule] {
			t.Errorf("%s: Prometheus paged at %v, and Futago at %v; want %d pages", rule, their, our, want[rule])
			continue
		}
		for i := range their {
			late, allowed := our[i].Sub(their[i]), time.Minute
			for _, p := range down {
				if p.Until.After(their[i]) && p.From.Before(our[i]) {
					allowed += p.Until.Sub(p.From)
				}
			}
			t.Logf("%s: %s after Prometheus", rule, late.Round(time.Second))
			if late > allowed {
				t.Errorf("%s was more than %s late", rule, allowed)
			}
		}
	}
	s.withToken(s.leader(futago.MemberA), "viewer").await("alerts?name=RaidFailed", "cannot be scraped")
}
