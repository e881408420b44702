package forwarding_test

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/task/tasktest"
)

// prometheus takes a request as Prometheus does (writeHandler.write and memSeries.appendable). It refuses all
// of it for one sample that is neither newer than the last of its series nor a copy of that one.
type prometheus struct {
	mu     sync.Mutex
	series map[string][]timeseries.Point // by name
	// taken is signalled before the reply to an accepted request, which takes replyTime.
	taken chan struct{}
	// lose, if set, says whether a request fails before or after its samples are stored.
	lose func() (request, reply bool)
}

const replyTime = 100 * time.Millisecond

func newPrometheus(s *tasktest.Sim) *prometheus {
	p := &prometheus{series: map[string][]timeseries.Point{}, taken: make(chan struct{})}
	s.Serve("prometheus.test", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		request, err := timeseries.DecodeWrite(body)
		lostRequest, lostReply := p.losses()
		if err == nil && !lostRequest {
			err = p.take(request.Series)
		}
		if lostRequest || lostReply {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		select {
		case p.taken <- struct{}{}:
		default:
		}
		time.Sleep(replyTime)
	})
	s.Set(destination.Destinations, `{"name":"rw","remote_write":{"url":"http://prometheus.test/api/v1/write"}}`)
	time.Sleep(2 * time.Second)
	return p
}

func (p *prometheus) losses() (request, reply bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.lose == nil {
		return false, false
	}
	return p.lose()
}

func (p *prometheus) setLosses(lose func() (request, reply bool)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lose = lose
}

func (p *prometheus) take(request exposition.Packed) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	next := maps.Clone(p.series)
	err := request.Each(func(sample *exposition.Sample) error {
		stored := next[sample.Name]
		point := timeseries.Point{T: sample.Time, V: sample.Value}
		if len(stored) == 0 || point.T > stored[len(stored)-1].T {
			next[sample.Name] = append(stored, point)
		} else if point != stored[len(stored)-1] {
			return errors.New("out of order sample")
		}
		return nil
	})
	if err == nil {
		p.series = next
	}
	return err
}

func (p *prometheus) values(name string) (list []float64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, sample := range p.series[name] {
		list = append(list, sample.V)
	}
	return list
}

// host is the agent of node n1, with one monitor. Its results reach Prometheus.
type host struct {
	*tasktest.Sim
	receiver *prometheus
	number   uint64
}

func (*host) Presence(futago.FacilityID) monitoring.Presence {
	return monitoring.Presence{Connected: true, Capable: true, Polled: time.Now()}
}

func (*host) Served(futago.Agent) (current, former []futago.FacilityID, _ error) {
	return []futago.FacilityID{"n1"}, nil, nil
}

func (*host) News(...futago.FacilityID) {}
func (*host) Prod(...futago.FacilityID) {}

func newHost(s *tasktest.Sim) *host {
	h := &host{Sim: s, receiver: newPrometheus(s)}
	s.SetAgents(h)
	s.AddNodes("n1")
	s.Set(monitoring.Monitors, `{"name":"cpu","on":"n1","every":"1m","cpu":{}}`)
	time.Sleep(2 * time.Second)
	return h
}

// check starts a scheduled check, or one that the leader has requested.
func (h *host) check(requested bool, load float64) monitoring.Entry {
	h.Helper()
	for range 100 {
		plan, err := h.Leader().Monitors.Plan(h.Context(), futago.Agent{ID: "agent"})
		h.Must(err)
		for _, a := range plan.Assignments {
			if (a.Request != "") == requested {
				result := monitoring.Result{monitoring.Item{}.With("load_per_cpu", load)}
				return monitoring.Entry{Monitor: a.Monitor, Node: a.Node, Revision: a.Revision, Request: a.Request, At: time.Now(), Result: result}
			}
		}
		time.Sleep(100 * time.Millisecond)
	}
	h.Fatal("the plan has no such check")
	return monitoring.Entry{}
}

// stored gives a result its place in the outbox.
func (h *host) stored(e monitoring.Entry) monitoring.Entry {
	h.number++
	e.Position = monitoring.Position{Stream: "s", Number: h.number}
	return e
}

func (h *host) report(entries ...monitoring.Entry) {
	h.Helper()
	h.Must(h.Leader().Monitors.Report(h.Context(), futago.Agent{ID: "agent"}, monitoring.Report{Entries: entries}))
}

// checkTwice returns two scheduled results, with the loads 1 and 2.
func (h *host) checkTwice() []monitoring.Entry {
	first := h.stored(h.check(false, 1))
	time.Sleep(time.Second)
	return []monitoring.Entry{first, h.stored(h.check(false, 2))}
}

// expect requires these values of a series in both stores, and no gap.
func (h *host) expect(name string, want ...float64) {
	h.Helper()
	time.Sleep(20 * time.Second)
	if gaps := h.Alerts(alert.Query{Name: "destination-*"}); len(gaps) > 0 {
		h.Errorf("got the alert %s: %s", gaps[0].Name, gaps[0].Message)
	}
	if got := h.receiver.values(name); !slices.Equal(got, want) {
		h.Errorf("Prometheus has %v, want %v", got, want)
	}
	replica := h.Replica()
	nodes, err := replica.Repository(h.Context())
	h.Must(err)
	own, err := timeseries.Source{DB: replica.Metrics, Nodes: nodes}.Instant(h.Context(), "count_over_time("+name+"[1h])", time.Now())
	h.Must(err)
	if len(own) != 1 || own[0].Value != float64(len(want)) {
		h.Errorf("the history has %v samples, want %d", own, len(want))
	}
}

// A new leader requests a check, whose answer bypasses the agent's outbox.
func TestSimScheduledCheckOvertakesRequestedOne(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newHost(s)
		s.Transfer()
		requested := h.check(true, 1)
		time.Sleep(200 * time.Millisecond)
		h.report(h.stored(h.check(false, 2)))
		time.Sleep(2 * time.Second)
		h.report(requested)
		h.expect("cpu_load_per_cpu", 2)
	})
}

func TestSimRequestedCheckOvertakesOutbox(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newHost(s)
		waiting := h.checkTwice()
		time.Sleep(time.Second)
		s.Transfer()
		h.report(h.check(true, 3))
		time.Sleep(7 * time.Second)
		h.report(waiting...)
		h.expect("cpu_load_per_cpu", 1, 2)
	})
}

func TestSimRequestedCheckEndsDowntime(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newHost(s)
		failed := h.stored(h.check(false, 0))
		failed.Result = monitoring.Result{{Outcome: monitoring.Failed}}
		h.report(failed)
		time.Sleep(10 * time.Second)
		s.Transfer()
		h.report(h.check(true, 1))
		h.expect("monitor_up", 0, 1)
	})
}

// An agent repeats a report if it restarts, or the leader changes, before the reply.
func TestSimRepeatedReportIsNoGap(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newHost(s)
		entries := h.checkTwice()
		h.report(entries...)
		time.Sleep(3 * time.Second)
		s.Transfer()
		h.report(append(entries, h.stored(h.check(false, 3)))...)
		h.expect("cpu_load_per_cpu", 1, 2, 3)
	})
}

func TestSimSwitchoverRepeatsNoPage(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newHost(s)
		h.report(h.checkTwice()...)
		<-h.receiver.taken
		s.Leader().PrepareHandover(s.Context())
		s.Transfer()
		h.expect("cpu_load_per_cpu", 1, 2)
	})
}

func TestSimSendingResumesWithoutSwitchover(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newHost(s)
		s.Leader().PrepareHandover(s.Context())
		h.report(h.checkTwice()...)
		h.expect("cpu_load_per_cpu", 1, 2)
	})
}

func TestSimRefusedSampleCostsNoOther(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newHost(s)
		late := h.check(false, 1)
		late.Result[0] = late.Result[0].With("used_percent", 50)
		time.Sleep(time.Second)
		h.report(h.stored(h.check(false, 2)))
		time.Sleep(3 * time.Second)
		h.report(h.stored(late), h.stored(h.check(false, 3)))
		time.Sleep(10 * time.Second)
		load := h.receiver.values("cpu_load_per_cpu")
		used := h.receiver.values("cpu_used_percent")
		if !slices.Equal(load, []float64{2, 3}) || !slices.Equal(used, []float64{50}) {
			s.Errorf("Prometheus has the loads %v and the usage %v", load, used)
		}
		if gaps := s.Alerts(alert.Query{Name: "destination-gap"}); len(gaps) != 1 {
			s.Errorf("the dropped sample must be reported: %+v", gaps)
		}
	})
}

// A backlog of wide reports meets lost replies and lost leaders, while newer samples arrive.
func TestSimRepeatedPagesLoseNothing(t *testing.T) {
	tasktest.Seeds(t, 2, func(s *tasktest.Sim) {
		h := newHost(s)
		var want []float64
		scrape := func(count int) {
			for range count {
				want = append(want, float64(len(want)+1))
				e := h.stored(h.check(false, want[len(want)-1]))
				for i := range 99 {
					e.Result[0] = e.Result[0].With(fmt.Sprint("m", i), want[len(want)-1])
				}
				h.report(e)
				time.Sleep(6 * time.Second)
			}
		}
		h.receiver.setLosses(func() (bool, bool) { return true, false })
		scrape(5)
		h.receiver.setLosses(func() (bool, bool) { return false, true })
		scrape(7)
		random := rand.New(rand.NewPCG(s.Rand.Uint64(), 0))
		h.receiver.setLosses(func() (bool, bool) { return false, random.IntN(200) == 0 })
		for range 3 {
			scrape(3)
			s.Restart(s.Leader().Env.Member)
			time.Sleep(time.Duration(s.Rand.IntN(5000)) * time.Millisecond)
		}
		h.receiver.setLosses(nil)
		time.Sleep(2 * time.Minute)
		h.expect("cpu_load_per_cpu", want...)
		h.expect("cpu_m98", want...)
	})
}
