package timeseries

import (
	"cmp"
	"testing"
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
