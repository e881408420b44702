package history

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// TestSameAsPrometheus gives a real Prometheus the same samples by remote write, and has
// promtool query both. Steps never meet a sample's time, and the counter stays far from
// zero, because Prometheus 2.42 and 3 differ there.
func TestSameAsPrometheus(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	r, random := newRig(t), rand.New(rand.NewPCG(1, 2))
	r.Must(os.WriteFile(filepath.Join(p.Dir, "empty.yml"), nil, 0o644))
	p.Serve("Server is ready", "prometheus --config.file empty.yml --storage.tsdb.path data --storage.tsdb.retention.time 100y "+
		"--storage.tsdb.min-block-duration 1d --web.enable-remote-write-receiver --web.listen-address 127.0.0.1:$PORT")
	peer := fmt.Sprint("http://127.0.0.1:", p.Port)
	r.forwarded = 0
	r.run(8, func(at time.Time, n int) (list []monitoring.Sample) {
		for i, node := range []futago.FacilityID{"n1", "n2"} {
			if at := at.Add(time.Duration(7+i) * 1050 * time.Millisecond); n/20 != 7+i { // a gap
				list = append(list, sample(node, "/", at, float64(10000+n%200*100+random.IntN(90))), sample(node, `C:\ "日本"`, at, random.NormFloat64()))
			}
		}
		return list
	})
	if len(r.blocks()) < 3 {
		t.Fatal("the samples must be in blocks and in the head")
	}
	r.forward(peer)

	own := httptest.NewServer(r.handler())
	defer own.Close()
	span := fmt.Sprintf("--start %d --end %d", epoch.Unix(), r.Clock.Unix())
	near := func(a, b model.SampleValue) bool {
		return math.Abs(float64(a-b)) <= 1e-9*max(1, math.Abs(float64(a)))
	}
	for _, query := range []string{
		`disk_used`, `rate(disk_used{key="/"}[10m])`, `predict_linear(disk_used{node="n1"}[1h], 86400)`, `sum by (key) (disk_used offset 1h)`,
		`quantile_over_time(0.9, disk_used{key=~"C:.*"}[3h])`, `absent(disk_used{node="n2"})`, `topk(1, disk_used) > 5000`, `resets(disk_used{key!="/"}[2h])`,
	} {
		var got [2]model.Matrix
		for i, server := range []string{peer, own.URL} {
			r.Must(json.Unmarshal([]byte(p.Run(fmt.Sprintf("promtool query -o json range %s --step 5m %s '%s'", span, server, query))), &got[i]))
			slices.SortFunc(got[i], func(a, b *model.SampleStream) int { return strings.Compare(a.Metric.String(), b.Metric.String()) })
		}
		same := func(a, b *model.SampleStream) bool {
			return a.Metric.Equal(b.Metric) && slices.EqualFunc(a.Values, b.Values, func(a, b model.SamplePair) bool {
				return a.Timestamp == b.Timestamp && near(a.Value, b.Value)
			})
		}
		if len(got[0]) == 0 || !slices.EqualFunc(got[0], got[1], same) {
			t.Errorf("%s: Prometheus has\n%.500v\nand Futago\n%.500v", query, got[0], got[1])
		}
	}
	for _, command := range []string{"series " + span + " --match disk_used %s", "labels " + span + " %s key", fmt.Sprint("instant --time ", r.Clock.Unix(), " %s disk_used[3m]")} {
		lines := func(server string) []string {
			return slices.Sorted(strings.Lines(p.Run("promtool query " + fmt.Sprintf(command, server))))
		}
		if want, got := lines(peer), lines(own.URL); len(want) < 2 || !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", command, got, want)
		}
	}
}

// forward sends the new batches to a Prometheus.
func (r *rig) forward(peer string) {
	batches, err := r.log.Batches(r.Context(), r.forwarded, math.MaxInt)
	r.Must(err)
	client := destination.NewClient(&destination.Destination{RemoteWrite: &destination.RemoteWrite{URL: peer + "/api/v1/write"}}, nil)
	defer client.Close()
	encoder := timeseries.RemoteWriter{Reader: r.log}
	for _, b := range batches {
		list, err := timeseries.DecodeBatch(nil, b.Data)
		r.Must(err)
		body, err := encoder.Encode(r.Context(), list)
		r.Must(err)
		r.Must(client.SendSamples(r.Context(), body))
		r.forwarded = b.Number
	}
}
