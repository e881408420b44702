package httpapi

import (
	"context"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/internal/futago"
)

// onParameter selects a node or scope in every list that has nodes.
const onParameter = "on"

// onAliases names the parameter that on stands for, in the lists that had another name first.
var onAliases = map[string]string{
	"list-events": "facility", "follow-events": "facility", "list-nodes": "scope", "list-offers": "node", "list-template-uses": "node",
}

// sentQueryKey has a request's query before any middleware takes its parameters.
type sentQueryKey struct{}

func sentQuery(ctx context.Context) url.Values {
	query, _ := ctx.Value(sentQueryKey{}).(url.Values)
	return maps.Clone(query)
}

// useWholeRequest is the middleware that refuses what an operation would drop: a body that it does not take,
// and further values of a parameter that takes one. Other products' protocols keep their own rules.
func (a *API) useWholeRequest(ctx huma.Context, next func(huma.Context)) {
	op := ctx.Operation()
	r, w := humachi.Unwrap(ctx)
	if !strings.HasPrefix(op.Path, "/api/v1/") {
		next(ctx)
		return
	}
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		a.refuse(ctx, fieldProblem("query", err.Error()))
		return
	}
	alias := onAliases[op.OperationID]
	if alias != "" && query.Has(onParameter) {
		query[alias] = append(query[alias], query[onParameter]...)
		query.Del(onParameter)
		r.URL.RawQuery = query.Encode()
	}
	for _, p := range op.Parameters {
		values := query[p.Name]
		differ := slices.ContainsFunc(values, func(v string) bool { return v != values[0] })
		if p.In == "query" && differ && !takesSeveral(p) {
			a.refuse(ctx, fieldProblem("query."+p.Name, "expected one value, but it is repeated"))
			return
		}
	}
	if op.RequestBody == nil && hasContent(w, r) {
		a.refuse(ctx, fieldProblem("body", "this operation takes no body"))
		return
	}
	next(huma.WithValue(ctx, sentQueryKey{}, query))
}

func takesSeveral(p *huma.Param) bool {
	return p.Schema != nil && p.Schema.Type == huma.TypeArray && (p.Explode == nil || *p.Explode)
}

// hasContent consumes a request's body, and reports whether it says anything. Many clients always send an empty object.
func hasContent(w http.ResponseWriter, r *http.Request) bool {
	if r.ContentLength == 0 {
		return false
	}
	const longestEmpty = 64
	deadlines := http.NewResponseController(w) // every real connection has them
	_ = deadlines.SetReadDeadline(time.Now().Add(requestTimeout))
	start, err := io.ReadAll(io.LimitReader(r.Body, longestEmpty))
	tokens := strings.Join(strings.Fields(string(start)), "")
	if err != nil || len(start) == longestEmpty || !slices.Contains([]string{"", "{}", "null"}, tokens) {
		return true
	}
	_ = deadlines.SetReadDeadline(time.Time{})
	r.Body, r.ContentLength, r.TransferEncoding = http.NoBody, 0, nil
	return false
}

// describeOn documents the alias of a list, if it has one.
func describeOn(op *huma.Operation) {
	alias := onAliases[op.OperationID]
	i := slices.IndexFunc(op.Parameters, func(p *huma.Param) bool { return p.Name == alias })
	if i < 0 {
		return
	}
	op.Parameters[i].Required = false
	on := *op.Parameters[i]
	on.Name, on.Description = onParameter, "A node or scope. It is the same as "+alias+"."
	op.Parameters = append(op.Parameters, &on)
}

// nodesOn returns the sorted nodes that the parameter on selects.
func (a *API) nodesOn(ctx context.Context, on futago.FacilityID) ([]futago.FacilityID, error) {
	x, err := a.o.Services.Nodes.Repository(ctx)
	if err != nil {
		return nil, err
	}
	nodes := x.Nodes(on)
	_, isScope := x.Scope(on)
	if !isScope && len(nodes) == 0 {
		return nil, futago.Errorf(futago.CodeInvalid, "query.on: there is no node or scope %q", on).WithAction("see futago scopes")
	}
	return nodes, nil
}

func isAmong(sorted []futago.FacilityID, node futago.FacilityID) bool {
	_, found := slices.BinarySearch(sorted, node)
	return found
}
