package notify

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"golang.org/x/net/http/httpguts"

	"github.com/futago/futago/internal/resource"
)

// Endpoint is an HTTP receiver. Its URL is a secret, because many contain a token.
type Endpoint struct {
	URL     resource.Secret            `json:"url"`
	Headers map[string]resource.Secret `json:"headers,omitempty"`
}

func validURL(text string) bool {
	u, err := url.Parse(text)
	return err == nil && u.Host != "" && (u.Scheme == "http" || u.Scheme == "https")
}

func (e Endpoint) validate() error {
	if !validURL(string(e.URL)) {
		return errors.New("url: is not a valid http or https URL")
	}
	for name, value := range e.Headers {
		if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(string(value)) {
			return fmt.Errorf("headers: %q has an invalid name or value", name)
		}
	}
	return nil
}

// httpClient follows no redirect: that would turn a POST into a GET and report success.
func (s *Sender) httpClient(c *Channel) *http.Client {
	transport := &http.Transport{DialContext: s.Dial, TLSClientConfig: c.tlsConfig(""), DisableKeepAlives: true}
	if s.Dial == nil {
		transport.Proxy = http.ProxyFromEnvironment
	}
	return &http.Client{
		Transport:     transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

func post[T any](ctx context.Context, e Endpoint, l *letter, payload T) error {
	body, err := json.Marshal(payload)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, string(e.URL), bytes.NewReader(body))
	if err != nil {
		return errors.New("the URL is not valid")
	}
	req.Header = http.Header{"Content-Type": {"application/json"}, "User-Agent": {"Futago"}, "Futago-Message-Id": {l.ID}}
	for name, value := range e.Headers {
		req.Header.Set(name, string(value))
	}
	res, err := l.sender.httpClient(l.channel).Do(req)
	if err != nil {
		return errors.Unwrap(err) // the *url.Error quotes the URL
	}
	defer res.Body.Close()
	code := res.StatusCode
	if code/100 == 2 {
		return nil
	}
	// The reply's body is left out, because error pages repeat the URL.
	return &Failure{
		Err:        fmt.Errorf("the receiver replied %d %s", code, http.StatusText(code)),
		Permanent:  code == http.StatusBadRequest || code == http.StatusRequestEntityTooLarge || code == http.StatusUnprocessableEntity,
		RetryAfter: retryAfter(res.Header.Get("Retry-After")),
	}
}

func retryAfter(header string) time.Duration {
	if at, err := http.ParseTime(header); err == nil {
		return time.Until(at)
	}
	seconds, _ := strconv.ParseInt(header, 10, 32)
	return time.Duration(seconds) * time.Second
}
