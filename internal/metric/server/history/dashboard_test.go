package history

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// BenchmarkDashboard times a dashboard's queries beside Prometheus and VictoriaMetrics, which have the same samples: 100
// hosts with 100 series each, for three hours. Further series belong to other hosts, and have one sample.
func BenchmarkDashboard(b *testing.B) {
	p, r := monitoringtest.NewPeer(b), newRig(b)
	p.Run("touch empty.yml")
	p.Serve("Server is ready", "prometheus --config.file empty.yml --storage.tsdb.path data --storage.tsdb.retention.time 100y "+
		"--web.enable-remote-write-receiver --web.listen-address 127.0.0.1:$PORT")
	peer, own := fmt.Sprint("http://127.0.0.1:", p.Port), httptest.NewServer(r.handler())
	defer own.Close()
	v := monitoringtest.NewPeer(b)
	v.Serve("starting http server", "victoria-metrics -storageDataPath data -retentionPeriod 100y -httpListenAddr 127.0.0.1:$PORT")
	victoria := fmt.Sprint("http://127.0.0.1:", v.Port)
	r.forwarded = 0
	r.run(3, func(at time.Time, n int) []monitoring.Sample { return hostSamples("t", 100, at, n) })
	instant := fmt.Sprintf("/query?time=%d&query=", r.Clock.Unix())
	graph := fmt.Sprintf("/query_range?start=%d&end=%d&step=60&query=", epoch.Unix(), r.Clock.Unix())
	for _, others := range []int{0, 2900} {
		r.add(hostSamples("other", others, r.Clock, 1)...)
		sent := r.forwarded
		r.forward(peer)
		r.forwarded = sent
		r.forward(victoria)
		v.Run("curl -s " + victoria + "/internal/force_flush; sleep 5") // until all three are idle
		for _, q := range []struct{ name, path, query string }{
			{"one series", graph, `m40{instance="t7"}`},
			{"one host", instant, `{instance="t7"}`},
			{"rule", instant, `rate(m40[5m]) > 0`},
			{"by host", instant, `avg by (instance) (rate(cpu{job="t",mode="0"}[5m]))`},
			{"by mode", graph, `sum by (mode) (rate(cpu{job="t"}[5m]))`},
			{"label values", fmt.Sprintf("/label/instance/values?start=%d&end=%d&match[]=", epoch.Unix(), r.Clock.Unix()), `{job="t"}`},
		} {
			b.Run(fmt.Sprintf("%d/%s", 100*(100+others), q.name), func(b *testing.B) {
				var ours, theirs, third []float64
				path := "/api/v1" + q.path + url.QueryEscape(q.query)
				for b.Loop() {
					ours = append(ours, timeGet(b, own.URL+path))
					theirs = append(theirs, timeGet(b, peer+path))
					third = append(third, timeGet(b, victoria+path+"&nocache=1"))
				}
				b.ReportMetric(slices.Sorted(slices.Values(ours))[len(ours)/2], "futago-ms")
				b.ReportMetric(slices.Max(ours), "futago-worst-ms")
				b.ReportMetric(slices.Sorted(slices.Values(theirs))[len(theirs)/2], "prometheus-ms")
				b.ReportMetric(slices.Sorted(slices.Values(third))[len(third)/2], "victoria-ms")
			})
		}
	}
}

func hostSamples(job string, hosts int, at time.Time, minute int) (list []monitoring.Sample) {
	for i := range hosts * 100 {
		name, key := fmt.Sprint("m", i%100), fmt.Sprintf(`instance="%s%d",job=%[1]q`, job, i/100)
		if i%100 < 32 {
			name, key = "cpu", fmt.Sprintf(`cpu="%d",%s,mode="%d"`, i%100/8, key, i%100%8)
		}
		list = append(list, labelled(name, key, at, float64(minute*60+(i+minute*minute)%53)))
	}
	return list
}

func timeGet(b *testing.B, address string) (ms float64) {
	req, _ := http.NewRequestWithContext(b.Context(), http.MethodGet, address, http.NoBody)
	req.Header.Set("Accept-Encoding", "identity")
	start := time.Now()
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		b.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != http.StatusOK || len(body) < 500 {
		b.Fatalf("%s: %s, %v", address, body, err)
	}
	return time.Since(start).Seconds() * 1000
}
