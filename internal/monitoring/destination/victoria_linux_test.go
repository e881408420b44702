package destination_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/resource"
)

// deliver treats one sample as the forwarding task does, and says what became of it.
func deliver(t *testing.T, url, password string, body []byte, at time.Time) (outcome string) {
	server := destination.Server{URL: url, User: "u", Password: resource.Secret(password)}
	to := &destination.RemoteWrite{Server: server, Labels: map[string]string{"site": "a"}}
	c := destination.NewClient(&destination.Destination{RemoteWrite: to}, nil)
	defer c.Close()
	err := c.SendSamples(t.Context(), body)
	t.Logf("%s: %v", url, err)
	takesProbe := func(at time.Time) bool { return c.SendSamples(t.Context(), to.Probe(at)) == nil }
	switch {
	case err == nil:
		return "delivered"
	case destination.ReplyOf(err).Verdict == peer.Refused && (takesProbe(at) || takesProbe(time.Now())):
		return "dropped"
	}
	return "kept"
}

func sampleAt(at time.Time, value float64) []byte {
	return timeseries.EncodeOne("queue", nil, timeseries.Point{T: at.UnixMilli(), V: value})
}

func TestRealPeer_VictoriaMetrics(t *testing.T) {
	victoria, proxy := monitoringtest.NewPeer(t), monitoringtest.NewPeer(t)
	victoria.Serve("starting", "victoria-metrics -storageDataPath data -httpListenAddr 127.0.0.1:$PORT")
	direct, proxied := fmt.Sprint("http://127.0.0.1:", victoria.Port), fmt.Sprint("http://127.0.0.1:", proxy.Port)
	closed := httptest.NewServer(nil)
	closed.Close()
	config := fmt.Sprintf(`users: [{username: u, password: pw, url_map: [{src_paths: [/api/v1/write], url_prefix: %q}, {src_paths: [/down], url_prefix: %q}]}]`, direct, closed.URL)
	if err := os.WriteFile(filepath.Join(proxy.Dir, "auth.yml"), []byte(config), 0o644); err != nil {
		t.Fatal(err)
	}
	proxy.Serve("starting", "vmauth -auth.config auth.yml -httpListenAddr 127.0.0.1:$PORT")
	for _, p := range []*monitoringtest.Peer{victoria, proxy} {
		monitoringtest.Await(t, "OK", func() string { return p.Run("curl -s http://127.0.0.1:$PORT/health || true") })
	}
	secure := httptest.NewTLSServer(nil)
	defer secure.Close()
	now := time.Now()
	good, garbled := sampleAt(now, 1), []byte("not compressed")
	for _, c := range []struct {
		url, password string
		body          []byte
		want          string
	}{
		{direct + "/api/v1/write", "", good, "delivered"},
		{direct + "/api/v1/write", "", garbled, "dropped"},
		{direct + "/v1/write", "", good, "kept"},
		{direct + "/", "", good, "kept"},
		{direct + "/vmui/", "", good, "kept"},
		{proxied + "/api/v1/write", "pw", good, "delivered"},
		{proxied + "/api/v1/write", "pw", garbled, "dropped"},
		{proxied + "/api/v1/write", "wrong", good, "kept"},
		{proxied + "/write", "pw", good, "kept"},
		{proxied + "/down", "pw", good, "kept"},
		{strings.Replace(secure.URL, "https", "http", 1), "", good, "kept"},
	} {
		got := deliver(t, c.url, c.password, c.body, now)
		if got != c.want {
			t.Errorf("%s with password %q: %s, want %s", c.url, c.password, got, c.want)
		}
	}
}

func TestRealPeer_ProbeSparesABacklog(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	p.Run("echo '{}' >p.yml")
	p.Serve("ready to receive", "prometheus --config.file p.yml --storage.tsdb.path data --web.listen-address 127.0.0.1:$PORT --web.enable-remote-write-receiver")
	url, start := fmt.Sprintf("http://127.0.0.1:%d/api/v1/write", p.Port), time.Now().Add(-5*time.Hour)
	for i, c := range []struct {
		at   time.Time
		want string
	}{
		{start, "delivered"},
		{start, "dropped"}, // another value at the same time
		{start.Add(time.Minute), "delivered"},
		{start.Add(-3 * time.Hour), "dropped"},
		{time.Now().Add(time.Second), "delivered"},
	} {
		got := deliver(t, url, "", sampleAt(c.at, float64(i)), c.at)
		if got != c.want {
			t.Errorf("sample %d: %s, want %s", i, got, c.want)
		}
	}
}
