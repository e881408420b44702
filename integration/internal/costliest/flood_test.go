package costliest

import (
	"encoding/json"
	"fmt"
	"math"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/klauspost/compress/snappy"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/test/tier"
)

func field(b []byte, number protowire.Number, message []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(b, number, protowire.BytesType), message)
}

// longSeries returns a request of remote write whose series each have another label of 4,000 bytes.
func longSeries(from, count int) []byte {
	label := func(name, value string) []byte { return field(field(nil, 1, []byte(name)), 2, []byte(value)) }
	sample := protowire.AppendFixed64(protowire.AppendTag(nil, 1, protowire.Fixed64Type), math.Float64bits(1))
	sample = protowire.AppendVarint(protowire.AppendTag(sample, 2, protowire.VarintType), uint64(time.Now().UnixMilli()))
	var request []byte
	for i := range count {
		series := field(field(nil, 1, label("__name__", "calls")), 1, label("query", fmt.Sprintf("%04000d", from+i)))
		request = field(request, 1, field(series, 2, sample))
	}
	return snappy.Encode(nil, request)
}

func (c *cluster) put(t *testing.T, method, path, body string) {
	t.Helper()
	must(t, c.Upload(t.Context(), method, "/api/v1/"+path, "", "application/json", []byte(body), nil))
}

func (c *cluster) awaitText(t *testing.T, path string, params url.Values, want string) {
	t.Helper()
	await(t, want+" at "+path, func() bool {
		time.Sleep(200 * time.Millisecond)
		var reply json.RawMessage
		return c.Get(t.Context(), path, params, &reply) == nil && strings.Contains(string(reply), want)
	})
}

// TestFloods has one source exceed the limits on series, alerts and query memory amid a burst of traps.
// Another source's critical alert, samples and job must all arrive.
func TestFloods(t *testing.T) {
	tier.Lab(t)
	c := start(t)
	before := c.status(t)
	c.put(t, "PUT", "retention-policies/default", `{"name":"default","metrics":{"max_series":30000}}`)
	c.put(t, "PUT", "rules/probe", `{"name":"probe","order":1000000,"priority":"critical","event":{"pattern":"unrelated trap (?P<key>\\S+)"}}`)

	refused := false
	for from := 0; from < 32_000; from += 500 {
		err := c.Upload(t.Context(), "POST", "/prometheus/api/v1/write", "", "application/x-protobuf", longSeries(from, 500), nil)
		refused = refused || futago.CodeOf(err) == futago.CodeInvalid
	}
	if !refused {
		t.Fatal("the series did not reach their limit")
	}
	for from := 0; from < 60_000; from += 2000 {
		alerts := make([]string, 2000)
		for i := range alerts {
			alerts[i] = fmt.Sprintf(`{"labels":{"alertname":"noise","severity":"info","id":"%d"}}`, from+i)
		}
		_ = c.Upload(t.Context(), "POST", "/api/v2/alerts", "", "application/json", []byte("["+strings.Join(alerts, ",")+"]"), nil) // the last are refused
	}
	for i := range 20_000 {
		_, err := fmt.Fprintf(c.syslog[i%2], "<15>Jan  4 08:00:00 chatty app: line %d", i/2)
		must(t, err)
	}
	params := url.Values{"query": {"calls"}, "match[]": {"calls"}}
	for _, path := range []string{"series", "label/query/values", "query"} {
		var readers sync.WaitGroup
		for range 4 {
			readers.Go(func() {
				var reply struct{ Status string }
				err := c.Get(t.Context(), "/prometheus/api/v1/"+path, params, &reply)
				if err != nil && !strings.Contains(err.Error(), "memory") {
					t.Errorf("%s: %v", path, err)
				}
			})
		}
		readers.Wait()
		t.Logf("after %s: %s", path, c.peak(before.Leader))
	}

	c.put(t, "POST", "monitors", `[{"name":"closed","on":"n1","every":"1s","tcp":{"port":1}},
		{"name":"other","on":"n1","every":"1s","promql":{"record":"other:value","query":"vector(42)"}}]`)
	c.put(t, "POST", "jobs", `[{"id":"payroll","jobs":[{"id":"j","on":"web1","run":{"command":"true"}}]}]`)
	c.put(t, "POST", "sessions", `{"unit":"payroll"}`)
	t.Logf("the critical trap was notified after %s", c.probe(t))
	c.awaitText(t, "/prometheus/api/v1/query", url.Values{"query": {`sum(other:value) + sum(monitor_up{monitor="closed"})`}}, `"42"`)
	c.awaitText(t, "/api/v1/sessions", url.Values{"unit": {"payroll"}}, `"normal"`)
	c.awaitText(t, "/api/v1/series/top", nil, `"metric":"calls"`)

	after := c.status(t)
	for i, m := range after.Members {
		if !m.Local.StartedAt.Equal(before.Members[i].Local.StartedAt) {
			t.Errorf("manager %s has restarted", m.Member)
		}
		t.Logf("manager %s: %s", m.Member, c.peak(m.Member))
	}
}
