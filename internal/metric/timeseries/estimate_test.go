package timeseries

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/promql"

	"github.com/futago/futago/internal/futago"
)

const seed = `label_replace(vector(1),"a","0123456789","","")`

func nested(format, inner string, depth int) string {
	for range depth {
		inner = fmt.Sprintf(format, inner)
	}
	return inner
}

func evaluate(t *testing.T, memory *pool, query string, steps int) error {
	t.Helper()
	end, step := time.Unix(1e9, 0), time.Duration(min(steps, 1))*time.Second
	return Source{}.evaluate(t.Context(), memory, query, end.Add(-time.Duration(steps)*time.Second), end, step, func(*promql.Result, *offer) {})
}

func TestQueryMemoryIsBounded(t *testing.T) {
	const changing = `count_values("v", vector(time()))`
	many := `vector(1)` + strings.Repeat(` or label_replace(vector(1),"n","%d","","")`, 100)
	for i := range 100 {
		many = strings.Replace(many, "%d", fmt.Sprint(i), 1)
	}
	for _, c := range []struct {
		name, query string
		steps       int
		want        string
	}{
		{"join", nested(`label_join(%s,"a","","a","a","a","a","a","a","a","a","a","a")`, seed, 9), 0, "labels of more than"},
		{"separator", nested(`label_join(%s,"a","`+strings.Repeat("x", 1000)+`"`+strings.Repeat(`,"b"`, 1000)+`)`, seed, 1), 0, "labels of more than"},
		{"replace", nested(`label_replace(%s,"a","$1$1$1$1$1$1$1$1$1$1","a","(.*)")`, seed, 9), 0, "labels of more than"},
		{"through a group", nested(`label_join(vector(1) * on() group_left(a) sum by (a) (%s),"a","","a","a","a","a")`, seed, 15), 0, "labels of more than"},
		{"slow replace", `label_replace(label_replace(last_over_time(` + changing + `[300s:1s]),"a","` + strings.Repeat("x", 10000) + `","",""),"b","","a",".*x{1,1000}y")`, 0, "too costly"},
		{"values in a subquery", `count(last_over_time(` + changing + `[100000s:1s]))`, 0, "MiB of memory"},
		{"values of a subquery", `count_values("v", max_over_time(vector(time())[5s:1s]))`, 11000, "MiB of memory"},
		{"changing group", `(` + many + `) * on() group_left(v) ` + changing, 1000, "MiB of memory"},
		{"matchers", `x{` + strings.Repeat(`a=~"[\\pL\\pN ]{1,200}",`, 500) + `}`, 0, "regular expressions"},
		{"pattern", `label_replace(vector(1),"a","","","` + strings.Repeat(".{1000}", 1000) + `")`, 0, "regular expressions"},
		{"modest join", nested(`label_join(%s,"a","-","a","a")`, seed, 3), 1000, ""},
		{"steady values", `count_values("v", ` + many + `)`, 1000, ""},
		{"steady group", `(` + many + `) * on() group_left(a) ` + seed, 1000, ""},
	} {
		var before, after runtime.MemStats
		memory := &pool{limit: 32 << 20}
		runtime.ReadMemStats(&before)
		err := evaluate(t, memory, c.query, c.steps)
		runtime.ReadMemStats(&after)
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) || err != nil && futago.CodeOf(err) != futago.CodeInvalid {
			t.Errorf("%s: got %v, want %q", c.name, err, c.want)
		}
		if allocated := after.TotalAlloc - before.TotalAlloc; err != nil && allocated > 256<<20 || memory.used.Load() != 0 {
			t.Errorf("%s: allocated %d bytes, and still reserves %d", c.name, allocated, memory.used.Load())
		}
		if c.steps == 0 && !strings.Contains(c.query, "count_values") && CheckQuery(c.query) == nil {
			t.Errorf("%s: is accepted as a monitor", c.name)
		}
	}
}

func TestQueriesShareTheirMemory(t *testing.T) {
	memory := &pool{limit: 1 << 20}
	other := reservation{pool: memory}
	if err := other.raise(1 << 20); err != nil {
		t.Fatal(err)
	}
	if err := evaluate(t, memory, seed, 0); futago.CodeOf(err) != futago.CodeUnavailable {
		t.Errorf("beside another query: %v", err)
	}
	other.release()
	if evaluate(t, memory, seed, 0) != nil {
		t.Error("the memory was not released")
	}
}

func FuzzEstimate(f *testing.F) {
	for _, query := range []string{
		seed, `sum by (a) (rate(x{a=~"b.*"}[5m] @ 5)) / on(a) group_right(c) -topk(1, y)`, `count_values("v", absent(x{a="b"}))[1h:] offset 1m`, `scalar(x) > bool 1`, `"text"`,
	} {
		f.Add(query)
	}
	f.Fuzz(func(t *testing.T, query string) {
		q, err := Source{}.querier(&pool{limit: 1 << 20}).prepare(t.Context(), query, time.Unix(0, 0), time.Unix(600, 0), time.Minute)
		if err == nil {
			q.Close()
		}
		if err := CheckQuery(query); err != nil && futago.CodeOf(err) != futago.CodeInvalid {
			t.Fatal(err)
		}
	})
}

func TestSampleLimitFollowsTheMemory(t *testing.T) {
	const query = `count_over_time((vector(1) or label_replace(vector(1),'a','b','',''))[1050000s:1s])`
	small := &pool{limit: 100 << 20}
	small.engine()
	small.limit = 1 << 30 // or the estimate would refuse it first
	w := httptest.NewRecorder()
	WriteError(w, cmp.Or(evaluate(t, small, query, 0), errors.New("accepted")))
	if w.Code != http.StatusUnprocessableEntity || !strings.Contains(w.Body.String(), "too many samples") {
		t.Errorf("with little memory: %d %s", w.Code, w.Body)
	}
	if err := evaluate(t, &pool{limit: 1 << 30}, query, 0); err != nil {
		t.Errorf("with more: %v", err)
	}
}
