package grouplink

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"net"
	"testing"

	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/futago"
)

// nodeOf returns a link with a certificate for an agent.
func nodeOf(t *testing.T, listen, agent string, issuer ed25519.PrivateKey) *NodeLink {
	t.Helper()
	public, key, _ := ed25519.GenerateKey(nil)
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{Subject: pkix.Name{CommonName: agent}}, &x509.Certificate{}, public, issuer)
	if err != nil {
		t.Fatal(err)
	}
	return &NodeLink{Listen: listen, Certificate: func() (*tls.Certificate, error) {
		return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, nil
	}}
}

func TestOnlyThePeerExchangesPromises(t *testing.T) {
	public, issuer, _ := ed25519.GenerateKey(nil)
	_, foreign, _ := ed25519.GenerateKey(nil)
	peer := func(agent string) futago.GroupPeer {
		return futago.GroupPeer{Agent: agent, Issuer: public, Addresses: []string{"127.0.0.2", "127.0.0.1"}}
	}
	port, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := port.Addr().String()
	server := nodeOf(t, address, "two", issuer)
	server.Use(peer("one"))
	go func() { _ = server.serve(t.Context(), port, func(r []grant.Request) []grant.Request { return r }) }()
	promised := func(l *NodeLink) bool {
		given, err := exchange(t.Context(), l.client, []grant.Request{{Group: "g"}})
		return err == nil && len(given) == 1
	}

	one := nodeOf(t, address, "one", issuer)
	for name, l := range map[string]*NodeLink{"the peer": one, "another agent": nodeOf(t, address, "three", issuer), "another cluster": nodeOf(t, address, "one", foreign)} {
		l.Use(peer("two"))
		if promised(l) != (l == one) {
			t.Errorf("%s: want a promise only for the peer", name)
		}
	}
	server.Use(peer("three"))
	if promised(one) {
		t.Error("a replaced node gets a promise on its open connection")
	}
	server.Use(peer("one"))
	if !promised(one) {
		t.Error("the peer gets no promise")
	}
	enrolled := one.Certificate
	one.Certificate = nodeOf(t, address, "again", issuer).Certificate
	server.Use(peer("again"))
	promised(one) // on the open connection, with the old certificate
	if !promised(one) {
		t.Error("a node that was enrolled again gets no promise")
	}
	one.Certificate = enrolled
	server.Use(peer("one"))
	one.Use(peer("three"))
	if promised(one) {
		t.Error("a node takes a promise from its replaced peer")
	}
}
