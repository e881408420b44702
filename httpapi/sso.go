package httpapi

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/futago"
)

const (
	// ssoPrefix precedes the secret of a stored session. A password's session has no dot.
	ssoPrefix = "sso."
	// attemptCookie holds the seed and the target page of a sign-in while the user is at the provider.
	attemptCookie  = "__Host-futago-sso"
	attemptFor     = 15 * time.Minute
	maxNextBytes   = 2000
	maxDeviceBytes = 8 << 10
)

// singleSignOn serves the sign-ins of browsers and of the command line. It implements [sso.Browser].
type singleSignOn struct {
	a *authenticator
	// throttle bounds the requests that callers without credentials can cause at the provider.
	// Each device code counts in devices as a wrong password would, until it has signed a user in.
	throttle, devices *throttle
}

func (s singleSignOn) service() (sso.Service, error) {
	b := s.a.o.Services.Accounts
	service, err := b.SingleSignOn()
	service.Warn = func(cause string) {
		repeated, due := s.a.quiet.Due("single sign-on")
		if due {
			s.a.o.Logger.Warn("single sign-on failed", "err", cause, "repeated", repeated)
		}
	}
	return service, err
}

// provider returns nil if there is none.
func (s singleSignOn) provider(ctx context.Context) (*sso.Provider, error) {
	service, err := s.service()
	if err != nil {
		return nil, err
	}
	return service.Provider(ctx)
}

// idOf returns the stored name of a session, which does not reveal its secret.
func (s singleSignOn) idOf(secret string) string {
	mac := hmac.New(sha256.New, s.a.o.SessionKey[:])
	writeFramed(mac, "single sign-on")
	writeFramed(mac, secret)
	return hex.EncodeToString(mac.Sum(nil))
}

func (s singleSignOn) caller(ctx context.Context, secret string) (caller, error) {
	find := func(ctx context.Context) (sso.User, error) {
		service, err := s.service()
		if err != nil {
			return sso.User{}, err
		}
		return service.User(ctx, s.idOf(secret))
	}
	u, err := find(ctx)
	if err != nil {
		return caller{}, err
	}
	return caller{name: u.Name, role: u.Role, check: func(ctx context.Context) error {
		now, err := find(ctx)
		if err == nil && now.Role != u.Role {
			return errRoleChanged
		}
		return err
	}}, nil
}

// ask runs a step that contacts the provider.
func (s singleSignOn) ask(r *http.Request, step func(context.Context, sso.Service) error) error {
	service, err := s.service()
	if err != nil {
		return err
	}
	end, err := s.throttle.begin(r.RemoteAddr)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
	defer cancel()
	warn := service.Warn
	service.Warn = func(cause string) {
		warn(cause)
		draftOf(ctx).Outcome = access.Refused
		draftOf(ctx).Detail = cause
	}
	err = step(ctx, service)
	end(futago.CodeOf(err) == futago.CodeUnauthorized)
	return err
}

// signIn runs the last step of a sign-in, and returns the secret of the new session.
func (s singleSignOn) signIn(r *http.Request, step func(ctx context.Context, service sso.Service, id string) (sso.User, error)) (u sso.User, secret string, err error) {
	secret = ssoPrefix + rand.Text()
	err = s.ask(r, func(ctx context.Context, service sso.Service) (err error) {
		u, err = step(ctx, service, s.idOf(secret))
		return err
	})
	draft := draftOf(r.Context())
	draft.Who = u.Name
	if err == nil {
		draft.Outcome = access.SignedIn
	}
	return u, secret, err
}

// Offer implements [sso.Browser].
func (s singleSignOn) Offer(r *http.Request) *sso.Provider {
	p, _ := s.provider(r.Context()) // the sign-in itself reports the error
	return p
}

// setAttempt is not strict, because the browser returns from another site.
func setAttempt(w http.ResponseWriter, value string, maxAge int) {
	http.SetCookie(w, &http.Cookie{Name: attemptCookie, Value: value, Path: "/", Secure: true, HttpOnly: true, SameSite: http.SameSiteLaxMode, MaxAge: maxAge})
}

// attemptOf may use the Host header, because the provider accepts only registered redirect URIs.
func attemptOf(r *http.Request, seed string) sso.Attempt {
	return sso.Attempt{Seed: seed, RedirectURL: "https://" + consoleHost(r) + sso.CallbackPath}
}

// Start implements [sso.Browser].
func (s singleSignOn) Start(w http.ResponseWriter, r *http.Request, next string) (address string, err error) {
	attempt := attemptOf(r, rand.Text())
	err = s.ask(r, func(ctx context.Context, service sso.Service) (err error) {
		address, err = service.AuthURL(ctx, attempt)
		return err
	})
	if err != nil {
		return "", err
	}
	if len(next) > maxNextBytes { // a browser would drop the cookie
		next = "/"
	}
	setAttempt(w, attempt.Seed+"."+base64.RawURLEncoding.EncodeToString([]byte(next)), int(attemptFor/time.Second))
	return address, nil
}

// Finish implements [sso.Browser].
func (s singleSignOn) Finish(w http.ResponseWriter, r *http.Request) (string, error) {
	cookie, err := r.Cookie(attemptCookie)
	if err != nil {
		return "", sso.ErrExpired
	}
	seed, encoded, _ := strings.Cut(cookie.Value, ".")
	next, err := base64.RawURLEncoding.DecodeString(encoded)
	attempt, query := attemptOf(r, seed), r.URL.Query()
	if err != nil || !attempt.Owns(query.Get("state")) {
		return "", sso.ErrExpired
	}
	setAttempt(w, "", -1)
	if query.Has("error") {
		draftOf(r.Context()).Detail = fmt.Sprintf("%.64q %.300q", query.Get("error"), query.Get("error_description"))
		return string(next), futago.Errorf(futago.CodeUnauthorized, "the identity provider answered %.64q", query.Get("error"))
	}
	_, secret, err := s.signIn(r, func(ctx context.Context, service sso.Service, id string) (sso.User, error) {
		return service.Finish(ctx, attempt, query.Get("code"), id)
	})
	if err == nil {
		setSession(w, secret)
	}
	return string(next), err
}

// end deletes a session.
func (s singleSignOn) end(ctx context.Context, secret string) error {
	service, err := s.service()
	if err != nil {
		return err
	}
	return service.End(ctx, s.idOf(secret))
}

// deviceRoutes relay the device flow, because only the managers have the client's secret.
func (a *API) deviceRoutes(r chi.Router) {
	r.With(a.audit).Post(sso.DevicePath, serveJSON(a, a.auth.sso.startDevice))
	r.With(a.audit).Post(sso.DevicePollPath, serveJSON(a, a.auth.sso.pollDevice))
}

func serveJSON[T any](a *API, f func(http.ResponseWriter, *http.Request) (T, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		reply, err := f(w, r)
		if err != nil {
			writeProblem(w, r, a.problem(r.Context(), err))
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(reply) // the client is gone if this fails
	}
}

func (s singleSignOn) startDevice(_ http.ResponseWriter, r *http.Request) (code sso.DeviceCode, err error) {
	end, err := s.devices.begin(r.RemoteAddr)
	if err != nil {
		return code, err
	}
	err = s.ask(r, func(ctx context.Context, service sso.Service) (err error) {
		code, err = service.StartDevice(ctx)
		return err
	})
	end(err == nil)
	return code, err
}

func (s singleSignOn) pollDevice(w http.ResponseWriter, r *http.Request) (sso.DeviceLogin, error) {
	var code sso.DeviceCode
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(requestTimeout)) // every real connection has deadlines
	if json.NewDecoder(http.MaxBytesReader(w, r.Body, maxDeviceBytes)).Decode(&code) != nil || code.DeviceCode == "" {
		return sso.DeviceLogin{}, futago.Errorf(futago.CodeInvalid, "body.device_code: is required")
	}
	u, secret, err := s.signIn(r, func(ctx context.Context, service sso.Service, id string) (sso.User, error) {
		return service.PollDevice(ctx, code.DeviceCode, id)
	})
	if errors.Is(err, sso.ErrPending) || errors.Is(err, sso.ErrSlowDown) {
		return sso.DeviceLogin{SlowDown: errors.Is(err, sso.ErrSlowDown)}, nil
	}
	if err == nil {
		s.devices.refund(r.RemoteAddr)
	}
	return sso.DeviceLogin{User: u.Name, Token: loginPrefix + secret, ExpiresAt: u.Expires}, err
}
