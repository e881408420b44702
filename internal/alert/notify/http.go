package notify

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/http/httpguts"

	"github.com/futago/futago/internal/host/proxyerr"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/runoutput"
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

func post[T any](ctx context.Context, e Endpoint, l *letter, payload T) error {
	body, err := json.Marshal(payload)
	if err != nil {
		return err
	}
	return postBody(ctx, e, l, jsonType, body)
}

const jsonType = "application/json"

func postBody(ctx context.Context, e Endpoint, l *letter, contentType string, body []byte) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, string(e.URL), bytes.NewReader(body))
	if err != nil {
		return errors.New("the URL is not valid")
	}
	req.Header = http.Header{"Content-Type": {contentType}, "User-Agent": {"Futago"}, "Futago-Message-Id": {l.ID}}
	for name, value := range e.Headers {
		req.Header.Set(name, string(value))
	}
	client := l.sender.httpClient(l.channel)
	res, err := client.Do(req)
	if err != nil {
		return proxyerr.Wrap(client, req, errors.Unwrap(err)) // the *url.Error quotes the URL
	}
	defer res.Body.Close()
	failure := judgeReply(l.channel, res)
	if failure == nil {
		return nil
	}
	failure.Err = proxyerr.Wrap(client, req, failure.Err)
	return failure
}

const (
	maxReply = 16 << 10
	maxCause = 300
	// minToken is the length from which a part of a URL or header is taken for a credential.
	minToken = 10
)

// secrets returns what a reply must not repeat.
func (e Endpoint) secrets() []string {
	u, err := url.Parse(string(e.URL))
	if err != nil {
		return nil
	}
	password, _ := u.User.Password()
	list := append(runoutput.BasicAuth(u.User.Username(), password), u.RawQuery, password)
	if len(u.Path) > 1 {
		list = append(list, u.Path, u.EscapedPath())
	}
	parts := strings.Split(u.Path, "/")
	for _, values := range u.Query() {
		parts = append(parts, values...)
	}
	for _, value := range e.Headers {
		words := strings.Fields(string(value))
		list = append(append(list, string(value)), words[min(1, len(words)):]...) // without a scheme such as Bearer
	}
	return append(list, slices.DeleteFunc(parts, func(s string) bool { return len(s) < minToken })...)
}

// causeOf returns the start of an error reply for a message. Chat services and PagerDuty give
// the cause only there. Pages are left out, because they repeat the request in unknown encodings.
func causeOf(reply string, m *runoutput.Masker) string {
	reply = strings.TrimSpace(reply)
	if reply == "" || reply[0] == '<' || !utf8.ValidString(reply) {
		return ""
	}
	return ": " + cut(oneLine(m.Text(strings.ReplaceAll(reply, `\/`, "/"))), maxCause)
}
