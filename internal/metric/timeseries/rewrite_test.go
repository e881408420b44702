package timeseries

import (
	"cmp"
	"testing"
	"time"

	"github.com/prometheus/prometheus/promql"
)

func TestHideNode(t *testing.T) {
	for query, want := range map[string]string{
		`sum without (instance) (a)`:                             `sum without (instance, node) (a)`,
		`a / (2 * count by (instance, job) (b))`:                 `a / ignoring (node) (2 * count by (instance, job) (b))`,
		`a / ignoring (instance) group_left () sum by (job) (a)`: `a / ignoring (instance, node) group_left () sum by (job) (a)`,
		`a * on (instance, job) b unless c`:                      `a * on (instance, job) b unless ignoring (node) c`,
		`a / b`:                                                  "",
		`sum by (instance) (a) > 1`:                              "",
		`a / sum by (instance, node) (b)`:                        "",
		`a / sum(sum by (instance) (b))`:                         "",
	} {
		expr, err := parse(query, 0, new(patternCost))
		if err != nil {
			t.Fatal(err)
		}
		if changed := hideNode(expr); changed != (want != "") || expr.String() != cmp.Or(want, query) {
			t.Errorf("%s becomes %s (%v)", query, expr, changed)
		}
	}
}

// docs/upgrade.md relies on this.
func TestEmptyWithoutKeepsNodesApart(t *testing.T) {
	const x = `(label_replace(vector(1), "node", "a", "", "") or label_replace(vector(2), "node", "b", "", ""))`
	for query, want := range map[string]string{
		"sum without (instance) " + x:    "{} => 3 @[0]",
		"sort(sum without () " + x + ")": `{node="a"} => 1 @[0]` + "\n" + `{node="b"} => 2 @[0]`,
	} {
		got, at := "", time.Unix(0, 0)
		if err := (Source{}).evaluate(t.Context(), &pool{limit: 32 << 20}, query, at, at, 0, func(r *promql.Result) { got = r.String() }); err != nil || got != want {
			t.Errorf("%s: got %s, %v", query, got, err)
		}
	}
}
