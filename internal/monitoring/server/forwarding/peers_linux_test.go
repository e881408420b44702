package forwarding_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/task/tasktest"
)

// pageStep is a moment in a request's exchange with the receiver.
type pageStep int

const (
	beforeStore pageStep = iota
	beforeReply
	afterReply
)

// fault interrupts the exchange of a request, counted from 1. Unless it kills the leader, the request or its reply is lost.
type fault struct {
	request int
	step    pageStep
	kills   bool
}

// relay passes the requests of a simulated cluster to a real server. Simulated time stands still meanwhile.
type relay struct {
	*tasktest.Sim
	server string
	// reached is signalled at the step of a fault.
	reached chan struct{}
	sent    int // samples of each series

	mu   sync.Mutex
	down bool
	next fault
}

const (
	relayedSeries = 100
	// burstLength samples of each series need two requests.
	burstLength = 60
)

func (r *relay) call(method, path string, header http.Header, body []byte) (status int, reply []byte) {
	req, err := http.NewRequestWithContext(r.Context(), method, r.server+path, bytes.NewReader(body))
	if err != nil {
		return http.StatusBadGateway, []byte(err.Error())
	}
	req.Header = header
	res, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		return http.StatusBadGateway, []byte(err.Error())
	}
	defer res.Body.Close()
	reply, _ = io.ReadAll(res.Body) // a part fails the comparison
	return res.StatusCode, reply
}

func (r *relay) set(down bool, next fault) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.down, r.next = down, next
}

// count notes a request, and returns the fault if it is due.
func (r *relay) count() (down bool, due *fault) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.next.request--
	if r.next.request == 0 {
		due = new(r.next)
	}
	return r.down, due
}

func (r *relay) serve(w http.ResponseWriter, req *http.Request) {
	body, _ := io.ReadAll(req.Body) // the server rejects a part
	down, due := r.count()
	status, reply := http.StatusBadGateway, []byte{}
	if !down && (due == nil || due.step > beforeStore) {
		status, reply = r.call(http.MethodPost, req.URL.Path, req.Header, body)
	}
	switch {
	case due == nil:
	case due.step == afterReply:
		r.reached <- struct{}{}
	default:
		r.reached <- struct{}{}
		time.Sleep(replyTime)
		status = http.StatusBadGateway
	}
	w.WriteHeader(status)
	_, _ = w.Write(reply) // the leader may be dead
}

func (r *relay) write(series exposition.Packed) {
	to, err := r.Services().Monitors.PrometheusReceiver()
	r.Must(err)
	r.Must(to.Write(r.Context(), "sender", series))
}

// scrape commits count samples of each series in one batch.
func (r *relay) scrape(count int) {
	time.Sleep(time.Second)
	var series exposition.Packer
	for item := range relayedSeries {
		for i := range count {
			s := exposition.Sample{Name: fmt.Sprint("m", item), Timed: true, Time: time.Now().UnixMilli() - int64(count-i), Value: float64(r.sent + i)}
			r.Must(series.Add(&s))
		}
	}
	r.write(series.Packed)
	r.sent += count
}

// suffer sends samples into a fault, and newer ones after it. With backlog, they have waited for the receiver.
func (r *relay) suffer(f fault, backlog bool) {
	r.Note("%+v, with a backlog: %t", f, backlog)
	if backlog {
		r.set(true, fault{})
		r.scrape(2)
		r.scrape(2)
		r.set(false, f)
	} else {
		r.set(false, f)
		r.scrape(burstLength)
	}
	leader := r.Leader().Env.Member
	select {
	case <-r.reached:
	case <-time.After(time.Minute):
		r.Fatalf("%+v was not reached", f)
	}
	r.set(true, fault{}) // until there are newer samples
	if f.step == afterReply {
		r.Partition(leader) // so the reply arrives, and the cursor is not committed
		time.Sleep(replyTime)
	}
	if f.kills {
		r.Kill(leader)
		r.Heal()
	}
	r.scrape(2)
	r.set(false, fault{})
	time.Sleep(time.Minute)
}

// received returns how many different samples the server has.
func (r *relay) received() int {
	query := url.Values{"query": {`{__name__=~"m.+"}[1d]`}, "time": {fmt.Sprint(time.Now().Unix())}, "nocache": {"1"}}
	_, reply := r.call(http.MethodGet, "/api/v1/query?"+query.Encode(), http.Header{}, nil)
	var answer struct {
		Data struct {
			Result []struct{ Values [][2]json.Number }
		}
	}
	r.Must(json.Unmarshal(reply, &answer))
	total := 0
	for _, series := range answer.Data.Result {
		different := map[[2]json.Number]bool{}
		for _, v := range series.Values {
			different[v] = true
		}
		total += len(different)
	}
	return total
}

func (r *relay) stored() (total int) {
	nodes, err := r.Replica().Repository(r.Context())
	r.Must(err)
	for item := range relayedSeries {
		counts, err := timeseries.Source{DB: r.Replica().Metrics, Nodes: nodes}.Instant(r.Context(), fmt.Sprintf("count_over_time(m%d[1d])", item), time.Now())
		r.Must(err)
		for _, c := range counts {
			total += int(c.Value)
		}
	}
	return total
}

// sufferAll meets every fault, and requires that the server then has every sample.
func sufferAll(s *tasktest.Sim, p *monitoringtest.Peer) *relay {
	r := &relay{Sim: s, server: fmt.Sprint("http://127.0.0.1:", p.Port), reached: make(chan struct{}, 1)}
	s.Serve("receiver.test", r.serve)
	s.Set(destination.Destinations, `{"name":"rw","remote_write":{"url":"http://receiver.test/api/v1/write"}}`)
	time.Sleep(2 * time.Second)
	r.scrape(2)
	time.Sleep(10 * time.Second)
	for _, backlog := range []bool{false, true} {
		for request := 1; request <= 2; request++ {
			for _, f := range []fault{
				{step: beforeStore},
				{step: beforeReply},
				{step: beforeStore, kills: true},
				{step: beforeReply, kills: true},
				{step: afterReply, kills: true},
			} {
				f.request = request
				r.suffer(f, backlog)
			}
		}
	}
	r.call(http.MethodGet, "/internal/force_flush", http.Header{}, nil) // for VictoriaMetrics
	if stored, received := r.stored(), r.received(); stored != r.sent*relayedSeries || received != stored {
		s.Errorf("of %d samples, the history has %d and the receiver %d", r.sent*relayedSeries, stored, received)
	}
	if gaps := s.Alerts(alert.Query{Name: "destination-gap"}); len(gaps) > 0 {
		s.Errorf("got a gap: %s", gaps[0].Message)
	}
	return r
}

func TestRealPeer_PrometheusLosesNoSample(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	p.Run("echo '{}' >p.yml")
	p.Serve("ready to receive", "prometheus --config.file p.yml --storage.tsdb.path data --web.listen-address 127.0.0.1:$PORT --web.enable-remote-write-receiver")
	tasktest.Run(t, func(s *tasktest.Sim) {
		r := sufferAll(s, p)
		var late exposition.Packer
		s.Must(late.Add(&exposition.Sample{Name: "late", Timed: true, Time: time.Now().Add(-3 * time.Hour).UnixMilli()}))
		r.write(late.Packed)
		time.Sleep(10 * time.Second)
		if gaps := s.Alerts(alert.Query{Name: "destination-gap"}); len(gaps) != 1 {
			s.Errorf("a sample that is too old must raise a gap: %+v", gaps)
		}
	})
}

func TestRealPeer_VictoriaMetricsLosesNoSample(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	p.Serve("starting", "victoria-metrics -storageDataPath data -retentionPeriod 100y -httpListenAddr 127.0.0.1:$PORT")
	monitoringtest.Await(t, "OK", func() string { return p.Run("curl -s http://127.0.0.1:$PORT/health || true") })
	tasktest.Run(t, func(s *tasktest.Sim) { sufferAll(s, p) })
}
