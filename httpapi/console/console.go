// Package console is the web console: pages made on the server from templates
// that are built in, one small script that renews their parts when something
// has changed, and nothing from other hosts. Everything that senders, nodes and
// definitions of jobs contain is escaped here, with control characters made visible.
package console

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/httpapi/internal/encoding"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/cpuqueue"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/site/situation"
	"github.com/futago/futago/internal/site/timeline"
	"github.com/futago/futago/internal/text/lazy"
)

// Caller is who looks at a page.
type Caller struct {
	Name string
	Role futago.Role
	// Check tells whether the credentials still hold; nil when they always do.
	Check func(context.Context) error
}

// Options are what Mount needs. All fields are needed but Role and SSO.
type Options struct {
	Services service.Services
	// Role is the custom role that limits the services, or nil.
	Role customRole
	// SignIn checks a password and sets the session's cookie; SignOut ends the session.
	SignIn  func(w http.ResponseWriter, r *http.Request, name, password string) error
	SignOut func(w http.ResponseWriter, r *http.Request) error
	// SSO is single sign-on.
	SSO sso.Browser
	// Caller authenticates a request.
	Caller func(r *http.Request) (Caller, error)
	// Actor admits the sender of a form, which has been parsed, if they have a role and this manager
	// takes the change. Key was made for the form: sent twice, it takes effect once.
	Actor func(r *http.Request, key string, need futago.Role) (service.Actor, error)
	// Timeline reads a page of the timeline for the caller of a request.
	Timeline func(r *http.Request, q timeline.Query, zone *time.Location) (timeline.Page, error)
	// Objects lists a kind as its REST route does for the caller of a request.
	Objects func(r *http.Request, k resource.Kind) ([]json.RawMessage, error)
	// Proposal returns what a scan proposes, or nil while that runs.
	Proposal func(r *http.Request, scan uint64) (*discovery.ScanProposal, error)
	// Situations returns what they are read from, for the caller of a request.
	Situations func(ctx context.Context) situation.Source
	// Stream takes one of the places for live streams.
	Stream func() (release func(), err error)
	// Closing ends the live streams.
	Closing <-chan struct{}
	Logger  *slog.Logger
	Version string
	Now     func() time.Time
}

// console serves the pages.
type console struct {
	o      Options
	log    *slog.Logger
	routes chi.Routes
	status *shared[futago.ClusterStatus]
	open   *shared[openSessions]
	agents *shared[*roster]

	alerts   *shared[alertList]
	summary  *shared[monitoring.Summary]
	recent   *shared[activity]
	forecast *shared[futago.Forecast]
	board    display.Board

	unused     *shared[map[string]bool]
	situations map[situation.Kind]*shared[*situation.Site]
}

// Mount adds the console's routes.
func Mount(r chi.Router, o Options) {
	c := &console{
		o: o, log: o.Logger.With("component", "console"), routes: r,
		status: &shared[futago.ClusterStatus]{ask: o.Services.Cluster.Status, now: o.Now},
		open:   &shared[openSessions]{ask: lookAtOpen(o.Services), now: o.Now, version: o.Services.Runs.RunChanges},
		agents: &shared[*roster]{ask: callRoll(o.Services), now: o.Now, rest: 10},
	}
	c.alerts = &shared[alertList]{ask: func(ctx context.Context) (alertList, error) { return c.readAlerts(ctx, alert.Query{}) }, now: o.Now, rest: 10}
	c.summary = &shared[monitoring.Summary]{ask: c.readSummary, now: o.Now, rest: 10}
	c.recent = &shared[activity]{ask: c.activity, now: o.Now, rest: 10}
	c.unused = &shared[map[string]bool]{ask: c.unusedPages, now: o.Now, rest: 100}
	c.shareSituations()
	c.forecast = &shared[futago.Forecast]{ask: o.Services.Cluster.WhatIf, now: o.Now}
	r.Group(func(r chi.Router) {
		r.Use(http.NewCrossOriginProtection().Handler)
		for name := range assets() {
			r.Get("/static/"+name, serveAsset)
		}
		r.Get("/sign-in", c.signInPage)
		r.Post("/sign-in", c.signIn)
		r.Post("/sign-out", c.signOut)
		if o.SSO != nil {
			r.Get(sso.StartPath, c.startSSO)
			r.Get(sso.CallbackPath, c.finishSSO)
		}

		for _, p := range c.pages() {
			r.Method(p.method, p.pattern, c.member(p.serve))
		}
		r.Get(display.Path+"{name}", c.displayPage)
	})
}

// source returns a template. What ends a cell of a table follows it at once, so that the style
// sheet can leave empty ones out on a phone.
func source(name string) string {
	b, err := templateFiles.ReadFile("templates/" + name + ".html")
	if err != nil {
		panic(err) // it is built in
	}
	return strings.NewReplacer("\n<td", "<td", "\n</tr>", "</tr>").Replace(actingForm().ReplaceAllString(string(b), "$0"+noDefault))
}

// Enter in a field presses its form's first button. A form that acts on alerts, jobs or a selection
// therefore begins with one that does nothing.
var actingForm = lazy.MustCompile(`<form [^>]*(method="post" action="/(?:alerts|events|sessions|work|groups|cluster)|class="[^"]*selection)[^>]*>`)

const noDefault = `<button disabled hidden></button>`

// page is what every page shows.
type page struct {
	Title   string // translated
	Name    string // follows the title, and is never translated
	Nav     string // the path of the list that it belongs to
	Member  futago.MemberID
	Version string
	Caller  Caller // Name "" when nobody is signed in
	Zone    string
	// Refresh says that the script renews the page's parts.
	Refresh bool
	// Unknown are runs of which nobody knows whether they have taken place.
	Unknown []unknownRun
	// Gap says that the chosen period begins before its history is complete.
	Gap *futago.Fact
	// Path is where a form returns to.
	Path   string
	Status int // of the answer, 200 when zero
	Body   any

	console *console
	// nodes reads the repository, at most once.
	nodes func() (*node.Index, error)
	// situations is nil on a page that shows none.
	situations *pageSituations
	// unitTriggers are all those of the one job unit that the page is about.
	unitTriggers []futago.TriggerStatus
}

// Operates says that the reader may operate jobs and alerts.
func (p page) Operates() bool { return p.Caller.Role.Allows(futago.RoleOperator) }

// handler is a page for somebody who may read. Its error is shown as a page.
type handler func(w http.ResponseWriter, r *http.Request, who Caller) error

// member admits callers who may read; others are sent to sign in.
func (c *console) member(h handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		chooseLanguage(w, r)
		chooseZone(w, r)
		if r.Method == http.MethodGet && encoding.AcceptsGzip(r) {
			w = compressible{w}
		}
		who, err := c.o.Caller(r)
		if err == nil && !who.Role.Allows(futago.RoleViewer) {
			err = futago.Errorf(futago.CodeForbidden, "%s may not read", who.Name).WithAction("ask an admin for the role viewer")
		}
		switch {
		case err == nil && r.Method == http.MethodGet && r.URL.Path != "/live":
			ctx, done := cpuqueue.AwaitReader(r.Context())
			defer done()
			err = h(w, r.WithContext(ctx), who)
			if futago.CodeOf(err) == futago.CodeNotFound && c.catchesUp(ctx) { // a link may be newer than this replica
				err = h(w, r.WithContext(ctx), who)
			}
		case err == nil:
			err = h(w, r, who)
		case futago.CodeOf(err) == futago.CodeUnauthorized && r.Header.Get(partHeader) == "" && r.URL.Path != "/live":
			c.toSignIn(w, r)
			return
		}
		if err != nil {
			c.problem(w, r, who, err)
		}
	}
}

// catchesUp reports whether this manager has all that the leader has confirmed, after a short wait.
func (c *console) catchesUp(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	objects := c.o.Services.Objects
	return objects.CatchUp(ctx) == nil
}

// statusOf are the codes that a page may meet.
var statusOf = map[futago.Code]int{
	futago.CodeInvalid:      http.StatusUnprocessableEntity,
	futago.CodeNotFound:     http.StatusNotFound,
	futago.CodeUnauthorized: http.StatusUnauthorized,
	futago.CodeForbidden:    http.StatusForbidden,
	futago.CodeUnavailable:  http.StatusServiceUnavailable,
	futago.CodeConflict:     http.StatusConflict,
	futago.CodeNotLeader:    http.StatusMisdirectedRequest,
	futago.CodeUnknown:      http.StatusGatewayTimeout,
	futago.CodeStorageFull:  http.StatusInsufficientStorage,
}

// problem shows an error as a page. Faults of Futago itself are logged in full
// and shown as a fixed phrase.
func (c *console) problem(w http.ResponseWriter, r *http.Request, who Caller, err error) {
	if r.Context().Err() != nil {
		return // the reader has gone
	}
	status, ok := statusOf[futago.CodeOf(err)]
	e, isOurs := errors.AsType[*futago.Error](err)
	if !ok || !isOurs {
		c.log.Error("page failed", "path", r.URL.Path, "err", err)
		status, e = http.StatusInternalServerError, futago.Errorf(futago.CodeInternal, "internal error").WithAction("see this manager's log")
	}
	back := "/"
	if r.Method == http.MethodPost {
		next := r.PostForm.Get("next")
		if from, err := url.Parse(r.Referer()); next == "" && err == nil { // the form was not read here
			next = from.RequestURI()
		}
		back = local(next)
	}
	c.render(w, status, "problem", page{Title: http.StatusText(status), Caller: who, Body: problemBody{e, back}})
}

// problemBody is an error, and where to go from there.
type problemBody struct {
	*futago.Error
	Back string
}

// render writes a page whole or not at all.
func (c *console) render(w http.ResponseWriter, status int, name string, p page) {
	p.Member, p.Version, p.Zone = c.o.Services.Cluster.Member(), c.o.Version, "UTC"
	if status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", "1")
	}
	c.write(w, status, templatesOf(name), "layout.html", p)
}

// show answers with a live page, or with the part of it that the script asks for. Such a part
// is a template that is called like its element, and gets what the page does.
func (c *console) show(w http.ResponseWriter, r *http.Request, name string, p page) error {
	p.Path, p.Refresh = r.URL.RequestURI(), true
	c.addReaders(&p, r)
	if part := r.Header.Get(partHeader); part != "" {
		t := templatesOf(name)
		if t.Lookup("part-"+part) == nil {
			return futago.Errorf(futago.CodeNotFound, "the page has no part %q", part)
		}
		c.write(w, http.StatusOK, t, "part-"+part, p)
		return nil
	}
	p.Unknown = c.unknown(r.Context())
	list, searches := p.Body.(historyList)
	p.Gap = c.gap(r, searches && list.foundNothing())
	c.render(w, cmp.Or(p.Status, http.StatusOK), name, p)
	return nil
}

// addReaders lets a page's templates read the nodes and the situations.
func (c *console) addReaders(p *page, r *http.Request) {
	ctx := r.Context()
	p.nodes = sync.OnceValues(func() (*node.Index, error) { return c.o.Services.Nodes.Repository(ctx) })
	p.situations = c.situationsFor(r)
	p.situations.useTriggers(p.unitTriggers)
}

// partHeader names the part of a page that the script wants.
const partHeader = "Futago-Part"
