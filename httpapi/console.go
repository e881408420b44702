package httpapi

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"net/http"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi/console"
)

// mountConsole adds the console for those whom who knows.
func (a *API) mountConsole(r chi.Router, who func(*http.Request) (caller, error)) {
	console.Mount(r.With(withPageSlot), console.Options{
		Backend: a.o.Backend, SignIn: a.auth.signIn, SignOut: a.auth.signOut,
		Caller: func(r *http.Request) (console.Caller, error) {
			c, err := who(r)
			if err == nil {
				err = a.admitPage(r)
			}
			return console.Caller{Name: c.name, Role: c.role, Check: c.check}, err
		},
		Changes: func(r *http.Request, key string) (console.Changes, error) {
			c, err := who(r)
			if err == nil {
				err = allows(c, futago.RoleOperator)
			}
			if err == nil {
				err = a.leads(c)
			}
			if err != nil {
				return nil, err
			}
			return a.formOf(r, c, key)
		},
		Stream: a.openStream, Closing: a.closing,
		Logger: a.o.Logger, Version: a.o.Version, Now: a.o.Now,
	})
}

// form is a form that a caller has sent. It makes one change.
type form struct {
	b      Backend
	caller caller
	actor  Actor
}

// minFormKey is how long a key is that was made for a form, at least.
const minFormKey = 20

// formOf derives the proposal's id from all that was sent, as [API.actor] does.
func (a *API) formOf(r *http.Request, c caller, key string) (console.Changes, error) {
	if len(key) < minFormKey {
		return nil, futago.Errorf(futago.CodeInvalid, "the form has no key").WithAction("load the page anew")
	}
	mac := hmac.New(sha256.New, a.o.SessionKey[:])
	for _, s := range []string{"form", c.name, r.URL.Path, r.PostForm.Encode()} {
		writeFramed(mac, s)
	}
	f := form{b: a.o.Backend, caller: c, actor: Actor{Name: c.name, Local: c.local}}
	copy(f.actor.Proposal[:], mac.Sum(nil))
	return f, nil
}

// StartSession implements [console.Changes].
func (f form) StartSession(ctx context.Context, s futago.JobStart) (string, error) {
	return f.b.StartSession(ctx, f.actor, s)
}

// OperateSession implements [console.Changes].
func (f form) OperateSession(ctx context.Context, op futago.JobOperation) error {
	return f.b.OperateSession(ctx, f.actor, op)
}

// OperateGroup implements [console.Changes].
func (f form) OperateGroup(ctx context.Context, name string, w futago.GroupWord) error {
	if err := allows(f.caller, futago.GroupOperator(name)); err != nil {
		return err
	}
	return f.b.OperateGroup(ctx, f.actor, name, w)
}
