package access

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/lazy"
)

// Certificate serves the console and API under further DNS names.
type Certificate struct {
	Name     string          `json:"name"`
	DNSNames []string        `json:"dns_names,omitempty" doc:"Names for which the cluster's CA issues a certificate."`
	Chain    string          `json:"chain,omitempty" doc:"The site's own certificate, then its intermediates, as PEM."`
	Key      resource.Secret `json:"key,omitempty"`
}

// Certificates declares the kind.
var Certificates = resource.Declare(resource.Declaration[Certificate]{
	Name: "certificate", Plural: "certificates", Class: "certificate", Write: futago.RoleAdmin, Limit: 20,
	Doc:      "Serves the console and API under further DNS names, with the site's certificate or one from the cluster's CA.",
	Example:  "name: console\ndns_names: [futago.example.com]",
	Validate: (*Certificate).validate,
	Columns:  []string{"DNS names", "issuer", "expires"},
	Row: func(c *Certificate) []string {
		if chain := c.parsed(); len(chain) > 0 {
			return []string{strings.Join(chain[0].DNSNames, " "), chain[0].Issuer.CommonName, c.Expiry().Format(time.DateOnly)}
		}
		return []string{strings.Join(c.DNSNames, " "), "the cluster's CA", "-"}
	},
})

var dnsName = lazy.MustCompile(`^[A-Za-z0-9-]{1,63}(\.[A-Za-z0-9-]{1,63})*$`)

func (c *Certificate) validate() error {
	if own := c.Chain != "" || c.Key != ""; own == (len(c.DNSNames) > 0) {
		return errors.New("set either dns_names, or chain and key")
	}
	for _, name := range c.DNSNames {
		if !dnsName.MatchString(name) || len(name) > 253 || net.ParseIP(name) != nil {
			return fmt.Errorf("dns_names: %q is not a valid DNS name", name)
		}
	}
	if len(c.DNSNames) > 0 {
		return checkLimit("dns_names", c.DNSNames)
	}
	pair, err := c.KeyPair()
	switch {
	case strings.Contains(c.Chain, "PRIVATE KEY"):
		return errors.New("chain: contains a private key, which viewers could read; move it to key")
	case err != nil:
		return fmt.Errorf("chain: %w", err)
	case len(pair.Leaf.DNSNames) == 0:
		return errors.New("chain: the first certificate has no DNS name")
	}
	return nil
}

// KeyPair parses the site's certificate. Key must be in plain text.
func (c *Certificate) KeyPair() (tls.Certificate, error) {
	return tls.X509KeyPair([]byte(c.Chain), []byte(c.Key))
}

func (c *Certificate) parsed() (chain []*x509.Certificate) {
	for block, rest := pem.Decode([]byte(c.Chain)); block != nil; block, rest = pem.Decode(rest) {
		if cert, err := x509.ParseCertificate(block.Bytes); err == nil {
			chain = append(chain, cert)
		}
	}
	return chain
}

// Expiry returns the earliest expiry in the chain, or zero if there is no chain.
func (c *Certificate) Expiry() (first time.Time) {
	for _, cert := range c.parsed() {
		if first.IsZero() || cert.NotAfter.Before(first) {
			first = cert.NotAfter
		}
	}
	return first
}
