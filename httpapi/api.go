package httpapi

import (
	"cmp"
	"context"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"
	"github.com/go-chi/chi/v5"
	"github.com/go-chi/chi/v5/middleware"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/futago/futago/httpapi/internal/alertapi"
	"github.com/futago/futago/httpapi/internal/budget"
	"github.com/futago/futago/httpapi/internal/monitorapi"
	"github.com/futago/futago/httpapi/internal/queue"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/httpapi/internal/slots"
	"github.com/futago/futago/httpapi/park"
	"github.com/futago/futago/internal/alert/acklink"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/memlimit"
)

// Bounds of one request.
const (
	requestTimeout = rest.Timeout     // of work, streams apart
	writeTimeout   = 60 * time.Second // until the answer begins; the budget then renews it while the client reads
)

// API answers for one manager. Its methods are safe for concurrent use.
type API struct {
	o       Options
	log     *slog.Logger
	auth    *authenticator
	metrics *metrics
	spec    lazyDocument
	streams *slots.Pool
	files   chan struct{} // one for each part on its way
	closing chan struct{}
	once    sync.Once
	held    *park.Lot   // polls of agents
	gate    queue.Gate  // of agents
	turns   queue.Turns // of changes of runs

	keys     keyTurns
	waiters  atomic.Int32
	floating *Floating

	budget *budget.Budget
	roles  roleCache
	visits visitCounts

	routesOnce sync.Once
	routes     http.Handler
}

// New makes the API.
func New(o Options) (*API, error) {
	if o.Now == nil {
		o.Now = time.Now
	}
	a := &API{
		o: o, log: o.Logger.With("component", "httpapi"), auth: newAuthenticator(o), metrics: newMetrics(),
		streams: slots.New(maxStreams), files: make(chan struct{}, maxFiles), closing: make(chan struct{}), held: park.New(), turns: make(queue.Turns, queue.MaxTurns),
		budget: budget.New(cmp.Or(o.Memory, memlimit.Capacity()), budget.Disk{Dir: o.ReplyDir, Spare: o.SpareDisk}),
	}
	a.floating = newFloating(o.Floating)
	a.spec = sync.OnceValues(func() (document, error) { return describe(a) })
	return a, nil
}

// Close ends the live streams, which would otherwise hold up the shutdown of an
// HTTP server. Requests under way go on. It may be called more than once.
func (a *API) Close() error {
	a.once.Do(func() { close(a.closing) })
	return a.held.Close()
}

// Held holds the polls of agents. The server of [API.Handler] must serve it too.
func (a *API) Held() *park.Lot { return a.held }

// Floating needs the hooks of the server of [API.Handler].
func (a *API) Floating() *Floating { return a.floating }

// Handler serves the API and the console to everybody, with authentication.
func (a *API) Handler() http.Handler {
	a.routesOnce.Do(func() { a.routes = a.handler() }) // a large part of a manager's start
	return a.routes
}

// LocalHandler serves this host's own socket: who may open it may do anything.
func (a *API) LocalHandler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		a.Handler().ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), localSocketKey{}, true)))
	})
}

type localSocketKey struct{}

func fromLocalSocket(r *http.Request) bool { return r.Context().Value(localSocketKey{}) != nil }

// admitCaller authenticates every request but those of the local socket.
func (a *API) admitCaller(next http.Handler) http.Handler {
	local, remote := localOnly(next), a.authenticate(next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if fromLocalSocket(r) {
			local.ServeHTTP(w, r)
		} else {
			remote.ServeHTTP(w, r)
		}
	})
}

// visitorOf is [API.admitCaller] for the console, which answers a failure itself.
func (a *API) visitorOf(r *http.Request) (caller, error) {
	if fromLocalSocket(r) {
		return localOperator, nil
	}
	return a.identify(r)
}

func (a *API) handler() http.Handler {
	r := chi.NewRouter()
	r.Use(a.unproxy, amErrors, a.observe, a.recoverer, secureHeaders, middleware.GetHead)
	r.Get("/healthz", health)
	r.Get("/readyz", a.ready)
	r.Get("/leaderz", a.readyToLead)
	r.Get("/openapi.json", a.spec.serve(document.serveJSON))
	r.Get("/openapi.yaml", a.spec.serve(document.serveYAML))
	if a.o.Join != nil {
		r.Handle("/join/v1", a.o.Join)
	}
	a.agentRoutes(r)
	links := alertapi.LinkPage{Server: server{a}, Alerts: a.o.Services.Alerts, Objects: a.o.Services.Objects, Key: acklink.Key(a.o.SessionKey)}
	r.With(a.audit).Get(acklink.Path, links.ServeHTTP)
	r.With(a.audit).Post(acklink.Path, links.ServeHTTP)
	monitorapi.MountCalls(r, server{a}, a.o.Services.Monitors)
	a.deviceRoutes(r)
	r.Group(func(r chi.Router) {
		r.Use(a.awaiting, a.audit, a.admitCaller, a.metered)
		r.With(a.viewer).Method(http.MethodGet, "/metrics", promhttp.HandlerFor(
			prometheus.Gatherers{a.o.Gatherer, a.metrics.registry},
			promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError, MaxRequestsInFlight: 4, Timeout: requestTimeout}))
		monitorapi.MountPrometheus(r, server{a})
		a.operations(humachi.New(r, humaConfig()))
	})
	a.mountConsole(r, a.visitorOf)
	r.NotFound(func(w http.ResponseWriter, r *http.Request) {
		writeProblem(w, r, a.problem(r.Context(), futago.Errorf(futago.CodeNotFound, "there is no %s", r.URL.Path).
			WithAction("see /openapi.yaml for the available paths")))
	})
	r.MethodNotAllowed(notAllowed(r))
	return r
}

// operations registers everything that the OpenAPI document describes.
func (a *API) operations(api huma.API) {
	a.statusOperations(api)
	a.eventOperations(api)
	a.resourceOperations(api)
	a.calendarOperations(api)
	a.ownAccountOperations(api)
	a.directoryOperation(api)
	a.providerTestOperation(api)
	a.auditOperation(api)
	a.timelineOperation(api)
	a.displayLinkOperation(api)
	a.joinTokenOperation(api)
	a.thirdVoteOperations(api)
	a.historyOperations(api)
	a.maintenanceOperations(api)
	a.drillOperation(api)
	a.backupOperation(api)
	a.diagOperations(api)
	a.replayOperations(api)
	a.runOperations(api)
	a.repositoryOperations(api)
	a.planOperation(api)
	a.sessionOperations(api)
	a.triggerOperations(api)
	a.groupOperations(api)
	a.agentOperations(api)
	a.outcomeOperations(api)
	registerSubjects(routerOf(a, api))
	monitorapi.RegisterCallURL(routerOf(a, api), a.managerOrigins)
	allowViaLeader(api.OpenAPI().Components.Schemas)
}

// notAllowed answers a wrong method with those that are right (RFC 9110, 15.5.6).
func notAllowed(routes chi.Routes) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		for _, m := range []string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete} {
			if routes.Match(chi.NewRouteContext(), m, r.URL.Path) {
				w.Header().Add("Allow", m)
			}
		}
		writeProblem(w, r, &Problem{
			Title: http.StatusText(http.StatusMethodNotAllowed), Status: http.StatusMethodNotAllowed, Code: futago.CodeInvalid,
			Detail: r.URL.Path + " does not allow " + r.Method, Action: "see /openapi.yaml for the allowed methods",
		})
	}
}

func health(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = w.Write([]byte("ok\n")) // the client is gone if this fails
}

// ready asks nobody for credentials, so it does not repeat causes, which may
// name files and addresses.
func (a *API) ready(w http.ResponseWriter, r *http.Request) {
	err := a.o.Services.Cluster.Ready(r.Context())
	if err == nil {
		health(w, r)
		return
	}
	a.log.Debug("not ready", "err", err)
	p := a.problem(r.Context(), err)
	p.Status, p.Title = http.StatusServiceUnavailable, http.StatusText(http.StatusServiceUnavailable)
	p.Detail, p.Action = "this manager is not serving requests now", "see futago status on its host"
	writeProblem(w, r, p)
}
