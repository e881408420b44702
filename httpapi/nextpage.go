package httpapi

import (
	"context"
	"fmt"
	"reflect"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/timeline"
)

// cursorOf names the parameter that continues each list with a cursor.
var cursorOf = map[string]string{
	"list-alerts": "cursor", "list-audit": "before", "list-events": "before", "list-monitor-status": "after",
	"list-runs": "before", "list-sessions": "before", "list-switches": "before", "plan-triggers": "from",
	"get-timeline": "to",
}

// withNextPage adds Link to a list of cursorOf.
func withNextPage(op *huma.Operation, f handler) handler {
	cursor := cursorOf[op.OperationID]
	if cursor == "" {
		return f
	}
	return func(ctx context.Context, in reflect.Value) (reflect.Value, error) {
		out, err := f(ctx, in)
		if err != nil {
			return out, err
		}
		page := out.Elem().FieldByName("Body")
		next := nextCursor(in.Elem(), page)
		if next == "" {
			return out, nil
		}
		query := sentQuery(ctx)
		period, isTimeline := reflect.TypeAssert[timeline.Page](page)
		if isTimeline { // its start would otherwise move with each page
			query.Set("from", period.From.Format(time.RFC3339Nano))
		}
		if query.Get("order") == "asc" {
			query.Set("after", next)
		} else {
			query.Set(cursor, next)
		}
		exchangeOf(ctx).SetHeader("Link", fmt.Sprintf(`<%s?%s>; rel="next"`, op.Path, query.Encode()))
		return out, nil
	}
}

// nextCursor returns "" for the last page.
func nextCursor(in, page reflect.Value) string {
	switches, isArray := reflect.TypeAssert[[]futago.Switch](page)
	if isArray {
		if int64(len(switches)) < in.FieldByName("Limit").Int() {
			return ""
		}
		return fmt.Sprint(switches[len(switches)-1].Term)
	}
	next := page.FieldByName("Next")
	if page.Type() == reflect.TypeFor[timeline.Page]() {
		next = page.FieldByName("Older")
	}
	if next.IsZero() {
		return ""
	}
	at, isTime := reflect.TypeAssert[time.Time](next)
	if isTime {
		return at.Format(time.RFC3339Nano)
	}
	return fmt.Sprint(next)
}
