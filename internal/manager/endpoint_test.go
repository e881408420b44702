package manager_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/access/sso/ssotest"
	"github.com/futago/futago/internal/test/tier"
)

func TestEndpointBehindProxy(t *testing.T) {
	tier.Lab(t)
	admin := newAdmin(t)
	const header = "X-Forwarded-For"
	admin.do(200, "PUT", "endpoints/default", `{"name":"default","console_url":"https://futago.example","trusted_proxies":["127.0.0.0/8"]}`, header, "198.51.100.1")
	provider := ssotest.New(t)
	admin.do(200, "PUT", "oidc-providers/sso", fmt.Sprintf(`{"name":"sso","issuer":%q,"ca":%q,"client_id":"futago","client_secret":%q,"groups":[{"name":"ops","role":"operator"}]}`,
		provider.URL, provider.CA, ssotest.ClientSecret), header, "198.51.100.2")
	admin.await("audit", "198.51.100.2")
	trail, _ := admin.do(200, "GET", "audit", "")
	if strings.Contains(trail, "198.51.100.1") {
		t.Errorf("want the header ignored until its sender is listed: %s", trail)
	}
	admin.await("/cluster", `futago setup</code></pre><pre>`)
	_, h := remote{s: admin.s, at: admin.at}.do(303, "GET", sso.StartPath, "")
	if !strings.Contains(h.Get("Location"), url.QueryEscape("https://futago.example"+sso.CallbackPath)) {
		t.Errorf("want the console's URL in the redirect, got %s", h.Get("Location"))
	}
}
