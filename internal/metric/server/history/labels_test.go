package history

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/s2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/internal/resource/retention"
)

const sender = samples.SenderPrefix + "p"

// store writes a page as an owner's series on a node.
func (r *rig) store(owner string, node futago.FacilityID, page string) (dropped error) {
	var p exposition.Packer
	r.Must(exposition.Parse(page, "", p.Add))
	r.Clock = r.Clock.Add(time.Second)
	lost, err := r.appender.appendSets(r.Context(), []monitoring.SeriesSet{{Series: s2.Encode(nil, p.Packed), Owner: owner, Node: node, At: r.Clock}}, r.Clock)
	r.Must(err)
	return lost[0]
}

func (r *rig) expectLabelled(query, want string) {
	r.Helper()
	r.expectFrom(r.source(), query, want)
}

func (r *rig) expectFrom(source timeseries.Source, query, want string) {
	r.Helper()
	list, err := source.Instant(r.Context(), query, r.Clock)
	var got []string
	for _, e := range list {
		got = append(got, fmt.Sprint(e.Labels, " ", e.Value))
	}
	slices.Sort(got)
	if text := strings.Join(got, "; "); err != nil || text != want {
		r.Errorf("%s: got %q (%v), want %q", query, text, err, want)
	}
}

func TestImportedRulesSeeNoStoredNode(t *testing.T) {
	r := newRig(t)
	r.Must(r.store("m", "h1", `pod{instance="k:1",node="k2",pod="p2"} 1`+"\n"+`pod{instance="k:1",pod="p3"} 2`))
	source := r.source()
	source.OwnLabels = true
	for query, want := range map[string]string{
		`sum(pod{node!=""})`:         " 1",
		`sum(pod{node=""})`:          " 2",
		`sum by (node) (pod)`:        " 2; node=k2 1",
		`sum(pod{exported_node=""})`: " 3",
		`sum(pod{scope=""})`:         " 3",
		`sum(pod and on (node) pod)`: " 3",
		`pod{pod="p3"}`:              "instance=k:1,node=h1,pod=p3 2",
	} {
		r.expectFrom(source, query, want)
	}
}

func TestSeriesKeepTheirOwnLabels(t *testing.T) {
	r := newRig(t)
	r.Must(r.store(sender, "", `cap{instance="k:8080",node="w1"} 4`+"\n"+`cap{instance="k:8080",node="w2"} 16`+"\n"+`mem{instance="h9:9100"} 64`))
	r.Must(r.store(sender, "h9", `mem{instance="h9:9100"} 64`+"\n"+`info{instance="h9:9100",os="x"} 1`))
	r.Must(r.store("m", "h1", `free{instance="h1:9100",node="0"} 40
free{instance="h1:9100",node="1"} 40
load{instance="h1:9100"} 8
cpu{instance="h1:9100",cpu="0"} 1
cpu{instance="h1:9100",cpu="1"} 1
own{instance="h1:9100",summary="s"} 3`))
	r.Must(r.store("m", "r1", `local{instance="localhost:1"} 1`+"\n"+`once{instance="localhost:1"} 1`+"\n"+`numa{instance="localhost:1",node="0"} 1`))
	r.Must(r.store("m", "r2", `local{instance="localhost:1"} 2`+"\n"+`numa{instance="localhost:1",node="0"} 2`))
	r.add(sample("h1", "/", r.Clock, 2))
	for query, want := range map[string]string{
		`max without (instance) (cap)`:                        "node=w1 4; node=w2 16",
		`cap / ignoring (instance) cap`:                       "node=w1 1; node=w2 1",
		`sum by (instance) (free)`:                            "instance=h1:9100 80",
		`sum by (node) (free)`:                                "node=0 40; node=1 40",
		`free{node="h1"}`:                                     "",
		`free{exported_node="1"}`:                             "instance=h1:9100,node=1 40",
		`sum by (exported_node) (free)`:                       "exported_node=0 40; exported_node=1 40",
		`sum without (exported_node) (free)`:                  "instance=h1:9100,node=h1 80",
		`sum(mem)`:                                            " 64",
		`count_over_time(mem[1h])`:                            "instance=h9:9100,node=h9 2",
		`mem * on (instance) group_left info`:                 "instance=h9:9100,node=h9 64",
		`own{summary="s"}`:                                    "instance=h1:9100,node=h1,summary=s 3",
		`load{node="h1"}`:                                     "instance=h1:9100,node=h1 8",
		`sum without (instance) (load or mem)`:                " 72",
		`load / count by (instance) (cpu)`:                    "instance=h1:9100 4",
		`load / count by (instance, node) (cpu)`:              "instance=h1:9100,node=h1 4",
		`sum by (node) (load / count by (instance) (cpu))`:    "node=h1 4",
		`load / on (node) disk_used`:                          "node=h1 4",
		`sum(label_join(load, "n", "", "node")) by (n)`:       "n=h1 8",
		`label_replace(load,"instance","h1","instance",".*")`: "instance=h1,node=h1 8",
		`local`:        "instance=localhost:1,node=r1 1; instance=localhost:1,node=r2 2",
		`local + once`: "instance=localhost:1,node=r1 2",
		`sum(numa)`:    " 3",
	} {
		r.expectLabelled(query, want)
	}
	at := fmt.Sprint(r.Clock.Unix())
	if _, body := r.get("/query_range", url.Values{"query": {"sum by (node) (mem)"}, "start": {at}, "end": {at}, "step": {"1"}}); !strings.Contains(body, `{"node":"h9"}`) {
		t.Errorf("got %s", body)
	}
	limited := r.source()
	limited.Visible = func(id futago.FacilityID) bool { return id == "0" }
	if list, err := limited.Instant(t.Context(), "free", r.Clock); err != nil || len(list) > 0 {
		t.Errorf("a series' own label lets a role see it: %v, %v", list, err)
	}
}

func TestSeriesLendsItsNodeToNoOther(t *testing.T) {
	r := newRig(t)
	r.Must(r.store(sender, "beta", `foo{instance="x:1",job="j",k="1",node="beta"} 1`))
	r.Must(r.store(sender, "", `foo{instance="x:1",job="j",k="2"} 1`))
	r.Must(r.store("m", "h1", `bar{instance="x:1",job="other"} 1`))
	for query, want := range map[string]string{
		`foo{k="2"}`:                 "instance=x:1,job=j,k=2 1",
		`foo`:                        "instance=x:1,job=j,k=1,node=beta 1; instance=x:1,job=j,k=2 1",
		`sum by (node) (foo)`:        " 1; node=beta 1",
		`sum(foo{node="beta"})`:      " 1",
		`sum by (node) (foo or bar)`: " 1; node=beta 1; node=h1 1",
	} {
		r.expectLabelled(query, want)
	}
}

func TestSeriesWithoutSourceContinue(t *testing.T) {
	for _, pause := range []time.Duration{0, 96 * time.Hour} {
		r := newRig(t)
		write := func() {
			r.Must(r.store("m", "n1", `broker{instance="a",node="rabbit"} 1`+"\n"+`plain{instance="a"} 1`))
			r.Must(r.store(sender, "", `cap{instance="k",node="w1"} 1`))
		}
		r.Must(r.store("", "n1", `broker{exported_node="rabbit",instance="a"} 1`+"\n"+`plain{instance="a"} 1`))
		r.Must(r.store("", "w1", `cap{instance="k"} 1`))
		r.expectLabelled("broker or cap", "instance=a,node=rabbit 1; instance=k,node=w1 1")
		r.Clock = r.Clock.Add(pause)
		for range 2 {
			r.lead()
			write()
		}
		r.expectLabelled("count_over_time(broker[5d]) or count_over_time(cap[5d]) or count_over_time(plain[5d])", "instance=a,node=n1 3; instance=a,node=rabbit 3; instance=k,node=w1 3")
		if r.appender.doc.Series != 3 {
			t.Errorf("after %s there are %d series", pause, r.appender.doc.Series)
		}
		r.Verify()
	}
}

func churn(from, n int) string {
	var page strings.Builder
	for i := range n {
		fmt.Fprintf(&page, "requests{id=\"%d\",code=\"200\"} 1\n", from+i)
	}
	return page.String()
}

func TestFloodOfSeries(t *testing.T) {
	r := newRig(t)
	r.setLimits(retention.MetricLimits{MaxSeries: 100})
	if r.store("flood", "n1", churn(0, 150)) == nil {
		t.Fatal("nothing was refused")
	}
	r.Must(r.store(sender, "", "free 1\n"))
	r.add(sample("n2", "/", r.Clock, 1))
	r.expect("count(requests) + count(free) + count(disk_used)", 102)

	usage, err := r.source().Usage(t.Context(), r.appender.census.report())
	want := timeseries.MetricUsage{Source: "flood", SourceSeries: 98, Metric: "requests", Series: 98, Label: "id", Values: 98}
	if err != nil || usage.Series != 100 || usage.Metrics[0] != want {
		t.Errorf("got %+v, %v", usage, err)
	}

	census, err := r.appender.takeCensus(t.Context(), r.Records(), r.Clock) // no monitor is stored
	r.Must(err)
	usage, err = r.source().Usage(t.Context(), census)
	if err != nil || len(usage.Metrics) != 1 || usage.Metrics[0].Source != sender || census.Sources[0].Source != sender {
		t.Errorf("after the monitors' removal: %+v, %v", usage, err)
	}
	r.Must(r.store(sender, "", strings.ReplaceAll(churn(0, 99), "requests", "sent")))

	ids, err := r.source().ToDelete(t.Context(), timeseries.Deletion{Match: `{code="200"}`, Source: sender})
	r.Must(err)
	r.Must(r.appender.delete(t.Context(), ids))
	r.Must(r.compaction.seal(t.Context()))
	r.expect("count(sent) or count(requests)", 100)
	r.Must(r.store(sender, "", `sent{id="1",code="200"} 7`))
	r.expect("sum_over_time(sent[1h])", 7)
	r.Verify()
}

// A flood displaces none of the series that its source had before, wherever they are on the page.
func TestNewestSeriesAreDisplacedFirst(t *testing.T) {
	r := newRig(t)
	r.setLimits(retention.MetricLimits{MaxSeries: 100})
	old := strings.ReplaceAll(churn(0, 40), "requests", "old")
	r.Must(r.store("flood", "n1", old))
	r.Must(r.store("flood", "n1", churn(0, 60)+old))
	r.Must(r.store(sender, "", strings.ReplaceAll(churn(0, 40), "requests", "sent")))
	if r.store("flood", "n1", strings.ReplaceAll(churn(0, 60)+old, " 1\n", " 2\n")) == nil {
		t.Fatal("nothing was displaced")
	}
	r.expect("count(old == 2)", 40)
	r.expect("count(requests == 2)", 20)
}

// Ended series fill a second limit, which has shares too.
func TestChurnLeavesSpaceForOthers(t *testing.T) {
	r := newRig(t)
	r.setLimits(retention.MetricLimits{MaxSeries: 100})
	for day := range 8 {
		_ = r.store("flood", "n1", churn(100*day, 100)) // the later ones are refused
		r.Clock = r.Clock.Add(48 * time.Hour)
	}
	r.Must(r.store(sender, "", "free 1\n"))
	r.add(sample("n2", "/", r.Clock, 1))
	r.expect("count(free) + count(disk_used)", 2)
}

func TestExporterCharts(t *testing.T) {
	r := newRig(t)
	for i := range 3 {
		r.Must(r.store("host", "n1", fmt.Sprintf("node_cpu_seconds_total{instance=\"a\",mode=\"idle\"} 7\nnode_entropy %d\n", i)))
		r.Must(r.store("app", "n1", "go_threads 1\nqueue{name=\"x\"} 5\nqueue{name=\"y\"} 6\n"))
	}
	expectCharts(t, r, "app/queue/x=5", "app/queue/y=6", "host/CPU/=100")
}

func TestWindowsExporterCharts(t *testing.T) {
	const (
		counters = `windows_cpu_time_total{core="0,0",mode="idle"} %[1]d
windows_cpu_time_total{core="0,1",mode="idle"} 0
windows_cpu_time_total{core="0,1",mode="user"} %[1]d
windows_net_bytes_received_total{nic="Ethernet"} %[1]d00
windows_net_bytes_sent_total{nic="Ethernet"} %[1]d0
windows_logical_disk_free_bytes{volume="C:"} 7
windows_logical_disk_free_bytes{volume="D:"} 8
windows_logical_disk_free_bytes{volume="HarddiskVolume1"} 1
`
		older = "windows_os_physical_memory_free_bytes 2\nwindows_os_visible_memory_bytes 8\n"
		newer = "windows_memory_physical_free_bytes 2\nwindows_memory_physical_total_bytes 8\n"
	)
	for _, memory := range []string{older, older + newer, newer} {
		r := newRig(t)
		start := r.Clock
		for range 8 {
			r.Clock = r.Clock.Add(time.Minute)
			r.Must(r.store("win", "n1", fmt.Sprintf(counters, int(r.Clock.Sub(start).Seconds()))+memory))
		}
		expectCharts(t, r, "win/CPU/=50", "win/Memory/=75", "win/Free/C:=7", "win/Free/D:=8", "win/Inbound/=800", "win/Outbound/=80")
	}
}

// expectCharts compares the current value of each line.
func expectCharts(t *testing.T, r *rig, want ...string) {
	t.Helper()
	charts, err := r.source().ExporterCharts(t.Context(), "n1", r.Clock)
	r.Must(err)
	var got []string
	for _, c := range charts {
		lines, err := r.source().Draw(t.Context(), c, "n1", r.Clock, r.Clock, time.Second)
		r.Must(err)
		for _, l := range lines {
			got = append(got, fmt.Sprintf("%s/%s/%s=%.0f", c.Source, c.Title, l.Key, l.Points[0].V))
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
