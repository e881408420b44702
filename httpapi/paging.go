package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"sort"
	"strconv"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/internal/futago"
)

const maxPageSize = 10_000

// pagedBy names the unique field of the lists that their handlers return whole.
var pagedBy = map[string]string{
	"list-agents": "ID", "list-oidc-sessions": "ID", "list-group-hosts": "Host", "list-replays": "History",
	"list-guest-status": "Guest", "list-virtual-services": "Name", "list-work": "ID", "list-scans": "ID",
}

type pageQueryKey struct{}

// takePageQuery hides after and limit from the framework, which rejects parameters that
// are not in the handler's input.
func takePageQuery(ctx huma.Context, next func(huma.Context)) {
	r, _ := humachi.Unwrap(ctx)
	if rest := r.URL.Query(); rest.Has("after") || rest.Has("limit") {
		ctx = huma.WithValue(ctx, pageQueryKey{}, r.URL.Query())
		rest.Del("after")
		rest.Del("limit")
		r.URL.RawQuery = rest.Encode()
	}
	next(ctx)
}

// withPaging adds after, limit and Link to a list of pagedBy.
func withPaging(op *huma.Operation, output reflect.Type, f handler) handler {
	field := pagedBy[op.OperationID]
	if field == "" || op.Method != http.MethodGet {
		return f
	}
	if _, ok := output.Field(0).Type.Elem().FieldByName(field); !ok {
		panic(op.OperationID + " has no field " + field)
	}
	size := &huma.Schema{Type: huma.TypeInteger, Minimum: new(1.0), Maximum: new(float64(maxPageSize))}
	op.Middlewares = append(op.Middlewares, takePageQuery)
	op.Parameters = append(op.Parameters,
		&huma.Param{Name: "after", In: "query", Schema: text(""), Description: "Start after this name or ID."},
		&huma.Param{Name: "limit", In: "query", Schema: size, Description: "Page size. The default is all objects."})
	return func(ctx context.Context, in reflect.Value) (reflect.Value, error) {
		out, err := f(ctx, in)
		if q, paged := ctx.Value(pageQueryKey{}).(url.Values); err == nil && paged {
			err = cutPage(exchangeOf(ctx), out.Elem().Field(0), field, q)
		}
		return out, err
	}
}

func cutPage(x huma.Context, list reflect.Value, field string, q url.Values) error {
	limit, err := strconv.Atoi(q.Get("limit"))
	if q.Has("limit") && (err != nil || limit < 1 || limit > maxPageSize) {
		return futago.Errorf(futago.CodeInvalid, "query.limit: %.20q is not a valid page size", q.Get("limit")).WithAction("use 1 to %d", maxPageSize)
	}
	keys, order := make([]string, list.Len()), []int{}
	for i := range keys {
		keys[i] = fmt.Sprint(list.Index(i).FieldByName(field))
		if keys[i] > q.Get("after") {
			order = append(order, i)
		}
	}
	sort.Slice(order, func(i, j int) bool { return keys[order[i]] < keys[order[j]] })
	if limit > 0 && len(order) > limit {
		order = order[:limit]
		q.Set("after", keys[order[limit-1]])
		x.SetHeader("Link", fmt.Sprintf(`<%s?%s>; rel="next"`, x.Operation().Path, q.Encode()))
	}
	page := reflect.MakeSlice(list.Type(), 0, len(order))
	for _, i := range order {
		page = reflect.Append(page, list.Index(i))
	}
	list.Set(page)
	return nil
}
