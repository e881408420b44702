package forwarding_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"syscall"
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

// pacedRelay passes requests to a real server, and counts the replies by status.
func pacedRelay(s *tasktest.Sim, port uint16, path string) (r *relay, replies func(status int) int) {
	r = &relay{Sim: s, server: fmt.Sprint("http://127.0.0.1:", port)}
	counts := map[int]int{}
	s.Serve("receiver.test", func(w http.ResponseWriter, req *http.Request) {
		body, _ := io.ReadAll(req.Body) // the server rejects a part
		status, reply := http.StatusBadGateway, []byte{}
		if down, _ := r.count(); !down {
			status, reply = r.call(http.MethodPost, path, req.Header, body)
		}
		if status == http.StatusTooManyRequests { // the server's limit follows the real time
			_ = syscall.Nanosleep(&syscall.Timespec{Nsec: 6e8}, nil)
		}
		r.mu.Lock()
		counts[status]++
		r.mu.Unlock()
		w.WriteHeader(status)
		_, _ = w.Write(reply) // the sender may have stopped
	})
	s.Set(destination.Destinations, `{"name":"rw","remote_write":{"url":"http://receiver.test/"}}`)
	time.Sleep(2 * time.Second)
	return r, func(status int) int {
		r.mu.Lock()
		defer r.mu.Unlock()
		return counts[status]
	}
}

func TestRealPeer_PrometheusBehindARateLimit(t *testing.T) {
	p, proxy := monitoringtest.NewPeer(t), monitoringtest.NewPeer(t)
	p.Run("echo '{}' >p.yml")
	p.Serve("ready to receive", "prometheus --config.file p.yml --storage.tsdb.path data --web.listen-address 127.0.0.1:$PORT --web.enable-remote-write-receiver")
	proxy.Run(fmt.Sprintf(`echo 'daemon off; pid pid; error_log stderr notice; events {} http { access_log off;
		client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
		limit_req_zone $server_port zone=writes:1m rate=2r/s; limit_req_status 429;
		server { listen 127.0.0.1:%d; location / { limit_req zone=writes burst=2 nodelay; proxy_pass http://127.0.0.1:%d; } } }' >nginx.conf`, proxy.Port, p.Port))
	proxy.Serve("start worker process", "nginx -e stderr -p $PWD -c nginx.conf")
	tasktest.Run(t, func(s *tasktest.Sim) {
		const batches, fullRequests = 100, 10
		r, replies := pacedRelay(s, proxy.Port, "/api/v1/write")
		r.set(true, fault{})
		for range batches {
			r.scrape(5)
		}
		r.set(false, fault{})
		time.Sleep(2 * time.Minute)
		r.server = fmt.Sprint("http://127.0.0.1:", p.Port)
		if received := r.received(); received != r.sent*relayedSeries {
			s.Errorf("Prometheus has %d of %d samples", received, r.sent*relayedSeries)
		}
		accepted, throttled := replies(http.StatusNoContent), replies(http.StatusTooManyRequests)
		if accepted > fullRequests+1 || throttled == 0 || throttled > accepted {
			s.Errorf("%d requests were accepted, and %d throttled", accepted, throttled)
		}
		if open := s.Alerts(alert.Query{Name: "destination-*"}); len(open) > 0 {
			s.Errorf("got %+v", open)
		}
	})
}

func TestRealPeer_InfluxDBAtItsLimitOfSeries(t *testing.T) {
	p, rpc := monitoringtest.NewPeer(t), monitoringtest.NewPeer(t)
	p.Run(fmt.Sprintf(`printf 'reporting-enabled = false\nbind-address = "127.0.0.1:%d"\n[meta]\ndir = "meta"\n[data]\ndir = "data"\nwal-dir = "wal"\nmax-series-per-database = %d\n`+
		`[monitor]\nstore-enabled = false\n[http]\nbind-address = "127.0.0.1:%d"\n' >influx.conf`, rpc.Port, relayedSeries, p.Port))
	p.Serve("Listening on HTTP", "influxd run -config influx.conf")
	query := func(q string) string {
		return p.Run("curl -s http://127.0.0.1:$PORT/query?db=site --data-urlencode 'q=" + q + "'")
	}
	query("CREATE DATABASE site")
	tasktest.Run(t, func(s *tasktest.Sim) {
		const rounds = 120
		_, replies := pacedRelay(s, p.Port, "/api/v1/prom/write?db=site")
		writeSeries(s, 1, relayedSeries, 0)
		time.Sleep(10 * time.Second)
		s.Restart(s.Leader().Env.Member) // so the sender knows no series that the store has
		for range rounds {
			time.Sleep(5 * time.Second)
			writeSeries(s, 1, 2*relayedSeries, 1)
		}
		time.Sleep(10 * time.Second)
		if got, want := query("SELECT count(*) FROM /.*/"), fmt.Sprint(",", rounds+1, "]"); strings.Count(got, want) != relayedSeries {
			s.Errorf("want %d series with %d samples, got %.300s", relayedSeries, rounds+1, got)
		}
		if requests := replies(http.StatusNoContent) + replies(http.StatusBadRequest); requests > 2*rounds {
			s.Errorf("%d requests, where a healthy store gets %d", requests, rounds)
		}
		open := s.Alerts(alert.Query{Name: "destination-*"})
		if len(open) != 1 || open[0].Name != "destination-gap" || !strings.Contains(open[0].Message, "max-series-per-database") {
			s.Errorf("got %+v", open)
		}
	})
}
