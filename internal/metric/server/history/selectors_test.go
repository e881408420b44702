package history

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

func labelled(name, key string, at time.Time, v float64) monitoring.Sample {
	return monitoring.Sample{Monitor: "m", Key: key, At: at, Value: monitoring.Value{Metric: name, Value: v}}
}

func TestSelectorsOfPrometheus3(t *testing.T) {
	r := newRig(t)
	r.add(labelled("x", `le="1"`, r.Clock, 1), labelled("x", `le="2.0"`, r.Clock, 2), labelled("x", `le="+Inf","service.name"="shop"`, r.Clock, 4))
	for selector, want := range map[string]float64{
		`le="1"`: 1, `le="1.0"`: 1, `le="2"`: 2, `le="2.0"`: 2, `le="+Inf"`: 4, `le!="1.0"`: 6, `le=~"1.0|2"`: 3, `le!~"2|7"`: 5, `"service.name"="shop"`: 4,
	} {
		r.expect("sum(x{"+selector+"})", want)
	}
	if _, body := r.get("/label/U__service_2e_name/values", nil); !strings.Contains(body, `["shop"]`) {
		t.Error(body)
	}
}

func TestLongListOfValues(t *testing.T) {
	r := newRig(t)
	r.add(labelled("x", `instance="web7.example.com:9100"`, r.Clock, 1), labelled("x", `instance="web7-example.com:9100"`, r.Clock, 2))
	var names []string
	for i := range 5000 {
		names = append(names, fmt.Sprintf(`web%d\\.example\\.com:9100`, i))
	}
	r.expect(fmt.Sprintf(`sum(x{instance=~"(%s)"}) / sum(x{instance!~"(%[1]s)"})`, strings.Join(names, "|")), 0.5)
}

// A pattern in a group is no list, so it takes the way without the index.
func TestIndexFindsWhatAScanFinds(t *testing.T) {
	r, random := newRig(t), rand.New(rand.NewPCG(3, 4))
	for round := range 6 {
		var list []monitoring.Sample
		for range 200 {
			key := fmt.Sprintf(`a="%d",b="%d",c="%d"`, random.IntN(3), random.IntN(4), random.IntN(30))
			list = append(list, labelled("x", key, r.Clock, float64(random.IntN(100))))
		}
		r.add(list...)
		r.Clock = r.Clock.Add(3 * time.Hour)
		r.Must(r.compaction.step(t.Context()))
		for range 8 {
			r.Must(r.appender.delete(t.Context(), []uint32{1 + random.Uint32N(r.appender.doc.Series)}))
		}
		indexed := fmt.Sprintf(`{a=~"%d|1",b="%d",c!="3"}`, round%3, round%4)
		scanned := fmt.Sprintf(`{a=~"(?:%d|1)",b=~"(?:%d)",c!="3"}`, round%3, round%4)
		r.expect(fmt.Sprintf(`sum(sum_over_time(%s[1d])) - sum(sum_over_time(%s[1d]))`, indexed, scanned), 0)

		var values struct{ Data []string }
		_, body := r.get("/label/c/values", url.Values{"match[]": {indexed}})
		r.Must(json.Unmarshal([]byte(body), &values))
		r.expect(`count(count by (c) (last_over_time(`+scanned+`[1d])))`, float64(len(values.Data)))
	}
}

func TestListsHaveTheSeriesOfTheirRange(t *testing.T) {
	r := newRig(t)
	ago := func(hours int) time.Time { return epoch.Add(-time.Duration(hours) * time.Hour) }
	for _, hours := range []int{240, 14, 0} {
		r.add(labelled("x", fmt.Sprintf(`age="%d"`, hours), ago(hours), 1))
	}
	for _, stage := range []struct {
		name  string
		hours int
	}{{"head", 0}, {"block", 3}, {"summarised", 48}, {"expired", 60 * 24}} {
		r.Clock = r.Clock.Add(time.Duration(stage.hours) * time.Hour)
		r.Must(r.compaction.step(t.Context()))
		for hours, want := range map[int]int{240: 1, 100: 0, 14: 1, 0: 1} {
			form := url.Values{"match[]": {"x"}, "start": {fmt.Sprint(ago(hours).Unix() - 30)}, "end": {fmt.Sprint(ago(hours).Unix() + 30)}}
			for _, path := range []string{"/label/age/values", "/series"} {
				var list struct{ Data []json.RawMessage }
				_, body := r.get(path, form)
				r.Must(json.Unmarshal([]byte(body), &list))
				if len(list.Data) != want || strings.Count(body, fmt.Sprintf(`"%d"`, hours)) != want {
					t.Errorf("%s, %s, %d hours ago: %s", stage.name, path, hours, body)
				}
			}
		}
	}
}

func TestSeriesOfOtherTimesReachNoLimit(t *testing.T) {
	r := newRig(t)
	list := []monitoring.Sample{labelled("x", `pod="live"`, r.Clock, 1)}
	for i := range 5000 {
		list = append(list, labelled("x", fmt.Sprintf(`pod="%d"`, i), r.Clock.Add(-time.Hour), 1))
	}
	r.add(list...)
	source := r.source()
	source.SeriesLimit = 4999
	got, err := source.Instant(t.Context(), "count(x)", r.Clock)
	if err != nil || len(got) != 1 || got[0].Value != 1 {
		t.Errorf("got %v, %v", got, err)
	}
	_, err = source.Instant(t.Context(), "count(x offset 1h)", r.Clock)
	if err == nil {
		t.Error("a query has selected more series with samples than its limit")
	}
}

func TestQueriesFindEachSeriesOnceWhileTheIndexCatchesUp(t *testing.T) {
	r := newRig(t)
	for round := range 3 {
		var list []monitoring.Sample
		for i := range 1500 {
			list = append(list, labelled("x", fmt.Sprintf(`pod="%d-%d",shard="%d"`, round, i, i%100), r.Clock, 1))
		}
		r.add(list...)
		for range 5 {
			r.expect(`count(x{shard="7"})`, float64(15*(round+1)))
			r.expect(fmt.Sprintf(`count({pod="%d-1499"})`, round), 1)
		}
	}
}

// Series come and go at random, also back-filled, while blocks are sealed and leaders change.
func TestListsAgreeWithALedger(t *testing.T) {
	r, random := newRig(t), rand.New(rand.NewPCG(5, 6))
	past := func() time.Time { return r.Clock.Add(-time.Duration(random.IntN(5000)) * time.Minute) }
	ledger := map[string][]time.Time{}
	check := func(start, end string, within func(time.Time) bool) {
		var got struct{ Data []string }
		_, body := r.get("/label/pod/values", url.Values{"start": {start}, "end": {end}})
		r.Must(json.Unmarshal([]byte(body), &got))
		for pod, times := range ledger {
			if slices.Contains(got.Data, pod) != slices.ContainsFunc(times, within) {
				t.Fatalf("from %s to %s: pod %s has %v, but the list is %s", start, end, pod, times, body)
			}
		}
	}
	for round := range 60 {
		for range 10 {
			pod, at := fmt.Sprint(round+random.IntN(20)), past()
			ledger[pod] = append(ledger[pod], at)
			r.add(labelled("x", fmt.Sprintf(`pod=%q,c="%d"`, pod, random.IntN(3)), at, 1))
		}
		r.Clock = r.Clock.Add(time.Duration(random.IntN(5)) * time.Hour)
		r.Must(r.compaction.step(t.Context()))
		if random.IntN(5) == 0 {
			r.lead()
		}
		from := past().Truncate(time.Hour)
		to := from.Add(4*time.Hour - time.Second)
		check(from.Format(time.RFC3339), to.Format(time.RFC3339), func(at time.Time) bool { return !at.Before(from) && !at.After(to) })
	}
	check("-292273086-05-16T16:47:06Z", "292277025-08-18T07:12:54.999999999Z", func(time.Time) bool { return true })
}
