package monitoring

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"net/url"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/legacytls"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/internal/text/lazy"
)

// These are the settings that several types of check share.

// Endpoint is the server that the leader checks.
type Endpoint struct {
	Host string `json:"host,omitempty" vars:"text" doc:"Default: the node's address."`
	Port uint16 `json:"port,omitempty"`
}

// Trust says which server certificates are accepted.
type Trust struct {
	CA       string `json:"ca,omitempty" doc:"PEM certificates to trust instead of the system's."`
	Insecure bool   `json:"insecure,omitempty" doc:"Accept any certificate, and old protocol versions and ciphers."`
}

// Config returns the TLS configuration for a server. All that are in use share the parsed CA.
func (t Trust) Config(server string) *tls.Config {
	c := legacytls.Config(t.Insecure)
	c.ServerName = server
	if t.CA != "" {
		c.RootCAs = compiled.CertPool(t.CA)
	}
	return c
}

func (t Trust) validate() error {
	return require(t.CA == "" || x509.NewCertPool().AppendCertsFromPEM([]byte(t.CA)), "ca: contains no PEM certificate")
}

// Login is a user and password.
type Login struct {
	User     string          `json:"user,omitempty" vars:"text"`
	Password resource.Secret `json:"password,omitempty"`
}

// Client is how an HTTP client reaches a server, and identifies itself.
type Client struct {
	Proxy         string          `json:"proxy,omitzero" vars:"url" doc:"An http:// or socks5:// URL."`
	ProxyUser     string          `json:"proxy_user,omitzero"`
	ProxyPassword resource.Secret `json:"proxy_password,omitzero"`
	ClientCert    string          `json:"client_cert,omitzero" doc:"A PEM certificate, followed by any intermediate ones."`
	ClientKey     resource.Secret `json:"client_key,omitzero" doc:"The unencrypted PEM key of client_cert."`
}

func (c *Client) validate() error {
	if c.Proxy != "" {
		u, err := url.Parse(sampleURL(c.Proxy))
		if err != nil || u.Scheme != "http" && u.Scheme != "socks5" || u.Hostname() == "" {
			return invalidf("proxy: is not a valid http:// or socks5:// URL")
		}
		if u.User != nil {
			return invalidf("proxy: must not contain credentials; use proxy_user and proxy_password")
		}
	}
	if strings.Contains(string(c.ClientKey), "-----BEGIN") && c.ClientCert != "" { // it is not sealed yet
		if _, err := tls.X509KeyPair([]byte(c.ClientCert), []byte(c.ClientKey)); err != nil {
			return invalidf("client_key: does not fit client_cert: %v", err)
		}
	}
	return cmp.Or(require(c.Proxy != "" || c.ProxyUser == "", "proxy_user: needs proxy"), require(c.ProxyUser != "" || c.ProxyPassword == "", "proxy_password: needs proxy_user"),
		require((c.ClientCert == "") == (c.ClientKey == ""), "client_cert and client_key: give both or neither"),
		require(!strings.Contains(c.ClientCert, "PRIVATE KEY"), "client_cert: must not contain the key; put it in client_key, which is sealed"),
		require(c.ClientCert == "" || x509.NewCertPool().AppendCertsFromPEM([]byte(c.ClientCert)), "client_cert: contains no PEM certificate"))
}

// sampleURL fills in the variables of a URL.
func sampleURL(text string) (sample string) {
	for _, p := range futago.ParseJobText(text) {
		if sample == "" && p.Variable != "" {
			sample = "http://"
		}
		sample += cmp.Or(p.Literal, "1")
	}
	return sample
}

func validateURL(text string) error {
	u, err := url.Parse(sampleURL(text))
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
		return invalidf("url: is not a valid http:// or https:// URL")
	}
	return require(u.User == nil, "url: must not contain credentials; use user and password")
}

var absolutePath = lazy.MustCompile(`^(/|\\\\|[A-Za-z]:[/\\]|\{\{)`)

func validatePath(field, path string) error {
	return require(absolutePath.MatchString(path), field+": must be an absolute path")
}
