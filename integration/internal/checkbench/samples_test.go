package checkbench

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

const (
	sampleNodes  = 100
	sampleSeries = 1000 // of each node
	sampleWarmUp = 15 * time.Second
	sampleWindow = 30 * time.Second
)

// BenchmarkSamples offers each product 100,000 series. Futago and Prometheus scrape them
// every second; Zabbix's trappers are sent values as fast as they take them.
func BenchmarkSamples(b *testing.B) {
	url := exporter(b)
	var own, zabbix float64
	b.Run("futago", func(b *testing.B) { own = samplesOfFutago(b, url) })
	b.Run("prometheus", func(b *testing.B) { samplesOfPrometheus(b, url) })
	b.Run("zabbix", func(b *testing.B) { zabbix = samplesOfZabbix(b) })
	if own > 0 && (own < 50_000 || own < 5*zabbix) {
		b.Errorf("Futago stored %.0f samples a second and Zabbix %.0f; the targets are 50,000 and five times Zabbix", own, zabbix)
	}
}

func exporter(b *testing.B) (url string) {
	pages, random := make([][]byte, 61), rand.New(rand.NewPCG(1, 2))
	for i := range pages {
		for series := range sampleSeries {
			pages[i] = fmt.Appendf(pages[i], "usage{i=\"%d\"} %.2f\n", series, 20+10*random.Float64())
		}
	}
	var requests atomic.Int64
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(pages[requests.Add(1)%int64(len(pages))]) }))
	b.Cleanup(s.Close)
	return s.URL
}

// storedRate reports the samples a second and the CPU time for each. count returns the
// samples that are stored with a time in the window.
func storedRate(b *testing.B, trees map[string]int, count func(from, to time.Time) string) float64 {
	cpu := func() (total time.Duration) {
		for _, pid := range trees {
			total += cpuTime(pid)
		}
		return total
	}
	time.Sleep(sampleWarmUp)
	from := time.Now().Truncate(time.Second).Add(time.Second)
	time.Sleep(time.Until(from))
	before := cpu()
	time.Sleep(time.Until(from.Add(sampleWindow)))
	used := cpu() - before
	n, err := strconv.ParseFloat(strings.TrimSpace(count(from, from.Add(sampleWindow))), 64)
	must(b, err)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(n/sampleWindow.Seconds(), "samples/s")
	b.ReportMetric(float64(used.Microseconds())/n, "µs/sample")
	return n / sampleWindow.Seconds()
}

func countQuery(p *monitoringtest.Peer, curl, metric string, to time.Time) string {
	return instantQuery(p, curl, fmt.Sprintf("sum(count_over_time(%s[%v]))", metric, sampleWindow), to)
}

// instantQuery returns the value of a query whose result is one whole number.
func instantQuery(p *monitoringtest.Peer, curl, query string, at time.Time) string {
	return p.Run(fmt.Sprintf(`curl -s %s/api/v1/query -d time=%d -d 'query=%s' | tr -d '\n' | sed 's/.*,"\([0-9]*\)"\].*/\1/'`,
		curl, at.Unix(), query))
}

// samplesOfFutago counts on the standby, and adds the CPU time of the whole cluster.
func samplesOfFutago(b *testing.B, url string) float64 {
	p, trees := startCluster(b, sampleNodes, &load{})
	write(b, p, "monitor.yaml", "{name: m, on: linux, every: 1s, prometheus: {metric: usage, url: '"+url+"'}}")
	p.Run("./futago monitor set monitor.yaml --dir a")
	return storedRate(b, trees, func(_, to time.Time) string {
		time.Sleep(2 * time.Second) // for the last batch
		_, megabytes := leaderMetrics(b, socketOf(p, "a"))
		b.ReportMetric(megabytes, "leader-MB")
		p.Run("./futago monitor remove m --dir a")
		return countQuery(p, "--unix-socket "+socketOf(p, "b")+" http://local/prometheus", "prometheus_value", to)
	})
}

func samplesOfPrometheus(b *testing.B, url string) {
	p := monitoringtest.NewPeer(b)
	var config strings.Builder
	config.WriteString("scrape_configs:\n- job_name: m\n  scrape_interval: 1s\n  static_configs:\n")
	for n := range sampleNodes {
		fmt.Fprintf(&config, "  - {targets: ['%s'], labels: {node: n%d}}\n", strings.TrimPrefix(url, "http://"), n)
	}
	write(b, p, "config.yml", config.String())
	pid := p.Serve("Server is ready", "prometheus --config.file config.yml --storage.tsdb.path data --web.listen-address 127.0.0.1:$PORT")
	storedRate(b, map[string]int{"server": pid}, func(_, to time.Time) string { return countQuery(p, "http://127.0.0.1:$PORT", "usage", to) })
	b.Log(p.Run("prometheus --version 2>&1 | head -1"))
}

const trapperItems = `
UPDATE hosts SET status = 1 WHERE status = 0;
INSERT INTO hosts (hostid, host, name) SELECT 100000 + i, 'n' || i, i FROM generate_series(0, %[1]d - 1) i;
INSERT INTO items (itemid, type, hostid, name, key_, value_type)
  SELECT 1000000 + i, 2, 100000 + i / %[2]d, i, 'k' || i %% %[2]d, 0 FROM generate_series(0, %[1]d * %[2]d - 1) i;
INSERT INTO item_rtdata (itemid) SELECT itemid FROM items WHERE itemid >= 1000000;
VACUUM ANALYZE;
CHECKPOINT;
`

// samplesOfZabbix counts the rows that are inserted within the window, because Zabbix queues values in memory.
func samplesOfZabbix(b *testing.B) float64 {
	const port = 20051 // Zabbix refuses ports above 32767, where ephemeral ones are
	p := monitoringtest.NewPeer(b)
	trees := startZabbix(b, p, fmt.Sprintf(trapperItems, sampleNodes, sampleSeries), fmt.Sprintf("StartTrappers=5\nListenPort=%d\n", port))
	var senders sync.WaitGroup
	defer senders.Wait()
	end := time.Now().Add(sampleWarmUp + sampleWindow + 2*time.Second)
	for first := range 2 {
		senders.Go(func() {
			for node := first; time.Now().Before(end); node += 2 {
				sendValues(b, port, node%sampleNodes, end)
			}
		})
	}
	const rows = "psql -Atc 'SELECT count(*) FROM history'"
	before := make(chan string, 1)
	time.AfterFunc(sampleWarmUp, func() { before <- strings.TrimSpace(p.Run(rows)) })
	return storedRate(b, trees, func(_, _ time.Time) string { return p.Run("echo $(($(" + rows + ") - " + <-before + "))") })
}

// sendValues speaks the protocol of zabbix_sender. Values that do not arrive are not counted.
func sendValues(b *testing.B, port uint16, node int, deadline time.Time) {
	body := []byte(`{"request":"sender data","data":[`)
	for i := range sampleSeries {
		body = fmt.Appendf(body, `{"host":"n%d","key":"k%d","value":"2%d.%d"},`, node, i, rand.IntN(10), rand.IntN(100))
	}
	body = append(bytes.TrimSuffix(body, []byte(",")), "]}"...)
	conn, err := new(net.Dialer).DialContext(b.Context(), "tcp", fmt.Sprint("127.0.0.1:", port))
	if err != nil {
		time.Sleep(100 * time.Millisecond)
		return
	}
	defer conn.Close()
	_ = conn.SetDeadline(deadline)
	_, _ = conn.Write(append(binary.LittleEndian.AppendUint64([]byte("ZBXD\x01"), uint64(len(body))), body...))
	_, _ = io.Copy(io.Discard, conn)
}
