package httpapi

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/httpapi/internal/slots"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/password"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/loglimit"
)

// caller is who makes a request.
type caller struct {
	name   string
	role   futago.Role
	local  bool
	cutOff bool      // an admin, reduced to an operator because this manager knows no leader
	custom *roleView // nil for a built-in role
	uri    string    // of the request
	// check tells whether the credentials still hold, for streams that outlive
	// them. Nil for the local operator.
	check func(context.Context) error
	// signOut ends a password's session. It is nil for other credentials.
	signOut func(context.Context) error
}

// sharing returns the caller as a pool of slots knows it.
func (c caller) sharing() slots.Caller {
	who := slots.Caller{Name: c.name, Role: c.role}
	if c.custom != nil {
		who.Custom = c.custom.Role.Name
	}
	return who
}

type callerKey struct{}

func callerOf(ctx context.Context) caller {
	c, _ := ctx.Value(callerKey{}).(caller)
	return c
}

func withCaller(r *http.Request, c caller) *http.Request {
	c.uri, draftOf(r.Context()).Who = r.URL.RequestURI(), c.name
	return r.WithContext(context.WithValue(r.Context(), callerKey{}, c))
}

var localOperator = caller{name: "local operator", role: futago.RoleAdmin, local: true}

// localOnly admits whoever could open the local socket.
func localOnly(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, withCaller(r, localOperator))
	})
}

// authenticate admits requests with valid credentials.
func (a *API) authenticate(next http.Handler) http.Handler {
	// Browsers send the cookie along from anywhere; a change must come from
	// our own pages.
	cross := http.NewCrossOriginProtection()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := cross.Check(r); err != nil {
			writeProblem(w, r, a.problem(r.Context(), futago.Errorf(futago.CodeForbidden, "cross-site request rejected").Wrap(err)))
			return
		}
		c, err := a.identify(r)
		if err != nil {
			a.metrics.refused.WithLabelValues(credentialKind(r)).Inc()
			writeProblem(w, r, a.problem(r.Context(), err))
			return
		}
		next.ServeHTTP(w, withCaller(r, c))
	})
}

// viewer admits callers who may read.
func (a *API) viewer(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := allows(callerOf(r.Context()), futago.RoleViewer); err != nil {
			writeProblem(w, r, a.problem(r.Context(), err))
			return
		}
		next.ServeHTTP(w, r)
	})
}

func allows(c caller, want futago.Role) error {
	if c.role.Allows(want) {
		return nil
	}
	if c.cutOff {
		return futago.Errorf(futago.CodeUnavailable, "this manager knows no leader, so it cannot confirm that %s is still an admin", c.name).
			WithAction("ask the other manager, or run futago on this manager's host")
	}
	return futago.Errorf(futago.CodeForbidden, "%s has the role %s, and this needs %s", c.name, c.role, want).
		WithAction("ask an admin, or use other credentials")
}

func credentialKind(r *http.Request) string {
	switch {
	case r.Header.Get("Authorization") != "":
		scheme, _, _ := strings.Cut(r.Header.Get("Authorization"), " ")
		switch strings.ToLower(scheme) {
		case "bearer":
			return "token"
		case "basic":
			return "password"
		}
		return "other"
	case r.Header.Get("Cookie") != "":
		return "session"
	}
	return "none"
}

// authenticator checks tokens, passwords and session cookies.
type authenticator struct {
	o           Options
	throttle    *throttle
	directories directoryCache
	sso         singleSignOn
	quiet       *loglimit.Log
	// known are passwords that were right, by their keyed hash, so that a client
	// which sends one with each request does not cost 64 MiB of hashing each time.
	mu    sync.Mutex
	known map[[32]byte]time.Time
	// checking has a channel for each password whose check is in progress.
	checking map[[32]byte]chan struct{}
}

const (
	knownFor   = time.Minute
	knownLimit = 1024
	// hashTimeout bounds the wait for a turn at hashing, of which there is one
	// at a time, about ten in a second.
	hashTimeout = 5 * time.Second
)

func newAuthenticator(o Options) *authenticator {
	a := &authenticator{
		o: o, throttle: newThrottle(o.Now, tooManyPasswords), known: map[[32]byte]time.Time{}, checking: map[[32]byte]chan struct{}{},
		directories: directoryCache{throttle: newThrottle(o.Now, tooManyPasswords), lookups: make(chan struct{}, maxLookups)}, quiet: loglimit.New(o.Now),
	}
	a.sso = singleSignOn{a: a, throttle: newThrottle(o.Now, tooManyRefusals), devices: newThrottle(o.Now, tooManyDeviceCodes)}
	return a
}

func (a *authenticator) authenticate(r *http.Request) (caller, error) {
	if h := r.Header.Get("Authorization"); h != "" {
		scheme, rest, _ := strings.Cut(h, " ")
		if strings.EqualFold(scheme, "bearer") {
			return a.token(r.Context(), strings.TrimSpace(rest))
		}
		if name, password, ok := r.BasicAuth(); ok {
			return a.basic(r, name, password)
		}
		return caller{}, futago.Errorf(futago.CodeUnauthorized, "the Authorization header has an unsupported scheme").
			WithAction("send Authorization: Bearer TOKEN, or Basic with user and password")
	}
	if c, err := r.Cookie(cookieName); err == nil {
		return a.session(r.Context(), c.Value)
	}
	return caller{}, futago.Errorf(futago.CodeUnauthorized, "no credentials").
		WithAction("send a token (Authorization: Bearer …, from futago token create) or a password")
}

func (a *authenticator) token(ctx context.Context, text string) (caller, error) {
	if session, ok := strings.CutPrefix(text, loginPrefix); ok {
		return a.session(ctx, session)
	}
	bad := futago.Errorf(futago.CodeUnauthorized, "the token is not valid").WithAction("create one with futago token create")
	id, hash, ok := password.SplitToken(text)
	if !ok {
		return caller{}, bad
	}
	find := func(ctx context.Context) (futago.Token, error) {
		t, err := a.o.Services.Accounts.Token(ctx, id)
		if futago.CodeOf(err) == futago.CodeNotFound {
			return t, bad
		}
		if err != nil {
			return t, err
		}
		if !password.SameHash(t.SecretHash, hash) {
			return t, bad
		}
		return t, a.checkEnd(ctx, t)
	}
	t, err := find(ctx)
	if err != nil {
		return caller{}, err
	}
	return caller{name: access.TokenCaller(t), role: t.Role, check: func(ctx context.Context) error {
		_, err := find(ctx)
		return err
	}}, nil
}

// user is the user behind a name; an unknown name, or a disabled user, is one without a password.
func (a *authenticator) user(ctx context.Context, name string) (futago.User, error) {
	u, err := a.o.Services.Accounts.User(ctx, name)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return futago.User{}, nil
	}
	if u.Disabled {
		u.PasswordHash = ""
	}
	return u, err
}

var (
	errRoleChanged error = futago.Errorf(futago.CodeUnauthorized, "the user's role was changed").WithAction("reconnect")
	errSSORequired error = futago.Errorf(futago.CodeUnauthorized, "only emergency users can sign in with a password").
			WithAction("use single sign-on, or futago login --sso")
)

// allowPassword refuses a user who must use single sign-on. The answer is the same for a name
// that does not exist.
func (a *authenticator) allowPassword(ctx context.Context, name string) error {
	p, err := a.sso.provider(ctx)
	if err == nil && !p.AllowsPassword(name) {
		return errSSORequired
	}
	return err
}

// unchanged is the check of a caller who gave u's password.
func (a *authenticator) unchanged(u futago.User) func(context.Context) error {
	return func(ctx context.Context) error {
		if err := a.allowPassword(ctx, u.Name); err != nil {
			return err
		}
		now, err := a.user(ctx, u.Name)
		if u.PasswordHash == directoryHash {
			now, err = a.directoryUser(ctx, u.Name, nil)
		}
		if err == nil && now.PasswordHash == u.PasswordHash && now.Role != u.Role {
			return errRoleChanged
		}
		if err == nil && (now.PasswordHash != u.PasswordHash || now.Name != u.Name) {
			return futago.Errorf(futago.CodeUnauthorized, "the password was changed or the user removed").WithAction("sign in again")
		}
		return err
	}
}

func (a *authenticator) basic(r *http.Request, name, password string) (caller, error) {
	u, err := a.password(r, name, password)
	if err != nil {
		draftOf(r.Context()).Outcome = access.Refused
		return caller{}, err
	}
	return caller{name: u.Name, role: u.Role, check: a.unchanged(u)}, nil
}

// password checks a name and a password. That a name does not exist shows
// neither in the answer nor in its time.
func (a *authenticator) password(r *http.Request, name, given string) (futago.User, error) {
	u, err := a.user(r.Context(), name)
	if err != nil {
		return futago.User{}, err
	}
	mac := hmac.New(sha256.New, a.o.SessionKey[:])
	for _, s := range []string{"known password", u.PasswordHash, name, given} {
		writeFramed(mac, s)
	}
	sum := [32]byte(mac.Sum(nil))
	// An unknown name is not recorded, because it may be a mistyped password.
	draft := draftOf(r.Context())
	draft.Who = u.Name
	if err := a.allowPassword(r.Context(), u.Name); err != nil {
		return futago.User{}, err
	}
	defer a.awaitEqual(r.Context(), sum)()
	if u.Name == "" {
		if d, _, err := a.directoryOf(r.Context(), name); err != nil {
			return u, err
		} else if d != nil {
			return a.directoryPassword(r, name, given, sum)
		}
	}
	if a.recall(sum) {
		return u, nil
	}
	end, err := a.throttle.begin(r.RemoteAddr)
	if err != nil {
		return futago.User{}, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), hashTimeout)
	defer cancel()
	err = password.CheckPassword(ctx, u.PasswordHash, given)
	end(futago.CodeOf(err) == futago.CodeUnauthorized)
	if err != nil {
		return futago.User{}, err
	}
	a.remember(sum)
	draft.Outcome = access.SignedIn
	return u, nil
}

func (a *authenticator) recall(sum [32]byte) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.o.Now().Before(a.known[sum])
}

func (a *authenticator) remember(sum [32]byte) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.known) >= knownLimit {
		clear(a.known)
	}
	a.known[sum] = a.o.Now().Add(knownFor)
}
