package forwarding_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klauspost/compress/snappy"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/task/tasktest"
)

// Receivers restart and throttle, and their destinations are renamed meanwhile. That loses nothing and tells nobody.
func TestSimRoutineIsQuietAndLosesNothing(t *testing.T) {
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		ops, samples, events := s.RouteAll(), &sink{}, &sink{}
		var status atomic.Int32
		serve := func(host string, take func(body []byte)) {
			s.Serve(host, func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				if code := status.Load(); code != 0 {
					w.WriteHeader(int(code))
					return
				}
				take(body)
			})
		}
		serve("vm.test", func(body []byte) { samples.take(snappy.Decode(nil, body)) })
		serve("ch.test", func(body []byte) { events.take(body, nil) })
		add := func(n int) {
			s.Set(destination.Destinations, `{"name":"vm%d","remote_write":{"url":"http://vm.test/api/v1/write"}}`, n)
			s.Set(destination.Destinations, `{"name":"ch%d","clickhouse":{"url":"http://ch.test/"}}`, n)
		}
		s.AddNodes("n1")
		add(0)
		time.Sleep(2 * time.Second)
		for round := 1; round <= 4; round++ {
			status.Store([]int32{http.StatusServiceUnavailable, http.StatusTooManyRequests}[s.Rand.IntN(2)])
			s.Measure("n1", "queue", float64(round))
			s.Syslog(fmt.Sprintf("line %d.", round))
			time.Sleep(10*time.Second + s.Within(15*time.Second))
			add(round)
			s.Remove(destination.Destinations, fmt.Sprint("vm", round-1))
			s.Remove(destination.Destinations, fmt.Sprint("ch", round-1))
			time.Sleep(s.Within(50 * time.Second))
			status.Store(0)
			time.Sleep(time.Minute)
			if !samples.has(sampleField(float64(round))) || !events.has(fmt.Sprintf("line %d.", round)) {
				s.Errorf("the data of round %d has not arrived", round)
			}
		}
		if got := ops.Accepted(); len(got) > 0 {
			s.Errorf("got %+v", got)
		}
		status.Store(http.StatusServiceUnavailable)
		s.Measure("n1", "queue", 5)
		time.Sleep(70 * time.Second)
		if got := ops.Notices("destination-failed"); len(got) == 0 {
			s.Error("a lasting failure is not told")
		}
	})
}

func TestSimLossAfterAResolvedGap(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.Serve("prometheus.test", func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if data, _ := snappy.Decode(nil, body); strings.Contains(string(data), "refused") {
				http.Error(w, "out of bounds", http.StatusBadRequest)
			}
		})
		s.AddNodes("n1")
		s.Set(destination.Destinations, `{"name":"p","remote_write":{"url":"http://prometheus.test/api/v1/write"}}`)
		time.Sleep(2 * time.Second)
		gaps := func() []alert.Alert { return s.Alerts(alert.Query{Name: "destination-gap"}) }
		s.Measure("n1", "refused", 1)
		ops.Await("destination-gap", alert.Warning)
		s.Operate(alert.Operation{Action: alert.ActionResolve, IDs: []uint64{gaps()[0].ID}})
		s.Measure("n1", "refused", 2)
		time.Sleep(20 * time.Second)
		if open := gaps(); len(open) != 1 || !open[0].Open() {
			s.Fatalf("after a second loss: %+v", open)
		}
		s.Remove(destination.Destinations, "p")
		ops.Await("destination-gap", alert.Removed)
	})
}
