package history

import (
	"context"
	"encoding/json"
	"math"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

var epoch = time.Date(2026, 1, 5, 0, 0, 0, 0, time.UTC)

// rig steps the appender and the compaction by hand.
type rig struct {
	*replicatest.Solo
	forwarded uint64
	// intercept may refuse an entry.
	intercept func(entry.WriteSamples) error

	counter    *prometheus.CounterVec
	log        sampleLog
	appender   *appender
	compaction *compaction
}

func newRig(tb testing.TB) *rig {
	r := &rig{Solo: replicatest.NewSolo(tb, epoch), forwarded: math.MaxUint64, counter: Counter(prometheus.NewRegistry())}
	r.lead()
	return r
}

// lead forgets everything that is in memory, like a failover.
func (r *rig) lead() {
	db := timeseries.NewDB(r.Replica().Store.Samples(), r.Records(), func(int) {})
	r.log = sampleLog{db, func(_ context.Context, e entry.WriteSamples) error {
		if r.intercept != nil {
			if err := r.intercept(e); err != nil {
				return err
			}
		}
		return r.Propose(command.Of(e))
	}, func(ctx context.Context, d retention.Deletion) error {
		r.Write("horizons", func(b *record.Batch) error { return d.Record(ctx, r.Records(), b) })
		return nil
	}}
	var err error
	r.appender, err = newAppender(r.Context(), r.log, r.counter)
	r.Must(err)
	r.compaction, err = Compactor{
		Env: task.Env{Now: r.Now}, Recorder: &Recorder{}, Free: func() (uint64, error) { return 1 << 40, nil },
		Forwarded: func(context.Context, record.Reader) (uint64, error) { return r.forwarded, nil },
	}.on(r.Context(), r.log)
	r.Must(err)
}

func (r *rig) setLimits(l retention.MetricLimits) {
	r.Write(record.Configuration, func(b *record.Batch) error {
		return retention.Policies.Records().Put(b, retention.PolicyName, retention.HistoryPolicy{Name: retention.PolicyName, Metrics: l})
	})
}

func sample(node futago.FacilityID, key string, at time.Time, v float64) monitoring.Sample {
	return monitoring.Sample{Monitor: "m", Type: "disk", Node: node, Key: key, At: at, Value: monitoring.Value{Metric: "used", Value: v}}
}

func (r *rig) add(list ...monitoring.Sample) {
	for len(list) > 0 {
		n, err := r.appender.append(r.Context(), list, r.Clock)
		r.Must(err)
		list = list[n:]
	}
}

// run advances the clock by hours, with the samples of each minute.
func (r *rig) run(hours int, minute func(at time.Time, n int) []monitoring.Sample) {
	for range hours {
		var list []monitoring.Sample
		for range 60 {
			list = append(list, minute(r.Clock, int(r.Clock.Sub(epoch).Minutes()))...)
			r.Clock = r.Clock.Add(time.Minute)
		}
		r.add(list...)
		r.Must(r.compaction.step(r.Context()))
	}
}

func (r *rig) source() timeseries.Source {
	return timeseries.Source{DB: r.log.DB, Nodes: node.New(nil, nil)}
}

func (r *rig) handler() http.Handler {
	mux := http.NewServeMux()
	for path, endpoint := range timeseries.Endpoints() {
		mux.HandleFunc("/api/v1"+path, func(w http.ResponseWriter, req *http.Request) { endpoint.Serve(r.source(), w, req) })
	}
	return mux
}

func (r *rig) get(path string, form url.Values) (status int, body string) {
	w := httptest.NewRecorder()
	r.handler().ServeHTTP(w, httptest.NewRequestWithContext(r.Context(), http.MethodGet, "/api/v1"+path+"?"+form.Encode(), http.NoBody))
	if !json.Valid(w.Body.Bytes()) {
		r.Fatalf("%s %v: %s", path, form, w.Body)
	}
	return w.Code, w.Body.String()
}

// expect compares the values of an instant query.
func (r *rig) expect(query string, want ...float64) {
	r.Helper()
	got, err := r.source().Instant(r.Context(), query, r.Clock)
	same := err == nil && len(got) == len(want)
	for i := 0; same && i < len(got); i++ {
		same = got[i].Value == want[i]
	}
	if !same {
		r.Errorf("%s: got %v (%v), want %v", query, got, err, want)
	}
}

func (r *rig) counted(outcome string) float64 {
	var m dto.Metric
	r.Must(r.counter.WithLabelValues(outcome).Write(&m))
	return m.GetCounter().GetValue()
}

func (r *rig) blocks() []samples.Block {
	list, err := r.log.Blocks(r.Context())
	r.Must(err)
	return list
}
