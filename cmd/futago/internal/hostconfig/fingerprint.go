package hostconfig

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/futago/futago/internal/cluster/enrol"
)

// LocalFingerprint returns that of the cluster in a data directory, or "" if it cannot be read.
// One that came over the network would prove nothing.
func LocalFingerprint(dir string) string {
	text, _ := os.ReadFile(filepath.Join(dir, "pki", "ca.crt")) //nolint:gosec // the operator names the directory
	block, _ := pem.Decode(text)
	if block == nil {
		return ""
	}
	ca, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return ""
	}
	return enrol.Pin(ca)
}

// ContactTimeout limits a request to the first manager.
const ContactTimeout = 30 * time.Second

// ChainAt returns the unverified certificates that a manager presents. It sends no data.
func ChainAt(ctx context.Context, address string) (chain []*x509.Certificate, err error) {
	ctx, cancel := context.WithTimeout(ctx, ContactTimeout)
	defer cancel()
	unverified := enrol.PinnedTLS("")
	unverified.VerifyConnection = func(s tls.ConnectionState) error {
		chain = s.PeerCertificates
		return nil
	}
	conn, err := (&tls.Dialer{Config: unverified}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("no manager answers at %s: %w", address, err)
	}
	return chain, conn.Close()
}
