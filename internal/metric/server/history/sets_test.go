package history

import (
	"fmt"
	"math"
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/s2"

	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
)

func (r *rig) scrape(page string) (dropped error) {
	var p exposition.Packer
	r.Must(exposition.Parse(page, "", p.Add))
	lost, err := r.appender.appendSets(r.Context(), []monitoring.SeriesSet{{Series: s2.Encode(nil, p.Packed), Source: "s", Owner: "s", Node: "n1", At: r.Clock}}, r.Clock)
	r.Must(err)
	r.Clock = r.Clock.Add(30 * time.Second)
	return lost[0]
}

func TestStaleMarkersSurviveBlocksAndSummaries(t *testing.T) {
	r := newRig(t)
	r.Must(r.scrape("a 0.25\nb 1.5\nc NaN\n"))
	r.Must(r.scrape("b 2.5\n"))
	for range 2 {
		r.expect("a or b", 2.5)
		r.expect(`last_over_time(a[1h]) + count_over_time(a[1h]) + count_over_time(c[1h])`, 2.25)
		r.expect(`max_over_time(a{summary="max"}[2h])`, 0.25)
		r.Must(r.compaction.seal(r.Context()))
		r.lead()
	}
}

func TestFailedScrapeEndsSeriesOfEarlierLeader(t *testing.T) {
	for _, sealed := range []bool{false, true} {
		r := newRig(t)
		scrape := func(job, page, up string) {
			var p, report exposition.Packer
			r.Must(exposition.Parse(page, "", p.Add))
			r.Must(exposition.Parse(up, "", report.Add))
			_, err := r.appender.appendSets(r.Context(), []monitoring.SeriesSet{{
				Series: s2.Encode(nil, p.Packed), Source: job, At: r.Clock, Report: func(int) exposition.Packed { return report.Packed },
				Owner: job, Node: "n1", Target: exposition.FromMap(map[string]string{"instance": "h:1", "job": job}),
			}}, r.Clock)
			r.Must(err)
		}
		scrape("lost", "a 1\na{x=\"y\"} 2\n", "up 1\n")
		scrape("other", "a 3\n", "up 1\n")
		r.Clock = r.Clock.Add(time.Second)
		r.Must(r.scrape(`recorded{instance="h:1",job="lost"} 4` + "\n"))
		if sealed {
			r.Must(r.compaction.seal(r.Context()))
		}
		r.lead()
		scrape("lost", "", "up 0\n")
		r.expect("a", 3)
		r.expect("recorded", 4)
		r.expect(`up{job="lost"}`, 0)
	}
}

func TestFirstScrapeEndsSeriesDroppedInFailover(t *testing.T) {
	for _, sealed := range []bool{false, true} {
		r := newRig(t)
		scrape := func(job, module, page string) {
			var p, report exposition.Packer
			r.Must(exposition.Parse(page, "", p.Add))
			r.Must(exposition.Parse("up 1\n", "", report.Add))
			_, err := r.appender.appendSets(r.Context(), []monitoring.SeriesSet{{
				Series: s2.Encode(nil, p.Packed), Source: job + module, At: r.Clock, Report: func(int) exposition.Packed { return report.Packed },
				Owner: job, Node: "n1", Target: exposition.FromMap(map[string]string{"instance": "h:1", "job": job, "module": module}), Honor: job == "gateway",
			}}, r.Clock)
			r.Must(err)
		}
		scrape("j", "x", "kept 1\ndropped 2\n")
		scrape("j", "y", "dropped 4\n")
		scrape("gateway", "x", "pushed{job=\"a\"} 1\npushed{job=\"b\"} 2\n")
		r.Clock = r.Clock.Add(time.Second)
		r.Must(r.scrape(`recorded{instance="h:1",job="j",module="x"} 8` + "\n"))
		if sealed {
			r.Must(r.compaction.seal(r.Context()))
		}
		r.lead()
		scrape("j", "x", "kept 1\nadded 2\n")
		scrape("gateway", "x", "pushed{job=\"a\"} 1\n")
		r.expect("sum(dropped)", 4)
		r.expect("sum(pushed)", 1)
		r.expect("kept + added + recorded", 11)
		r.expect("sum(up)", 3)

		scrape("j", "y", "dropped 4\n")
		left := 0
		for _, target := range r.appender.inherited.targets {
			left += len(target.series)
		}
		if left != 2 {
			t.Errorf("%d inherited series stay in memory, not only dropped and recorded", left)
		}
	}
}

func TestSeriesKeepTheirIDs(t *testing.T) {
	r := newRig(t)
	var page strings.Builder
	for i := range 2500 { // more than one entry
		fmt.Fprintf(&page, "a{i=\"%d\",node=\"n1\"} 1\n", i)
	}
	for _, pause := range []time.Duration{0, 24 * time.Hour, 96 * time.Hour} {
		r.Clock = r.Clock.Add(pause)
		r.lead()
		r.Must(r.scrape(page.String()))
		r.expect("count(a)", 2500)
		if r.appender.doc.Series != 2500 {
			t.Fatalf("after %s there are %d series", pause, r.appender.doc.Series)
		}
	}
	if err := r.scrape("a 1 5\n"); err == nil || r.counted(outOfRange) != 1 {
		t.Errorf("a sample of 1970: %v", err)
	}
	if _, body := r.get("/label/i/values", url.Values{"match[]": {`a{i="77"}`}}); !strings.Contains(body, `["77"]`) {
		t.Errorf("got %s", body)
	}
}

// BenchmarkExporterSize stores an hour of series like the node exporter's, which is one block of
// a million series: six in ten are constant, three count, and one is a noisy gauge.
func BenchmarkExporterSize(b *testing.B) {
	const series = 1000
	r, random, values := newRig(b), rand.New(rand.NewPCG(1, 2)), make([]float64, series)
	for range chunkSamples {
		var page strings.Builder
		for i := range values {
			switch i % 10 {
			case 0:
				values[i] = float64(4096 * (250_000 + random.IntN(5000)))
			case 1:
				values[i] = math.Round(values[i]*100+float64(random.IntN(3000))) / 100
			case 2, 3:
				values[i] += float64(random.IntN(100_000))
			default:
				values[i] = float64(i)
			}
			fmt.Fprintf(&page, "m{i=\"%d\"} %v\n", i, values[i])
		}
		r.Must(r.scrape(page.String()))
	}
	head, _, err := r.log.State(r.Context())
	r.Must(err)
	r.Must(r.compaction.seal(r.Context()))
	size := float64(r.blocks()[0].Bytes) / (series * chunkSamples)
	b.ReportMetric(size, "bytes/sample")
	b.ReportMetric(float64(head.SampleBytes())/(series*chunkSamples), "head-bytes/sample")
	if size > 2 {
		b.Errorf("%.2f bytes a sample; the target is 2", size)
	}
}
