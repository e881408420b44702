package trust_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/host/trust"
)

// issue returns a certificate with the serial number 0x7a7a7a. Without a parent it is self-signed.
func issue(t *testing.T, parent *tls.Certificate, names ...string) tls.Certificate {
	t.Helper()
	public, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	c := &x509.Certificate{
		SerialNumber: big.NewInt(0x7a7a7a), Subject: pkix.Name{CommonName: rand.Text()}, DNSNames: names,
		NotAfter: time.Now().Add(time.Hour), IsCA: parent == nil, BasicConstraintsValid: true,
	}
	if parent == nil {
		parent = &tls.Certificate{Leaf: c, PrivateKey: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, c, parent.Leaf, public, parent.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: c}
}

func encode(der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
}

func TestConfig(t *testing.T) {
	ca, nameless, negative := issue(t, nil), issue(t, nil), issue(t, nil)
	negative.Certificate[0] = bytes.Replace(negative.Certificate[0], []byte{2, 3, 0x7a, 0x7a, 0x7a}, []byte{2, 3, 0x8a, 0x7a, 0x7a}, 1)
	for name, c := range map[string]struct {
		server, ca tls.Certificate
		trusted    bool
	}{
		"issued for the host":        {issue(t, &ca, "dc1"), ca, true},
		"issued for another host":    {issue(t, &ca, "dc2"), ca, false},
		"issued by another CA":       {issue(t, &nameless, "dc1"), ca, false},
		"itself, without a name":     {nameless, nameless, true},
		"itself, negative serial":    {negative, negative, true},
		"another one without a name": {nameless, ca, false},
	} {
		server := httptest.NewUnstartedServer(nil)
		server.TLS = &tls.Config{Certificates: []tls.Certificate{c.server}}
		server.StartTLS()
		dialer := tls.Dialer{Config: trust.Config(encode(c.ca.Certificate[0]), "dc1")}
		conn, err := dialer.DialContext(t.Context(), "tcp", server.Listener.Addr().String())
		if (err == nil) != c.trusted {
			t.Errorf("%s: %v", name, err)
		}
		if err == nil {
			_ = conn.Close()
		}
		server.Close()
	}
}

func TestCheckGivesTheReason(t *testing.T) {
	for text, want := range map[string]string{"x": "contains no PEM certificate", encode([]byte{1}): "x509: malformed certificate"} {
		if err := trust.Check(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
