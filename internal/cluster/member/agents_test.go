package member_test

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
)

func request(t *testing.T, key crypto.Signer) string {
	t.Helper()
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key)
	if err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der}))
}

func agentCA(t *testing.T, d *member.Dir) *member.AgentCA {
	t.Helper()
	ca, err := d.Keys().AgentCA()
	if err != nil {
		t.Fatal(err)
	}
	return ca
}

// agent makes the certificate of an agent.
func agent(t *testing.T, ca *member.AgentCA, until time.Time) tls.Certificate {
	t.Helper()
	pub, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	k, err := member.ParseAgentKey(request(t, key))
	if err != nil {
		t.Fatal(err)
	}
	text, err := ca.Sign(k, "web1", now, until)
	if err != nil {
		t.Fatal(err)
	}
	block, _ := pem.Decode([]byte(text))
	leaf, err := x509.ParseCertificate(block.Bytes)
	if err != nil || !pub.Equal(leaf.PublicKey) {
		t.Fatalf("%v, or another key", err)
	}
	return tls.Certificate{Certificate: [][]byte{block.Bytes}, PrivateKey: key, Leaf: leaf}
}

func TestAgentCA(t *testing.T) {
	d := initA(t, "127.0.0.1:7700")
	ca, again, other := agentCA(t, d), agentCA(t, d), agentCA(t, initA(t, "127.0.0.1:7700"))
	cert := agent(t, ca, now.Add(time.Hour))
	chain := []*x509.Certificate{cert.Leaf}
	// The other manager works its keys out by itself.
	if id, err := again.Verify(chain, now); err != nil || id != "web1" {
		t.Errorf("%q, %v", id, err)
	}
	for name, err := range map[string]error{
		"expired":                      second(ca.Verify(chain, now.Add(2*time.Hour))),
		"not belong to an agent of":    second(other.Verify(chain, now)),
		"is required":                  second(ca.Verify(nil, now)),
		"does not belong to an agent ": second(ca.Verify([]*x509.Certificate{d.Keys().ServerTLS().Certificates[0].Leaf}, now)),
		"not belong to an agent":       second(ca.Verify([]*x509.Certificate{d.Keys().ServerTLS().Certificates[0].Leaf}, now)), // nor the next time
	} {
		if futago.CodeOf(err) != futago.CodeUnauthorized || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := d.Keys().VerifyMember(d.Node().ClusterID, chain); futago.CodeOf(err) != futago.CodeUnauthorized {
		t.Errorf("an agent passes for a member: %v", err)
	}
}

func second[A, B any](_ A, b B) B { return b }

// TestAgentCA_Impostor lets an agent answer a host that looks for a manager.
func TestAgentCA_Impostor(t *testing.T) {
	d := initA(t, "127.0.0.1:7700")
	cert := agent(t, agentCA(t, d), time.Now().Add(time.Hour))
	block, _ := pem.Decode(d.Keys().CACertPEM())
	cert.Certificate = append(cert.Certificate, block.Bytes)
	ln, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{cert}})
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		for {
			c, err := ln.Accept()
			if err != nil {
				return
			}
			_ = c.(*tls.Conn).HandshakeContext(t.Context()) // the client says what it thinks of it
			_ = c.Close()
		}
	}()
	defer func() {
		_ = ln.Close()
		<-done
	}()
	trustsCA := &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: x509.NewCertPool()}
	trustsCA.RootCAs.AppendCertsFromPEM(d.Keys().CACertPEM())
	for name, config := range map[string]*tls.Config{"with a token": enrol.PinnedTLS(d.Keys().Pin()), "with the CA": trustsCA} {
		c, err := (&tls.Dialer{Config: config}).DialContext(t.Context(), "tcp", ln.Addr().String())
		if err == nil {
			_ = c.Close()
			t.Errorf("a host %s takes an agent for a manager", name)
		}
	}
}

func TestAgentCA_Grant(t *testing.T) {
	d := initA(t, "127.0.0.1:7700")
	ca := agentCA(t, d)
	want := futago.AgentToken{ID: "1", Agents: 2, Facilities: []futago.FacilityID{"A"}, CreatedBy: "mai", ExpiresAt: now.Add(time.Hour)}
	grant, err := ca.Grant(want)
	if err != nil {
		t.Fatal(err)
	}
	text, err := enrol.Token{Managers: []string{"a:7700"}, Pin: d.Keys().Pin(), Grant: grant}.Encode()
	if err != nil {
		t.Fatal(err)
	}
	token, err := enrol.Parse(" " + text + "\n")
	if err != nil {
		t.Fatal(err)
	}
	got, err := ca.Granted(token.Grant, now)
	if err != nil || !cmp.Equal(want, got) {
		t.Errorf("%+v, %v", got, err)
	}
	for name, err := range map[string]error{
		"expired":                    second(ca.Granted(grant, now.Add(time.Hour))),
		"not belong to this cluster": second(agentCA(t, initA(t, "127.0.0.1:7700")).Granted(grant, now)),
		"token does not":             second(ca.Granted("x"+grant, now)),
		"the token does not belong":  second(ca.Granted("", now)),
	} {
		if futago.CodeOf(err) != futago.CodeUnauthorized || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, bad := range []string{"", "fgj1.xyz", "fga1.", "fga1.!", "fga1.e30", text[:len(text)-9]} {
		if _, err := enrol.Parse(bad); futago.CodeOf(err) != futago.CodeInvalid {
			t.Errorf("%q: %v", bad, err)
		}
	}
}

func TestParseAgentKey(t *testing.T) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	large, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	csr := request(t, key)
	a, err := member.ParseAgentKey(csr)
	b, err2 := member.ParseAgentKey(request(t, key))
	if err != nil || err2 != nil || a.AgentID("t") != b.AgentID("t") || a.AgentID("t") == a.AgentID("u") || len(a.AgentID("t")) != 32 {
		t.Errorf("ids %q and %q, %v, %v", a.AgentID("t"), b.AgentID("t"), err, err2)
	}
	block, _ := pem.Decode([]byte(csr))
	block.Bytes[len(block.Bytes)-1] ^= 1
	for name, bad := range map[string]string{
		"not a certificate request": "hello", "not supported": request(t, large), "signature is wrong": string(pem.EncodeToMemory(block)),
		"cannot be read": "-----BEGIN CERTIFICATE REQUEST-----\nMIIB\n-----END CERTIFICATE REQUEST-----\n",
	} {
		if _, err := member.ParseAgentKey(bad); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
