package history

import (
	"context"
	"encoding/json"
	"math"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/clusterversion"
	"github.com/futago/futago/internal/entry"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/internal/retention"
	"github.com/futago/futago/internal/samples"
	"github.com/futago/futago/internal/timeseries"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/machine"
	"github.com/futago/futago/repository"
	"github.com/futago/futago/store"
)

var epoch = time.Date(2026, 1, 5, 0, 0, 0, 0, time.UTC)

// rig is a leader without Raft, on a real store, with a clock of its own.
type rig struct {
	testing.TB
	store     *store.Store
	machine   *machine.Machine
	entries   []machine.Entry
	now       time.Time
	forwarded uint64
	// intercept may refuse an entry.
	intercept func(entry.WriteSamples) error

	counter    *prometheus.CounterVec
	log        sampleLog
	appender   *appender
	compaction *compaction
}

func (r *rig) must(err error) {
	if r.Helper(); err != nil {
		r.Fatal(err)
	}
}

func (r *rig) openReplica() (*store.Store, *machine.Machine) {
	s, err := store.Open(r.Context(), store.Options{Path: filepath.Join(r.TempDir(), "state.db")})
	r.must(err)
	r.Cleanup(func() { r.must(s.Close()) })
	m, err := machine.Open(r.Context(), s, machine.Options{})
	r.must(err)
	return s, m
}

func newRig(tb testing.TB) *rig {
	r := &rig{TB: tb, now: epoch, forwarded: math.MaxUint64, counter: Counter(prometheus.NewRegistry())}
	r.store, r.machine = r.openReplica()
	r.must(r.propose(r.Context(), command.Of(entry.RaiseVersion{To: clusterversion.V2})))
	r.lead()
	return r
}

func (r *rig) apply(ctx context.Context, data []byte) error {
	r.entries = append(r.entries, machine.Entry{Index: uint64(len(r.entries) + 1), Term: 1, Data: data})
	results, err := r.machine.Apply(ctx, r.entries[len(r.entries)-1:])
	r.must(err)
	return results[0].Err()
}

func (r *rig) propose(ctx context.Context, p command.Proposal) error {
	h := p.Header()
	h.ID, h.At, h.By = task.NewID(), r.now, "a"
	data, err := command.Encode(p)
	r.must(err)
	return r.apply(ctx, data)
}

// lead forgets everything that is in memory, like a failover.
func (r *rig) lead() {
	db := timeseries.NewDB(r.store.Samples(private.Key{}), r.store.Records(private.Key{}), func(int) {})
	r.log = sampleLog{db, func(ctx context.Context, e entry.WriteSamples) error {
		if r.intercept != nil {
			if err := r.intercept(e); err != nil {
				return err
			}
		}
		return r.propose(ctx, command.Of(e))
	}}
	var err error
	r.appender, err = newAppender(r.Context(), r.log, r.counter)
	r.must(err)
	r.compaction, err = Compactor{
		Env: task.Env{Now: func() time.Time { return r.now }}, Recorder: &Recorder{}, Free: func() (uint64, error) { return 1 << 40, nil },
		Forwarded: func(context.Context, record.Reader) (uint64, error) { return r.forwarded, nil },
	}.on(r.Context(), r.log)
	r.must(err)
}

func (r *rig) setLimits(l retention.MetricLimits) {
	b, err := record.Begin(r.Context(), r.log.Records, record.Configuration)
	r.must(err)
	r.must(retention.Policies.Records().Put(&b, retention.PolicyName, retention.HistoryPolicy{Name: retention.PolicyName, Metrics: l}))
	r.must(r.propose(r.Context(), command.Of(entry.WriteRecords(b))))
}

func sample(node futago.FacilityID, key string, at time.Time, v float64) monitoring.Sample {
	return monitoring.Sample{Monitor: "m", Type: "disk", Node: node, Key: key, At: at, Value: monitoring.Value{Metric: "used", Value: v}}
}

func (r *rig) add(list ...monitoring.Sample) {
	for len(list) > 0 {
		n, err := r.appender.append(r.Context(), list, r.now)
		r.must(err)
		list = list[n:]
	}
}

// run advances the clock by hours, with the samples of each minute.
func (r *rig) run(hours int, minute func(at time.Time, n int) []monitoring.Sample) {
	for range hours {
		var list []monitoring.Sample
		for range 60 {
			list = append(list, minute(r.now, int(r.now.Sub(epoch).Minutes()))...)
			r.now = r.now.Add(time.Minute)
		}
		r.add(list...)
		r.must(r.compaction.step(r.Context()))
	}
}

func (r *rig) source() timeseries.Source {
	return timeseries.Source{DB: r.log.DB, Nodes: repository.New(nil, nil)}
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
	got, err := r.source().Instant(r.Context(), query, r.now)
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
	r.must(r.counter.WithLabelValues(outcome).Write(&m))
	return m.GetCounter().GetValue()
}

func (r *rig) blocks() []samples.Block {
	list, err := r.log.Blocks(r.Context())
	r.must(err)
	return list
}

// verify replays the log in one transaction on a second replica, and compares all content.
func (r *rig) verify() {
	s, m := r.openReplica()
	_, err := m.Apply(r.Context(), r.entries)
	r.must(err)
	a, sumA, err := r.store.Digest(r.Context())
	r.must(err)
	b, sumB, err := s.Digest(r.Context())
	r.must(err)
	if r.must(s.Check(r.Context())); a != b || sumA != sumB {
		r.Error("the replicas differ")
	}
}
