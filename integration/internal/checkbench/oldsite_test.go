package checkbench

import (
	"cmp"
	"database/sql"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"html"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"text/tabwriter"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

var (
	sizes      = flag.String("sizes", "300,3000", "the numbers of nodes of BenchmarkOldSite")
	baseline   = flag.String("baseline", "", "binary of release 0.5.0 or later to compare with; BenchmarkOldSite then upgrades it")
	resultDays = flag.Int("days", siteDays, "the days of check results in BenchmarkOldSite, which take most of its time")
	openAlerts = flag.Int("open", 0, "how many alerts are open in BenchmarkOldSite, on nodes whose pages it does not request")
	everyRoute = flag.Bool("routes", true, "whether BenchmarkOldSite requests every route and page")
)

// nodeReaders request the pages of the first nodes while a write is timed.
const nodeReaders = 20

// oldSite is a running cluster with 400 days of history.
type oldSite struct {
	*testing.B
	peer  *monitoringtest.Peer
	trees map[string]int
	nodes int
	now   time.Time
	// idle is the share of a CPU that manager a uses without requests.
	idle float64
}

// cost is that of one request.
type cost struct {
	first, cpu time.Duration // the time of the first answer, and the CPU time of each later one
	status     int
	body       string
}

// BenchmarkOldSite requests every GET route and page of an old site, and prints the costliest.
func BenchmarkOldSite(b *testing.B) {
	current := os.Getenv("FUTAGO_BIN")
	var smaller map[string]cost
	now := time.Now().UTC()
	for size := range strings.SplitSeq(*sizes, ",") {
		b.Run(size, func(b *testing.B) {
			s := oldSite{B: b, now: now}
			s.nodes, _ = strconv.Atoi(size)
			b.Setenv("FUTAGO_BIN", cmp.Or(*baseline, current))
			s.build()
			s.awaitStoredDays()
			s.raiseAlerts()
			var before map[string]cost
			if *baseline != "" {
				before = s.measure("baseline", s.paths())
				s.restart(func() { s.install(current) })
			}
			costs := s.measure("current", s.paths())
			s.print(costs, before, smaller)
			smaller = costs
		})
	}
}

func (s *oldSite) get(path string) (int, string) {
	path = strings.ReplaceAll(path, "OLD", strconv.Itoa(s.nodes*alertsOfNode/4)) // the alert of 300 days ago
	return request(s.Context(), socketOf(s.peer, "a"), http.MethodGet, path, "")
}

func (s *oldSite) build() {
	l := tcpLoad(s.B)
	l.monitors = l.monitors[:checksOfNode]
	s.peer, s.trees = startCluster(s.B, s.nodes, l)
	for i := range 20 {
		s.peer.Run(fmt.Sprintf("echo '{id: u%d, jobs: [{id: a, on: n1, run: {command: x}}]}' | ./futago jobs set - --dir a", i))
	}
	s.restart(func() {
		writeHistory(s.B, filepath.Join(s.peer.Dir, "b", "state.db"), s.nodes, s.now)
		s.peer.Run("cp b/state.db a/state.db")
	})
	l.setMonitors(s.B, s.peer)
}

func (s *oldSite) install(binary string) {
	program, err := os.ReadFile(binary)
	must(s.B, err)
	s.peer.Run("rm -f futago")
	write(s.B, s.peer, "futago", string(program))
}

// restart stops the standby first, so that manager a leads again.
func (s *oldSite) restart(meanwhile func()) {
	for _, role := range []string{"standby", "leader"} {
		must(s.B, syscall.Kill(s.trees[role], syscall.SIGTERM))
		monitoringtest.Await(s.B, `\) Z `, func() string { return s.peer.Run(fmt.Sprintf("cat /proc/%d/stat", s.trees[role])) })
	}
	meanwhile()
	s.trees["leader"] = s.peer.Serve("", "./futago controller --config a.toml")
	s.trees["standby"] = s.peer.Serve("", "./futago controller --config b.toml")
	s.lead()
}

func (s *oldSite) lead() {
	monitoringtest.Await(s.B, "Leader +a", func() string {
		return s.peer.Run("./futago status --dir a | grep -E 'Leader +a' || ./futago switch --dir b || true")
	})
}

// awaitStoredDays waits until the leader has stored the availability of the past.
func (s *oldSite) awaitStoredDays() {
	db, err := sql.Open("sqlite", "file:"+filepath.Join(s.peer.Dir, "a", "state.db")+"?mode=ro")
	must(s.B, err)
	defer db.Close()
	began := time.Now()
	for through := int64(0); time.Since(time.UnixMilli(through)) > 90*time.Minute; time.Sleep(time.Second) {
		const query = "SELECT coalesce(max(CAST(doc AS TEXT) ->> 'through'), 0) FROM docs WHERE class = 'availability progress'"
		must(s.B, db.QueryRowContext(s.Context(), query).Scan(&through))
		if time.Since(began) > 30*time.Minute {
			s.Fatal("the past days are not stored")
		}
	}
	fmt.Fprintf(os.Stdout, "storing the past days took %s\n", time.Since(began).Round(time.Second))
}

// raiseAlerts spares the nodes whose pages are requested.
func (s *oldSite) raiseAlerts() {
	var alerts []string
	for i := range *openAlerts {
		node := nodeReaders + i%(s.nodes-nodeReaders)
		alerts = append(alerts, fmt.Sprintf(`{"labels":{"alertname":"Down","node":"n%d","item":"%d"},"endsAt":%q}`, node, i, s.now.Add(day).Format(time.RFC3339)))
	}
	for part := range slices.Chunk(alerts, 500) {
		status, body := request(s.Context(), socketOf(s.peer, "a"), http.MethodPost, "/api/v2/alerts", "["+strings.Join(part, ",")+"]")
		if status != http.StatusOK {
			s.Fatalf("posting alerts: %d %s", status, body)
		}
	}
}

func (s *oldSite) paths() []string {
	if !*everyRoute {
		return s.ofHistory()
	}
	return slices.Concat(s.ofHistory(), s.routes(), s.pages())
}

// ofHistory are the requests that grow with a site's age. Those with an end have the same answer in every release.
func (s *oldSite) ofHistory() []string {
	period := func(from, to int) string {
		today := s.now.Truncate(day)
		return "from=" + today.AddDate(0, 0, -from).Format(time.RFC3339) + "&to=" + today.AddDate(0, 0, -to).Format(time.RFC3339)
	}
	return []string{
		"/api/v1/alerts?resolved=true&limit=1", "/nodes/n7", "/alerts/OLD", "/api/v1/timeline?from=30d&limit=1",
		"/api/v1/timeline?from=301d&to=300d", "/api/v1/reports/availability?period=365d",
		"/api/v1/alerts?resolved=true&" + period(5, 1), "/api/v1/audit?" + period(20, 10), "/api/v1/sessions?" + period(21, 20),
		"/api/v1/reports/availability?" + period(21, 1), "/api/v1/timeline?on=n7&" + period(20, 1),
		"/api/v1/reports/jobs?" + period(20, 1), "/api/v1/reports/jobs?period=30d", "/api/v1/timeline?on=n7",
		"/", "/alerts", "/nodes", "/timeline",
	}
}

// routes returns each GET route, except the downloads of everything.
func (s *oldSite) routes() (list []string) {
	var document struct{ Paths map[string]map[string]any }
	_, body := s.get("/openapi.json")
	must(s.B, json.Unmarshal([]byte(body), &document))
	names := map[string]string{"nodes": "n7", "alerts": "OLD", "monitors": "m0", "sessions": "s1000", "jobs": "u1", "scopes": "ALL"}
	parameter := regexp.MustCompile(`\{\w+\}`)
	for path, methods := range document.Paths {
		first, _, _ := strings.Cut(strings.TrimPrefix(path, "/api/v1/"), "/")
		if methods["get"] != nil && first != "backup" && first != "diag" {
			list = append(list, parameter.ReplaceAllString(path, cmp.Or(names[first], "1")))
		}
	}
	return list
}

// pages follows the console's links, and returns one page of each kind.
func (s *oldSite) pages() []string {
	link, name := regexp.MustCompile(`href="(/[^"#]*)`), regexp.MustCompile(`\d+|=[^&]*|(manual|docs|static)/.*`)
	list, seen := []string{"/"}, map[string]bool{"/": true}
	for i := 0; i < len(list); i++ {
		_, body := s.get(list[i])
		for _, m := range link.FindAllStringSubmatch(body, -1) {
			path := html.UnescapeString(m[1])
			kind := name.ReplaceAllString(path, "")
			if !seen[kind] && !strings.HasPrefix(path, "/api/") && !strings.Contains(path, "&") && !strings.Contains(path, "lang=") {
				seen[kind] = true
				list = append(list, path)
			}
		}
	}
	return list
}

func (s *oldSite) cpu() time.Duration { return cpuTime(s.trees["leader"]) }

func (s *oldSite) measure(build string, paths []string) map[string]cost {
	s.lead()
	time.Sleep(window)
	alone := s.writeTime(0)
	time.Sleep(window) // for the work that follows a start, and those writes
	before := s.cpu()
	time.Sleep(window)
	s.idle = (s.cpu() - before).Seconds() / window.Seconds()
	costs := map[string]cost{}
	for _, path := range paths {
		if costs[path].first == 0 {
			costs[path] = s.costOf(path)
		}
	}
	fmt.Fprintf(os.Stdout, "%s: the leader uses %.1f %% of a CPU without requests; a write takes %s, and %s beside 20 readers\n", build, 100*s.idle, alone, s.writeTime(nodeReaders))
	return costs
}

// costOf gives a quick request its wall time, because the kernel counts CPU time in ticks of 10 ms.
func (s *oldSite) costOf(path string) (c cost) {
	began := time.Now()
	c.status, c.body = s.get(path)
	c.first, c.cpu = time.Since(began), time.Since(began)
	if c.first < 20*time.Millisecond || c.status != http.StatusOK {
		return c
	}
	before, count := s.cpu(), time.Duration(0)
	for began = time.Now(); time.Since(began) < 400*time.Millisecond; count++ {
		s.get(path)
	}
	c.cpu = (s.cpu() - before - time.Duration(s.idle*float64(time.Since(began)))) / count
	return c
}

// writeTime returns the median time of a change, while readers request node pages without a pause.
func (s *oldSite) writeTime(readers int) time.Duration {
	var reading sync.WaitGroup
	var done atomic.Bool
	for n := range readers {
		reading.Go(func() {
			for !done.Load() {
				s.get(fmt.Sprint("/nodes/n", n))
			}
		})
	}
	var times []time.Duration
	for range 15 {
		time.Sleep(100 * time.Millisecond)
		began := time.Now()
		status, body := request(s.Context(), socketOf(s.peer, "a"), http.MethodPut, "/api/v1/nodes/written", fmt.Sprintf(`{"id":"written","platform":"other","description":%q}`, began))
		if status/100 != 2 {
			s.Logf("a write failed: %s", body)
			began = began.Add(-time.Hour)
		}
		times = append(times, time.Since(began))
	}
	done.Store(true)
	reading.Wait()
	slices.Sort(times)
	return times[len(times)/2].Round(100 * time.Microsecond)
}

func (s *oldSite) print(costs, before, smaller map[string]cost) {
	paths := slices.SortedFunc(maps.Keys(costs), func(a, b string) int { return cmp.Compare(costs[b].cpu, costs[a].cpu) })
	t := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "CPU MS\tFIRST MS\tGROWTH\tBASELINE MS\tSTATUS\tREQUEST")
	statuses := map[int]int{}
	for i, path := range paths {
		c, old, growth, was := costs[path], before[path], "", ""
		statuses[c.status]++
		if smaller[path].cpu > 0 {
			growth = fmt.Sprintf("%.1f", c.cpu.Seconds()/smaller[path].cpu.Seconds())
		}
		if old.status != 0 {
			was = fmt.Sprintf("%d (%d)", old.cpu.Milliseconds(), old.status)
		}
		if i < 20 || slices.Contains(s.ofHistory(), path) {
			fmt.Fprintf(t, "%d\t%d\t%s\t%s\t%d\t%s\n", c.cpu.Milliseconds(), c.first.Milliseconds(), growth, was, c.status, path)
		}
		if old.status == http.StatusOK && slices.Contains(s.ofHistory(), path) && strings.HasSuffix(path, "Z") {
			s.compare(path, old.body, c.body)
		}
	}
	must(s.B, t.Flush())
	fmt.Fprintf(os.Stdout, "%d nodes; requests by status: %v\n", s.nodes, statuses)
}

func (s *oldSite) compare(path, old, current string) {
	var want, got map[string]any
	must(s.B, errors.Join(json.Unmarshal([]byte(old), &want), json.Unmarshal([]byte(current), &got)))
	isNewField := func(p gocmp.Path) bool {
		_, isField := p.Last().(gocmp.MapIndex)
		before, _ := p.Last().Values()
		return isField && !before.IsValid()
	}
	if diff := gocmp.Diff(want, got, gocmp.FilterPath(isNewField, gocmp.Ignore())); diff != "" {
		s.Errorf("%s differs from the baseline: %.2000s", path, diff)
	}
}
