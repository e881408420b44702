package monitoring

import (
	"fmt"
	"maps"
	"net/url"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

// HTTPSettings are what one node adds to an HTTP check. No value of a use can hold them, because they are secrets or lists.
type HTTPSettings struct {
	User     string            `json:"user,omitempty" doc:"For basic authentication."`
	Password resource.Secret   `json:"password,omitempty"`
	Headers  map[string]string `json:"headers,omitempty" doc:"They are added to those of the monitor."`
	Status   []int             `json:"status,omitempty" doc:"Default: those that the monitor accepts."`
}

// IsZero reports whether the settings change nothing.
func (s *HTTPSettings) IsZero() bool {
	return s.User == "" && s.Password == "" && len(s.Headers) == 0 && len(s.Status) == 0
}

// HasSecrets reports whether there is a password, or a header that holds a credential.
func (s *HTTPSettings) HasSecrets() (found bool) {
	resource.EachSecret(s, func(string, string) { found = true })
	return found
}

// OwnHTTP is a node's settings as its use stores them.
type OwnHTTP struct {
	Server string `json:"server,omitempty" doc:"Required with a secret, which is sent only to this server, such as https://wiki.example.com."`
	HTTPSettings
}

// IsZero reports whether there is nothing to store.
func (o *OwnHTTP) IsZero() bool { return o == nil || o.HTTPSettings.IsZero() }

// applyTo returns a copy of a check with the node's settings.
func (o *OwnHTTP) applyTo(shared *HTTP) *HTTP {
	h := *shared
	if o.User != "" {
		h.Login = Login{User: o.User, Password: o.Password}
	}
	if len(o.Status) > 0 {
		h.Status = o.Status
	}
	if len(o.Headers) > 0 {
		own := map[string]bool{}
		for name := range o.Headers {
			own[strings.ToLower(name)] = true
		}
		h.Headers = maps.Clone(o.Headers)
		for name, value := range shared.Headers {
			if !own[strings.ToLower(name)] {
				h.Headers[name] = value
			}
		}
	}
	h.onlyServer = o.Server
	return &h
}

func (o *OwnHTTP) validate(shared *HTTP) error {
	switch {
	case shared == nil || len(shared.Steps) > 0:
		return invalidf("http: needs a monitor that is a single HTTP request")
	case o.Password != "" && o.User == "":
		return invalidf("http.user: is required")
	case o.Server == "" && o.HasSecrets():
		return invalidf("http.server: is required")
	case o.Server != serverOf(o.Server):
		return invalidf("http.server: must have the form https://HOST or https://HOST:PORT, without a default port")
	}
	return nil
}

// serverOf returns the scheme, host and port of a URL in one spelling, or "" if it is not valid.
func serverOf(text string) string {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" {
		return ""
	}
	defaultPort, known := map[string]string{"http": ":80", "https": ":443"}[u.Scheme]
	if !known {
		return ""
	}
	server := url.URL{Scheme: u.Scheme, Host: strings.TrimSuffix(strings.ToLower(u.Host), defaultPort)}
	return server.String()
}

// ServerFor returns the server that a single request goes to for a node, or "" if its URL names none.
func (h *HTTP) ServerFor(n *futago.Node) string {
	address, _ := Variables{Node: n, InURL: true}.Expand(h.URL) // it is empty after an error
	return serverOf(address)
}

// CheckServer refuses a request that would take a node's own secrets to another server than they
// were entered for. The URL can change without a write of the monitor, because it has the node's variables.
func (h *HTTP) CheckServer(n *futago.Node) error {
	if h == nil || h.onlyServer == "" || h.onlyServer == h.ServerFor(n) {
		return nil
	}
	return invalidf("the secrets of node %s are only for %s, and its URL now names another server; enter them again or remove them", n.ID, h.onlyServer)
}

// SecretOwner implements [resource.Owned].
func (u NodeUse) SecretOwner() string { return string(u.Node) }

// sentBy returns the monitor whose settings decide who receives a node's own secrets. It has no URL
// and no nodes, because the use names its server and its node.
func (m *Monitor) sentBy(node string) (*Monitor, error) {
	own, err := m.withValuesOf(futago.FacilityID(node))
	if err != nil {
		return nil, fmt.Errorf("uses: %w", err)
	}
	own.On = ""
	if own.HTTP != nil {
		own.HTTP = new(*own.HTTP)
		own.HTTP.URL = ""
	}
	return &own, nil
}
