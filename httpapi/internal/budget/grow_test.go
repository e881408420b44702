package budget

import (
	"net/http/httptest"
	"testing"

	"github.com/futago/futago/httpapi/internal/slots"
)

func TestQueriesCountAgainstTheBudget(t *testing.T) {
	const mib = 1 << 20
	b := New(1<<30, Disk{})
	open := func(bytes int64) *Request {
		q := b.Open(httptest.NewRecorder(), slots.Caller{})
		if err := q.Reserve(t.Context(), Need{Bytes: bytes}); err != nil {
			t.Fatal(err)
		}
		return q
	}
	list, query := open(32*mib+mib), open(16*mib)
	if !query.Grow(60*mib) || query.Grow(200*mib) {
		t.Error("beside a large list, only the smaller query must fit")
	}
	list.Close()
	if !query.Grow(200 * mib) {
		t.Error("the largest query does not run alone")
	}
	query.Close()
	if b.large.used != 0 || len(b.large.sources) > 0 {
		t.Errorf("%d bytes stay reserved", b.large.used)
	}
}
