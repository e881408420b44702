package main

import (
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"

	"github.com/futago/futago/internal/cluster/enrol"
)

// localFingerprint returns that of the cluster in a data directory, or "" if it cannot be read.
// One that came over the network would prove nothing.
func localFingerprint(dir string) string {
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
