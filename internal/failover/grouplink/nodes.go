package grouplink

import (
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/futago"
)

const (
	// requestTimeout bounds a handshake and a request at the server.
	requestTimeout = 3 * time.Second
	idleTimeout    = time.Minute
	// maxAddresses are tried at once.
	maxAddresses = 8
)

var errNoPeer = errors.New("the leader has named no identity and address for the other node")

// NodeLink is [Link] for the nodes of a pair, which know each other by their agents' certificates.
type NodeLink struct {
	// Listen is this node's address. The other node uses the same port.
	Listen string
	// Certificate returns the current one of this node's agent.
	Certificate func() (*tls.Certificate, error)

	mu     sync.Mutex // guards the fields below
	peer   futago.GroupPeer
	client *http.Client
}

// Use makes a node the only one that promises are exchanged with.
func (l *NodeLink) Use(peer futago.GroupPeer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.client != nil {
		l.client.CloseIdleConnections()
	}
	l.peer = peer
	l.client = &http.Client{Transport: &http.Transport{
		DialTLSContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return l.dial(ctx, peer) },
	}}
}

// Peer returns that node.
func (l *NodeLink) Peer() futago.GroupPeer {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.peer
}

// AskPeer returns the requests that the other node has granted.
func (l *NodeLink) AskPeer(ctx context.Context, requests []grant.Request) ([]grant.Request, error) {
	l.mu.Lock()
	peer, client := l.peer, l.client
	l.mu.Unlock()
	if peer.Agent == "" || len(peer.Addresses) == 0 {
		return nil, errNoPeer
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	given, err := exchange(ctx, client, requests)
	failure, withURL := errors.AsType[*url.Error](err)
	if withURL { // which is only nominal
		err = failure.Err
	}
	return given, err
}

// certifies reports whether a chain is that of the peer. It ignores the dates, because promises have to
// work while no manager could renew a certificate, and the leader withdraws a revoked one.
func certifies(peer futago.GroupPeer, chain []*x509.Certificate) bool {
	if len(chain) == 0 || peer.Agent == "" || len(peer.Issuer) != ed25519.PublicKeySize {
		return false
	}
	leaf := chain[0]
	return leaf.Subject.CommonName == peer.Agent && ed25519.Verify(peer.Issuer, leaf.RawTBSCertificate, leaf.Signature)
}

// tlsConfig serves both ends. Agents' certificates have no host names, so only certifies verifies them.
func (l *NodeLink) tlsConfig(peer func() futago.GroupPeer) *tls.Config {
	return &tls.Config{
		MinVersion:             tls.VersionTLS13,
		SessionTicketsDisabled: true,
		InsecureSkipVerify:     true, //nolint:gosec // see VerifyConnection
		ClientAuth:             tls.RequireAnyClientCert,
		GetCertificate:         func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return l.Certificate() },
		GetClientCertificate:   func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return l.Certificate() },
		VerifyConnection: func(s tls.ConnectionState) error {
			if !certifies(peer(), s.PeerCertificates) {
				return fmt.Errorf("the certificate is not that of node %s", peer().Host)
			}
			return nil
		},
	}
}

// dial tries the peer's addresses at once, so that one failed network costs no time.
func (l *NodeLink) dial(ctx context.Context, peer futago.GroupPeer) (net.Conn, error) {
	_, port, err := net.SplitHostPort(l.Listen)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	addresses := peer.Addresses[:min(len(peer.Addresses), maxAddresses)]
	dialer := tls.Dialer{Config: l.tlsConfig(func() futago.GroupPeer { return peer })}
	connected, failed := make(chan net.Conn), make(chan error, len(addresses))
	for _, host := range addresses {
		go func() {
			conn, err := dialer.DialContext(ctx, "tcp", net.JoinHostPort(host, port))
			if err != nil {
				failed <- err
				return
			}
			select {
			case connected <- conn:
			case <-ctx.Done():
				failed <- errors.Join(ctx.Err(), conn.Close())
			}
		}()
	}
	for range addresses {
		select {
		case conn := <-connected:
			return conn, nil
		case err = <-failed:
		}
	}
	return nil, err
}

// ServePeer answers the other node until ctx ends.
func (l *NodeLink) ServePeer(ctx context.Context, give func([]grant.Request) []grant.Request) error {
	port, err := new(net.ListenConfig).Listen(ctx, "tcp", l.Listen)
	if err != nil {
		return err
	}
	return l.serve(ctx, port, give)
}

func (l *NodeLink) serve(ctx context.Context, port net.Listener, give func([]grant.Request) []grant.Request) error {
	server := &http.Server{
		// A connection can outlast the replacement of its node.
		Handler:     handler(give, func(chain []*x509.Certificate) bool { return certifies(l.Peer(), chain) }),
		ReadTimeout: requestTimeout,
		IdleTimeout: idleTimeout,
		ErrorLog:    slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug), // the asking node reports a failed handshake
	}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	err := server.Serve(tls.NewListener(port, l.tlsConfig(l.Peer)))
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}
