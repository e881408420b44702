package checks

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/url"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
)

// firstToExpire returns that certificate of the chain.
func firstToExpire(s *tls.ConnectionState) *x509.Certificate {
	chain := s.PeerCertificates
	if len(s.VerifiedChains) > 0 {
		chain = s.VerifiedChains[0]
	}
	return slices.MinFunc(chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
}

// tlsFailure is [monitoring.Failure] for a site or port. If its certificate has expired, the
// message says only that, and the error becomes the detail.
func tlsFailure(target string, err error) monitoring.Result {
	r := monitoring.Failure(err)
	invalid, found := errors.AsType[x509.CertificateInvalidError](err)
	expired := found && invalid.Reason == x509.Expired && time.Now().After(invalid.Cert.NotAfter) // otherwise it is not valid yet
	if expired {
		r[0].Detail = r[0].Message
		r[0] = r[0].Saying(alertfact.CertificateExpired.New("certificate_days", "", invalid.Cert.NotAfter.UTC(), target))
	}
	return r
}

// siteOf returns the scheme, host and port of a URL. The rest may have secrets.
func siteOf(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return u.Scheme + "://" + u.Host
}

// presenter names the server of a connection: the site that was asked, or the host to which that has redirected.
func presenter(site string, s *tls.ConnectionState) string {
	u, err := url.Parse(site)
	asked := err == nil && u.Scheme == "https" && u.Hostname() == s.ServerName
	if asked || s.ServerName == "" { // an address is not sent as a name
		return site
	}
	return s.ServerName
}
