package history

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/kinds"
)

func checked(node futago.FacilityID, monitor string, at time.Time, up bool) monitoring.Sample {
	s := monitoring.Sample{Monitor: monitor, Type: monitoring.UpType, Node: node, At: at, Metric: monitoring.UpMetric}
	if up {
		s.Value.Value = 1
	}
	return s
}

// configure sets an object, or removes it if v is nil, as the catalog does.
func configure[T any](r *rig, kind *resource.Declaration[T], name string, v *T) {
	r.Write(record.Configuration, func(b *record.Batch) error {
		if v == nil {
			kind.Records().Delete(b, name)
		} else {
			r.Must(kind.Records().Put(b, name, *v))
		}
		return report.Journal(r.Context(), r.Records(), b, clusterversion.Supported, r.Clock, nil)
	})
}

func (r *rig) monitor(name string, on futago.FacilityID, every time.Duration) {
	configure(r, monitoring.Monitors, name, &monitoring.Monitor{Name: name, On: on, Every: futago.Duration(every), Ping: &monitoring.Ping{}})
}

func (r *rig) site() timeseries.Source {
	nodes := []futago.Node{{ID: "a"}, {ID: "b"}, {ID: "idle"}}
	return timeseries.Source{DB: r.log.DB, Nodes: node.New(nodes, []futago.Scope{{ID: "WEB", Nodes: []futago.FacilityID{"a", "b"}}})}
}

// expectMinutes compares rows as "NAME up/down/maintenance/no data".
func (r *rig) expectMinutes(source timeseries.Source, q report.Query, want string) report.Availability {
	r.Helper()
	a, err := report.Available(r.Context(), source, report.Period{From: epoch, To: r.Clock}, q)
	r.Must(err)
	var rows []string
	for _, x := range a.Rows {
		rows = append(rows, fmt.Sprintf("%s%s%s %g/%g/%g/%g", x.Scope, x.Node, x.Monitor, x.Up/60, x.Down/60, x.Maintenance/60, x.NoData/60))
	}
	if got := strings.Join(rows, ", "); got != want {
		r.Errorf("%+v:\n got %s\nwant %s", q, got, want)
	}
	return a
}

func TestAvailabilityOfNodesScopesAndMonitors(t *testing.T) {
	r := newRig(t)
	r.monitor("-ping", "WEB", time.Minute)
	r.monitor("-web", "WEB", time.Minute)
	r.run(2, func(at time.Time, n int) []monitoring.Sample {
		list := []monitoring.Sample{checked("a", "-ping", at, n >= 10), checked("a", "-web", at, n < 5 || n >= 30)}
		if n < 60 {
			list = append(list, checked("b", "-ping", at, true))
		}
		return list
	})
	r.expectMinutes(r.site(), report.Query{By: "check"}, "a-web 95/25/0/0, a-ping 110/10/0/0, b-ping 60/0/0/60")
	r.expectMinutes(r.site(), report.Query{By: "scope"}, "WEB 75/15/0/30")
	r.expectMinutes(r.site(), report.Query{By: "monitor", Monitor: "-ping"}, "-ping 85/5/0/30")
	r.expectMinutes(r.site(), report.Query{By: "monitor", Monitor: "-web", AlsoMonitors: []string{"-ping", "gone", "-web"}}, "-web 95/25/0/0, -ping 85/5/0/30")
	r.expectMinutes(r.site(), report.Query{By: "monitor", Monitor: "gone", AlsoMonitors: []string{"-ping"}}, "-ping 85/5/0/30")
	r.expectMinutes(r.site(), report.Query{On: "b", Also: []futago.FacilityID{"a", "idle", "b"}}, "a 90/30/0/0, b 60/0/0/60")
	a := r.expectMinutes(r.site(), report.Query{}, "a 90/30/0/0, b 60/0/0/60")
	if b := a.Rows[1]; *b.Available != 50 || *b.WhenMeasured != 100 || a.LeftOut != (report.LeftOut{Nodes: 1, Checks: 1}) || b.Timeline[11] != "up" || b.Timeline[12] != "none" {
		t.Errorf("time without data: %+v, %+v", b, a.LeftOut)
	}
	if len(a.Outages) != 1 || len(a.Outages[0].Monitors) != 2 || a.Outages[0].Down != 1800 || a.Total.Outages != 1 {
		t.Errorf("outages: %+v", a.Outages)
	}
	limited := r.site()
	limited.Visible = func(id futago.FacilityID) bool { return id == "b" }
	r.expectMinutes(limited, report.Query{On: "WEB"}, "b 60/0/0/60")
	for _, q := range []report.Query{{On: "a"}, {On: "typo"}, {Monitor: "typo"}} {
		if _, err := report.Available(t.Context(), limited, a.Period, q); futago.CodeOf(err) != futago.CodeNotFound {
			t.Errorf("%+v: %v", q, err)
		}
	}
}

func TestADailyCheckCoversNoGapInAvailability(t *testing.T) {
	r := newRig(t)
	r.monitor("-daily", "WEB", 24*time.Hour)
	r.monitor("-ping", "a", time.Minute)
	r.add(checked("a", "-daily", epoch, true), checked("a", "-ping", epoch, true), checked("b", "-daily", epoch, true))
	r.Clock = epoch.Add(time.Hour)
	r.expectMinutes(r.site(), report.Query{On: "WEB"}, "a 1/0/0/59, b 60/0/0/0")
	r.monitor("-ping", "WEB", time.Minute) // the time before a monitor is no gap
	r.expectMinutes(r.site(), report.Query{On: "b"}, "b 60/0/0/0")
	r.add(checked("b", "-ping", r.Clock, true))
	r.Clock = r.Clock.Add(time.Hour)
	r.expectMinutes(r.site(), report.Query{On: "b"}, "b 61/0/0/59")
}

func TestRecurringMaintenanceInAvailability(t *testing.T) {
	r := newRig(t)
	r.monitor("m", "a", time.Minute)
	configure(r, kinds.Calendars, "patch", &futago.Calendar{Name: "patch", TimeZone: "Asia/Tokyo", Rules: []futago.CalendarRule{{Hours: []string{"10:00-10:30"}}}})
	configure(r, alert.Silences, "patch", &alert.Silence{Name: "patch", Calendar: "patch"})
	r.add(checked("a", "m", epoch, true))
	r.Clock = epoch.Add(26 * time.Hour)
	r.expectMinutes(r.site(), report.Query{On: "a"}, "a 1/0/60/1499")
}

func TestLaterChangesDoNotRewriteAvailability(t *testing.T) {
	r := newRig(t)
	down := func(at time.Time, _ int) []monitoring.Sample {
		return []monitoring.Sample{checked("a", "m", at, false)}
	}
	far := epoch.AddDate(1, 0, 0)
	r.monitor("m", "a", time.Minute)
	for _, s := range []alert.Silence{
		{Name: "one-alert", Subject: &alert.Subject{Source: alert.FromMonitor, Name: "m", Node: "a"}},
		{Name: "warnings", Priorities: []alert.Priority{alert.Warning}},
		{Name: "elsewhere", On: []futago.FacilityID{"b"}},
		{Name: "others", Except: []alert.Exclusion{{Alerts: []string{"m"}, Keys: []string{"/"}}}},
	} {
		s.Until = far
		configure(r, alert.Silences, s.Name, &s)
	}
	r.run(1, down)
	configure(r, alert.Silences, "work", &alert.Silence{Name: "work", On: []futago.FacilityID{"WEB"}, From: epoch, Until: far})
	r.run(1, down)
	configure(r, alert.Silences, "work", nil)
	r.run(1, func(at time.Time, n int) []monitoring.Sample {
		if n%60 >= 10 {
			return nil
		}
		return []monitoring.Sample{checked("a", "m", at, true)}
	})
	const want = "a 10/60/60/50"
	r.expectMinutes(r.site(), report.Query{On: "a"}, want)
	if o := r.expectMinutes(r.site(), report.Query{On: "a"}, want).Outages; len(o) != 1 || o[0].Down != 3600 || !o[0].To.Equal(epoch.Add(2*time.Hour)) {
		t.Errorf("maintenance does not end an outage: %+v", o)
	}
	r.monitor("m", "a", time.Hour)
	r.expectMinutes(r.site(), report.Query{On: "a"}, want)
	configure(r, monitoring.Monitors, "m", nil)
	r.expectMinutes(r.site(), report.Query{On: "a"}, want)
	for i, want := range []string{want, "a 10/120/0/50"} { // until the removal of the silence is forgotten
		r.Write("retention", func(b *record.Batch) error {
			return report.ExpireJournal(t.Context(), r.Records(), b, epoch.Add(time.Minute+time.Duration(2*i)*time.Hour))
		})
		r.expectMinutes(r.site(), report.Query{On: "a"}, want)
	}
}

func TestAvailabilityCountsOnlyWhileACheckExists(t *testing.T) {
	r := newRig(t)
	r.monitor("m", "WEB", time.Minute)
	r.add(checked("a", "m", epoch, true))
	r.Clock = epoch.Add(100 * time.Hour)
	closed := report.Period{From: r.Clock.Add(-time.Hour), To: r.Clock}
	for range 2 { // with the first result in the head, and then in a summary
		a, err := report.Available(t.Context(), r.site(), closed, report.Query{})
		if err != nil || len(a.Rows) != 1 || a.Total.Nodes != 1 || a.Total.NoData != 3600 {
			t.Errorf("only a counts, as a gap: %+v, %v", a, err)
		}
		r.run(30, func(at time.Time, _ int) []monitoring.Sample { return []monitoring.Sample{checked("b", "m", at, true)} })
	}
	if b := r.expectMinutes(r.site(), report.Query{On: "b"}, "b 3600/0/0/0").Total; *b.Available != 100 || b.NotMonitored != 100*3600 || b.Timeline[0] != "absent" {
		t.Errorf("a new node: %+v", b)
	}
	r.Clock = r.Clock.Add(time.Hour)
	r.Write(record.Configuration, func(b *record.Batch) error {
		return report.Journal(t.Context(), r.Records(), b, clusterversion.Supported, r.Clock, nil, "b")
	})
	r.Clock = r.Clock.Add(time.Hour)
	without := timeseries.Source{DB: r.log.DB, Nodes: node.New(nil, nil)}
	r.expectMinutes(without, report.Query{On: "b"}, "b 3600/0/0/60")
}

func TestRepeatedAvailabilityFindsNewSeries(t *testing.T) {
	r := newRig(t)
	var list []monitoring.Sample
	for _, want := range []int{600, 600, 601} {
		for len(list) < want {
			list = append(list, checked(futago.FacilityID(fmt.Sprint("n", len(list))), "m", epoch, true))
		}
		r.add(list...)
		for _, c := range []struct {
			on    futago.FacilityID
			nodes int
		}{{"n7", 1}, {"", want}} {
			a, err := report.Available(t.Context(), r.site(), report.Period{From: epoch, To: epoch.Add(time.Minute)}, report.Query{On: c.on})
			if err != nil || a.Total.Nodes != c.nodes {
				t.Errorf("%+v: got %d nodes, %v", c, a.Total.Nodes, err)
			}
		}
	}
}

func TestAvailabilityOutlastsItsSamples(t *testing.T) {
	r := newRig(t)
	r.monitor("m", "a", 2*time.Hour)
	r.setLimits(retention.MetricLimits{Days: 1})
	r.run(96, func(at time.Time, n int) []monitoring.Sample {
		if n%120 != 0 {
			return nil
		}
		return []monitoring.Sample{checked("a", "m", at, n != 120)}
	})
	if a := r.expectMinutes(r.site(), report.Query{}, "a 5640/120/0/0"); !a.Estimated {
		t.Error("no sample has expired")
	}
}

// The report skips the samples of steady hours, and must equal a count of every minute.
func TestAvailabilityEqualsACountOfMinutes(t *testing.T) {
	r, random := newRig(t), rand.New(rand.NewPCG(1, 2))
	r.monitor("m", "a", time.Minute)
	const phase, up, down, missing = 17 * time.Second, 0, 1, 2
	var states []int
	state := up
	r.run(80, func(at time.Time, _ int) []monitoring.Sample {
		if random.IntN(150) == 0 {
			state = random.IntN(3)
		}
		states = append(states, state)
		if state == missing {
			return nil
		}
		return []monitoring.Sample{checked("a", "m", at.Add(phase), state == up)}
	})
	compare := func(first, last int, shift time.Duration, estimated bool) {
		t.Helper()
		var want [3]float64
		for _, s := range states[first:last] {
			want[s] += 60
		}
		p := report.Period{From: epoch.Add(time.Duration(first)*time.Minute + shift), To: epoch.Add(time.Duration(last)*time.Minute + shift)}
		a, err := report.Available(t.Context(), r.site(), p, report.Query{On: "a"})
		if got := [3]float64{a.Total.Up, a.Total.Down, a.Total.NoData}; err != nil || got != want || a.Estimated != estimated {
			t.Errorf("minutes %d to %d: got %v (estimated %t, %v), want %v", first, last, got, a.Estimated, err, want)
		}
	}
	for range 100 {
		first := random.IntN(len(states))
		compare(first, first+random.IntN(len(states)-first), phase, false)
	}
	r.setLimits(retention.MetricLimits{Days: 1})
	r.run(30, func(at time.Time, _ int) []monitoring.Sample { return []monitoring.Sample{sample("b", "", at, 1)} })
	compare(0, len(states), 0, true)
}

func BenchmarkAvailability(b *testing.B) {
	const nodes = 100
	r := newRig(b)
	r.run(30*24, func(at time.Time, n int) (list []monitoring.Sample) {
		for i := range nodes { // each fails once a week
			list = append(list, checked(futago.FacilityID(fmt.Sprint("n", i)), "m", at, (n+97*i)%10080 > 5))
		}
		return list
	})
	for b.Loop() {
		_, err := report.Available(b.Context(), r.source(), report.Period{From: epoch, To: r.Clock}, report.Query{})
		r.Must(err)
	}
	b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*nodes), "µs/check")
}

func TestOnlyASuccessEndsAnOutage(t *testing.T) {
	r := newRig(t)
	r.monitor("m", "a", time.Minute)
	r.run(2, func(at time.Time, n int) []monitoring.Sample {
		if n >= 20 && n < 30 {
			return nil
		}
		return []monitoring.Sample{checked("a", "m", at, n >= 40 && n < 110)}
	})
	a := r.expectMinutes(r.site(), report.Query{On: "a"}, "a 70/40/0/10")
	if a.Total.Outages != 2 || a.Outages[0].Down != 1800 || !a.Outages[0].To.Equal(epoch.Add(40*time.Minute)) {
		t.Errorf("want one outage across the gap and a later one, got %+v", a.Outages)
	}
}
