package prometheus

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/credential"
)

// client returns the connection settings of a job. Without them every scrape would fail, so an
// error leaves the job out.
func (c *converter) client(where, dir string, j *job) (s monitoring.Scrape, err error) {
	value := func(given, file string) string {
		if file == "" {
			return given
		}
		text, failed := readText(beside(dir, file))
		err = cmp.Or(err, failed)
		if failed == nil {
			c.note(Approximated, where, "%s is copied; import again when it changes", beside(dir, file))
		}
		return strings.TrimSpace(text)
	}
	if _, found := j.Other["oauth2"]; found {
		return s, errors.New("oauth2 is not supported")
	}
	c.leaveOut(where+", basic_auth", j.BasicAuth.Other)
	c.leaveOut(where+", authorization", j.Authorization.Other)
	c.leaveOut(where+", tls_config", j.TLS.Other)
	s.User, s.Password = value(j.BasicAuth.User, j.BasicAuth.UserFile), resource.Secret(value(j.BasicAuth.Password, j.BasicAuth.PasswordFile))
	s.CA, s.Insecure = value(j.TLS.CA, j.TLS.CAFile), j.TLS.Insecure
	s.ClientCert, s.ClientKey = value(j.TLS.Cert, j.TLS.CertFile), resource.Secret(value(j.TLS.Key, j.TLS.KeyFile))
	if strings.Contains(s.CA, "PRIVATE KEY") {
		err = errors.New("its CA file contains a private key")
	}
	headers := map[string]string{}
	token := cmp.Or(value(j.Authorization.Credentials, j.Authorization.File), value(j.BearerToken, j.BearerTokenFile))
	if kind := cmp.Or(j.Authorization.Type, "Bearer"); strings.EqualFold(kind, "Bearer") {
		s.Token = resource.Secret(token)
	} else {
		headers["Authorization"] = kind + " " + token
	}
	for _, name := range slices.Sorted(maps.Keys(j.Headers)) {
		h := j.Headers[name]
		c.leaveOut(where+", http_headers", h.Other)
		values := slices.Concat(h.Values, h.Secrets)
		for _, file := range h.Files {
			values = append(values, value("", file))
		}
		headers[name] = strings.Join(values, ", ")
		if len(values) > len(h.Values) && credential.In("headers", name, headers[name]) == nil {
			err = fmt.Errorf("header %s has a secret, and Futago would not seal a header of that name", name)
		}
	}
	if len(headers) > 0 {
		s.Headers = headers
	}
	return s, cmp.Or(err, setProxy(&s.Client, j.ProxyURL))
}

func setProxy(c *monitoring.Client, address string) error {
	u, err := url.Parse(address)
	if err != nil {
		return errors.New("proxy_url is not a valid URL")
	}
	password, _ := u.User.Password()
	c.ProxyUser, c.ProxyPassword, u.User = u.User.Username(), resource.Secret(password), nil
	c.Proxy = u.String()
	return nil
}
