package member

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"math/big"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
)

// AgentCA signs the tokens and the certificates of agents. It is not the members' CA, so
// that an agent's certificate is good for the agents' API alone. Its keys follow from the
// cluster's, so that both managers have them, and a restored cluster too. Its methods are
// safe for concurrent use.
type AgentCA struct {
	cert   *x509.Certificate
	key    ed25519.PrivateKey
	tokens [32]byte
	signed signed
}

// signed remembers certificates that the CA has signed, by their SHA-256: agents show theirs
// with every request, and a signature takes longer to check than most of these.
type signed struct {
	mu   sync.Mutex // guards seen
	seen map[[sha256.Size]byte]struct{}
}

// maxSigned bounds the memory for that. Beyond it, it begins anew.
const maxSigned = 1 << 16

func (s *signed) check(leaf, ca *x509.Certificate) error {
	sum := sha256.Sum256(leaf.Raw)
	s.mu.Lock()
	_, known := s.seen[sum]
	s.mu.Unlock()
	if known {
		return nil
	}
	if err := leaf.CheckSignatureFrom(ca); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.seen == nil || len(s.seen) >= maxSigned {
		s.seen = map[[sha256.Size]byte]struct{}{}
	}
	s.seen[sum] = struct{}{}
	return nil
}

// AgentCA returns the same one on both managers.
func (k *Keys) AgentCA() (*AgentCA, error) {
	seed := k.Derive("agents' certificates")
	key := ed25519.NewKeyFromSeed(seed[:])
	tmpl := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "Futago agents"},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC), // RFC 5280 4.1.2.5: without end
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign,
	}
	der, err := x509.CreateCertificate(rand.Reader, tmpl, tmpl, key.Public(), key)
	if err != nil {
		return nil, err
	}
	cert, err := x509.ParseCertificate(der)
	return &AgentCA{cert: cert, key: key, tokens: k.Derive("agents' tokens")}, err
}

// Pool names the CA to those who are asked for a certificate of it.
func (c *AgentCA) Pool() *x509.CertPool {
	p := x509.NewCertPool()
	p.AddCert(c.cert)
	return p
}

// PublicKey returns the Ed25519 key with which the nodes of a pair verify each other's certificates.
func (c *AgentCA) PublicKey() []byte { return c.key[ed25519.SeedSize:] }

// Grant signs what a token allows, for [AgentCA.Granted].
func (c *AgentCA) Grant(t futago.AgentToken) (string, error) {
	b, err := json.Marshal(t)
	text := base64.RawURLEncoding.EncodeToString(b)
	return text + "." + c.mac(text), err
}

func (c *AgentCA) mac(text string) string {
	m := hmac.New(sha256.New, c.tokens[:])
	m.Write([]byte(text))
	return base64.RawURLEncoding.EncodeToString(m.Sum(nil))
}

// Granted returns what a token allows; CodeUnauthorized when it is not of this cluster or
// has expired. Whether it is used up, the log knows.
func (c *AgentCA) Granted(grant string, now time.Time) (t futago.AgentToken, err error) {
	const again = "issue another (futago token agent)"
	text, mac, _ := strings.Cut(grant, ".")
	if !hmac.Equal([]byte(mac), []byte(c.mac(text))) {
		return t, futago.Errorf(futago.CodeUnauthorized, "the token does not belong to this cluster").WithAction(again)
	}
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err == nil {
		err = json.Unmarshal(b, &t)
	}
	if err == nil && !now.Before(t.ExpiresAt) {
		err = futago.Errorf(futago.CodeUnauthorized, "the token expired at %s", t.ExpiresAt.Format(time.RFC3339)).WithAction(again)
	}
	return t, err
}

// AgentKey is the key for which an agent wants a certificate.
type AgentKey struct{ request *x509.CertificateRequest }

// ParseAgentKey reads a certificate request (PKCS #10, PEM), of which only the key counts.
func ParseAgentKey(csr string) (AgentKey, error) {
	fail := func(why string, err error) (AgentKey, error) {
		return AgentKey{}, futago.Errorf(futago.CodeInvalid, "csr: %s", why).
			WithAction("send a PKCS #10 request in PEM, for an Ed25519 or ECDSA key").Wrap(err)
	}
	block, _ := pem.Decode([]byte(csr))
	if block == nil || block.Type != "CERTIFICATE REQUEST" {
		return fail("it is not a certificate request", nil)
	}
	r, err := x509.ParseCertificateRequest(block.Bytes)
	if err != nil {
		return fail("it cannot be read", err)
	}
	// Other kinds of keys may be so large that each handshake costs seconds.
	switch r.PublicKey.(type) {
	case ed25519.PublicKey, *ecdsa.PublicKey:
	default:
		return fail("its key type is not supported", nil)
	}
	if err := r.CheckSignature(); err != nil {
		return fail("its signature is wrong", err)
	}
	return AgentKey{r}, nil
}

// AgentID is what an agent is called that enrols by a token with this key: as random as
// the key, and the same when the request is repeated because its answer was lost.
func (k AgentKey) AgentID(token string) string {
	sum := sha256.Sum256(append([]byte(token+"\x00"), k.request.RawSubjectPublicKeyInfo...))
	return hex.EncodeToString(sum[:16])
}

// Sign makes the certificate of the agent with the id, PEM.
func (c *AgentCA) Sign(k AgentKey, id string, now, until time.Time) (string, error) {
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		SerialNumber: serial(), Subject: pkix.Name{CommonName: id},
		NotBefore: now.Add(-24 * time.Hour), NotAfter: until,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}, c.cert, k.request.PublicKey, c.key)
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), err
}

// Verify returns the id of the agent that has shown a certificate. Errors are
// CodeUnauthorized.
func (c *AgentCA) Verify(chain []*x509.Certificate, now time.Time) (id string, err error) {
	const enrol = "enrol the agent (futago token agent)"
	if len(chain) == 0 {
		return "", futago.Errorf(futago.CodeUnauthorized, "an agent certificate is required").WithAction(enrol)
	}
	leaf := chain[0]
	if err := c.signed.check(leaf, c.cert); err != nil {
		return "", futago.Errorf(futago.CodeUnauthorized, "the certificate does not belong to an agent of this cluster").WithAction(enrol).Wrap(err)
	}
	if now.After(leaf.NotAfter) {
		return "", futago.Errorf(futago.CodeUnauthorized, "the agent's certificate expired at %s", leaf.NotAfter.Format(time.RFC3339)).
			WithAction("re-enrol the agent (futago token agent)")
	}
	return leaf.Subject.CommonName, nil
}
