// Package ssotest is a small OpenID Connect provider for tests, which can issue invalid tokens.
package ssotest

import (
	"cmp"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"
	"testing"
	"time"

	"golang.org/x/oauth2"
)

// The credentials of the only client.
const (
	ClientID     = "futago"
	ClientSecret = "the client's secret"
)

// Claims are those of an ID token.
type Claims struct {
	Issuer   string   `json:"iss"`
	Audience []string `json:"aud"`
	Party    string   `json:"azp,omitempty"`
	Subject  string   `json:"sub"`
	Expiry   int64    `json:"exp"`
	Nonce    string   `json:"nonce,omitempty"`
	User     string   `json:"preferred_username,omitempty"`
	Groups   []string `json:"groups,omitempty"`
}

// State is how the provider behaves.
type State struct {
	// Users has the groups of each user who exists.
	Users map[string][]string
	// Key is the published key. Signer signs instead, if it is set.
	Key, Signer ed25519.PrivateKey
	// Edit changes the claims of each ID token, if it is set.
	Edit func(*Claims)
	// DeviceUser approves each device code. It is "" while nobody has.
	DeviceUser           string
	NoRefreshToken, Down bool
	// Refusal, if set, is the error code for a user who does not exist, with the status 500 as in Dex.
	Refusal string
	// Discovery has further members of the discovery document, which replace the usual ones.
	Discovery map[string]json.RawMessage
	// Intercept, if set, answers a request instead of the provider, unless it returns the status 0.
	Intercept func(*http.Request) (status int, body string)
	// PublicDevice refuses the client's secret with the grants of the device flow, as Entra ID does.
	PublicDevice bool
}

// Provider serves until its test ends. Codes and refresh tokens are valid for one use.
type Provider struct {
	URL, CA string

	mu     sync.Mutex
	state  State
	grants map[string]grant
}

type grant struct {
	user, nonce, challenge string
	ofDevice               bool
}

// NewKey returns a signing key.
func NewKey() ed25519.PrivateKey {
	_, key, _ := ed25519.GenerateKey(nil) // never fails
	return key
}

// New starts a provider on the loopback interface. Its user ann is in the group ops.
func New(t *testing.T) *Provider {
	t.Helper()
	p := &Provider{state: State{Users: map[string][]string{"ann": {"staff", "ops"}}, Key: NewKey()}, grants: map[string]grant{}}
	server := httptest.NewTLSServer(http.HandlerFunc(p.serve))
	t.Cleanup(server.Close)
	p.URL, p.CA = server.URL, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	return p
}

// Change changes the provider's behaviour.
func (p *Provider) Change(change func(*State)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change(&p.state)
}

// Authorize signs a user in at an authorization URL, and returns where the browser goes next.
func (p *Provider) Authorize(t *testing.T, address, user string) *url.URL {
	t.Helper()
	from, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	q, code := from.Query(), rand.Text()
	to, err := url.Parse(q.Get("redirect_uri"))
	if err != nil || q.Get("code_challenge_method") != "S256" {
		t.Fatalf("%s is not a valid request with PKCE: %v", address, err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.grants[code] = grant{user: user, nonce: q.Get("nonce"), challenge: q.Get("code_challenge")}
	to.RawQuery = url.Values{"code": {code}, "state": {q.Get("state")}}.Encode()
	return to
}

func encode[T any](v T) string {
	text, _ := json.Marshal(v) // strings and numbers always encode
	return string(text)
}

func (p *Provider) serve(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	status, body := p.answer(r)
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write([]byte(body))
}

func (p *Provider) answer(r *http.Request) (status int, body string) {
	if p.state.Intercept != nil {
		status, body = p.state.Intercept(r)
		if status != 0 {
			return status, body
		}
	}
	id, secret, _ := r.BasicAuth()
	isPublic := p.state.PublicDevice && p.grants[r.PostFormValue("refresh_token")].ofDevice
	switch {
	case p.state.Down:
		return http.StatusBadGateway, "{}"
	case r.URL.Path == "/.well-known/openid-configuration":
		return http.StatusOK, p.discovery()
	case r.URL.Path == "/keys":
		return http.StatusOK, `{"keys":[{"kty":"OKP","crv":"Ed25519","x":"` + base64.RawURLEncoding.EncodeToString(p.state.Key[ed25519.SeedSize:]) + `"}]}`
	case isPublic && secret != "":
		return http.StatusUnauthorized, `{"error":"invalid_client","error_description":"AADSTS700025"}`
	case isPublic:
	case id != ClientID || secret != url.QueryEscape(ClientSecret):
		return http.StatusUnauthorized, encode(map[string]string{"error": "invalid_client", "error_description": "wrong secret " + secret})
	case r.URL.Path == "/device":
		code := rand.Text()
		p.grants[code] = grant{challenge: cmp.Or(r.PostFormValue("code_challenge"), "is required"), ofDevice: true}
		return http.StatusOK, `{"device_code":"` + code + `","user_code":"ABCD-EFGH","verification_uri":"` + p.URL + `/approve","interval":1}`
	}
	return p.token(r)
}

func (p *Provider) discovery() string {
	doc := map[string]json.RawMessage{"id_token_signing_alg_values_supported": json.RawMessage(`["EdDSA"]`)}
	for name, path := range map[string]string{
		"issuer": "", "authorization_endpoint": "/auth", "token_endpoint": "/token", "device_authorization_endpoint": "/device", "jwks_uri": "/keys",
	} {
		doc[name] = json.RawMessage(encode(p.URL + path))
	}
	maps.Copy(doc, p.state.Discovery)
	return encode(doc)
}

func (p *Provider) token(r *http.Request) (status int, body string) {
	code := r.PostFormValue("code") + r.PostFormValue("refresh_token") + r.PostFormValue("device_code")
	g, granted := p.grants[code]
	if granted && r.PostForm.Has("device_code") {
		g.user = p.state.DeviceUser
		if g.user == "" {
			return http.StatusBadRequest, `{"error":"authorization_pending"}`
		}
	}
	delete(p.grants, code)
	groups, exists := p.state.Users[g.user]
	if !exists && p.state.Refusal != "" {
		return http.StatusInternalServerError, encode(map[string]string{"error": p.state.Refusal})
	}
	if !exists || g.challenge != "" && g.challenge != oauth2.S256ChallengeFromVerifier(r.PostFormValue("code_verifier")) {
		return http.StatusBadRequest, `{"error":"invalid_grant"}`
	}
	claims := Claims{
		Issuer: p.URL, Audience: []string{ClientID}, Subject: "id of " + g.user, Expiry: time.Now().Add(24 * time.Hour).Unix(),
		Nonce: g.nonce, User: g.user, Groups: groups,
	}
	if p.state.Edit != nil {
		p.state.Edit(&claims)
	}
	reply := map[string]string{"access_token": rand.Text(), "token_type": "Bearer", "id_token": p.sign(claims)}
	if !p.state.NoRefreshToken {
		reply["refresh_token"] = rand.Text()
		p.grants[reply["refresh_token"]] = grant{user: g.user, ofDevice: g.ofDevice}
	}
	return http.StatusOK, encode(reply)
}

func (p *Provider) sign(c Claims) string {
	key, b64 := p.state.Key, base64.RawURLEncoding.EncodeToString
	if p.state.Signer != nil {
		key = p.state.Signer
	}
	text := b64([]byte(`{"alg":"EdDSA"}`)) + "." + b64([]byte(encode(c)))
	return text + "." + b64(ed25519.Sign(key, []byte(text)))
}
