package console

import (
	"cmp"
	"context"
	"math"
	"net/http"
	"slices"
	"strconv"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/dashboard"
	"github.com/futago/futago/internal/replica/samples"
)

func (c *console) explorePage(w http.ResponseWriter, r *http.Request, who Caller) error {
	return c.show(w, r, "explore", page{Title: "Metrics", Nav: "/explore", Caller: who})
}

// topReply is what explore.js draws. Times are seconds since 1970.
type topReply struct {
	From   int64     `json:"from"`
	To     int64     `json:"to"`
	Total  int       `json:"total"`
	Series []topLine `json:"series"`
}

type topLine struct {
	samples.Identity
	Latest float64      `json:"latest"`
	At     int64        `json:"at"`
	Min    float64      `json:"min"`
	Mean   float64      `json:"mean"`
	Max    float64      `json:"max"`
	Points [][2]float64 `json:"points"`
}

// topSeries returns the series of a metric whose latest values are the highest or lowest.
func (c *console) topSeries(w http.ResponseWriter, r *http.Request, _ Caller) error {
	ctx, cancel := context.WithTimeout(r.Context(), graphLimit)
	defer cancel()
	v := r.URL.Query()
	top, err := strconv.Atoi(cmp.Or(v.Get("top"), "10"))
	if err != nil || top < 1 || top > dashboard.MaxTop || v.Get("metric") == "" {
		return futago.Errorf(futago.CodeInvalid, "choose a metric, and 1 to %d series", dashboard.MaxTop)
	}
	source, err := c.metricSource(ctx)
	if err != nil {
		return err
	}
	from, to, err := spanOf(v, c.o.Now())
	if err != nil {
		return err
	}
	places := placesIn(v.Get("on"))
	if err := source.CheckFacility(places...); err != nil {
		return err
	}
	chosen := source
	if len(places) > 0 {
		chosen = source.Within(places...)
	}
	all, errSelect := chosen.Select(ctx, samples.Filter{Name: v.Get("metric"), Since: to.Unix()/86400 - 2})
	ranked, err := source.Ranked(ctx, all, from, to)
	if err = cmp.Or(errSelect, err); err != nil {
		return err
	}
	if v.Get("lowest") == "true" {
		slices.Reverse(ranked)
	}
	shown := make([]samples.Series, min(len(ranked), top))
	for i := range shown {
		shown[i] = *ranked[i].Series
	}
	summaries, _, err := source.Graph(ctx, shown, from, to)
	if err != nil {
		return err
	}
	reply := topReply{from.Unix(), to.Unix(), len(ranked), make([]topLine, len(shown))}
	for i, list := range summaries {
		last, count := ranked[i], 0.0
		line := topLine{Identity: last.Identity, Latest: last.V, At: last.T / 1000, Min: last.V, Max: last.V, Points: [][2]float64{}}
		for _, s := range list {
			if mean := s.Sum / s.Count; !math.IsInf(mean, 0) && !math.IsNaN(mean) { // JSON has neither
				count += s.Count
				line.Min, line.Max, line.Mean = min(line.Min, s.Min), max(line.Max, s.Max), line.Mean*(1-s.Count/count)+s.Sum/count
				line.Points = append(line.Points, [2]float64{float64(s.T / 1000), mean})
			}
		}
		reply.Series[i] = line
	}
	return writeJSON(w, reply)
}
