package manager_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/futago/futago/internal/test/tier"
)

// selfSigned returns a certificate for console.example and an address, and its key.
func (s *site) selfSigned(valid time.Duration, address string) (chain, key string) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	s.must(err)
	c := &x509.Certificate{
		Subject: pkix.Name{CommonName: "site"}, DNSNames: []string{"console.example"}, IPAddresses: []net.IP{net.ParseIP(address)},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(valid),
	}
	der, err := x509.CreateCertificate(rand.Reader, c, c, private.Public(), private)
	s.must(err)
	keyDER, err := x509.MarshalPKCS8PrivateKey(private)
	s.must(err)
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
}

func TestSiteCertificate(t *testing.T) {
	tier.Lab(t)
	admin := newAdmin(t)
	s := admin.s
	serves := func(name string, trust *x509.CertPool) {
		for at := range s.running {
			s.eventually("a certificate for "+name, func() error {
				c, err := (&tls.Dialer{Config: &tls.Config{ServerName: name, RootCAs: trust}}).DialContext(t.Context(), "tcp", s.addresses(at).API)
				if err != nil {
					return err
				}
				return c.Close()
			})
		}
	}
	put := func(want int, chain, key string) {
		admin.do(want, "PUT", "certificates/site", fmt.Sprintf(`{"name":"site","chain":%q,"key":%q}`, chain, key))
	}
	admin.do(200, "PUT", "certificates/extra", `{"name":"extra","dns_names":["extra.example"]}`)
	_, otherKey := s.selfSigned(time.Hour, "127.0.0.1")
	for _, valid := range []time.Duration{9000 * time.Hour, time.Hour} {
		chain, key := s.selfSigned(valid, s.hosts[admin.at])
		put(422, chain, otherKey)
		put(422, chain+key, key)
		put(200, chain, key)
		trust := x509.NewCertPool()
		trust.AppendCertsFromPEM([]byte(chain))
		serves("console.example", trust)
	}
	serves("extra.example", s.trust())
	serves("", s.trust()) // as agents connect
	admin.await("alerts?priority=critical", "certificate-expiry")
}
