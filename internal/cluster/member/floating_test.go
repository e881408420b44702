package member

import (
	"bytes"
	"crypto/x509"
	"net/netip"
	"testing"
	"time"
)

func TestDir_ServerTLSAt(t *testing.T) {
	d, err := Init(InitOptions{
		Dir: t.TempDir() + "/a", ClusterName: "x", ThirdVote: ThirdVoteManager, Now: time.Now(),
		Addresses: Addresses{Cluster: "192.0.2.1:7701", API: "192.0.2.1:7700"},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	serving := func(floating ...string) *x509.Certificate {
		t.Helper()
		var list []netip.Prefix
		for _, f := range floating {
			list = append(list, netip.MustParsePrefix(f))
		}
		c, err := d.ServerTLSAt(list, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		leaf, err := x509.ParseCertificate(c.Certificates[0].Certificate[0])
		if err != nil {
			t.Fatal(err)
		}
		for _, a := range append(list, netip.MustParsePrefix("192.0.2.1/24")) {
			if _, err := leaf.Verify(x509.VerifyOptions{Roots: d.keys.pool(), DNSName: a.Addr().String()}); err != nil {
				t.Error(err)
			}
		}
		return leaf
	}
	plain := serving()
	first := serving("192.0.2.10/24", "2001:db8::10/64")
	if bytes.Equal(plain.Raw, first.Raw) {
		t.Error("the same certificate with and without floating addresses")
	}
	if !bytes.Equal(serving("192.0.2.10/24", "2001:db8::10/64").Raw, first.Raw) {
		t.Error("a new certificate for the same addresses")
	}
	serving("192.0.2.11/24")
}
