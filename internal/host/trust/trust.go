// Package trust turns the field "ca" of a configuration object into TLS settings.
package trust

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
)

// Check returns why a PEM text has no usable certificate. The empty text is valid.
func Check(ca string) error {
	_, err := parse(ca)
	return err
}

func parse(ca string) (list []*x509.Certificate, _ error) {
	failure := errors.New("contains no PEM certificate")
	for block, rest := pem.Decode([]byte(ca)); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			failure = fmt.Errorf("the certificate cannot be parsed: %w", err)
			continue
		}
		list = append(list, c)
	}
	if list == nil && ca != "" {
		return nil, failure
	}
	return list, nil
}

// Config returns the settings of a connection to host. The server's certificate must be one of
// ca, or be issued for host by one of them. Without ca, the system's CAs apply.
func Config(ca, host string) *tls.Config {
	config := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: host}
	if ca == "" {
		return config
	}
	trusted, _ := parse(ca) // an invalid text trusts nothing
	config.InsecureSkipVerify = true
	config.VerifyConnection = func(s tls.ConnectionState) error {
		leaf := s.PeerCertificates[0]
		if slices.ContainsFunc(trusted, leaf.Equal) {
			return nil
		}
		_, err := leaf.Verify(x509.VerifyOptions{DNSName: host, Roots: poolOf(trusted), Intermediates: poolOf(s.PeerCertificates[1:])})
		return err
	}
	return config
}

func poolOf(list []*x509.Certificate) *x509.CertPool {
	pool := x509.NewCertPool()
	for _, c := range list {
		pool.AddCert(c)
	}
	return pool
}
