package sso

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/host/trust"
)

// Limits of one request to the provider.
const (
	requestTimeout = 5 * time.Second
	maxReplyBytes  = 1 << 20
	maxCauseLength = 300
)

// client talks to a provider for one sign-in, or one round of checks. Nothing is cached beyond
// that, so new and withdrawn signing keys apply at once.
type client struct {
	*Provider
	http      *http.Client
	remote    *oidc.Provider
	oauth     oauth2.Config
	verifier  *oidc.IDTokenVerifier
	keysURL   string
	transport *transport
	// takesForm says that the provider offers client_secret_post.
	takesForm bool
	// offersOffline says that the provider has the scope offline_access.
	offersOffline bool
}

// connect reads the provider's discovery document. The secret must be in plain text.
func connect(ctx context.Context, p *Provider, now func() time.Time) (*client, error) {
	t := &transport{provider: p}
	c := &client{Provider: p, transport: t, http: &http.Client{
		Transport: t, Timeout: requestTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	var err error
	c.remote, err = oidc.NewProvider(c.context(ctx), p.Issuer)
	if err != nil {
		return nil, err
	}
	var offers struct {
		Scopes  []string `json:"scopes_supported"`
		Methods []string `json:"token_endpoint_auth_methods_supported"`
		KeysURL string   `json:"jwks_uri"`
	}
	if err := c.remote.Claims(&offers); err != nil {
		return nil, err
	}
	endpoint := c.remote.Endpoint()
	scopes := p.Scopes
	if scopes == nil {
		scopes = defaultScopes(offers.Scopes, endpoint.TokenURL)
	}
	c.offersOffline = slices.Contains(offers.Scopes, oidc.ScopeOfflineAccess)
	if !strings.HasPrefix(endpoint.AuthURL, "https://") {
		return nil, errors.New("the authorization endpoint is not an https URL")
	}
	// The library would try both styles, and so send each refused request twice.
	endpoint.AuthStyle = oauth2.AuthStyleInParams
	if p.ClientSecret != "" && (offers.Methods == nil || slices.Contains(offers.Methods, "client_secret_basic")) {
		endpoint.AuthStyle = oauth2.AuthStyleInHeader
	}
	c.takesForm = slices.Contains(offers.Methods, "client_secret_post")
	c.oauth = oauth2.Config{ClientID: p.ClientID, ClientSecret: string(p.ClientSecret), Endpoint: endpoint, Scopes: append([]string{oidc.ScopeOpenID}, scopes...)}
	c.verifier, c.keysURL = c.remote.Verifier(&oidc.Config{ClientID: p.ClientID, Now: now}), offers.KeysURL
	return c, nil
}

// keycloakTokenPath ends the token endpoint of every realm of Keycloak.
const keycloakTokenPath = "/protocol/openid-connect/token" //nolint:gosec // a path, not a credential

// defaultScopes returns the useful ones of those that a provider offers. Keycloak issues a refresh token
// without offline_access. With it, the user needs a role of that name, and the token outlives a sign-out.
func defaultScopes(offered []string, tokenURL string) []string {
	wanted := []string{"profile", "email", "groups"}
	if !strings.HasSuffix(tokenURL, keycloakTokenPath) {
		wanted = append(wanted, oidc.ScopeOfflineAccess)
	}
	return slices.DeleteFunc(wanted, func(s string) bool { return !slices.Contains(offered, s) })
}

// withoutSecret returns the settings of a public client with the same ID.
func (c *client) withoutSecret() *oauth2.Config {
	public := c.oauth
	public.ClientSecret = ""
	public.Endpoint.AuthStyle = oauth2.AuthStyleInParams
	return &public
}

// redeem asks for tokens for a grant. Entra ID gives the grants of the device flow to a public client,
// and refuses the secret with those. So a refused secret is followed by a request without it.
func (c *client) redeem(ctx context.Context, ask func(*oauth2.Config) (*oauth2.Token, error)) (*oauth2.Token, error) {
	t, err := ask(&c.oauth)
	if c.ClientSecret == "" || errorCode(err) != "invalid_client" {
		return t, err
	}
	t, publicErr := ask(c.withoutSecret())
	switch errorCode(publicErr) {
	case "authorization_pending", "slow_down":
		return nil, publicErr
	case "invalid_request": // which is how Google reports the missing secret
		return nil, err
	}
	// If the secret itself is wrong, a refusal without it says nothing about the user.
	refusesUser := peer.OfOAuth(errorCode(publicErr)) == peer.ItemRefused && c.checkClient(ctx) == nil
	if publicErr == nil || refusesUser {
		return t, publicErr
	}
	return nil, err
}

// refresh redeems a refresh token.
func (c *client) refresh(ctx context.Context, token string) (*oauth2.Token, error) {
	return c.redeem(ctx, func(as *oauth2.Config) (*oauth2.Token, error) {
		return as.TokenSource(c.context(ctx), &oauth2.Token{RefreshToken: token}).Token()
	})
}

// forbidsDevice reports whether an error of the device flow means that this client is not registered for it.
func (c *client) forbidsDevice(ctx context.Context, err error) bool {
	code := errorCode(err)
	aboutClient := peer.OfOAuth(code) == peer.CredentialRefused || code == "unsupported_grant_type"
	return aboutClient && c.checkClient(ctx) == nil
}

func (c *client) context(ctx context.Context) context.Context { return oidc.ClientContext(ctx, c.http) }

// startDevice begins the device flow of RFC 8628. It sends the secret in the form if the provider
// offers that, because Dex reads it only there and reports its absence only after the user's approval.
func (c *client) startDevice(ctx context.Context, verifier string) (*oauth2.DeviceAuthResponse, error) {
	challenge := oauth2.S256ChallengeOption(verifier)
	takesHeader := c.oauth.Endpoint.AuthStyle == oauth2.AuthStyleInHeader
	if c.ClientSecret != "" && (c.takesForm || !takesHeader) {
		d, err := c.oauth.DeviceAuth(c.context(ctx), challenge, oauth2.SetAuthURLParam("client_secret", c.oauth.ClientSecret))
		_, refused := errors.AsType[*oauth2.RetrieveError](err)
		if !refused || !takesHeader {
			return d, err
		}
	}
	if takesHeader {
		c.transport.basicAt = c.oauth.Endpoint.DeviceAuthURL
	}
	return c.oauth.DeviceAuth(c.context(ctx), challenge)
}

// pollDevice asks once. The library's own method waits until the user has answered.
func (c *client) pollDevice(ctx context.Context, code, verifier string) (*oauth2.Token, error) {
	return c.redeem(ctx, func(as *oauth2.Config) (*oauth2.Token, error) {
		return as.Exchange(c.context(ctx), "", oauth2.VerifierOption(verifier),
			oauth2.SetAuthURLParam("grant_type", "urn:ietf:params:oauth:grant-type:device_code"), oauth2.SetAuthURLParam("device_code", code))
	})
}

// transport makes bounded requests over TLS, each on its own connection.
type transport struct {
	provider *Provider
	// basicAt is the device endpoint, to which the library does not send the client's credentials.
	basicAt string
}

// RoundTrip implements [http.RoundTripper].
func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Scheme != "https" {
		return nil, errors.New("not an https URL")
	}
	if r.URL.String() == t.basicAt {
		r = r.Clone(r.Context())
		r.SetBasicAuth(url.QueryEscape(t.provider.ClientID), url.QueryEscape(string(t.provider.ClientSecret)))
	}
	config := trust.Config(t.provider.CA, r.URL.Hostname())
	res, err := (&http.Transport{DialContext: peer.Dial, Proxy: http.ProxyFromEnvironment, TLSClientConfig: config, DisableKeepAlives: true}).RoundTrip(r)
	if err != nil {
		return nil, err
	}
	res.Body = http.MaxBytesReader(nil, res.Body, maxReplyBytes)
	return res, nil
}

// errorCode returns the OAuth error code of a refused request, or "".
func errorCode(err error) string {
	refusal, ok := errors.AsType[*oauth2.RetrieveError](err)
	if !ok {
		return ""
	}
	return refusal.ErrorCode
}

// cause describes a failure on one short line, without the client's secret.
func (p *Provider) cause(err error) string {
	text := err.Error()
	refusal, ok := errors.AsType[*oauth2.RetrieveError](err)
	if ok { // its body may quote the request
		text = fmt.Sprintf("%s %s %s", refusal.Response.Status, refusal.ErrorCode, refusal.ErrorDescription)
	}
	if p.ClientSecret != "" {
		secret := string(p.ClientSecret)
		text = strings.NewReplacer(secret, futago.Masked, url.QueryEscape(secret), futago.Masked).Replace(text)
	}
	return fmt.Sprintf("%.*s", maxCauseLength, strings.Join(strings.Fields(strings.ToValidUTF8(text, "?")), " "))
}
