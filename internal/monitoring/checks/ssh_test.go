package checks

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"math/big"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

// The kernel accepts connections for a server that is stopped.
func TestSSHServerMustGreet(t *testing.T) {
	t.Parallel()
	expect(t, `^critical .*sent no banner`, "timeout: 100ms, tcp: {port: %d, ssh: true}", portOf(listen(t).Addr()))
}

func TestNegativeSerialNumber(t *testing.T) {
	t.Parallel()
	public, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(0x7f010203), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	if err != nil {
		t.Fatal(err)
	}
	der[bytes.Index(der, template.SerialNumber.Bytes())] = 0xff // the library refuses to write it
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	s.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
	s.StartTLS()
	defer s.Close()
	expect(t, `^ok`, "http: {url: %q, insecure: true}", s.URL)
	expect(t, `^ok`, "tcp: {port: %d, tls: true, insecure: true}", portOf(s.Listener.Addr()))
}
