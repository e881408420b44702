package costliest

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"math"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klauspost/compress/snappy"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

func field(b []byte, number protowire.Number, message []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(b, number, protowire.BytesType), message)
}

// longSeries returns a request of remote write whose series each have another label of 4,000 bytes.
func longSeries(from, count int) []byte {
	label := func(name, value string) []byte { return field(field(nil, 1, []byte(name)), 2, []byte(value)) }
	sample := protowire.AppendFixed64(protowire.AppendTag(nil, 1, protowire.Fixed64Type), math.Float64bits(1))
	sample = protowire.AppendVarint(protowire.AppendTag(sample, 2, protowire.VarintType), uint64(time.Now().UnixMilli()))
	var request []byte
	for i := range count {
		series := field(field(nil, 1, label("__name__", "calls")), 1, label("query", fmt.Sprintf("%04000d", from+i)))
		request = field(request, 1, field(series, 2, sample))
	}
	return snappy.Encode(nil, request)
}

func (c *cluster) put(t *testing.T, method, path, body string) {
	t.Helper()
	must(t, c.Upload(t.Context(), method, "/api/v1/"+path, "", "application/json", []byte(body), nil))
}

func (c *cluster) awaitText(tb testing.TB, path string, params url.Values, want string) {
	tb.Helper()
	var reply json.RawMessage
	defer func() {
		if !strings.Contains(string(reply), want) {
			tb.Logf("the last reply: %.3000s", reply)
		}
	}()
	await(tb, want+" at "+path, func() bool {
		time.Sleep(200 * time.Millisecond)
		return c.Get(tb.Context(), path, params, &reply) == nil && strings.Contains(string(reply), want)
	})
}

// awaitAlert waits until a built-in alert is open and has a text.
func (c *cluster) awaitAlert(tb testing.TB, name, want string) {
	tb.Helper()
	c.awaitText(tb, "/api/v1/alerts", url.Values{"name": {name}}, want)
}

// TestFloods has one source reach each shared limit, and keeps them all full. The alert about each
// must name that source. After a switchover and a failover, another source's critical alert, samples,
// job and stream must arrive.
func TestFloods(t *testing.T) {
	tier.Lab(t)
	c := start(t, func(c *config.Config) { c.Spool.MaxBytes = 2 << 20 })
	c.noteStarts(t)
	step := func(name string, run func(*testing.T)) {
		t.Run(name, run)
		c.checkSurvival(t, name)
	}
	c.put(t, "PUT", "rules/probe", `{"name":"probe","order":1000000,"priority":"critical","event":{"pattern":"unrelated trap (?P<key>\\S+)"}}`)
	step("outbox", c.floodOutbox)
	step("alerts", func(t *testing.T) { c.floodAlerts(t) })
	step("lists", func(t *testing.T) { c.listAlerts(t) })
	step("runs", c.floodRuns)
	step("series", c.floodSeries)
	step("reads", c.floodReads)
	step("timelines", c.readTimelines)
	step("spool", c.floodSpool)
	step("streams", func(t *testing.T) { // last, because each open stream reads after every commit
		c.floodStreams(t)
		c.switchOver(t)
		c.killLeader(t) // the manager with the streams leads again
		t.Run("another source", c.arrive)
	})
}

// floodStreams leaves a viewer's streams open until the test ends.
func (c *cluster) floodStreams(t *testing.T) {
	var created struct{ Token string }
	must(t, c.Do(t.Context(), "POST", "/api/v1/tokens", "", map[string]string{"name": "wall", "role": "viewer"}, &created))
	for open := 1; c.openStream(t, created.Token) == http.StatusOK; open++ {
		if open > 256 {
			t.Fatal("the streams have no limit")
		}
	}
	c.awaitAlert(t, "too-many-streams", "token wall has the most")
}

// openStream follows the leader's events until the test ends, and returns the HTTP status.
func (c *cluster) openStream(t *testing.T, token string) int {
	t.Helper()
	ca, err := os.ReadFile(filepath.Join(c.dir, "a", "pki", "ca.crt"))
	must(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DialContext: func(ctx context.Context, _, to string) (net.Conn, error) {
		return c.dial(ctx, &net.TCPAddr{}, to)
	}}
	host := map[futago.MemberID]string{"a": "127.0.0.11", "b": "127.0.0.12"}[c.status(t).Leader]
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://"+host+":7700/api/v1/events/stream?host=quiet", http.NoBody)
	must(t, err)
	req.Header.Set("Authorization", "Bearer "+token)
	res, err := transport.RoundTrip(req)
	must(t, err)
	t.Cleanup(func() { _ = res.Body.Close() })
	return res.StatusCode
}

func (c *cluster) floodSeries(t *testing.T) {
	c.put(t, "PUT", "retention-policies/default", `{"name":"default","metrics":{"max_series":30000}}`)
	refused := false
	for from := 0; from < 32_000; from += 500 {
		err := c.Upload(t.Context(), "POST", "/prometheus/api/v1/write", "", "application/x-protobuf", longSeries(from, 500), nil)
		refused = refused || futago.CodeOf(err) == futago.CodeInvalid
	}
	if !refused {
		t.Fatal("the series did not reach their limit")
	}
	var top struct {
		Metrics []struct{ Source, Metric string }
	}
	must(t, c.Get(t.Context(), "/api/v1/series/top", nil, &top))
	if top.Metrics[0].Metric != "calls" {
		t.Errorf("the largest users are %v", top)
	}
	c.awaitAlert(t, "too-many-series", top.Metrics[0].Source+" has the most")
}

// lanes is how many routes a flood uses, because the alerts that a route gets together become one digest.
const lanes = 25

// postAlerts posts alerts with consecutive IDs, whose names end in the number of a lane.
func (c *cluster) postAlerts(t *testing.T, name, severity string, from, count int) error {
	alerts, end := make([]string, count), time.Now().Add(time.Hour).Format(time.RFC3339)
	for i := range alerts {
		alerts[i] = fmt.Sprintf(`{"labels":{"alertname":"%s%d","severity":%q,"id":"%d"},"endsAt":%q}`, name, i%lanes, severity, from+i, end)
	}
	return c.Upload(t.Context(), "POST", "/api/v2/alerts", "", "application/json", []byte("["+strings.Join(alerts, ",")+"]"), nil)
}

// floodOutbox fills the outbox of a channel whose receiver is down with critical alerts.
func (c *cluster) floodOutbox(t *testing.T) {
	c.put(t, "PUT", "channels/pager", `{"name":"pager","webhook":{"url":"http://127.0.0.1:1/"}}`)
	c.put(t, "PUT", "rules/paged", `{"name":"paged","order":1000001,"priority":"critical","event":{"pattern":"page (?P<key>\\S+)"}}`)
	const route = `{"name":%[1]q,"alerts":[%[1]q],"channels":["pager"],"group_wait":"0s"}`
	routes := []string{fmt.Sprintf(route, "paged")}
	for i := range lanes {
		routes = append(routes, fmt.Sprintf(route, fmt.Sprint("storm", i)))
	}
	c.put(t, "POST", "routes", "["+strings.Join(routes, ",")+"]")
	for sent := 0; sent < 1200; sent += lanes {
		must(t, c.postAlerts(t, "storm", "critical", sent, lanes))
	}
	c.awaitAlert(t, "too-many-messages", "prometheus has the most")
}

// floodAlerts posts alerts of the largest size until they are refused.
func (c *cluster) floodAlerts(tb testing.TB) {
	tb.Helper()
	const batch = 500
	labels := ""
	for i := range 10 {
		labels += fmt.Sprintf(`,"l%d":%q`, i, strings.Repeat("x", alert.MaxLabelBytes/10-20))
	}
	alerts, end := make([]string, batch), time.Now().Add(time.Hour).Format(time.RFC3339)
	for from := 0; from <= alert.MaxLive; from += batch {
		for i := range alerts {
			alerts[i] = fmt.Sprintf(`{"labels":{"alertname":"noise%d","severity":"info","id":"%d"%s},"annotations":{"summary":%q},"endsAt":%q}`,
				i%lanes, from+i, labels, strings.Repeat("y", alert.MaxText), end)
		}
		if c.Upload(tb.Context(), "POST", "/api/v2/alerts", "", "application/json", []byte("["+strings.Join(alerts, ",")+"]"), nil) != nil {
			tb.Logf("alerts were refused after %d", from)
			break
		}
	}
	c.awaitAlert(tb, "too-many-alerts", "prometheus has the most")
}

// listAlerts has twenty clients ask for all alerts at once, and each must get them.
// A client whose turn does not come in time gets 503, and asks again.
func (c *cluster) listAlerts(tb testing.TB) {
	tb.Helper()
	const clients = 20
	var waiting sync.WaitGroup
	var refusals atomic.Int32
	for range clients {
		waiting.Go(func() {
			var list []struct{}
			var err error
			for range clients { // each round serves at least one
				err = c.Get(tb.Context(), "/api/v2/alerts", nil, &list)
				isRefused := strings.HasPrefix(fmt.Sprint(err), "503 ") // an error of this API has no code
				if !isRefused {
					break
				}
				refusals.Add(1)
			}
			if err != nil || len(list) <= 10_000 {
				tb.Errorf("got %d alerts, %v", len(list), err)
			}
		})
	}
	waiting.Wait()
	tb.Logf("%d requests were refused, and repeated", refusals.Load())
}

// wideUnit has jobs with a run on each node of the fleet. They wait, because no agent serves it.
func wideUnit(id string, count int) string {
	jobs := make([]string, count)
	for i := range jobs {
		jobs[i] = fmt.Sprintf(`{"id":"j%d","on":"fleet","nodes":"failover","start_within":"1h","run":{"command":"true"}}`, i)
	}
	return fmt.Sprintf(`{"id":%q,"parallel":true,"jobs":[%s]}`, id, strings.Join(jobs, ","))
}

// startListed starts a session, and returns its JSON once each job has its runs or was refused.
func (c *cluster) startListed(t *testing.T, unit string) string {
	t.Helper()
	var started struct{ ID string }
	must(t, c.Do(t.Context(), "POST", "/api/v1/sessions", "", map[string]string{"unit": unit}, &started))
	var detail json.RawMessage
	await(t, "the runs of "+started.ID, func() bool {
		time.Sleep(100 * time.Millisecond)
		must(t, c.Get(t.Context(), "/api/v1/sessions/"+started.ID, nil, &detail))
		return !strings.Contains(string(detail), `"deferred":true`)
	})
	return string(detail)
}

func (c *cluster) floodRuns(t *testing.T) {
	const jobs, group, limit = 20, 5, 262_144 // of 1 GiB
	c.put(t, "PUT", "jobs/sweep", wideUnit("sweep", jobs))
	for runs := 0; runs <= limit; runs += group * jobs * fleetSize {
		for range group - 1 {
			c.put(t, "POST", "sessions", `{"unit":"sweep"}`)
		}
		if strings.Contains(c.startListed(t, "sweep"), fmt.Sprintf(`limit of %d runs; unit \"sweep\" has the most`, limit)) {
			return
		}
	}
	t.Fatal("the runs did not reach their limit")
}

// floodReads asks for all of the long series, four times at once.
func (c *cluster) floodReads(t *testing.T) {
	params := url.Values{"query": {"calls"}, "match[]": {"calls"}}
	for _, path := range []string{"series", "label/query/values", "query"} {
		var readers sync.WaitGroup
		for range 4 {
			readers.Go(func() {
				var reply struct{ Status string }
				err := c.Get(t.Context(), "/prometheus/api/v1/"+path, params, &reply)
				if err != nil && !strings.Contains(err.Error(), "memory") {
					t.Errorf("%s: %v", path, err)
				}
			})
		}
		readers.Wait()
	}
}

// floodSpool sends faster than the log commits. Right after both spools have refused more of that,
// another address sends a critical trap.
func (c *cluster) floodSpool(t *testing.T) {
	const chatty, maxBursts = "127.0.0.66", 300
	conns, padding := c.dialSyslog(t, chatty), strings.Repeat("x", 4000)
	for burst := range maxBursts {
		for i := range 2000 {
			_, err := fmt.Fprintf(conns[i%2], "<15>Jan  4 08:00:00 chatty app: line %d.%d %s", burst, i/2, padding)
			must(t, err)
		}
		overflowed := 0
		for _, m := range c.status(t).Members {
			if m.Local.Spool.Overflowed > 0 {
				overflowed++
			}
		}
		if overflowed == len(conns) {
			t.Logf("the critical trap was notified after %s", c.probe(t))
			c.awaitAlert(t, "traps-dropped", chatty+" had the most")
			return
		}
	}
	t.Fatal("the spools did not fill")
}

// arrive is the work of another source, while the limits are reached.
func (c *cluster) arrive(t *testing.T) {
	var viewer struct{ Token string }
	must(t, c.Do(t.Context(), "POST", "/api/v1/tokens", "", map[string]string{"name": "other", "role": "viewer"}, &viewer))
	status := c.openStream(t, viewer.Token)
	if status != http.StatusOK {
		t.Errorf("another viewer's stream got %d", status)
	}

	c.put(t, "POST", "monitors", `[{"name":"closed","on":"n1","every":"1s","tcp":{"port":1}},
		{"name":"other","on":"n1","every":"1s","promql":{"record":"other:value","query":"vector(42)"}}]`)
	c.awaitText(t, "/prometheus/api/v1/query", url.Values{"query": {`sum(other:value) + sum(monitor_up{monitor="closed"})`}}, `"42"`)

	c.put(t, "POST", "jobs", `[{"id":"payroll","jobs":[{"id":"j","on":"web1","run":{"command":"true"}}]},`+wideUnit("patch", 1)+`]`)
	c.put(t, "POST", "sessions", `{"unit":"payroll"}`)
	c.awaitText(t, "/api/v1/sessions", url.Values{"unit": {"payroll"}}, `"normal"`)
	patch := c.startListed(t, "patch")
	if !strings.Contains(patch, `"node":"n299"`) {
		t.Errorf("another unit's wide job got no runs: %.1000s", patch)
	}

	for _, conn := range c.syslog {
		_, err := fmt.Fprint(conn, "<10>Jan  4 08:00:00 elsewhere app: page oncall")
		must(t, err)
	}
	c.awaitAlert(t, "paged", "oncall")
	var paged struct{ Alerts []struct{ ID uint64 } }
	must(t, c.Get(t.Context(), "/api/v1/alerts", url.Values{"name": {"paged"}}, &paged))
	c.awaitText(t, fmt.Sprint("/api/v1/alerts/", paged.Alerts[0].ID), nil, `"delivery":`) // it has a place in the full outbox
	var mailbox json.RawMessage
	must(t, c.Get(t.Context(), "/api/v1/channels/mailbox", nil, &mailbox))
	c.put(t, "PUT", "channels/pager", strings.Replace(string(mailbox), `"mailbox"`, `"pager"`, 1))
	c.awaitMail(t, "page oncall")
}
