package member

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
)

// ServerCertificate issues a certificate for DNS names. It names no member, so the member
// link does not accept it.
func (k *Keys) ServerCertificate(dnsNames []string) (tls.Certificate, error) {
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		SerialNumber: serial(), Subject: pkix.Name{CommonName: k.leaf.Subject.CommonName}, DNSNames: dnsNames,
		NotBefore: k.leaf.NotBefore, NotAfter: k.leaf.NotAfter,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}, k.caCert, k.leaf.PublicKey, k.caKey)
	if err != nil {
		return tls.Certificate{}, err
	}
	leaf, err := x509.ParseCertificate(der)
	return tls.Certificate{Certificate: [][]byte{der, k.caCert.Raw}, PrivateKey: k.cert.PrivateKey, Leaf: leaf}, err
}
