package checks

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/futago/futago/internal/host/cpuqueue"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	httpprobe "github.com/futago/futago/probes/http"
)

const maxExposition = 8 << 20

func newPrometheus(c *monitoring.Prometheus) monitoring.Checker {
	options, err := webOptions(c.Trust, c.Client)
	if err != nil {
		return monitoring.Constant(err)
	}
	request := httpprobe.Request{Header: basicAuth(c.Login), Status: []int{200}, Read: maxExposition + 1}
	request.Header.Set("Accept", "text/plain;version=0.0.4")
	if c.Token != "" {
		request.Header.Set("Authorization", "Bearer "+string(c.Token))
	}
	var rates monitoring.Rates[float64]
	return func(ctx context.Context) (r monitoring.Result) {
		res, _, err := httpprobe.Probe{URL: c.URL, Insecure: c.Insecure}.Fetch(ctx, request, options)
		if err != nil {
			return monitoring.Failure(err)
		}
		at := time.Now()
		cpuqueue.Run(func() {
			r = monitoring.Unknown("the check timed out waiting for a CPU to parse the response")
			if ctx.Err() == nil {
				r = evaluateSeries(c, res.Body, &rates, at)
			}
		})
		return r
	}
}

func evaluateSeries(c *monitoring.Prometheus, body []byte, rates *monitoring.Rates[float64], at time.Time) (r monitoring.Result) {
	series, counter, err := parseSeries(body, c.Metric)
	if err != nil {
		return monitoring.Unknown(fmt.Sprintf("%s: %v", c.URL, err))
	}
	rates.Sample(at)
	for _, s := range series {
		switch key, selected := seriesKey(s.Labels, c.Labels); {
		case !selected:
		case math.IsNaN(s.Value):
			r = append(r, monitoring.Item{Key: key, Outcome: monitoring.NoData, Message: "there is no numeric value: the exporter returned NaN"})
		case counter:
			r = append(r, monitoring.Item{Key: key}.WithRate("value", rates.Rate(key, s.Value, 64)))
		default:
			r = append(r, monitoring.Item{Key: key}.With("value", s.Value))
		}
	}
	return r.OrUnknown(fmt.Sprintf("%s has no matching series of %s", c.URL, c.Metric))
}

// parseSeries parses only the lines of one metric. Parts of histograms and summaries are untyped.
func parseSeries(body []byte, metric string) (series []exposition.Sample, counter bool, err error) {
	if len(body) > maxExposition {
		return nil, false, fmt.Errorf("the response exceeds %d bytes", maxExposition)
	}
	var wanted strings.Builder
	counterType := []byte("# TYPE " + metric + " counter")
	for line := range bytes.Lines(body) {
		line = bytes.TrimSpace(line)
		if bytes.HasPrefix(line, []byte(metric)) {
			wanted.Write(line)
		}
		counter = counter || bytes.Equal(line, counterType)
		wanted.WriteByte('\n')
	}
	if !utf8.ValidString(wanted.String()) {
		return nil, false, fmt.Errorf("a label of %s is not valid UTF-8", metric)
	}
	err = exposition.Parse(wanted.String(), "", func(s *exposition.Sample) error {
		if s.Name == metric {
			series = append(series, exposition.Sample{Labels: slices.Clone(s.Labels), Value: s.Value})
		}
		return nil
	})
	return series, counter, err
}

// seriesKey lists the labels that the filter does not fix.
func seriesKey(labels exposition.Labels, filter map[string]string) (key string, selected bool) {
	var pairs []string
	for _, l := range labels {
		if want, fixed := filter[l.Name]; !fixed || want != l.Value {
			pairs = append(pairs, l.Name+"="+l.Value)
		}
	}
	slices.Sort(pairs)
	return strings.Join(pairs, ","), len(labels)-len(pairs) == len(filter)
}
