package forwarding_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/task/tasktest"
)

// reset stands for the status of a receiver that drops the connection.
const reset = 0

func failWith(w http.ResponseWriter, status int) {
	if status == reset {
		panic(http.ErrAbortHandler)
	}
	w.WriteHeader(status)
}

func statusOf(s *tasktest.Sim) destination.Status {
	list, err := s.StandbyServices().Monitors.DestinationStatus(s.Context())
	s.Must(err)
	return list[0]
}

func expectHeld(s *tasktest.Sim, what string) {
	s.Helper()
	if got := statusOf(s); got.Backlog == 0 || !strings.Contains(got.Problem, "takes other data, but not "+what) {
		s.Errorf("got %+v", got)
	}
}

func expectCaughtUp(s *tasktest.Sim) {
	s.Helper()
	if got := statusOf(s); got.State != destination.StateOK || got.Backlog > 0 || got.Problem != "" {
		s.Errorf("after the repair: %+v", got)
	}
}

func TestSimFailingSampleHoldsUpOnlyItsSeries(t *testing.T) {
	const rounds, poison = 60, 3
	for _, status := range []int{http.StatusInternalServerError, http.StatusForbidden, reset} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				store := &prometheus{series: map[string][]timeseries.Point{}}
				var repaired atomic.Bool
				var requests atomic.Int32
				s.Serve("store.test", func(w http.ResponseWriter, r *http.Request) {
					requests.Add(1)
					body, _ := io.ReadAll(r.Body) // a part does not decode
					request, _ := timeseries.DecodeWrite(body)
					hasPoison := false
					_ = request.Series.Each(func(x *exposition.Sample) error {
						hasPoison = hasPoison || x.Name == "m77" && x.Value == poison
						return nil
					})
					if hasPoison && !repaired.Load() {
						failWith(w, status)
					} else if err := store.take(request.Series); err != nil {
						http.Error(w, err.Error(), http.StatusBadRequest)
					}
				})
				s.Set(destination.Destinations, `{"name":"store","remote_write":{"url":"http://store.test/"}}`)
				time.Sleep(2 * time.Second)
				var want []float64
				for i := range rounds {
					want = append(want, float64(i))
					writeSeries(s, 1, 200, float64(i))
					time.Sleep(10 * time.Second)
					if i == rounds/2 {
						s.Restart(s.Leader().Env.Member)
					}
				}
				expect := func(ofHeld []float64) {
					for i := 1; i <= 200; i++ {
						got := store.values(fmt.Sprint("m", i))
						if i == 77 && !slices.Equal(got, ofHeld) || i != 77 && !slices.Equal(got, want) {
							s.Fatalf("series %d has %v", i, got)
						}
					}
				}
				expect(want[:poison])
				expectHeld(s, "the samples of some series (up to 1)")
				if requests.Load() > 2*rounds {
					s.Errorf("%d requests, where a healthy receiver gets %d", requests.Load(), rounds)
				}
				repaired.Store(true)
				time.Sleep(2 * time.Minute)
				expect(want)
				expectCaughtUp(s)
			})
		})
	}
}

func TestSimFailingEventHoldsUpNoOther(t *testing.T) {
	const rounds = 30
	for _, status := range []int{http.StatusInternalServerError, http.StatusForbidden, http.StatusBadRequest, reset} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				taken := &sink{}
				var repaired atomic.Bool
				s.Serve("ch.test", func(w http.ResponseWriter, r *http.Request) {
					body, err := io.ReadAll(r.Body)
					if bytes.Contains(body, []byte("poison")) && !repaired.Load() {
						failWith(w, status)
						return
					}
					taken.take(body, err)
				})
				s.Set(destination.Destinations, `{"name":"ch","details":true,"clickhouse":{"url":"http://ch.test/"}}`)
				s.Syslog("before", "poison", "after")
				for i := range rounds {
					s.Syslog(fmt.Sprintf("line %d.", i))
					time.Sleep(10 * time.Second)
					if i == rounds/2 {
						s.Restart(s.Leader().Env.Member)
					}
				}
				for i := range rounds {
					if !taken.has(fmt.Sprintf("line %d.", i)) || !taken.has("before") || !taken.has("after") {
						s.Fatalf("event %d or a neighbour of the refused one is missing", i)
					}
				}
				expectHeld(s, "some events (1,")
				repaired.Store(true)
				time.Sleep(2 * time.Minute)
				if !taken.has("poison") {
					s.Error("the event was lost")
				}
				expectCaughtUp(s)
			})
		})
	}
}

func TestSimStoreThatThrottlesNewSeries(t *testing.T) {
	const rounds, known, all = 120, 300, 500
	for _, restarts := range []bool{false, true} {
		t.Run(fmt.Sprint("restart ", restarts), func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				store := &fullStore{limit: known, samples: map[string]map[int64]bool{}}
				var requests atomic.Int32
				s.Serve("store.test", func(w http.ResponseWriter, r *http.Request) {
					requests.Add(1)
					body, _ := io.ReadAll(r.Body) // a part does not decode
					request, _ := timeseries.DecodeWrite(body)
					if err := store.take(request.Series); err != nil {
						http.Error(w, err.Error(), http.StatusTooManyRequests)
					}
				})
				s.Set(destination.Destinations, `{"name":"store","remote_write":{"url":"http://store.test/"}}`)
				time.Sleep(2 * time.Second)
				writeSeries(s, 1, known, 0)
				time.Sleep(10 * time.Second)
				if restarts {
					s.Restart(s.Leader().Env.Member)
				}
				for range rounds {
					time.Sleep(5 * time.Second)
					writeSeries(s, 1, all, 1)
				}
				time.Sleep(10 * time.Second)
				if got := store.count(fmt.Sprint("m", known)); got != rounds+1 || requests.Load() > 2*rounds {
					s.Errorf("a known series has %d of %d samples, after %d requests", got, rounds+1, requests.Load())
				}
				expectHeld(s, "the samples of some series (up to 200)")
				store.mu.Lock()
				store.limit = all
				store.mu.Unlock()
				time.Sleep(2 * time.Minute)
				if got := store.count(fmt.Sprint("m", all)); got != rounds || len(s.Alerts(alert.Query{Name: "destination-*"})) > 0 {
					s.Errorf("after the limit was raised, a new series has %d of %d samples", got, rounds)
				}
				expectCaughtUp(s)
			})
		})
	}
}

func TestSimStatusSaysWhyItIsBehind(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		l := &limited{limit: during(0, 1, http.StatusTooManyRequests, unlimited), start: time.Now()}
		serveStore(s, l, func(exposition.Packed) error { return nil })
		writeSeries(s, 1, 1, 1)
		time.Sleep(30 * time.Second)
		if got := statusOf(s); got.State != destination.StateBehind || !strings.Contains(got.Problem, "429") {
			s.Errorf("got %+v", got)
		}
		time.Sleep(2 * time.Minute)
		expectCaughtUp(s)
	})
}

func TestSimStoreThatLimitsTheRateOfSamples(t *testing.T) {
	const rounds, perSecond, burst = 48, 120, 600
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops, store := s.RouteAll(), &prometheus{series: map[string][]timeseries.Point{}}
		start := time.Now()
		tokens, filledAt := float64(burst), start
		s.Serve("store.test", func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body) // a part does not decode
			request, _ := timeseries.DecodeWrite(body)
			count := 0.0
			_ = request.Series.Each(func(*exposition.Sample) error {
				count++
				return nil
			})
			tokens, filledAt = min(burst, tokens+perSecond*time.Since(filledAt).Seconds()), time.Now()
			if at := time.Since(start); at > 20*time.Second && at < 50*time.Second {
				w.WriteHeader(http.StatusBadGateway)
			} else if count > tokens {
				w.WriteHeader(http.StatusTooManyRequests)
			} else if err := store.take(request.Series); err != nil {
				http.Error(w, err.Error(), http.StatusBadRequest)
			} else {
				tokens -= count
			}
		})
		s.Set(destination.Destinations, `{"name":"store","remote_write":{"url":"http://store.test/"}}`)
		time.Sleep(2 * time.Second)
		var want []float64
		for i := range rounds {
			want = append(want, float64(i))
			writeSeries(s, 1, 200, float64(i))
			time.Sleep(5 * time.Second)
		}
		time.Sleep(5 * time.Second)
		if got := store.values("m200"); !slices.Equal(got, want) || len(ops.Accepted()) > 0 {
			s.Errorf("the store has %v, and operators got %+v", got, ops.Accepted())
		}
		expectCaughtUp(s)
	})
}
