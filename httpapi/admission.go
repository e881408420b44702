package httpapi

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"
	"github.com/klauspost/compress/snappy"

	"github.com/futago/futago/httpapi/internal/budget"
	"github.com/futago/futago/httpapi/internal/jsoncheck"
	"github.com/futago/futago/httpapi/internal/monitorapi"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
)

// The memory of a request's work, apart from its body. [budget.Request.Reserve] raises it for a route with large replies.
const (
	smallWork = 64 << 10
	listWork  = 2 << 20
	pageWork  = 16 << 20 // a page of history
	siteWork  = 48 << 20 // all nodes, or all runs of a session
)

// heavyRoutes are the operations and console pages that build more than an ordinary list.
var heavyRoutes = map[int64][]string{
	pageWork: {
		"list-events", "/events", "/part/events", "/part/histogram", "/events.csv",
		"list-alerts", "am-list-alerts", "list-audit", "get-timeline", "/timeline",
		"plan-jobs", "plan-triggers", "/jobs/{id}", "/schedule", "/schedule/preview", previewPath,
		monitorapi.QueryRoute, "top-series", "delete-series", "/nodes/{id}/graphs", "/explore/top",
		"diary", "get-runs-outcome",
	},
	siteWork: {
		"am-list-groups", "/alerts", "get-repository", "put-repository", "replay", "diag",
		"get-session", "export-sessions", "/sessions/{id}", "/sessions/{id}/jobs/{job}", "/sessions/{id}/failures",
		"report-availability", "report-availability-csv", "report-jobs", "report-jobs-csv", "/reports", "/part/availability", "/reports/jobs",
	},
}

// essentialRoutes show a cluster's state, sign a user in, or repair the cluster.
var essentialRoutes = []string{
	"status", "whoami", "create-login", "/cluster",
	"switch", "get-switch", "get-switch-outcome", "get-maintenance-outcome", "get-group-outcome", "get-maintenance", "put-maintenance", "end-maintenance", "put-third-vote", "create-join-token",
	"confirm-clock", "get-fence", "confirm-fence", "end-safe-mode", "purge-events", "operate-group",
}

// needOf returns what an operation or console page reserves, apart from its body.
func needOf(route string) budget.Need {
	need := budget.Need{Route: route, Bytes: smallWork, Essential: slices.Contains(essentialRoutes, route), BodyTimeout: requestTimeout}
	isList := strings.HasPrefix(route, "list-") || strings.HasPrefix(route, "/")
	if isList && !need.Essential {
		need.Bytes = listWork
	}
	for bytes, routes := range heavyRoutes {
		if slices.Contains(routes, route) {
			need.Bytes = bytes
		}
	}
	return need
}

// metered gives a request its account in the budget. It follows authentication, so anonymous requests reserve nothing.
func (a *API) metered(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		account := a.budget.Open(w, callerOf(r.Context()).sharing())
		defer account.Close()
		defer func() {
			if account.Lost && recover() != nil { // the framework panics when it cannot write, but that is no fault
				panic(http.ErrAbortHandler)
			}
		}()
		next.ServeHTTP(account, r.WithContext(timeseries.WithBudget(r.Context(), account.Grow)))
		account.Send()
	})
}

// admit receives the body of a request that has passed [API.metered], and then reserves the memory for its work.
// explain may replace the refusal of a body that has too many items.
func admit(w http.ResponseWriter, r *http.Request, need budget.Need, explain func(body []byte) error) error {
	account, isMetered := w.(*budget.Request)
	if !isMetered {
		return futago.Errorf(futago.CodeInternal, "route %s is outside the budget", need.Route)
	}
	body, err := account.Receive(r, need)
	if err != nil {
		return err
	}
	if need.Route == monitorapi.RemoteWriteRoute {
		const copies = 3                   // the message, its samples, and their log entry
		size, _ := snappy.DecodedLen(body) // the route reports a wrong one
		need.Bytes += copies * int64(size)
		return account.Reserve(r.Context(), need)
	}
	parsing := fileMemory(need.Route, r, body)
	if err := account.CheckFile(parsing); err != nil {
		return err
	}
	shape := jsoncheck.Measure(body)
	if err := shape.CheckPaths(); err != nil {
		return err
	}
	tooMany := shape.CheckItems()
	if tooMany == nil {
		need.Bytes += max(shape.Memory(), parsing)
		return account.Reserve(r.Context(), need)
	}
	if explain == nil {
		return tooMany
	}
	need.Bytes += int64(len(body))
	if err := account.Reserve(r.Context(), need); err != nil {
		return err
	}
	return cmp.Or(explain(body), tooMany)
}

// admitOperation returns the middleware that admits an operation. Streams and backups have their own slots.
func (a *API) admitOperation(id string, schemas huma.Registry) func(huma.Context, func(huma.Context)) {
	ofRoute := needOf(id)
	return func(ctx huma.Context, next func(huma.Context)) {
		op, need := ctx.Operation(), ofRoute
		if !live(op.Path) && id != "backup" {
			r, w := humachi.Unwrap(ctx)
			need.MaxBody, need.BodyTimeout = op.MaxBodyBytes, cmp.Or(op.BodyReadTimeout, need.BodyTimeout)
			if err := admit(w, r, need, func(body []byte) error { return manyMistakes(op, schemas, body) }); err != nil {
				a.refuse(ctx, err)
				return
			}
		}
		next(ctx)
	}
}

// limitMistakes returns the last middleware of an operation. It refuses a body with more mistakes than an error lists.
func (a *API) limitMistakes(schemas huma.Registry) func(huma.Context, func(huma.Context)) {
	return func(ctx huma.Context, next func(huma.Context)) {
		var refusal error
		r, _ := humachi.Unwrap(ctx)
		mayBeLarge := r.ContentLength < 0 || r.ContentLength > jsoncheck.Small
		if mayBeLarge && ctx.Operation().RequestBody != nil {
			rewriteBody(ctx, func(body []byte) []byte {
				refusal = manyMistakes(ctx.Operation(), schemas, body)
				return body
			})
		}
		if refusal != nil {
			a.refuse(ctx, refusal)
			return
		}
		next(ctx)
	}
}

// manyMistakes returns the refusal of a body with more mistakes than an error lists, or nil.
func manyMistakes(op *huma.Operation, schemas huma.Registry, body []byte) error {
	content := op.RequestBody.Content[formJSON]
	if content == nil || content.Schema == nil || op.SkipValidateBody {
		return nil
	}
	found := jsoncheck.Find(schemas, content.Schema, "body", body)
	if found.Count <= jsoncheck.MaxListed {
		return nil
	}
	return invalidRequest(http.StatusUnprocessableEntity, "", found)
}

// maxPageBody is the largest body that a console page takes: a draft of the editor.
const maxPageBody = 4 << 20

// admitPage admits a request for a console page.
func admitPage(account *budget.Request, r *http.Request, route string) error {
	need := needOf(route)
	if r.Method == http.MethodPost {
		const perByte = 64 // a form is decoded, and shown again
		need.MaxBody = maxPageBody
		need.Bytes = smallWork + perByte*maxPageBody
		if r.ContentLength >= 0 {
			need.Bytes = smallWork + perByte*min(r.ContentLength, maxPageBody)
		}
		if route == previewPath {
			need.Bytes += pageWork
		}
	}
	return admit(account, r, need, nil)
}
