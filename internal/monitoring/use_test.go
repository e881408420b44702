package monitoring

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/resource/yamljson"
)

func TestUsesAreValidated(t *testing.T) {
	const plain, signedIn = "http: {url: 'http://a.test/'}", "http: {url: 'http://a.test/', user: u, password: hunter22}"
	for _, c := range [][3]string{
		{plain, "every: 5m, http.insecure: true, thresholds.latency_ms.warning: 2s", "<nil>"},
		{plain, "every: 1ms", "between 1s and 24h"},
		{plain, "every: soon", "uses[0].values"},
		{plain, "tcp.port: 1", "not a tcp check"},
		{plain, "http.password: x", "cannot set a secret"},
		{plain, "uses: x", "not a single value"},
		{plain, "via: relay", "cannot have its own via"},
		{plain, "http.url: 'http://b.test/?token=hunter22'", "contains a credential"},
		{signedIn, "http.contains: Cart", "<nil>"},
		{signedIn, "http.url: 'http://b.test/'", "cannot have its own http.url"},
		{"sql: {driver: mysql, query: SELECT 1}", "sql.host: b.test", "cannot have its own sql.host"},
	} {
		m, err := yamljson.ReadOne[Monitor](fmt.Appendf(nil, "{name: m, on: web, %s, uses: [{node: shop, values: {%s}}]}", c[0], c[1]))
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprint(m.Validate())
		if !strings.Contains(got, c[2]) || strings.Contains(got, "hunter22") {
			t.Errorf("%s: got %s, want %s", c[1], got, c[2])
		}
	}
}
