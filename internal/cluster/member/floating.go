package member

import (
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/futago/futago/internal/host/atomicfile"
)

// floatingFile, below pki/, is the certificate that names the floating addresses too.
const floatingFile = "floating.crt"

// ServerTLSAt is [Keys.ServerTLS] for a server that is reached at floating addresses as
// well. Its certificate names them. It is kept until they change, for there are browsers
// that were told to trust this very one.
func (d *Dir) ServerTLSAt(floating []netip.Prefix, now time.Time, protos ...string) (*tls.Config, error) {
	c := d.keys.ServerTLS(protos...)
	if len(floating) == 0 {
		return c, nil
	}
	leaf, err := d.floatingCertificate(floating, now)
	if err != nil {
		return nil, err
	}
	c.Certificates[0].Certificate = [][]byte{leaf.Raw, d.keys.caCert.Raw}
	c.Certificates[0].Leaf = leaf
	return c, nil
}

func (d *Dir) floatingCertificate(floating []netip.Prefix, now time.Time) (*x509.Certificate, error) {
	key, ok := d.keys.cert.PrivateKey.(crypto.Signer)
	if !ok {
		return nil, damaged(d.path, keyFile, nil)
	}
	if der, err := readPEM(d.path, floatingFile); err == nil {
		c, err := x509.ParseCertificate(der)
		if err == nil && fits(key, c) && c.CheckSignatureFrom(d.keys.caCert) == nil && names(c, floating) {
			return c, nil
		}
	}
	var also []net.IP
	for _, p := range floating {
		also = append(also, p.Addr().AsSlice())
	}
	n := d.Node()
	der, err := d.keys.sign(key.Public(), n.ClusterID, n.Member, n.Members[n.Member], now, also...)
	if err != nil {
		return nil, err
	}
	b := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	if err := atomicfile.WriteSummed(pkiPath(d.path, floatingFile), b, 0o600); err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}

// names reports whether the certificate is good for all the addresses.
func names(c *x509.Certificate, floating []netip.Prefix) bool {
	return !slices.ContainsFunc(floating, func(p netip.Prefix) bool { return c.VerifyHostname(p.Addr().String()) != nil })
}
