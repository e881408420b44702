// Package simagent is an agent without a host: it enrols and talks to the managers as a
// real one does, and runs nothing. It serves tests and measurements.
package simagent

import (
	"bytes"
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/futago"
)

// Agent is one agent. Its calls are safe for concurrent use, Renew apart.
type Agent struct {
	futago.Enrolled
	Name string
	key  crypto.Signer
	tls  *tls.Config
	dial Dial
	http *http.Client
}

// Dial connects to the managers, nil for the usual way.
type Dial func(ctx context.Context, network, address string) (net.Conn, error)

// Enrol makes an agent by a token.
func Enrol(ctx context.Context, token, name string) (*Agent, error) {
	return EnrolFrom(ctx, nil, token, name)
}

// EnrolFrom is [Enrol] for an agent that connects in its own way.
func EnrolFrom(ctx context.Context, dial Dial, token, name string) (*Agent, error) {
	t, err := enrol.Parse(token)
	if err != nil {
		return nil, err
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	once := &http.Transport{TLSClientConfig: enrol.PinnedTLS(t.Pin), DisableKeepAlives: true, DialContext: dial}
	a := &Agent{Name: name, key: key, dial: dial, http: &http.Client{Transport: once}}
	a.Managers = t.Managers
	return a, a.enrol(ctx, token)
}

// Renew gets a new certificate.
func (a *Agent) Renew(ctx context.Context) error { return a.enrol(ctx, "") }

func (a *Agent) enrol(ctx context.Context, token string) error {
	csr, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, a.key)
	if err != nil {
		return err
	}
	in := futago.Enrolment{Token: token, Name: a.Name, HostNames: []string{a.Name}, CSR: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: csr}))}
	if err := a.Call(ctx, enrol.Path, in, &a.Enrolled); err != nil {
		return err
	}
	a.Close()
	block, _ := pem.Decode([]byte(a.Certificate))
	root, _ := pem.Decode([]byte(a.CA))
	if block == nil || root == nil {
		return errors.New("the answer holds no certificates")
	}
	ca, err := x509.ParseCertificate(root.Bytes)
	if err != nil {
		return err
	}
	a.tls = enrol.PinnedTLS(enrol.Pin(ca))
	a.tls.Certificates = []tls.Certificate{{Certificate: [][]byte{block.Bytes}, PrivateKey: a.key}}
	a.http = &http.Client{Transport: &http.Transport{TLSClientConfig: a.tls, DialContext: a.dial}}
	return nil
}

// TLS returns a copy of what its connections are made with.
func (a *Agent) TLS() *tls.Config { return a.tls.Clone() }

// Close closes idle connections.
func (a *Agent) Close() { a.http.CloseIdleConnections() }

// Call asks one manager after the other, and follows a standby's word to the leader. An
// answer that is a problem becomes a [futago.Error].
func (a *Agent) Call(ctx context.Context, path string, in, out any) (err error) {
	for _, manager := range a.Managers {
		var leader string
		if leader, err = a.once(ctx, manager, path, in, out); leader != "" {
			_, err = a.once(ctx, leader, path, in, out)
		}
		if code := futago.CodeOf(err); code != futago.CodeUnavailable && code != futago.CodeInternal {
			return err
		}
	}
	return err
}

// once returns where the leader is, if the manager is the standby.
func (a *Agent) once(ctx context.Context, manager, path string, in, out any) (leader string, err error) {
	b, err := json.Marshal(in)
	if err != nil {
		return "", err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+manager+path, bytes.NewReader(b))
	if err != nil {
		return "", err
	}
	res, err := a.http.Do(req)
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	if b, err = io.ReadAll(res.Body); err != nil || res.StatusCode == http.StatusNoContent {
		return "", err
	}
	if res.StatusCode != http.StatusOK {
		var p client.Problem
		if err := json.Unmarshal(b, &p); err != nil {
			return "", err
		}
		return p.LeaderAddress, futago.Errorf(p.Code, "%s", p.Detail).WithAction("%s", p.Action)
	}
	return "", json.Unmarshal(b, out)
}

// Poll asks for orders, held up to a time, as a host with an address would.
func (a *Agent) Poll(ctx context.Context, address netip.Addr, hold time.Duration) (o futago.AgentOrders, err error) {
	err = a.Call(ctx, "/agent/v1/poll", futago.AgentPoll{
		Instance: a.ID, Version: "simulated", Platform: futago.PlatformLinux, Now: time.Now(), HostNames: []string{a.Name},
		Addresses: []netip.Addr{address}, Hold: futago.Duration(hold), Interval: futago.Duration(30 * time.Second),
	}, &o)
	return o, err
}
