package checkbench

import (
	"flag"
	"fmt"
	"maps"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

var (
	length     = flag.Duration("length", time.Minute, "how long BenchmarkSite measures each site; use a multiple of 30s")
	contenders = flag.String("contenders", "", "a pattern for the contenders of BenchmarkSite")
)

const webInterval = 30 * time.Second

// site is an ordinary load: scraped hosts, web checks, or nothing.
type site struct {
	name             string
	hosts, webChecks int
	// warmUp lasts until every check and rule has run.
	warmUp time.Duration
	pages  []exporterPage
}

// contender is one installation that monitors a site.
type contender struct {
	name  string
	peer  *monitoringtest.Peer
	roots []int
	disks []string
	// apis are curl's arguments for each copy of the samples.
	apis []string
}

// BenchmarkSite measures what whole sites cost around the clock. A site's contenders run at the same time.
func BenchmarkSite(b *testing.B) {
	pages := recordPages(b)
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "SITE\tCONTENDER\tCPU % OF A CORE\tMEMORY MIB\tWRITES GB/DAY\tWAKE-UPS/S\tRESULTS STORED")
	for _, s := range []site{
		{name: "idle", warmUp: 10 * time.Second},
		{name: "50-web-checks", webChecks: 50, warmUp: 35 * time.Second},
		{name: "20-hosts", hosts: 20, warmUp: 35 * time.Second, pages: pages},
		{name: "300-hosts", hosts: 300, warmUp: 35 * time.Second, pages: pages},
	} {
		b.Run(s.name, func(b *testing.B) { s.measure(b, s.start(b), table) })
	}
	must(b, table.Flush())
}

func (s site) start(b *testing.B) (list []*contender) {
	wanted, err := regexp.Compile(*contenders)
	must(b, err)
	targets := serveExporters(b, s.pages, s.hosts)
	add := func(name string, dirs []string, start func(*contender)) {
		if !wanted.MatchString(name) {
			return
		}
		c := &contender{name: name, peer: monitoringtest.NewPeer(b)}
		for _, dir := range dirs {
			path := filepath.Join(c.peer.Dir, dir)
			mountDisk(b, path)
			c.disks = append(c.disks, path)
		}
		writePrometheusConfig(b, c.peer, targets)
		start(c)
		list = append(list, c)
	}
	for _, build := range []struct{ name, binary string }{{"current", os.Getenv("FUTAGO_BIN")}, {"baseline", *baseline}} {
		if build.binary != "" {
			add(build.name+" pair", []string{"a", "b", "w"}, func(c *contender) { s.startFutago(b, c, build.binary, true) })
			add(build.name+" single", []string{"a"}, func(c *contender) { s.startFutago(b, c, build.binary, false) })
		}
	}
	if s.hosts > 0 {
		add("two Prometheus", []string{"a", "b"}, (*contender).startPrometheus)
	}
	return list
}

func (s site) startFutago(b *testing.B, c *contender, binary string, pair bool) {
	c.roots = slices.Collect(maps.Values(startHosts(b, c.peer, binary, pair)))
	members := []string{"a"}
	if pair {
		members = append(members, "b")
	}
	for _, member := range members {
		c.apis = append(c.apis, "--unix-socket "+socketOf(c.peer, member)+" http://local/prometheus")
	}
	if s.hosts > 0 {
		c.peer.Run("./futago import prometheus prometheus.yml --dir a")
	}
	if s.webChecks > 0 {
		l := webLoad(b, &load{every: webInterval}, httptest.NewTLSServer)
		l.importNodes(b, c.peer, s.webChecks)
		l.setMonitors(b, c.peer)
	}
}

func (c *contender) startPrometheus() {
	for i, dir := range c.disks {
		address := fmt.Sprintf("127.0.0.%d:$PORT", 1+i)
		c.roots = append(c.roots, c.peer.Serve("", "prometheus --config.file prometheus.yml --storage.tsdb.path "+dir+" --web.listen-address "+address))
		c.apis = append(c.apis, "http://"+address)
	}
}

// awaitSeries waits until the series of all hosts exist, and their samples no longer lag.
func (s site) awaitSeries(b *testing.B, c *contender) {
	query := fmt.Sprintf("count(last_over_time(up[%v]))", scrapeInterval+3*time.Second)
	for began := time.Now(); s.hosts > 0; time.Sleep(2 * time.Second) {
		got := instantQuery(c.peer, c.apis[0], query, time.Now())
		if got == strconv.Itoa(s.hosts) {
			return
		}
		if time.Since(began) > 5*time.Minute {
			b.Fatalf("%s has current samples of these hosts: %s", c.name, got)
		}
	}
}

func (s site) measure(b *testing.B, list []*contender, table *tabwriter.Writer) {
	read := func() (all []usage) {
		for _, c := range list {
			all = append(all, readUsage(b, c.roots, c.disks))
		}
		return all
	}
	if len(list) == 0 {
		b.Skip("no contender matches")
	}
	for _, c := range list {
		s.awaitSeries(b, c)
	}
	time.Sleep(s.warmUp)
	before := read()
	const readings = 6
	kibibytes := make([]float64, len(list))
	for n := range readings {
		time.Sleep(time.Until(before[0].at.Add(time.Duration(n+1) * *length / readings)))
		for i, c := range list {
			for _, root := range c.roots {
				kibibytes[i] += sumOfTree(root, "status", "RssAnon") / readings
			}
		}
	}
	after := read()
	for i, c := range list {
		from, to := before[i], after[i]
		seconds := to.at.Sub(from.at).Seconds()
		cpu := 100 * (to.cpu - from.cpu).Seconds() / seconds
		written := (to.written - from.written) / seconds * day.Seconds() / 1e9
		wakeUps := (to.wakeUps - from.wakeUps) / seconds
		fmt.Fprintf(table, "%s\t%s\t%.1f\t%.0f\t%.1f\t%.0f\t%s\n", s.name, c.name, cpu, kibibytes[i]/1024, written, wakeUps, s.stored(b, c, to.at))
	}
	b.ReportMetric(0, "ns/op")
}

// stored returns the share of the due results that each copy has as healthy. A contender that
// does less than its work fails the benchmark.
func (s site) stored(b *testing.B, c *contender, end time.Time) string {
	metric, perSecond := "up", float64(s.hosts)/scrapeInterval.Seconds()
	if s.webChecks > 0 {
		metric, perSecond = "monitor_up", float64(s.webChecks)/webInterval.Seconds()
	}
	if perSecond == 0 {
		return ""
	}
	var shares []string
	for _, api := range c.apis {
		later := fmt.Sprintf("count(timestamp(%s) > %d)", metric, end.Unix()+1) // results are stored in order
		monitoringtest.Await(b, `^\d+$`, func() string { return instantQuery(c.peer, api, later, time.Now()) })
		count, err := strconv.ParseFloat(instantQuery(c.peer, api, fmt.Sprintf("sum(sum_over_time(%s[%v]))", metric, *length), end), 64)
		share := 100 * count / perSecond / length.Seconds()
		if err != nil || share < 95 {
			b.Errorf("%s has stored %.0f%% of the results (%v)", c.name, share, err)
		}
		shares = append(shares, fmt.Sprintf("%.0f%%", share))
	}
	return strings.Join(shares, " ")
}
