package checks

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/futago/futago/internal/cpuqueue"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/private"
	httpprobe "github.com/futago/futago/probes/http"
)

const maxExposition = 8 << 20

func newPrometheus(c *monitoring.Prometheus) monitoring.Checker {
	options, err := webOptions(c.Trust, c.Client)
	if err != nil {
		return monitoring.Constant(err)
	}
	request := httpprobe.Request{Header: basicAuth(c.Login), Status: []int{200}, Read: maxExposition + 1}
	if request.Header.Set("Accept", "text/plain;version=0.0.4"); c.Token != "" {
		request.Header.Set("Authorization", "Bearer "+string(c.Token))
	}
	var rates monitoring.Rates[float64]
	return func(ctx context.Context) (r monitoring.Result) {
		res, _, err := httpprobe.Probe{URL: c.URL, Insecure: c.Insecure}.Fetch(ctx, private.Key{}, request, options)
		if err != nil {
			return monitoring.Failure(err)
		}
		at := time.Now()
		cpuqueue.Run(func() {
			if r = monitoring.Unknown("the check timed out waiting for a CPU to parse the response"); ctx.Err() == nil {
				r = evaluateSeries(c, res.Body, &rates, at)
			}
		})
		return r
	}
}

func evaluateSeries(c *monitoring.Prometheus, body []byte, rates *monitoring.Rates[float64], at time.Time) (r monitoring.Result) {
	series, err := parseSeries(body, c.Metric)
	if err != nil {
		return monitoring.Unknown(fmt.Sprintf("%s: %v", c.URL, err))
	}
	rates.Sample(at)
	for _, s := range series {
		switch key, selected := seriesKey(s, c.Labels); {
		case !selected:
		case math.IsNaN(s.Counter.GetValue() + s.Gauge.GetValue() + s.Untyped.GetValue()):
			r = append(r, monitoring.Item{Key: key, Outcome: monitoring.NoData, Message: "there is no numeric value: the exporter returned NaN"})
		case s.Counter != nil:
			r = append(r, monitoring.Item{Key: key}.WithRate("value", rates.Rate(key, s.Counter.GetValue(), 64)))
		case s.Gauge != nil || s.Untyped != nil:
			r = append(r, monitoring.Item{Key: key}.With("value", s.Gauge.GetValue()+s.Untyped.GetValue()))
		}
	}
	return r.OrUnknown(fmt.Sprintf("%s has no matching series of %s", c.URL, c.Metric))
}

// parseSeries parses only the lines of one metric. Parts of histograms and summaries are untyped.
func parseSeries(body []byte, metric string) ([]*dto.Metric, error) {
	if len(body) > maxExposition {
		return nil, fmt.Errorf("the response exceeds %d bytes", maxExposition)
	}
	var wanted bytes.Buffer
	counter := []byte("# TYPE " + metric + " counter")
	for line := range bytes.Lines(body) {
		if line = bytes.TrimSpace(line); bytes.HasPrefix(line, []byte(metric)) || bytes.Equal(line, counter) {
			wanted.Write(line)
		}
		wanted.WriteByte('\n')
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(&wanted)
	return families[metric].GetMetric(), err
}

// seriesKey lists the labels that the filter does not fix.
func seriesKey(s *dto.Metric, filter map[string]string) (key string, selected bool) {
	var pairs []string
	for _, l := range s.Label {
		if want, fixed := filter[l.GetName()]; !fixed || want != l.GetValue() {
			pairs = append(pairs, l.GetName()+"="+l.GetValue())
		}
	}
	slices.Sort(pairs)
	return strings.Join(pairs, ","), len(s.Label)-len(pairs) == len(filter)
}
