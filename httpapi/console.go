package httpapi

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"net/http"
	"strings"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/httpapi/console"
	"github.com/futago/futago/httpapi/internal/budget"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/site/timeline"
)

// previewPath takes a POST that changes nothing, so either manager answers it without an audit entry.
const previewPath = "/editor/preview"

// mountConsole adds the console for those whom who knows.
func (a *API) mountConsole(r chi.Router, who func(*http.Request) (caller, error)) {
	byRole := func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			signsInOrOut := r.Method == http.MethodPost && strings.HasPrefix(r.URL.Path, "/sign-") || strings.HasPrefix(r.URL.Path, sso.StartPath)
			if strings.HasPrefix(r.URL.Path, "/static/") || signsInOrOut {
				next.ServeHTTP(w, r)
				return
			}
			if strings.HasPrefix(r.URL.Path, display.Path) {
				a.serveDisplay(w, r)
				return
			}
			if r.Header.Get(formHeader) != "" {
				w = scriptedForm{w}
			}
			c, err := who(r)
			pages, ctx := next, r.Context()
			if err == nil {
				draftOf(ctx).Who = c.name
				route := r.Method + ":" + chi.RouteContext(ctx).RoutePattern()
				c, err = c.permit(route, console.PermissionOf(route))
			}
			if err == nil && r.URL.Path == previewPath {
				draftOf(ctx).skip = true
			} else if err == nil {
				var answered bool
				if answered, err = a.forwardForm(w, r, c); answered {
					return
				}
			}
			var account *budget.Request
			if err == nil && r.URL.Path == consoleLive {
				var release func()
				if release, err = a.openStream(c); err == nil {
					defer release()
				}
			} else if err == nil {
				account = a.budget.Open(w, c.sharing())
				defer account.Close()
				ctx = timeseries.WithBudget(ctx, account.Grow)
				w, err = account, admitPage(account, r, chi.RouteContext(ctx).RoutePattern())
			}
			if c.custom != nil {
				pages, ctx = c.custom.console(), context.WithValue(ctx, chi.RouteCtxKey, nil)
			}
			pages.ServeHTTP(w, r.WithContext(context.WithValue(ctx, visitorKey{}, visitor{c, err})))
			if account != nil {
				account.Send()
			}
		})
	}
	a.mountPages(r.With(a.audit, byRole), console.Options{Services: a.o.Services})
}

// visitor is the result of authenticating and authorising a console request.
type visitor struct {
	caller caller
	err    error
}

type visitorKey struct{}

func (a *API) mountPages(r chi.Router, reads console.Options) {
	who := func(r *http.Request) (caller, error) {
		v, _ := r.Context().Value(visitorKey{}).(visitor)
		return v.caller, v.err
	}
	admitForm := func(r *http.Request, key string, need futago.Role) (service.Actor, error) {
		c, err := who(r)
		if err == nil {
			err = allows(c, need)
		}
		if err == nil {
			err = a.leads(c)
		}
		if err != nil {
			return service.Actor{}, err
		}
		return a.formActor(r, c, key)
	}
	o := console.Options{
		Services: reads.Services, Role: reads.Role,
		SignIn: a.auth.signIn, SignOut: a.auth.signOut, SSO: a.auth.sso,
		Caller: func(r *http.Request) (console.Caller, error) {
			c, err := who(r)
			return console.Caller{Name: c.name, Role: c.role, Check: c.check}, err
		},
		Actor: admitForm,
		Timeline: func(r *http.Request, q timeline.Query, zone *time.Location) (timeline.Page, error) {
			c, err := who(r)
			if err != nil {
				return timeline.Page{}, err
			}
			return a.timeline(r.Context(), c, q, zone)
		},
		Objects: a.objectsForPage, Proposal: a.proposalForPage, Situations: a.situationsForPage,
		// The route has taken the stream, because it knows the caller.
		Stream: func() (func(), error) { return func() {}, nil }, Closing: a.closing,
		Logger: a.o.Logger, Version: a.o.Version, Now: a.o.Now,
	}
	console.Mount(r, o)
}

// minFormKey is how long a key is that was made for a form, at least.
const minFormKey = 20

// formActor derives the proposal's id from all that was sent, as [API.actor] does.
func (a *API) formActor(r *http.Request, c caller, key string) (service.Actor, error) {
	if len(key) < minFormKey {
		return service.Actor{}, futago.Errorf(futago.CodeInvalid, "the form has no key").WithAction("reload the page")
	}
	mac := hmac.New(sha256.New, a.o.SessionKey[:])
	for _, s := range []string{"form", c.name, r.URL.Path, r.PostForm.Encode()} {
		writeFramed(mac, s)
	}
	actor := service.Actor{Name: c.name, Local: c.local, Admin: c.role == futago.RoleAdmin, Floating: floatingConn(r.Context()) != nil}
	actor.Request = new(resource.Request)
	draftOf(r.Context()).Detail = formDetail(r.PostForm)
	copy(actor.Proposal[:], mac.Sum(nil))
	return actor, nil
}
