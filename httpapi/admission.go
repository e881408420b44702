package httpapi

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/httpapi/internal/monitorapi"
	"github.com/futago/futago/httpapi/internal/slots"
	"github.com/futago/futago/internal/futago"
)

// A request that finds all slots of its class taken waits in a short queue.
const (
	admissionQueue = 64
	admissionWait  = 5 * time.Second
)

// requestClass limits how many expensive requests of one kind run concurrently.
type requestClass struct {
	name  string
	slots chan struct{}
	queue *slots.Pool
}

// admission maps operation IDs to their classes.
type admission map[string]*requestClass

func newAdmission() admission {
	a := admission{}
	class := func(name string, width int, operations ...string) {
		c := &requestClass{name, make(chan struct{}, width), slots.New(admissionQueue)}
		for _, op := range operations {
			a[op] = c
		}
	}
	class("event searches", 4, "list-events")
	class("timelines", 4, "get-timeline")
	class("lists of all alerts", 2, "am-list-alerts", "am-list-groups")
	class("job session reads", 2, "get-session")
	class("job history exports", 1, "export-sessions")
	class("metric queries", 4, monitorapi.QueryRoute, "top-series", "delete-series")
	class("reports", 2, "report-availability", "report-availability-csv", "report-jobs", "report-jobs-csv")
	class("remote writes", 8, monitorapi.RemoteWriteRoute)
	class("posts of alerts", 2, monitorapi.PostAlertsRoute)
	class("imports", 2, "put-repository", "put-jobs", "replay")
	class("exports", 2, "get-repository")
	class("plans", 2, "plan-jobs", "plan-triggers")
	class("support requests", 2, "diag", "diary")
	return a
}

// enter takes a slot, which leave returns. Its error becomes a 503 with Retry-After.
func (c *requestClass) enter(ctx context.Context, who caller) error {
	release := c.queue.Take(who.sharing())
	if release != nil {
		defer release()
		select {
		case c.slots <- struct{}{}:
			return nil
		case <-time.After(admissionWait):
		case <-ctx.Done():
		}
	}
	return futago.Errorf(futago.CodeUnavailable, "too many %s are in progress (limit %d)", c.name, cap(c.slots)).WithAction("retry in a few seconds")
}

func (c *requestClass) leave() { <-c.slots }

// admit runs before the body is read, so a waiting request holds little memory.
func (a *API) admit(ctx huma.Context, next func(huma.Context)) {
	if c := a.admission[ctx.Operation().OperationID]; c != nil {
		if err := c.enter(ctx.Context(), callerOf(ctx.Context())); err != nil {
			a.refuse(ctx, err)
			return
		}
		defer c.leave()
	}
	next(ctx)
}

// pageOperations names the operation whose class an expensive console page shares.
var pageOperations = map[string]string{
	"/events": "list-events", "/part/events": "list-events", "/part/histogram": "list-events", "/events.csv": "list-events",
	"/nodes/{id}/graphs": monitorapi.QueryRoute, "/timeline": "get-timeline", "/alerts": "am-list-alerts",
	"/sessions/{id}": "get-session", "/sessions/{id}/jobs/{job}": "get-session", "/jobs/{id}": "plan-jobs", "/schedule": "plan-triggers",
	"/sessions/{id}/failures": "get-session", "/schedule/preview": "plan-triggers", previewPath: "plan-jobs", "/explore/top": monitorapi.QueryRoute,
	"/reports": "report-availability", "/part/availability": "report-availability", "/reports/jobs": "report-jobs",
}

// pageSlot is the slot that a console request holds, if any.
type pageSlot struct{ class *requestClass }

func withPageSlot(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		slot := &pageSlot{}
		defer func() {
			if slot.class != nil {
				slot.class.leave()
			}
		}()
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), pageSlot{}, slot)))
	})
}

// admitPage runs after authentication, so anonymous requests cannot occupy slots.
func (a *API) admitPage(r *http.Request) error {
	c := a.admission[pageOperations[chi.RouteContext(r.Context()).RoutePattern()]]
	slot, ok := r.Context().Value(pageSlot{}).(*pageSlot)
	if c == nil || !ok || slot.class != nil || r.Method == http.MethodPost && r.URL.Path != previewPath {
		return nil
	}
	v, _ := r.Context().Value(visitorKey{}).(visitor)
	err := c.enter(r.Context(), v.caller)
	if err == nil {
		slot.class = c
	}
	return err
}
