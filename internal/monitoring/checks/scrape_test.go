package checks

import (
	"compress/gzip"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/resource/yamljson"
)

func checkAt(t *testing.T, server *httptest.Server, fields, want string) monitoring.Result {
	t.Helper()
	m := monitoringtest.Parse(t, strings.ReplaceAll(fields, "$URL", server.URL))
	r := New(&m.Check, &futago.Node{ID: "n1"}, monitoringtest.Keys{}).Run(t.Context(), time.Minute)
	monitoringtest.Expect(t, m, r, want)
	return r
}

func TestScrape(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/private":
			if r.Header.Get("Authorization") != "Bearer s3cret" || r.Header.Get("X-Node") != "n1" || r.Header.Get("X-Prometheus-Scrape-Timeout-Seconds") == "" {
				w.WriteHeader(http.StatusUnauthorized)
				return
			}
			w.Header().Set("Content-Encoding", "gzip")
			z := gzip.NewWriter(w)
			fmt.Fprint(z, "a 1\n")
			z.Close()
		case "/broken":
			fmt.Fprint(w, "a 1\nb one\n")
		case "/metrics":
			fmt.Fprint(w, "go_a 1\ngo_b 2\napp_c 3\n")
		}
	}))
	defer server.Close()
	for fields, want := range map[string]string{
		`url: $URL/metrics`:                     `^ok latency_ms=\S+ samples=3$`,
		`url: $URL/metrics, keep: ^go, drop: b`: `^ok .* samples=1$`,
		`url: $URL/metrics, sample_limit: 2`:    `^critical .*3 samples, and sample_limit is 2`,
		`url: $URL/broken`:                      `^critical .*line 2`,
		`url: $URL/empty`:                       `^unknown .*no samples`,
		`url: $URL/private`:                     `^critical .*401`,
		`url: $URL/private, token: s3cret, headers: {X-Node: "{{node.id}}"}`: `^ok .* samples=1$`,
	} {
		item := checkAt(t, server, "scrape: {insecure: true, "+fields+"}", want)[0]
		if item.Samples == nil || len(item.Samples.Series) > 0 != (item.Outcome == "") {
			t.Errorf("%s: only a healthy scrape has series, and each is reported: %+v", fields, item)
		}
	}
	checkAt(t, server, "scrape: {url: $URL/metrics}", "^critical .*TLS")
}

func TestHTTP_JSON(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/page" {
			fmt.Fprint(w, "<html>")
			return
		}
		fmt.Fprint(w, "\uFEFF", `{"queue": {"size": 12, "a.b": "0.004"}, "ready": true, "none": null, "list": [{"age": 1}, {"age": 7e2}]}`)
	}))
	defer server.Close()
	for fields, want := range map[string]string{
		`json: {a: queue.size, b: '$.queue["a.b"]', c: ready, d: "list[-1].age", e: list.0.age, f: list.length()}}`: `^ok .* a=12 b=0.004 c=1 d=700 e=1 f=2$`,
		`json: {q: queue.size}}, thresholds: {q: {warning: 10}}`:                                                    `^warning .*q is 12 \(above 10\)`,
		`json: {a: none, b: queue, c: "list[2]", d: ready.length(), e: ready}}`:                                     `^critical .* e=1 a: none is not a number; b: queue is not a number; c: list\[2\] is not in the body; d: .*array`,
	} {
		checkAt(t, server, "http: {url: $URL, "+fields, want)
	}
	checkAt(t, server, "http: {url: $URL/page, json: {a: b}}", "^critical .*not valid JSON")
	kind := monitoringtest.Parse(t, "http: {url: 'http://h/', json: {a: b}}").Type()
	if v := kind.Rounded(monitoring.Value{Metric: "a", Value: 0.004}); v.Value != 0.004 {
		t.Errorf("a number from JSON was rounded to %v", v)
	}
	for _, numbers := range []string{`{status: a}`, `{"a b": a}`, `{a: ""}`, `{a: "b[*]"}`, `{a: b..c}`} {
		m, err := yamljson.ReadOne[monitoring.Monitor]([]byte(`{name: m, on: n1, http: {url: "http://h/", json: ` + numbers + `}}`))
		if err != nil || m.Validate() == nil {
			t.Errorf("%s was not refused by validation (%v)", numbers, err)
		}
	}
}
