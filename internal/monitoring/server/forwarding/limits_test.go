package forwarding_test

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/task/tasktest"
)

// limit returns the status of a receiver's nth request, at a time after the test's start. 0 accepts it.
type limit func(n int, at time.Duration, header http.Header) int

// perPeriod takes a number of requests in each period, and gives the others a status.
func perPeriod(requests int, period time.Duration, status int) limit {
	taken := map[time.Duration]int{}
	return func(_ int, at time.Duration, _ http.Header) int {
		taken[at/period]++
		if taken[at/period] > requests {
			return status
		}
		return 0
	}
}

// during gives a status from one minute to another, and then has a limit.
func during(from, to float64, status int, then limit) limit {
	return func(n int, at time.Duration, header http.Header) int {
		if at.Minutes() >= from && at.Minutes() < to {
			return status
		}
		return then(n, at, header)
	}
}

func unlimited(int, time.Duration, http.Header) int { return 0 }

// limited counts the requests of a receiver that has a limit.
type limited struct {
	mu       sync.Mutex
	limit    limit
	start    time.Time
	requests int
}

func (l *limited) status(header http.Header) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.requests++
	return l.limit(l.requests, time.Since(l.start), header)
}

func (l *limited) count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.requests
}

// serveStore serves a receiver of samples. An error of take is a 400.
func serveStore(s *tasktest.Sim, l *limited, take func(exposition.Packed) error) {
	s.Serve("store.test", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a part does not decode
		if status := l.status(w.Header()); status != 0 {
			w.WriteHeader(status)
			return
		}
		request, err := timeseries.DecodeWrite(body)
		if err == nil {
			err = take(request.Series)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		}
	})
	s.Set(destination.Destinations, `{"name":"store","remote_write":{"url":"http://store.test/"}}`)
	time.Sleep(2 * time.Second)
}

// writeSeries commits a sample for each of the series from first to last.
func writeSeries(s *tasktest.Sim, first, last int, value float64) {
	var series exposition.Packer
	for i := first; i <= last; i++ {
		s.Must(series.Add(&exposition.Sample{Name: fmt.Sprint("m", i), Timed: true, Time: time.Now().UnixMilli(), Value: value}))
	}
	to, err := s.Services().Monitors.PrometheusReceiver()
	s.Must(err)
	s.Must(to.Write(s.Context(), "sender", series.Packed))
}

// A channel and a destination meet the same limit for ten minutes, in which the leader changes.
func TestSimLimitsOnlyDelay(t *testing.T) {
	const (
		rounds = 60
		// rareProbes allows for the doubling pauses of two leaders, with a witness each.
		rareProbes = 40
	)
	for name, c := range map[string]struct {
		limit   func() limit
		isQuiet bool
	}{
		"healthy":    {func() limit { return unlimited }, true},
		"rate limit": {func() limit { return perPeriod(4, time.Minute, http.StatusTooManyRequests) }, true},
		"rate limit after an outage": {limit: func() limit {
			return during(1, 4, http.StatusBadGateway, perPeriod(10, time.Minute, http.StatusTooManyRequests))
		}},
		"quota":            {limit: func() limit { return perPeriod(25, 10*time.Minute, http.StatusBadRequest) }},
		"withdrawn rights": {limit: func() limit { return during(1, 8, http.StatusForbidden, unlimited) }},
		"changed password": {limit: func() limit { return during(1, 8, http.StatusUnauthorized, unlimited) }},
		"every third request": {func() limit {
			return func(n int, _ time.Duration, _ http.Header) int { return []int{http.StatusBadGateway, 0, 0}[n%3] }
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops, chat := s.Channel("ops"), s.Channel("chat")
				s.Set(alert.Routes, `{"name":"ops","alerts":["channel-*","destination-*"],"channels":["ops"],"group_wait":"0s"}`)
				s.Set(alert.Routes, `{"name":"chat","alerts":["fault*"],"channels":["chat"],"group_wait":"0s"}`)
				ofChat, ofStore := &limited{limit: c.limit(), start: time.Now()}, &limited{limit: c.limit(), start: time.Now()}
				chat.OnMessage(func(header http.Header, _ alert.Message) int { return cmp.Or(ofChat.status(header), http.StatusOK) })
				store := &prometheus{series: map[string][]timeseries.Point{}}
				serveStore(s, ofStore, store.take)
				var want []float64
				for i := range rounds {
					want = append(want, float64(i))
					writeSeries(s, 1, 200, float64(i))
					fault := alert.Signal{Source: alert.FromSystem, Name: fmt.Sprint("fault", i), Priority: alert.Critical}
					s.Must(s.Leader().Alerts.Submit(s.Context(), alert.Input{Signals: []alert.Signal{fault}}))
					time.Sleep(10 * time.Second)
					if i == rounds/2 {
						s.Restart(s.Leader().Env.Member)
					}
				}
				time.Sleep(25 * time.Minute)
				for i := range rounds {
					if got := chat.Notices(fmt.Sprint("fault", i)); len(got) != 1 {
						s.Errorf("alert %d arrived %d times", i, len(got))
					}
				}
				if got := store.values("m200"); !slices.Equal(got, want) {
					s.Errorf("the store has %v", got)
				}
				s.Logf("%d and %d requests, where a healthy receiver gets %d", ofChat.count(), ofStore.count(), rounds)
				if max(ofChat.count(), ofStore.count()) > 2*rounds+rareProbes {
					s.Error("that is too many")
				}
				if told := ops.Accepted(); c.isQuiet != (len(told) == 0) || len(ops.Notices("destination-gap")) > 0 {
					s.Errorf("operators got %+v", told)
				}
				if open := append(s.Alerts(alert.Query{Name: "channel-*"}), s.Alerts(alert.Query{Name: "destination-*"})...); len(open) > 0 {
					s.Errorf("still open: %+v", open)
				}
			})
		})
	}
}

// fullStore keeps the samples of the series that it knows, and refuses a request that has others.
type fullStore struct {
	mu      sync.Mutex
	limit   int
	samples map[string]map[int64]bool
}

func (f *fullStore) take(request exposition.Packed) (refusal error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	_ = request.Each(func(x *exposition.Sample) error {
		if f.samples[x.Name] == nil && len(f.samples) >= f.limit {
			refusal = errors.New("partial write: max-series-per-database limit exceeded")
			return nil
		}
		if f.samples[x.Name] == nil {
			f.samples[strings.Clone(x.Name)] = map[int64]bool{}
		}
		f.samples[x.Name][x.Time] = true
		return nil
	})
	return refusal
}

func (f *fullStore) count(name string) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.samples[name])
}

func TestSimStoreAtItsLimitOfSeries(t *testing.T) {
	const rounds, known, all = 120, 300, 500
	for _, restarts := range []bool{false, true} {
		t.Run(fmt.Sprint("restart ", restarts), func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops, l := s.RouteAll(), &limited{limit: unlimited}
				store := &fullStore{limit: known, samples: map[string]map[int64]bool{}}
				serveStore(s, l, store.take)
				writeSeries(s, 1, known, 0)
				time.Sleep(10 * time.Second)
				if restarts {
					s.Restart(s.Leader().Env.Member)
					time.Sleep(10 * time.Second)
				}
				writeSeries(s, known+1, all, 0) // a request without any series that the store takes
				for range rounds {
					time.Sleep(5 * time.Second)
					writeSeries(s, 1, all, 1)
				}
				time.Sleep(10 * time.Second)
				if got := store.count(fmt.Sprint("m", known)); got != rounds+1 || l.count() > 2*rounds {
					s.Errorf("a known series has %d of %d samples, after %d requests", got, rounds+1, l.count())
				}
				if len(ops.Notices("destination-gap")) != 1 || len(ops.Notices("destination-failed")) > 0 {
					s.Errorf("operators got %+v", ops.Accepted())
				}
				store.mu.Lock()
				store.limit = 2 * all
				store.mu.Unlock()
				for range 30 {
					writeSeries(s, 1, all, 2)
					time.Sleep(5 * time.Second)
				}
				time.Sleep(10 * time.Second)
				if got := store.count(fmt.Sprint("m", all)); got < 30 {
					s.Errorf("after the limit was raised, a new series has %d of 30 samples", got)
				}
			})
		})
	}
}

func TestSimStatusShowsTheBacklog(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.Set(destination.Destinations, `{"name":"vm","remote_write":{"url":"http://vm.test/"}}`)
		s.Set(destination.Destinations, `{"name":"ch","clickhouse":{"url":"http://ch.test/"}}`)
		time.Sleep(2 * time.Second)
		start := time.Now()
		for i := range 3 {
			writeSeries(s, 1, 1, 1)
			s.Syslog(fmt.Sprint("line ", i))
			time.Sleep(30 * time.Second)
		}
		expect := func(state string, backlog uint64) {
			list, err := s.StandbyServices().Monitors.DestinationStatus(s.Context())
			s.Must(err)
			for _, got := range list {
				hasAge := got.Oldest.Sub(start).Abs() < time.Second
				if len(list) != 2 || got.State != state || min(got.Backlog, 3) != backlog || hasAge != (backlog > 0) {
					s.Errorf("got %+v, want %s with %d", got, state, backlog)
				}
			}
		}
		expect(destination.StateFailing, 3)
		serve(s)
		time.Sleep(time.Minute)
		expect(destination.StateOK, 0)
	})
}
