package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"strings"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	neighbour "github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/host/proxyerr"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/runoutput"
)

// OAuth2 gets access tokens by the client credentials grant, or with a refresh token.
type OAuth2 struct {
	TokenURL     string          `json:"token_url"`
	ClientID     string          `json:"client_id"`
	ClientSecret resource.Secret `json:"client_secret,omitempty"`
	RefreshToken resource.Secret `json:"refresh_token,omitempty"`
	Scopes       []string        `json:"scopes,omitempty"`
}

// TokenStore has the successor of each configured refresh token, for both managers.
type TokenStore interface {
	// Newest returns "" for a token that was never replaced.
	Newest(ctx context.Context, configured string) string
	// Replace reports whether the successor was stored.
	Replace(ctx context.Context, configured, successor string) bool
}

type cachedToken struct {
	settings *OAuth2
	token    *oauth2.Token
	// unsaved says that only this manager knows the refresh token.
	unsaved bool
}

// token returns a valid access token, from the cache if possible.
func (s *Sender) token(ctx context.Context, c *Channel, o *OAuth2) (string, error) {
	s.mu.Lock()
	cached := s.tokens[c.Name]
	s.mu.Unlock()
	if !reflect.DeepEqual(cached.settings, o) {
		cached = cachedToken{token: &oauth2.Token{RefreshToken: string(o.RefreshToken)}}
	}
	shared := s.Replaced != nil && o.RefreshToken != ""
	if shared && !cached.unsaved && !cached.token.Valid() {
		cached.token = &oauth2.Token{RefreshToken: cmp.Or(s.Replaced.Newest(ctx, string(o.RefreshToken)), cached.token.RefreshToken)}
	}
	ctx = context.WithValue(ctx, oauth2.HTTPClient, s.httpClient(c))
	id, secret := o.ClientID, string(o.ClientSecret)
	source := oauth2.ReuseTokenSource(cached.token, (&clientcredentials.Config{ClientID: id, ClientSecret: secret, TokenURL: o.TokenURL, Scopes: o.Scopes}).TokenSource(ctx))
	if o.RefreshToken != "" {
		source = (&oauth2.Config{ClientID: id, ClientSecret: secret, Endpoint: oauth2.Endpoint{TokenURL: o.TokenURL}}).TokenSource(ctx, cached.token)
	}
	token, err := source.Token()
	var failure neighbour.Failure
	if e, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		failure = neighbour.OfHTTP(e.Response.StatusCode, e.Response.Header, e.Body)
		if failure.Verdict == neighbour.Refused { // the request has nothing of a message
			failure.Verdict = neighbour.Locked
		}
		cause := cmp.Or(strings.TrimSuffix(e.ErrorCode+": "+e.ErrorDescription, ": "), string(e.Body))
		err = fmt.Errorf("the OAuth2 server replied %d%s", e.Response.StatusCode, causeOf(cause, c.masker(append(runoutput.BasicAuth(id, secret), cached.token.RefreshToken)...)))
	}
	if err != nil {
		req, _ := http.NewRequestWithContext(ctx, http.MethodPost, o.TokenURL, nil) // the URL is valid
		return "", &Failure{Err: proxyerr.Wrap(s.httpClient(c), req, err), Failure: failure}
	}
	if shared && (cached.unsaved || token.RefreshToken != cached.token.RefreshToken) {
		cached.unsaved = !s.Replaced.Replace(ctx, string(o.RefreshToken), token.RefreshToken)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tokens == nil {
		s.tokens = map[string]cachedToken{}
	}
	s.tokens[c.Name] = cachedToken{o, token, cached.unsaved}
	return token.AccessToken, nil
}

// renewToken uses a channel's refresh token, so that its provider issues a successor.
func (s *Sender) renewToken(ctx context.Context, c *Channel) error {
	ctx, cancel := context.WithTimeout(ctx, c.timeout())
	defer cancel()
	s.dropToken(c)
	_, err := s.token(ctx, c, c.Mail.OAuth2)
	if err != nil {
		return c.masker().Err(err)
	}
	return nil
}

// dropToken forgets an access token that a server has refused. A rotated refresh token stays.
func (s *Sender) dropToken(c *Channel) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if cached, ok := s.tokens[c.Name]; ok {
		s.tokens[c.Name] = cachedToken{cached.settings, &oauth2.Token{RefreshToken: cached.token.RefreshToken}, cached.unsaved}
	}
}
