// Package enrol is what a host knows of a cluster before it belongs to it: a token, with
// the managers' addresses and the mark of their CA. It works on every system that an
// agent runs on.
package enrol

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Path is where managers answer a [futago.Enrolment], on their API port.
const Path = "/agent/v1/enrol"

// tokenPrefix marks an agents' token and its version.
const tokenPrefix = "fga1."

// maxToken bounds the text of a token, in bytes.
const maxToken = 64 << 10

// Token is what an agents' token holds.
type Token struct {
	// Managers are where the API is, host:port, in the order of trying.
	Managers []string `json:"managers"`
	// Pin is that of the cluster's CA, see [Pin].
	Pin string `json:"pin"`
	// Grant is what the managers go by; it means nothing to others.
	Grant string `json:"grant"`
	// CASum is the SHA-256 of the served ca.pem, in hexadecimal, for installers.
	CASum string `json:"ca_sha256,omitempty"`
}

// Encode writes the token as one word to be copied.
func (t Token) Encode() (string, error) {
	b, err := json.Marshal(t)
	return tokenPrefix + base64.RawURLEncoding.EncodeToString(b), err
}

// Claims returns what the token says that it allows, unverified. A damaged one claims nothing.
func (t Token) Claims() (claims futago.AgentToken) {
	text, _, _ := strings.Cut(t.Grant, ".")
	doc, _ := base64.RawURLEncoding.DecodeString(text)
	_ = json.Unmarshal(doc, &claims)
	return claims
}

// Parse is the inverse of [Token.Encode]. Errors are CodeInvalid.
func Parse(s string) (t Token, err error) {
	rest, ok := strings.CutPrefix(strings.TrimSpace(s), tokenPrefix)
	if ok && len(rest) <= maxToken {
		var b []byte
		if b, err = base64.RawURLEncoding.DecodeString(rest); err == nil {
			err = json.Unmarshal(b, &t)
		}
	}
	if !ok || err != nil || len(t.Managers) == 0 || t.Pin == "" || t.Grant == "" {
		return Token{}, futago.Errorf(futago.CodeInvalid, "this is not an agent token").
			WithAction("paste the whole line that futago token agent printed; it begins with %s", tokenPrefix)
	}
	return t, nil
}

// Pin returns the SHA-256 of a CA's public key (SPKI), base64url: what a token carries so
// that its bearer trusts the right cluster at once.
func Pin(ca *x509.Certificate) string {
	sum := sha256.Sum256(ca.RawSubjectPublicKeyInfo)
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

// PinnedTLS trusts whoever shows a certificate of the CA with the pin, at any address. A
// session that began with one manager is resumed with any of them.
func PinnedTLS(pin string) *tls.Config {
	return &tls.Config{
		MinVersion:         tls.VersionTLS12,
		ClientSessionCache: anyManager{tls.NewLRUClientSessionCache(1)},
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection compares the pin
		VerifyConnection:   func(cs tls.ConnectionState) error { return verify(cs.PeerCertificates, pin) },
	}
}

// anyManager keeps one session, whoever it began with: all managers of a cluster can resume
// it, and nobody else.
type anyManager struct{ one tls.ClientSessionCache }

func (a anyManager) Get(string) (*tls.ClientSessionState, bool) { return a.one.Get("") }
func (a anyManager) Put(_ string, s *tls.ClientSessionState)    { a.one.Put("", s) }

// verify accepts a chain whose leaf is signed by the CA with the pin. Errors are
// CodeUnauthorized.
func verify(chain []*x509.Certificate, pin string) error {
	if len(chain) == 0 {
		return futago.Errorf(futago.CodeUnauthorized, "the manager presented no certificate")
	}
	for _, c := range chain[1:] {
		if Pin(c) != pin {
			continue
		}
		if err := chain[0].CheckSignatureFrom(c); err != nil {
			return futago.Errorf(futago.CodeUnauthorized, "the server has no certificate from the token's cluster").Wrap(err)
		}
		return nil
	}
	return futago.Errorf(futago.CodeUnauthorized, "the server is not the cluster that issued the token").
		WithAction("check that the address leads to the manager that issued the token, then issue a new token")
}
