package history

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task"
)

// sawtooth is the minute of the hour.
func sawtooth(at time.Time, n int) []monitoring.Sample {
	return []monitoring.Sample{sample("n1", "", at, float64(n%60))}
}

func none(time.Time, int) []monitoring.Sample { return nil }

func TestLateSamplesFillTheirGap(t *testing.T) {
	r := newRig(t)
	var late []monitoring.Sample
	r.run(30, func(at time.Time, n int) []monitoring.Sample {
		if n >= 90 && n < 400 {
			late = append(late, sawtooth(at, n)...)
			return nil
		}
		return sawtooth(at, n)
	})
	r.expect(`count_over_time(disk_used[2d])`, 1800-310)
	r.add(late...)
	r.lead()
	r.add(late...) // the agent repeats its report at the next leader
	r.add(sample("n1", "", r.Clock.Add(time.Hour), 1), sample("n1", "", time.Time{}, 1))
	for range 3 { // in the head, in a block, in a summary
		r.expect(`count_over_time(disk_used[9d])`, 1800)
		r.expect(`sum_over_time(disk_used{summary="count"}[9d])`, 1800)
		r.expect(`min_over_time(disk_used{summary="avg"}[9d])`, 29.5)
		r.expect(`min_over_time(disk_used{summary="max"}[9d]) - ignoring(summary) max_over_time(disk_used{summary="min"}[9d])`, 59)
		r.run(13, func(at time.Time, _ int) []monitoring.Sample {
			return []monitoring.Sample{{Type: "other", Node: "n2", At: at}}
		})
	}
	if got := r.counted(outOfRange); got != 2 {
		t.Errorf("%v samples were out of range, want 2", got)
	}
	r.Verify()
}

func TestRetentionByAge(t *testing.T) {
	r := newRig(t)
	r.setLimits(retention.MetricLimits{Days: 1, SummaryDays: 4})
	r.run(72, sawtooth)
	r.expect(`count_over_time(disk_used[9d]) <= bool 27*60`, 1)
	r.expect(`count_over_time(disk_used[1d1s])`, 24*60)
	r.expect(`sum_over_time(disk_used{summary="count"}[9d])`, 72*60)

	series, err := r.source().SeriesOf(t.Context(), "n1", epoch)
	r.Must(err)
	lines, period, err := r.source().Graph(t.Context(), series, epoch, epoch.Add(6*time.Hour-1))
	if err != nil || period != 3_600_000 || len(lines[0]) != 6 || lines[0][5].Max != 59 {
		t.Errorf("the graph of expired samples has periods of %d ms: %v %v", period, lines, err)
	}

	r.run(8*24, none)
	backlog, err := r.log.Backlog(t.Context())
	r.Must(err)
	if _, body := r.get("/labels", nil); len(r.blocks()) > 0 || backlog.Bytes > 0 || !strings.Contains(body, "[]") {
		t.Errorf("left over: %v %v %s", r.blocks(), backlog, body)
	}
	r.run(3, sawtooth)
	r.expect(`count_over_time(disk_used[90d])`, 180)
	r.Verify()
}

func TestRetentionBySize(t *testing.T) {
	r, random := newRig(t), rand.New(rand.NewPCG(1, 2))
	r.setLimits(retention.MetricLimits{MaxMiB: 1})
	r.forwarded = 0 // a destination is down all the time
	r.run(36, func(at time.Time, _ int) (list []monitoring.Sample) {
		for key := range 100 {
			list = append(list, sample("n1", fmt.Sprint(key), at, random.Float64()))
		}
		return list
	})
	backlog, err := r.log.Backlog(t.Context())
	r.Must(err)
	size := backlog.Bytes
	for _, b := range r.blocks() {
		size += b.Bytes
	}
	if size > 1<<20 || size < 3<<18 || backlog.Bytes < 1<<18 {
		t.Errorf("%d bytes are stored, %d of them for the destination", size, backlog.Bytes)
	}
	history := r.Replica().Store.History()
	used, err1 := history.Used(t.Context())
	sizes, err2 := history.Sizes(t.Context())
	r.Must(errors.Join(err1, err2))
	if used > 3<<19 || math.Abs(float64(used-sizes.NonEvents)) > 64<<10 {
		t.Errorf("%d bytes are in use, and %d are not attributed to events", used, sizes.NonEvents)
	}
	r.expect(`sum(count_over_time(disk_used[2h1s]))`, 120*100)
	r.Verify()
}

func TestSeriesLimit(t *testing.T) {
	r := newRig(t)
	r.setLimits(retention.MetricLimits{MaxSeries: 2})
	add := func(keys ...string) {
		for _, key := range keys {
			r.add(sample("n1", key, r.Clock, 1))
		}
	}
	add("a", "b", "c")
	r.lead()
	add("d", "a")
	r.expect(`count(disk_used)`, 2)
	if r.counted(overLimit) != 2 || r.appender.census.report().Sources[0].Source != "m" {
		t.Errorf("%v samples were refused, and the largest user is %v", r.counted(overLimit), r.appender.census.report().Sources[0])
	}
	r.run(48, none) // ended series free their slots, and keep their IDs
	add("c", "a", "b")
	r.expect(`count_over_time(disk_used[3d])`, 2, 1, 1)
}

func TestFailoverWhileWritingBlocks(t *testing.T) {
	r := newRig(t)
	var wide []monitoring.Sample
	for key := range samples.MaxRows + 500 {
		wide = append(wide, sample("n1", fmt.Sprint(key), r.Clock, 2))
	}
	r.add(wide...)
	r.Must(r.compaction.step(t.Context()))
	r.Clock = r.Clock.Add(sealAge)
	deposed, lost := r.compaction, errors.New("leadership lost")
	r.intercept = func(e entry.WriteSamples) error {
		if e.Change.Block.Ready {
			return lost
		}
		return nil
	}
	if err := deposed.step(t.Context()); !errors.Is(err, lost) {
		t.Fatal(err)
	}
	r.expect(`sum(sum_over_time(disk_used[1d]))`, 5000)
	r.intercept = nil
	r.lead()
	r.Must(r.compaction.step(t.Context()))
	r.expect(`sum(sum_over_time(disk_used[1d]))`, 5000)
	if blocks := r.blocks(); len(blocks) != 1 || !blocks[0].Ready {
		t.Errorf("blocks: %+v", blocks)
	}
	if err := deposed.write(t.Context(), samples.Change{DropBlock: 2}); futago.CodeOf(err) != futago.CodeConflict {
		t.Errorf("a deposed leader's change: %v", err)
	}

	// A repeated entry must not delete a second part.
	r.Must(r.compaction.write(t.Context(), samples.Change{DropBlock: 2}))
	r.Must(r.Commit(r.Entries[len(r.Entries)-1].Data))
	r.expect(`sum(sum_over_time(disk_used[1d]))`, 1000)
	if err := r.compaction.write(t.Context(), samples.Change{DropSeries: make([]uint32, samples.MaxRows+1)}); futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("an oversized change: %v", err)
	}
	r.Verify()
}

func TestRecorder(t *testing.T) {
	r := newRig(t)
	term, end := context.WithCancel(t.Context())
	rec := NewRecorder(term, task.Env{Log: slog.New(slog.DiscardHandler), Now: r.Now}, &stallLog{rig: r}, r.counter)
	rec.Add(sample("n1", "", r.Clock, 1))
	r.intercept = func(entry.WriteSamples) error { return errors.New("no quorum") }
	if rec.flush(t.Context(), r.appender) == nil {
		t.Error("the failure was not reported")
	}
	r.intercept = nil
	r.lead()
	rec.Pause(true)
	rec.Add(sample("n2", "", r.Clock, 1))
	rec.Pause(false)
	r.Must(rec.flush(t.Context(), r.appender))
	r.Must(rec.Commit(t.Context()))
	r.expect(`count(disk_used)`, 1)

	rec.added += maxPending - maxQueued // as if they were in the backlog
	for range maxQueued + 3 {
		rec.Add(sample("n1", "", r.Clock, 1))
	}
	end()
	rec.progressAt = time.Now().Add(time.Hour) // however slow this machine is
	if rec.Commit(t.Context()) == nil || rec.Throttle(t.Context()) == nil || r.counted(withoutSpace) != 1 || r.counted(overloaded) != 3 {
		t.Error("samples that were not committed must be neither acknowledged nor uncounted")
	}
	rec.progressAt = time.Now().Add(-maxStall)
	r.Must(rec.Commit(t.Context())) // a stalled history does not stop monitoring
}

func TestSamplesShareTheEntryOfASet(t *testing.T) {
	r := newRig(t)
	rec := NewRecorder(t.Context(), task.Env{Now: r.Now}, nil, r.counter)
	queue := func(node futago.FacilityID) {
		var p exposition.Packer
		r.Must(p.Add(&exposition.Sample{Name: "scraped", Value: 1}))
		r.Must(rec.AddSeries(monitoring.SeriesSet{Series: p.Packed, Owner: "s", Node: node, At: r.Clock}))
		rec.Add(sample(node, "", r.Clock, 1))
	}
	queue("n1")
	r.Must(rec.flushAll(t.Context(), r.appender))
	if r.appender.doc.Batch != 1 || rec.handled != 1 {
		t.Errorf("%d batches have %d plain samples", r.appender.doc.Batch, rec.handled)
	}
	queue("n2")
	r.intercept = func(entry.WriteSamples) error { return errors.New("no quorum") }
	if rec.flushAll(t.Context(), r.appender) == nil || rec.handled != 1 {
		t.Error("a failed entry counts as committed")
	}
	r.intercept = nil
	r.lead()
	r.Must(rec.flushAll(t.Context(), r.appender))
	r.expect(`count(disk_used) + count(scraped)`, 4)
}

func TestAPI(t *testing.T) {
	r := newRig(t)
	r.run(3, sawtooth)
	for _, metric := range []string{"/var", "_var", "é"} {
		r.add(monitoring.Sample{Monitor: "df", Type: "command", Node: "n2", At: r.Clock, Value: monitoring.Value{Metric: metric, Value: 1}})
	}
	now := fmt.Sprint(r.Clock.Unix())
	for _, c := range []struct {
		path, form string
		status     int
		want       string
	}{
		{"/query", "query=disk_used&time=" + now, 200, `{"metric":{"__name__":"disk_used","monitor":"m","node":"n1"},"value":[` + now + `,"59"]}`},
		{"/query", "query=vector(0.000000787)&time=1.5", 200, `[1.5,"7.87e-07"]`},
		{"/query", "query=vector(1e-6)", 200, `"0.000001"`},
		{"/query", "query=vector(1/0)", 200, `"+Inf"`},
		{"/query", "query=7.87e-7", 200, `"0.000000787"`},
		{"/query_range", "query=time()*5e20&start=0&end=2&step=1", 200, `[[0,"0"],[1,"500000000000000000000"],[2,"1e+21"]]`},
		{"/query", "query=count(command__var)&time=2026-01-05T03:00:00Z", 200, `"2"`},
		{"/query", "query=1%2B1&time=4.5", 200, `"scalar","result":[4.5,"2"]`},
		{"/query", "query=missing", 200, `"result":[]`},
		{"/query", "query=sum(", 400, "parse error"},
		{"/query", "query=1&time=NaN", 400, "time: "},
		{"/query", `query=disk_used{summary=~".*"}&time=` + now, 400, "use summary="},
		{"/query", "query=" + strings.Repeat("1", 20000), 400, "longer than"},
		{"/query_range", "query=1&start=0&end=20000&step=1", 400, "11000 steps"},
		{"/query_range", "query=1&start=0&end=1&step=0", 400, "step: "},
		{"/query_range", "query=1&start=2&end=1&step=1", 400, "before start"},
		{"/query_range", "query=1&start=0&end=60&step=1m", 200, `[[0,"1"],[60,"1"]]`},
		{"/series", "", 400, "match[]"},
		{"/series", "match[]=disk_used&match[]={node='n1'}", 200, `[{"__name__":"disk_used","monitor":"m","node":"n1"}]`},
		{"/labels", "", 200, `["__name__","metric","monitor","node"]`},
		{"/label/metric/values", "", 200, `["/var","é"]`},
		{"/label/node/values", "limit=1", 200, `["n1"]`},
		{"/label/node/values", "start=2027-01-01T00:00:00Z", 200, `[]`},
		{"/status/buildinfo", "", 200, `"version"`},
	} {
		form, err := url.ParseQuery(c.form)
		r.Must(err)
		if status, body := r.get(c.path, form); status != c.status || !strings.Contains(body, c.want) {
			t.Errorf("%s?%.80s: got %d %s, want %d %s", c.path, c.form, status, body, c.status, c.want)
		}
	}
}

// BenchmarkMonth reads 30 days of one of 50 series that have a sample each minute.
func BenchmarkMonth(b *testing.B) {
	r, random := newRig(b), rand.New(rand.NewPCG(1, 2))
	r.run(30*24, func(at time.Time, _ int) (list []monitoring.Sample) {
		for node := range 50 {
			list = append(list, sample(futago.FacilityID(fmt.Sprint("n", node)), "", at, float64(random.IntN(10000))/100))
		}
		return list
	})
	measure := func(name string, read func() (points int)) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if n := read(); n < 720 {
					b.Fatalf("%d points", n)
				}
			}
			if each := b.Elapsed() / time.Duration(b.N); each > 100*time.Millisecond {
				b.Errorf("%v; the target is 100 ms", each)
			}
		})
	}
	measure("console", func() int {
		series, err1 := r.source().SeriesOf(b.Context(), "n7", epoch)
		lines, _, err2 := r.source().Graph(b.Context(), series, epoch, r.Clock)
		r.Must(errors.Join(err1, err2))
		return len(slices.Concat(lines...))
	})
	measure("promql", func() int {
		_, body := r.get("/query_range", url.Values{
			"query": {`avg_over_time(disk_used{node="n7"}[1h])`}, "start": {fmt.Sprint(epoch.Unix())}, "end": {fmt.Sprint(r.Clock.Unix())}, "step": {"1h"},
		})
		return strings.Count(body, "],[")
	})
}
