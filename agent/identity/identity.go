// Package identity is who an agent is: its key, the certificate that the managers gave it,
// and by what it knows them.
package identity

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"errors"
	"io/fs"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

// Files in the data directory.
const (
	file = "identity.json"
	// keyFile holds the key of an enrolment under way: the same one makes its repetition
	// known to the managers, when the answer was lost.
	keyFile = "enrolment.key"
)

// record is the content of file.
type record struct {
	futago.Enrolled
	Name string `json:"name"`
	Key  string `json:"key"` // PKCS #8, PEM
}

// Identity is safe for concurrent use.
type Identity struct {
	dir, name string
	agent     string // its ID
	pin       string // of the cluster's CA
	tls       *tls.Config

	mu   sync.Mutex // guards what follows
	rec  record
	cert tls.Certificate
}

const anew = "enrol this host: futago token agent on a manager, then futago agent enrol TOKEN here"

// Load reads the identity in a data directory.
func Load(dir string) (*Identity, error) {
	path := filepath.Join(dir, file)
	b, err := atomicfile.ReadSummed(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, futago.Errorf(futago.CodeNotFound, "this host is not enrolled: there is no %s", path).WithAction(anew)
	}
	var r record
	if err == nil {
		err = json.Unmarshal(b, &r)
	}
	var id *Identity
	if err == nil {
		id, err = open(dir, r)
	}
	if errors.Is(err, fs.ErrPermission) {
		return nil, futago.Errorf(futago.CodeForbidden, "%s cannot be read", path).WithAction("run this as the user that the agent runs as").Wrap(err)
	}
	if err != nil {
		return nil, futago.Errorf(futago.CodeCorrupt, "%s is damaged", path).WithAction(anew).Wrap(err)
	}
	return id, nil
}

func open(dir string, r record) (*Identity, error) {
	id := &Identity{dir: dir, name: r.Name, agent: r.ID, rec: r}
	ca, err := parseCertificate(r.CA)
	if err != nil {
		return nil, err
	}
	id.pin = enrol.Pin(ca)
	id.tls = enrol.PinnedTLS(id.pin)
	id.tls.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		id.mu.Lock()
		defer id.mu.Unlock()
		cert := id.cert
		return &cert, nil
	}
	id.cert, err = tls.X509KeyPair([]byte(r.Certificate), []byte(r.Key))
	return id, err
}

func parseCertificate(text string) (*x509.Certificate, error) {
	b, _ := pem.Decode([]byte(text))
	if b == nil {
		return nil, errors.New("no certificate")
	}
	return x509.ParseCertificate(b.Bytes)
}

// Name is what the agent is called.
func (id *Identity) Name() string { return id.name }

// Managers are where the managers said they are.
func (id *Identity) Managers() []string {
	id.mu.Lock()
	defer id.mu.Unlock()
	return id.rec.Managers
}

// SetManagers keeps where the managers are by now, for the next start.
func (id *Identity) SetManagers(all []string) error {
	id.mu.Lock()
	defer id.mu.Unlock()
	if slices.Equal(id.rec.Managers, all) {
		return nil
	}
	id.rec.Managers = all
	return id.update()
}

// Until is when the certificate runs out.
func (id *Identity) Until() time.Time {
	id.mu.Lock()
	defer id.mu.Unlock()
	return id.cert.Leaf.NotAfter
}

// TLS shows the agent's certificate to managers, and takes nobody else for one. It follows a
// renewal, and must not be changed.
func (id *Identity) TLS() *tls.Config { return id.tls }

// Enrolment is what a host needs to become an agent.
type Enrolment struct {
	Dir   string
	Token string
	Name  string
	// HostNames are what the managers may know the host by from then on.
	HostNames []string
	Addresses []netip.Addr
	// Former is the ID of the identity that Dir holds, or "".
	Former string
	Proxy  *url.URL // see [uplink.Options]
}

// Enrol makes this host an agent, and keeps its identity in the data directory. It can be
// repeated with the same token when it was interrupted.
func Enrol(ctx context.Context, e Enrolment) (*Identity, error) {
	t, err := enrol.Parse(e.Token)
	if err != nil {
		return nil, err
	}
	path := filepath.Join(e.Dir, keyFile)
	key, err := pendingKey(path)
	if err != nil {
		return nil, err
	}
	up := uplink.New(uplink.Options{Managers: t.Managers, TLS: enrol.PinnedTLS(t.Pin), Proxy: e.Proxy})
	defer up.Close()
	var id *Identity
	err = retry(ctx, up, func() (err error) {
		id, err = ask(ctx, up, e.Dir, key, futago.Enrolment{Token: e.Token, Name: e.Name, HostNames: e.HostNames, Addresses: e.Addresses, Former: e.Former})
		return err
	})
	if err != nil {
		return nil, err
	}
	if id.pin != t.Pin {
		return nil, futago.Errorf(futago.CodeUnauthorized, "the reply's CA differs from the token's").WithAction("issue a new token, and check which server answers at %s", up.Manager())
	}
	if err := id.save(); err != nil {
		return nil, err // the key stays, and the same token is good for it
	}
	return id, os.Remove(path)
}

// pendingKey returns the key of an enrolment that was interrupted, or makes one.
func pendingKey(path string) (crypto.Signer, error) {
	if b, err := atomicfile.ReadSummed(path); err == nil {
		if key, err := x509.ParseECPrivateKey(b); err == nil {
			return key, nil
		}
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	b, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		return nil, err
	}
	return key, atomicfile.WriteSummed(path, b, 0o600)
}

// ask has a manager sign a certificate for the key.
func ask(ctx context.Context, up *uplink.Uplink, dir string, key crypto.Signer, e futago.Enrolment) (*Identity, error) {
	csr, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: pkix.Name{CommonName: e.Name}}, key)
	if err != nil {
		return nil, err
	}
	e.CSR = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: csr}))
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	r := record{Name: e.Name, Key: string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))}
	if err := up.Try(ctx, enrol.Path, e, &r.Enrolled, 0); err != nil {
		return nil, err
	}
	id, err := open(dir, r)
	if err != nil {
		return nil, futago.Errorf(futago.CodeIncompatible, "the managers' response contains no certificate for this host").WithAction("use the same Futago version as the managers").Wrap(err)
	}
	return id, nil
}

func (id *Identity) save() error {
	b, err := json.MarshalIndent(id.rec, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.WriteSummed(filepath.Join(id.dir, file), b, 0o600)
}

// Renew gets a new certificate when less than a third of the present one's time is left.
// now is the managers' time, for this host's clock may be wrong.
func (id *Identity) Renew(ctx context.Context, up *uplink.Uplink, now time.Time) (renewed bool, err error) {
	id.mu.Lock()
	leaf := id.cert.Leaf
	id.mu.Unlock()
	if left := leaf.NotAfter.Sub(now); left > leaf.NotAfter.Sub(leaf.NotBefore)/3 {
		return false, nil
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return false, err
	}
	next, err := ask(ctx, up, id.dir, key, futago.Enrolment{Name: id.name})
	if err != nil {
		return false, err
	}
	if err := next.update(); err != nil {
		return false, err
	}
	id.mu.Lock()
	defer id.mu.Unlock()
	id.rec, id.cert = next.rec, next.cert
	id.tls.ClientSessionCache.Put("", nil) // one that is resumed has the certificate with which it began
	return true, nil
}
