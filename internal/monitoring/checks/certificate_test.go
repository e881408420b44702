package checks

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	ja "github.com/futago/futago/internal/fact/japanese"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// serverValid starts a web server whose self-signed certificate is valid for a day from a time.
func serverValid(t *testing.T, from time.Time) *httptest.Server {
	t.Helper()
	public, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{NotBefore: from, NotAfter: from.Add(24 * time.Hour)}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	if err != nil {
		t.Fatal(err)
	}
	s := httptest.NewUnstartedServer(http.NotFoundHandler())
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: key}}}
	s.StartTLS()
	t.Cleanup(s.Close)
	return s
}

func TestExpiredCertificateSaysSoFirst(t *testing.T) {
	s := serverValid(t, time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC))
	for target, check := range map[string]string{
		s.URL:                      fmt.Sprintf("http: {url: %q}", s.URL+"/?key=1"),
		s.Listener.Addr().String(): fmt.Sprintf("tcp: {port: %d, tls: true}", portOf(s.Listener.Addr())),
	} {
		m := monitoringtest.Parse(t, check)
		got := New(&m.Check, localNode(), monitoringtest.Keys{}).RunOnce(t.Context(), time.Minute)[0]
		want := "The certificate of " + target + " has expired, on 2020-01-02 00:00:00 UTC"
		if got.Outcome != monitoring.Failed || got.Message != want || !strings.Contains(got.Detail, "x509") {
			t.Errorf("got %+v, want %s", got, want)
		}
		if !strings.HasPrefix(ja.Language.Text(got.Fact), target+" の証明書の有効期限が切れています") {
			t.Errorf("in Japanese: %s", ja.Language.Text(got.Fact))
		}
		advice := fact.Text(m.Advice(monitoring.Problem{Fact: got.Fact}))
		if !strings.HasPrefix(advice, "Renew the certificate") {
			t.Errorf("%s: the advice is %q", target, advice)
		}
	}
	expect(t, `^critical .*TLS handshake .*not yet valid`, "http: {url: %q}", serverValid(t, time.Now().Add(time.Hour)).URL)
}

func TestCertificateWarningNamesItsSite(t *testing.T) {
	s := serverValid(t, time.Now().Add(-20*time.Hour))
	expect(t, `^warning .*The certificate of `+s.URL+` expires`,
		"http: {url: %q, insecure: true, status: [404]}, thresholds: {certificate_days: {below: true, warning: 14}}", s.URL+"/a?key=1")
	expect(t, `^warning .*The certificate of 127.0.0.1:\d+ expires in 3 h`,
		"tcp: {port: %d, tls: true, insecure: true}, thresholds: {certificate_days: {below: true, warning: 14}}", portOf(s.Listener.Addr()))
}
