package proxyerr

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
)

func TestWrap(t *testing.T) {
	req, cause := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "https://hook.example/", nil), errors.New("Filtered")
	proxy := &url.URL{Scheme: "http", Host: "proxy.example:3128", User: url.UserPassword("u", "secret")}
	err := Wrap(&http.Client{Transport: &http.Transport{Proxy: http.ProxyURL(proxy)}}, req, cause)
	if want := "through proxy proxy.example:3128 (NO_PROXY exempts a host): Filtered"; err.Error() != want || !errors.Is(err, cause) {
		t.Errorf("got %v", err)
	}
	if err := Wrap(&http.Client{Transport: &http.Transport{}}, req, cause); err.Error() != "Filtered" {
		t.Errorf("without a proxy: %v", err)
	}
}
