package forwarding_test

import (
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klauspost/compress/snappy"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task/tasktest"
)

// sink keeps the bytes that a destination has taken.
type sink struct {
	mu   sync.Mutex
	data []byte
}

func (k *sink) take(data []byte, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if err == nil {
		k.data = append(k.data, data...)
	}
}

func (k *sink) has(text string) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return strings.Contains(string(k.data), text)
}

// sampleField is a sample's value as remote write encodes it: field 1, fixed64.
func sampleField(v float64) string {
	return string(binary.LittleEndian.AppendUint64([]byte{1<<3 | 1}, math.Float64bits(v)))
}

func serve(s *tasktest.Sim) (victoria, clickHouse, syslog *sink) {
	victoria, clickHouse, syslog = &sink{}, &sink{}, &sink{}
	s.Serve("vm.test", func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a part does not decode
		victoria.take(snappy.Decode(nil, body))
	})
	s.Serve("ch.test", func(_ http.ResponseWriter, r *http.Request) { clickHouse.take(io.ReadAll(r.Body)) })
	l := s.Listen("log.test:514")
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			syslog.take(io.ReadAll(c))
			_ = c.Close()
		}
	}()
	return victoria, clickHouse, syslog
}

// Each server is down at first, and the leaders fail both then and later.
func TestSimNothingIsLost(t *testing.T) {
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		const count = 10
		ops := s.RouteAll()
		s.AddNodes("n1")
		s.Measure("n1", "early", -1)
		time.Sleep(2 * time.Second)
		s.Set(destination.Destinations, `{"name":"vm","remote_write":{"url":"http://vm.test/api/v1/write"}}`)
		s.Set(destination.Destinations, `{"name":"ch","backfill":true,"clickhouse":{"url":"http://ch.test/"}}`)
		s.Set(destination.Destinations, `{"name":"log","backfill":true,"syslog":{"address":"log.test:514"}}`)
		ops.Await("destination-failed", alert.Warning) // so the cursors exist
		s.Measure("n1", "queue", 0)
		awaitFailing := func(want int) {
			s.Helper()
			s.Await(fmt.Sprint(want, " failing destinations"), func() error {
				if open := s.Alerts(alert.Query{Name: "destination-*"}); len(open) != want {
					return fmt.Errorf("got %+v", open)
				}
				return nil
			})
		}
		awaitFailing(3)

		var victoria, clickHouse, syslog *sink
		for i := 1; i <= count; i++ {
			if i == count/3 {
				victoria, clickHouse, syslog = serve(s)
			}
			s.Measure("n1", "queue", float64(i))
			s.Syslog(fmt.Sprintf("line %d.", i))
			time.Sleep(s.Within(2 * time.Second))
			s.Disturb()
		}
		s.Heal()
		for i := 1; i <= count; i++ {
			s.Await(fmt.Sprint("sample and line ", i), func() error {
				line := fmt.Sprintf("line %d.", i)
				if vm, ch, log := victoria.has(sampleField(float64(i))), clickHouse.has(line), syslog.has(line); !vm || !ch || !log {
					return fmt.Errorf("vm: %t, ch: %t, log: %t", vm, ch, log)
				}
				return nil
			})
		}
		if victoria.has("early") || !clickHouse.has("early") || !syslog.has("early") {
			s.Error("exactly the destinations with backfill must get what is older than they are")
		}
		awaitFailing(0)
	})
}

func TestSimDeletedEventsAreReported(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.Syslog("before")
		s.Set(destination.Destinations, `{"name":"log","syslog":{"address":"log.test:514"}}`)
		time.Sleep(2 * time.Second)
		s.Syslog("lost 1", "lost 2")
		ops.Await("destination-failed", alert.Warning)
		_, err := s.Leader().Enforcer().Purge(s.Context(), s.Replica(), retention.PurgeRequest{Before: time.Now()})
		s.Must(err)
		s.Syslog("kept")
		serve(s)
		if n := ops.Await("destination-gap", alert.Warning); !strings.Contains(n.Message, "retention deleted") {
			s.Errorf("got %+v", n)
		}
	})
}

func TestSimNewDestinationGetsTheNextEvent(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		_, clickHouse, _ := serve(s)
		time.Sleep(2 * time.Second)
		s.Syslog("before it")
		s.Set(destination.Destinations, `{"name":"ch","clickhouse":{"url":"http://ch.test/"}}`)
		s.Syslog("after it")
		time.Sleep(time.Minute)
		if before, after := clickHouse.has("before it"), clickHouse.has("after it"); before || !after {
			s.Errorf("it has the event before it: %t, after it: %t", before, after)
		}
	})
}

func TestSimOnlyLateSamplesAreLost(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops, taken := s.RouteAll(), &sink{}
		s.Serve("prometheus.test", func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			data, err := snappy.Decode(nil, body)
			if strings.Contains(string(data), "late_total") {
				http.Error(w, "out of bounds", http.StatusBadRequest)
				return
			}
			taken.take(data, err)
		})
		s.Set(destination.Destinations, `{"name":"p","remote_write":{"url":"http://prometheus.test/api/v1/write"}}`)
		time.Sleep(2 * time.Second)
		var series exposition.Packer
		s.Must(series.Add(&exposition.Sample{Name: "fresh_total", Timed: true, Time: time.Now().UnixMilli()}))
		s.Must(series.Add(&exposition.Sample{Name: "late_total", Timed: true, Time: time.Now().Add(-2 * time.Hour).UnixMilli()}))
		to, err := s.Services().Monitors.PrometheusReceiver()
		s.Must(err)
		s.Must(to.Write(s.Context(), "sender", series.Packed))
		ops.Await("destination-gap", alert.Warning)
		time.Sleep(time.Second)
		if !taken.has("fresh_total") {
			s.Error("the fresh sample was lost")
		}
	})
}

func TestSimWrongPathLosesNothing(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops, taken := s.RouteAll(), &sink{}
		s.Serve("proxy.test", func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if r.URL.Path != "/api/v1/write" {
				http.Error(w, "missing route", http.StatusBadRequest)
				return
			}
			taken.take(snappy.Decode(nil, body))
		})
		s.AddNodes("n1")
		s.Set(destination.Destinations, `{"name":"p","remote_write":{"url":"http://proxy.test/write"}}`)
		time.Sleep(2 * time.Second)
		s.Measure("n1", "queue", 17)
		if n := ops.Await("destination-failed", alert.Warning); !strings.Contains(n.Message, "missing route") {
			s.Errorf("got %+v", n)
		}
		s.Set(destination.Destinations, `{"name":"p","remote_write":{"url":"http://proxy.test/api/v1/write"}}`)
		ops.Await("destination-failed", alert.OK)
		if gaps := s.Alerts(alert.Query{Name: "destination-gap"}); len(gaps) > 0 || !taken.has(sampleField(17)) || taken.has("probe") {
			s.Errorf("got %+v and %q", gaps, taken.data)
		}
	})
}

func TestSimLargeRequestIsSplit(t *testing.T) {
	const series, maxBody = 200, 1000
	tasktest.Run(t, func(s *tasktest.Sim) {
		taken := &sink{}
		var refused atomic.Int32
		s.Serve("proxy.test", func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if len(body) > maxBody {
				refused.Add(1)
				http.Error(w, "too large", http.StatusRequestEntityTooLarge)
				return
			}
			taken.take(snappy.Decode(nil, body))
		})
		s.AddNodes("n1")
		s.Set(destination.Destinations, `{"name":"p","remote_write":{"url":"http://proxy.test/write"}}`)
		time.Sleep(2 * time.Second)
		for i := range series {
			s.Measure("n1", fmt.Sprint("queue", i), float64(1000+i))
		}
		time.Sleep(time.Minute)
		for i := range series {
			if !taken.has(sampleField(float64(1000 + i))) {
				s.Errorf("sample %d has not arrived", i)
			}
		}
		alerts := append(s.Alerts(alert.Query{Name: "destination-gap"}), s.Alerts(alert.Query{Name: "destination-failed"})...)
		if refused.Load() == 0 || len(alerts) > 0 {
			s.Errorf("%d requests were refused, and the alerts are %+v", refused.Load(), alerts)
		}
	})
}

func TestSimDetails(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		_, clickHouse, syslog := serve(s)
		s.Set(mib.Modules, `{"name":"ACME","objects":[{"name":"acmeFanFailed","oid":"1.3.6.1.4.1.32473.0.1","trap":true}]}`)
		s.Set(destination.Destinations, `{"name":"log","details":true,"syslog":{"address":"log.test:514"}}`)
		s.Set(destination.Destinations, `{"name":"ch","details":true,"clickhouse":{"url":"http://ch.test/"}}`)
		s.Send(futago.Trap{Kind: futago.KindSNMPTrap, Parsed: true, SNMP: &futago.SNMPFields{TrapOID: "1.3.6.1.4.1.32473.0.1"}})
		for range 5 {
			s.Syslog("FAILED LOGIN")
			time.Sleep(150 * time.Millisecond)
		}
		time.Sleep(time.Second)
		s.Transfer()
		time.Sleep(time.Minute)
		for _, text := range []string{" 192.0.2.1 futago-snmptrap ", `[origin ip="192.0.2.1"] acmeFanFailed`, "] FAILED LOGIN", "message repeated 4 times: [ FAILED LOGIN]"} {
			if !syslog.has(text) {
				s.Errorf("%q lacks %q", syslog.data, text)
			}
		}
		if !clickHouse.has(`"message":"FAILED LOGIN","count":5`) || !clickHouse.has("acmeFanFailed") {
			s.Errorf("got %q", clickHouse.data)
		}
	})
}
