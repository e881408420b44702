package timeseries

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/prometheus/prometheus/promql"
)

// Each query would spend many minutes on its only series.
func TestTimeoutStopsARangeFunction(t *testing.T) {
	for _, query := range []string{
		`max_over_time(quantile_over_time(0.5, vector(time())[3d:1s])[3d:1s])`,
		`count_values("v", max_over_time(deriv((vector(time())[3d:1s]))[3d:1s] @ 1000000))`,
	} {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		at := time.Unix(1e9, 0)
		err := Source{}.evaluate(ctx, &pool{limit: 1 << 30}, query, at, at, 0, func(*promql.Result, *offer) {})
		cancel()
		if _, ok := errors.AsType[promql.ErrQueryTimeout](err); !ok {
			t.Errorf("%s: %v", query, err)
		}
	}
}
