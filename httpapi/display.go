package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/display"
)

// maxVisits is how many requests for one display a manager answers in a second.
const maxVisits = 50

// visitCounts has the requests for each display in the current second.
type visitCounts struct {
	mu     sync.Mutex
	second int64
	counts map[string]int
}

func (v *visitCounts) admit(name string, now time.Time) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.counts == nil || v.second != now.Unix() {
		v.second, v.counts = now.Unix(), map[string]int{}
	}
	v.counts[name]++
	return v.counts[name] <= maxVisits
}

func (a *API) storedDisplay(ctx context.Context, name string) (d display.Display, revision string, _ error) {
	o, err := a.o.Services.Objects.GetObject(ctx, display.Displays, name)
	if err != nil {
		return d, "", err
	}
	err = json.Unmarshal(o.Value, &d)
	return d, o.Revision, err
}

// managerOrigins returns the managers' own addresses, as far as they are known.
func (a *API) managerOrigins(ctx context.Context) []string {
	origins := []string{}
	status, _ := a.o.Services.Cluster.Status(ctx) // a link also works at the address by which it was asked for
	for _, m := range status.Members {
		if m.Address != "" && m.Member.Peer() != "" {
			origins = append(origins, "https://"+m.Address)
		}
	}
	return origins
}

// floatingOrigins returns the floating addresses that a manager holds.
func (a *API) floatingOrigins(ctx context.Context) []string {
	origins := []string{}
	status, _ := a.o.Services.Cluster.Status(ctx) // the managers' own addresses work too
	for _, m := range status.Members {
		_, port, err := net.SplitHostPort(m.Address)
		if err != nil {
			continue
		}
		for _, floating := range m.Local.Host.Addresses {
			if floating.Held {
				origins = append(origins, "https://"+net.JoinHostPort(floating.Address.Addr().String(), port))
			}
		}
	}
	return origins
}

func (a *API) displayLinkOperation(api huma.API) {
	type input struct {
		Consistent
		Named
	}
	op := huma.Operation{
		OperationID: "get-display-link", Path: display.Displays.Path() + "/{name}/link", Tags: []string{tagOf(display.Displays.Info)},
		Summary: "Get a display's link", Description: "It is valid until the display is removed.",
	}
	errorsOf(&op, http.StatusNotFound)
	read(a, api, op, rest.Only(futago.RoleOperator), func(ctx context.Context, in *input) (*body[display.Link], error) {
		d, _, err := a.storedDisplay(ctx, in.Name)
		if err = cmp.Or(a.verify(ctx, in.Consistent), err); err != nil {
			return nil, err
		}
		signer := display.Signer(a.o.SessionKey)
		link := display.Link{Path: signer.Address(&d), URLs: append(a.floatingOrigins(ctx), a.managerOrigins(ctx)...)}
		for i := range link.URLs {
			link.URLs[i] += link.Path
		}
		return &body[display.Link]{link}, nil
	})
}

// displayView returns the role through which a display reads. No request ever has it as its caller.
func (a *API) displayView(d *display.Display, revision string) (*roleView, error) {
	role := access.Role{Name: "display", Permissions: map[string]access.Level{"alerts": access.Read, "nodes": access.Read, "monitors": access.Read}}
	if d.Public() {
		role.Permissions["silences"] = access.Read
	}
	if d.On != "" {
		role.Scopes = []futago.FacilityID{d.On}
	}
	doc, err := json.Marshal(role)
	if err != nil {
		return nil, err
	}
	return a.viewOfRoles([]resource.Object{{Value: doc}}, "display "+revision)
}

// serveDisplay answers a display's link, and ignores any sign-in. Its errors say nothing of the site.
func (a *API) serveDisplay(w http.ResponseWriter, r *http.Request) {
	ctx, name := r.Context(), strings.TrimPrefix(r.URL.Path, display.Path)
	draftOf(ctx).skip = true
	w.Header().Set("Access-Control-Allow-Origin", "*") // a wall continues at the other manager, and no cookie counts here
	w.Header().Set("X-Robots-Tag", "noindex")
	refuse := func(status int) { http.Error(w, http.StatusText(status), status) }
	d, revision, err := a.storedDisplay(ctx, name)
	signer := display.Signer(a.o.SessionKey)
	switch {
	case futago.CodeOf(err) == futago.CodeNotFound, err == nil && !signer.Opens(&d, r.URL.Query().Get(display.Param)):
		refuse(http.StatusNotFound)
		return
	case err != nil:
		refuse(http.StatusServiceUnavailable)
		return
	case !a.visits.admit(name, a.o.Now()):
		w.Header().Set("Retry-After", "1")
		refuse(http.StatusTooManyRequests)
		return
	}
	view, err := a.displayView(&d, revision) //nolint:contextcheck // its console's requests bring their own
	if err != nil {
		refuse(http.StatusServiceUnavailable)
		return
	}
	if len(d.EmbedIn) > 0 {
		const policy, frames = "Content-Security-Policy", "frame-ancestors "
		w.Header().Set(policy, strings.Replace(w.Header().Get(policy), frames+"'none'", frames+strings.Join(d.EmbedIn, " "), 1))
	}
	visit := &display.Visit{Display: d, Current: a.o.Services.Cluster.Ready(ctx) == nil, Managers: func() []string { return a.managerOrigins(ctx) }}
	ctx = context.WithValue(ctx, displayViewKey{}, view)
	view.console().ServeHTTP(w, r.WithContext(display.WithVisit(context.WithValue(ctx, chi.RouteCtxKey, nil), visit)))
}
