package checks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/cpuqueue"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/internal/text/webpage"
	httpprobe "github.com/futago/futago/probes/http"
)

const maxScrape = 32 << 20

type scraper struct {
	*monitoring.Scrape
	request    httpprobe.Request
	options    webpage.Options
	keep, drop *compiled.Pattern
	mask       *monitoring.Mask
}

func newScrape(c *monitoring.Scrape, n *futago.Node) monitoring.Checker {
	s := scraper{Scrape: c, keep: c.Keep.Regexp(), drop: c.Drop.Regexp(), request: httpprobe.Request{Header: basicAuth(c.Login), Status: []int{200}, Read: maxScrape}}
	s.mask = monitoring.NewMask(&monitoring.Check{Scrape: c})
	s.request.Header.Set("Accept", exposition.Accept)
	if c.Token != "" {
		s.request.Header.Set("Authorization", "Bearer "+string(c.Token))
	}
	_, err := c.Target("", n)
	for name, value := range c.Headers {
		value, failed := monitoring.Variables{Node: n}.Expand(value)
		s.request.Header.Set(name, value)
		err = cmp.Or(err, failed)
	}
	if err == nil {
		s.options, err = webOptions(c.Trust, c.Client)
	}
	if err != nil {
		return monitoring.Constant(err)
	}
	return s.check
}

// check fails as a whole, as in Prometheus: it never returns part of a page.
func (s scraper) check(ctx context.Context) monitoring.Result {
	start, request, found := time.Now(), s.request, &monitoring.Samples{}
	if deadline, ok := ctx.Deadline(); ok { // exporters such as blackbox answer in time by it
		request.Header = request.Header.Clone()
		request.Header.Set("X-Prometheus-Scrape-Timeout-Seconds", strconv.FormatFloat(deadline.Sub(start).Round(10*time.Millisecond).Seconds(), 'f', -1, 64))
	}
	res, page, err := httpprobe.Probe{URL: s.URL, Insecure: s.Insecure}.Fetch(ctx, request, s.options)
	item := latency(start)
	found.Seconds = time.Since(start).Round(time.Microsecond).Seconds()
	if err == nil {
		err = s.read(ctx, res.Body, page, found)
	}
	if err != nil {
		found.Series = nil
		return monitoring.Result{{Outcome: monitoring.Failed, Message: err.Error(), Samples: found, Responded: res.Status != 0}}
	}
	item = item.With("samples", float64(found.Kept))
	if found.Kept == 0 {
		item.Outcome, item.Empty, item.Message = monitoring.NoData, true, s.URL+" has no samples, or keep and drop leave none; allow_empty makes that healthy"
	}
	item.Samples = found
	return monitoring.Result{item}
}

func (s scraper) read(ctx context.Context, body []byte, page webpage.Page, found *monitoring.Samples) (err error) {
	if page.Partial {
		return fmt.Errorf("the response of %s exceeds %d MiB", s.URL, maxScrape>>20)
	}
	p := exposition.Packer{Packed: make(exposition.Packed, 0, len(body)/4)}
	cpuqueue.Run(func() {
		text := string(body)
		repeatsSecret := s.mask.Output(text) != text
		err = exposition.Parse(text, page.Type, func(sample *exposition.Sample) error {
			for i := 0; repeatsSecret && i < len(sample.Labels); i++ {
				sample.Labels[i].Value = s.mask.Output(sample.Labels[i].Value)
			}
			sample.Timed = sample.Timed && !s.IgnoreTimestamps
			return p.Add(sample)
		})
	})
	if err != nil {
		return fmt.Errorf("the response of %s is not in Prometheus's text format: %w", s.URL, err)
	}
	found.Scraped = p.Count
	if s.keep != nil || s.drop != nil {
		if p, err = s.filter(ctx, p.Packed); err != nil {
			return err
		}
	}
	found.Series, found.Kept = slices.Clone(p.Packed), p.Count // it may wait in a queue, so without spare capacity
	if limit := cmp.Or(s.SampleLimit, exposition.MaxSamples); p.Count > limit {
		return fmt.Errorf("%s has %d samples, and sample_limit is %d; none is stored", s.URL, p.Count, limit)
	}
	return nil
}

func (s scraper) filter(ctx context.Context, all exposition.Packed) (p exposition.Packer, _ error) {
	search, name, wanted := compiled.NewSearch(ctx), "", false
	err := all.Each(func(sample *exposition.Sample) error {
		if sample.Name != name {
			name = sample.Name
			wanted = (s.keep == nil || search.Match(s.keep, name)) && (s.drop == nil || !search.Match(s.drop, name))
		}
		if !wanted {
			return nil
		}
		return p.Add(sample)
	})
	return p, errors.Join(search.Err(), err)
}
