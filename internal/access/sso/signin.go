package sso

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
)

// The routes of a sign-in. They need no credentials.
const (
	StartPath      = "/sign-in/oidc"
	CallbackPath   = "/sign-in/oidc/callback"
	DevicePath     = "/sign-in/device"
	DevicePollPath = "/sign-in/device/token"
)

// Browser is single sign-on as the console's pages use it.
type Browser interface {
	// Offer returns the provider, or nil.
	Offer(r *http.Request) *Provider
	// Start returns the provider's page for a user who wants to see the page next.
	Start(w http.ResponseWriter, r *http.Request, next string) (string, error)
	// Finish handles the user's return, and sets the session cookie.
	Finish(w http.ResponseWriter, r *http.Request) (next string, err error)
}

// Attempt is one sign-in with the code flow. Only its browser knows the seed, from which the
// state, nonce and PKCE verifier derive. So either manager can finish what the other began.
type Attempt struct{ Seed, RedirectURL string }

func (a Attempt) derive(purpose string) string {
	sum := sha256.Sum256([]byte(purpose + " " + a.Seed))
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

// Owns reports whether the state of a callback is this attempt's.
func (a Attempt) Owns(state string) bool { return a.Seed != "" && state == a.derive("state") }

// DeviceCode tells a user where to approve a sign-in of the command line.
type DeviceCode struct {
	DeviceCode string `json:"device_code"`
	UserCode   string `json:"user_code,omitempty"`
	URL        string `json:"url,omitempty"`
	// Interval is the time between two polls.
	Interval futago.Duration `json:"interval,omitempty"`
}

// DeviceLogin is the reply to a poll. It has no token until the user has approved.
type DeviceLogin struct {
	SlowDown  bool      `json:"slow_down,omitempty"`
	User      string    `json:"user,omitempty"`
	Token     string    `json:"token,omitempty"`
	ExpiresAt time.Time `json:"expires_at,omitzero"`
}

// DefaultInterval is the time between polls unless the provider names one, and what slow_down adds to it.
const DefaultInterval = 5 * time.Second

// The outcomes of a poll that the user has not answered yet.
var (
	ErrPending  = errors.New("the user has not answered yet")
	ErrSlowDown = errors.New("the polls are too frequent")
)

// connect returns a client of the configured provider.
func (s Service) connect(ctx context.Context) (*client, error) {
	p, err := s.OpenProvider(ctx)
	if err != nil {
		return nil, err
	}
	if p == nil {
		return nil, futago.Errorf(futago.CodeNotFound, "single sign-on is not configured").WithAction("sign in with a password")
	}
	c, err := connect(ctx, p, s.Now)
	if err != nil {
		return nil, s.unavailable(p, err)
	}
	return c, nil
}

// unavailable and refused keep the cause from the caller, who is not signed in.
func (s Service) unavailable(p *Provider, err error) error {
	s.Warn(p.cause(err))
	return futago.Errorf(futago.CodeUnavailable, "the identity provider is unavailable").WithAction("try again, or sign in as a local user; the manager's log has the cause")
}

func (s Service) refused(p *Provider, err error) error {
	s.Warn(p.cause(err))
	return futago.Errorf(futago.CodeUnauthorized, "single sign-on was refused").WithAction("try again; the manager's log has the cause")
}

// failed is the error of a request for tokens.
func (s Service) failed(p *Provider, err error) error {
	switch errorCode(err) {
	case "authorization_pending":
		return ErrPending
	case "slow_down":
		return ErrSlowDown
	case "expired_token":
		return ErrExpired
	case "access_denied", "authorization_declined":
		s.Warn(p.cause(err))
		return futago.Errorf(futago.CodeUnauthorized, "the sign-in was declined at the identity provider").WithAction("try again; the manager's log has the cause")
	}
	if peer.OfOAuth(errorCode(err)) == peer.ItemRefused {
		return s.refused(p, err)
	}
	return s.unavailable(p, err)
}

func (s Service) deviceForbidden(p *Provider, err error) error {
	s.Warn(p.cause(err))
	return futago.Errorf(futago.CodeConflict, "this client may not use the device flow").WithAction("allow that at the identity provider, or use an API token")
}

// ErrExpired is the error of a sign-in that took too long, or that another browser began.
var ErrExpired error = futago.Errorf(futago.CodeUnauthorized, "the sign-in has expired").WithAction("sign in again")

// AuthURL returns the provider's page for an attempt.
func (s Service) AuthURL(ctx context.Context, a Attempt) (string, error) {
	c, err := s.connect(ctx)
	if err != nil {
		return "", err
	}
	c.oauth.RedirectURL = a.RedirectURL
	options := []oauth2.AuthCodeOption{oidc.Nonce(a.derive("nonce")), oauth2.S256ChallengeOption(a.derive("verifier"))}
	if !c.offersOffline { // Google has this parameter instead, and other providers ignore it
		options = append(options, oauth2.AccessTypeOffline)
	}
	if c.AskConsent {
		options = append(options, oauth2.SetAuthURLParam("prompt", "consent"))
	}
	return c.oauth.AuthCodeURL(a.derive("state"), options...), nil
}

// Finish redeems an attempt's code, and stores a session under id.
func (s Service) Finish(ctx context.Context, a Attempt, code, id string) (User, error) {
	c, err := s.connect(ctx)
	if err != nil {
		return User{}, err
	}
	c.oauth.RedirectURL = a.RedirectURL
	t, err := c.oauth.Exchange(c.context(ctx), code, oauth2.VerifierOption(a.derive("verifier")))
	if err != nil {
		return User{}, s.failed(c.Provider, err)
	}
	who, err := c.identify(ctx, t, nil)
	if err != nil {
		return User{}, s.refused(c.Provider, err)
	}
	if who.nonce != a.derive("nonce") {
		return User{}, s.refused(c.Provider, errors.New("the ID token belongs to another sign-in"))
	}
	return s.begin(ctx, id, c.Provider, who, t.RefreshToken)
}

// verifierMark joins a device code and its PKCE verifier. The client keeps both, so either manager can answer its polls.
const verifierMark = " pkce:"

// StartDevice begins a sign-in of the command line.
func (s Service) StartDevice(ctx context.Context) (DeviceCode, error) {
	c, err := s.connect(ctx)
	if err != nil {
		return DeviceCode{}, err
	}
	if c.oauth.Endpoint.DeviceAuthURL == "" {
		return DeviceCode{}, futago.Errorf(futago.CodeConflict, "the identity provider does not offer the device flow").WithAction("use an API token")
	}
	verifier := oauth2.GenerateVerifier()
	d, err := c.startDevice(ctx, verifier)
	if c.forbidsDevice(ctx, err) {
		return DeviceCode{}, s.deviceForbidden(c.Provider, err)
	}
	if err != nil {
		return DeviceCode{}, s.unavailable(c.Provider, err)
	}
	interval := cmp.Or(time.Duration(d.Interval)*time.Second, DefaultInterval)
	return DeviceCode{d.DeviceCode + verifierMark + verifier, d.UserCode, cmp.Or(d.VerificationURIComplete, d.VerificationURI), futago.Duration(interval)}, nil
}

// PollDevice stores a session under id if the user has approved. Until then it fails with
// [ErrPending] or [ErrSlowDown].
func (s Service) PollDevice(ctx context.Context, code, id string) (User, error) {
	c, err := s.connect(ctx)
	if err != nil {
		return User{}, err
	}
	code, verifier, _ := strings.Cut(code, verifierMark)
	t, err := c.pollDevice(ctx, code, verifier)
	if c.forbidsDevice(ctx, err) {
		return User{}, s.deviceForbidden(c.Provider, err)
	}
	if err != nil {
		return User{}, s.failed(c.Provider, err)
	}
	who, err := c.identify(ctx, t, nil)
	if err != nil {
		return User{}, s.refused(c.Provider, err)
	}
	return s.begin(ctx, id, c.Provider, who, t.RefreshToken)
}
