package sso_test

import (
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/access/sso/ssotest"
	"github.com/futago/futago/internal/futago"
)

// answers makes the provider answer the requests for a path, or those with a form field, with this reply.
func (s *site) answers(pathOrField string, status int, body string) {
	s.remote.Change(func(p *ssotest.State) {
		p.Intercept = func(r *http.Request) (int, string) {
			if r.URL.Path == pathOrField || r.PostFormValue(pathOrField) != "" {
				return status, body
			}
			return 0, ""
		}
	})
}

func (s *site) offers(name, value string) {
	s.remote.Change(func(p *ssotest.State) {
		if p.Discovery == nil {
			p.Discovery = map[string]json.RawMessage{}
		}
		p.Discovery[name] = json.RawMessage(value)
	})
}

func (s *site) signInDevice(id string) error {
	code, err := s.StartDevice(s.t.Context())
	if err != nil {
		return err
	}
	s.remote.Change(func(p *ssotest.State) { p.DeviceUser = "ann" })
	_, err = s.PollDevice(s.t.Context(), code.DeviceCode, id)
	return err
}

func TestTokenWithoutGroups(t *testing.T) {
	const withGroups = `{"sub":"id of ann","groups":["ops"]}`
	withoutGroups := func(p *ssotest.State) { p.Edit = func(c *ssotest.Claims) { c.Groups = nil } }
	for name, c := range map[string]struct {
		fromUserInfo bool
		status       int
		want         futago.Role
	}{
		"UserInfo is blocked":            {false, 403, ""},
		"UserInfo still has them":        {false, 200, futago.RoleOperator},
		"they always came from UserInfo": {true, 403, futago.RoleOperator},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.offers("userinfo_endpoint", strconv.Quote(s.remote.URL+"/userinfo"))
			s.answers("/userinfo", 200, withGroups)
			if c.fromUserInfo {
				s.remote.Change(withoutGroups)
			}
			s.must(s.signIn("ann", "ann"))
			s.remote.Change(withoutGroups)
			s.answers("/userinfo", c.status, withGroups)
			got := s.reviewAfter(5 * time.Minute)
			s.expect("ann", c.want)
			if isOutage := c.status != 200 && c.want != ""; isOutage != (got.Failure != "") {
				t.Errorf("got %+v", got)
			}
		})
	}
}

func TestDeviceSessionOfAPublicClient(t *testing.T) {
	s := newSite(t)
	s.remote.Change(func(p *ssotest.State) { p.PublicDevice = true })
	s.must(s.signInDevice("cli"))
	s.must(s.signIn("ann", "browser"))
	if got := s.reviewAfter(5 * time.Minute); got != (sso.Review{Sessions: 2, Answered: 2}) {
		t.Errorf("got %+v", got)
	}
	s.remote.Change(func(p *ssotest.State) { delete(p.Users, "ann") })
	s.reviewAfter(5 * time.Minute)
	s.expect("cli", "")
}

// Whatever a provider says to the request without the secret, an expired secret signs nobody out.
func TestExpiredSecretEndsNoSession(t *testing.T) {
	for _, code := range []string{"invalid_client", "invalid_request", "invalid_grant"} {
		s := newSite(t)
		s.must(s.signIn("ann", "ann"))
		s.remote.Change(func(p *ssotest.State) {
			p.Intercept = func(r *http.Request) (int, string) {
				switch {
				case r.URL.Path != "/token":
					return 0, ""
				case r.Header.Get("Authorization") != "":
					return 401, `{"error":"invalid_client"}`
				}
				return 400, `{"error":"` + code + `"}`
			}
		})
		if got := s.reviewAfter(5 * time.Minute); !strings.Contains(got.Failure, "invalid_client") {
			t.Errorf("%s: got %+v", code, got)
		}
		s.expect("ann", futago.RoleOperator)
	}
}

func TestDeviceFlowSaysWhy(t *testing.T) {
	for _, c := range []struct {
		at, refusal string
		code        futago.Code
		text        string
	}{
		{"device_code", "authorization_declined", futago.CodeUnauthorized, "declined"},
		{"device_code", "access_denied", futago.CodeUnauthorized, "declined"},
		{"device_code", "bad_verification_code", futago.CodeUnauthorized, "refused"},
		{"device_code", "not_allowed", futago.CodeUnauthorized, "refused"},
		{"device_code", "invalid_client", futago.CodeConflict, "may not use the device flow"},
		{"device_code", "temporarily_unavailable", futago.CodeUnavailable, "unavailable"},
		{"/device", "unauthorized_client", futago.CodeConflict, "may not use the device flow"},
		{"/device", "invalid_client", futago.CodeConflict, "may not use the device flow"},
		{"client_id", "server_error", futago.CodeUnavailable, "unavailable"},
	} {
		s := newSite(t)
		s.answers(c.at, 400, `{"error":"`+c.refusal+`"}`)
		err := s.signInDevice("cli")
		if futago.CodeOf(err) != c.code || !strings.Contains(err.Error(), c.text) {
			t.Errorf("%s at %s: got %v", c.refusal, c.at, err)
		}
		p, err := s.OpenProvider(t.Context())
		s.must(err)
		step := p.Diagnose(t.Context())[0]
		if !step.OK || strings.Contains(step.Detail, "may not use") != (c.at == "/device") {
			t.Errorf("%s at %s: the test says %+v", c.refusal, c.at, step)
		}
	}
}

func TestRequestForARefreshToken(t *testing.T) {
	for name, c := range map[string]struct{ tokenPath, offered, scope, accessType string }{
		"Entra ID": {"/oauth2/v2.0/token", `["openid","profile","email","offline_access"]`, "openid profile email offline_access", ""},
		"Keycloak": {"/realms/ops/protocol/openid-connect/token", `["openid","profile","offline_access"]`, "openid profile", ""},
		"Google":   {"/token", `["openid","email","profile"]`, "openid profile email", "offline"},
	} {
		s := newSite(t)
		s.offers("token_endpoint", strconv.Quote(s.remote.URL+c.tokenPath))
		s.offers("scopes_supported", c.offered)
		address, err := s.AuthURL(t.Context(), sso.Attempt{Seed: "seed"})
		s.must(err)
		u, err := url.Parse(address)
		s.must(err)
		if q := u.Query(); q.Get("scope") != c.scope || q.Get("access_type") != c.accessType {
			t.Errorf("%s: %s", name, address)
		}
	}
}
