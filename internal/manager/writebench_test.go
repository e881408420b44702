package manager_test

import (
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/configdir"
)

var writeNodes = flag.Int("write-nodes", 500, "largest site of BenchmarkWrites")

const (
	timedWrites = 15
	// maxWebSites leaves space below the limit of uses in one monitor.
	maxWebSites = 900
	// maxTriggers does that for the limit of triggers.
	maxTriggers = 4900
)

// siteWrite is a request that adds one object. NUM stands for the object's number, and WEB for a web server.
type siteWrite struct {
	name, method, path, body string
	status                   int
}

var siteWrites = []siteWrite{
	{"node", "PUT", "nodes/hostNUM", `{"id":"hostNUM","platform":"linux"}`, 200},
	{"monitor", "PUT", "monitors/mNUM", `{"name":"mNUM","on":"hostNUM","cpu":{}}`, 200},
	{"contains", "PUT", "nodes/shopNUM", `{"id":"shopNUM","platform":"other","templates":{"web-site":{"url":"WEB/NUM","contains":"NUM"}}}`, 200},
	{"every", "POST", "template-uses", `{"template":"web-site","names":["wikiNUM"],"values":{"url":"WEB/NUM","every":"5m"}}`, 200},
	{"job", "PUT", "jobs/uNUM", `{"id":"uNUM","jobs":[{"id":"j","approval":{"question":"Proceed?"}}]}`, 200},
	{"trigger", "PUT", "triggers/tNUM", `{"name":"tNUM","start":{"unit":"uNUM"},"schedule":{"cron":"0 3 1 1 *"}}`, 204},
}

// siteFiles describes nodes that have a monitor, a job and a trigger each. The first are web sites with their own values.
func siteFiles(nodes int, web, note string) map[string][]byte {
	files := map[string][]byte{"repository.yaml": []byte("nodes:\n")}
	add := func(file, format string, n int) {
		files[file] = append(files[file], strings.NewReplacer("NUM", fmt.Sprint(n), "WEB", web, "NOTE", note).Replace(format+"\n")...)
	}
	for n := range nodes {
		switch {
		case n == 0:
			add("repository.yaml", "- {id: nNUM, name: NOTE}", n)
		case n >= maxWebSites:
			add("repository.yaml", "- {id: nNUM}", n)
		case n%2 == 0:
			add("repository.yaml", "- {id: nNUM, templates: {web-site: {url: WEB/NUM, contains: /NUM}}}", n)
		default:
			add("repository.yaml", "- {id: nNUM, templates: {web-site: {url: WEB/NUM, every: 5m}}}", n)
		}
		add("monitors.yaml", "- {name: cpuNUM, on: nNUM, cpu: {}}", n)
		add("jobs.yaml", "- {id: jobNUM, jobs: [{id: j, approval: {question: Proceed}}]}", n)
		if n < maxTriggers {
			add("triggers.yaml", "- {name: yearlyNUM, start: {unit: jobNUM}, schedule: {cron: 0 3 1 1 *}}", n)
		}
	}
	return files
}

func (r remote) applyFiles(files map[string][]byte) {
	r.s.must(r.s.client(r.at, func(c *client.Client) error {
		plan, err := configdir.PlanFiles(r.s.t.Context(), c, files, false)
		if err != nil {
			return err
		}
		return plan.Apply(r.s.t.Context())
	}))
}

// timeWrites reports the median time of some calls, and the process's CPU time for each, which includes what the leader's tasks do about them.
func timeWrites(b *testing.B, count int, write func(i int)) {
	var times []time.Duration
	before := processCPU(b)
	for i := range count {
		start := time.Now()
		write(i)
		times = append(times, time.Since(start))
	}
	b.ReportMetric((processCPU(b)-before).Seconds()*1000/float64(count), "cpu-ms")
	slices.Sort(times)
	b.ReportMetric(times[count/2].Seconds()*1000, "median-ms")
	b.ReportMetric(0, "ns/op")
}

// BenchmarkWrites grows a site tenfold at a time. At each size it adds single objects through REST, and
// applies the site's files with one changed line. Run it with -benchtime 1x.
func BenchmarkWrites(b *testing.B) {
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _, _ = w.Write([]byte(r.URL.Path)) }))
	defer web.Close()
	s := newSite(b, member.ThirdVoteRegister)
	s.change = func(_ futago.MemberID, c *config.Config) { c.Timing.Heartbeat = futago.Duration(time.Second) }
	s.start(futago.MemberA)
	admin := s.awaitRecords(s.leader(futago.MemberA))
	for size := 50; size <= *writeNodes && !b.Failed(); size *= 10 {
		admin.applyFiles(siteFiles(size, web.URL, "first"))
		for _, w := range siteWrites {
			time.Sleep(time.Second) // until the tasks have followed the earlier writes
			b.Run(fmt.Sprint(size, "/", w.name), func(b *testing.B) {
				timeWrites(b, timedWrites, func(i int) {
					filled := strings.NewReplacer("NUM", fmt.Sprint(size+i), "WEB", web.URL)
					admin.do(w.status, w.method, filled.Replace(w.path), filled.Replace(w.body))
				})
			})
		}
		b.Run(fmt.Sprint(size, "/apply"), func(b *testing.B) {
			timeWrites(b, 1, func(int) { admin.applyFiles(siteFiles(size, web.URL, "second")) })
		})
	}
}
