// Package grouplink connects the two hosts' group services, which renew each other's leases while
// no leader does. It needs neither a manager nor a controller.
package grouplink

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/dial"
)

const (
	// portOffset is added to the port of the member link, so the default is 7706.
	portOffset = 5
	path       = "/groups/v1/promises"
	maxBytes   = 1 << 20
	// askTimeout leaves time to try another network before a lease ends.
	askTimeout = 700 * time.Millisecond
)

// Link is both ends of the connection on one host. Use must be called first.
type Link struct {
	// Listen is the listen address of the member link, and Further the peer's hosts in other networks.
	Listen  string
	Further []string
	Logger  *slog.Logger

	mu      sync.Mutex // guards the fields below
	node    member.Node
	keys    *member.Keys
	dialer  *link.Dialer
	client  *http.Client
	restart context.CancelFunc // ends ServePeer
}

// Use adopts the keys and addresses in a data directory. A restore creates a new cluster, so the link
// keeps the old one's until the other host has joined: that host's groups depend on its promises.
func (l *Link) Use(dir *member.Dir) {
	l.mu.Lock()
	defer l.mu.Unlock()
	node := dir.Node()
	peer := node.Member.Peer()
	member, joined := node.Members[peer]
	otherCluster := l.keys != nil && node.ClusterID != l.node.ClusterID
	if otherCluster && !joined {
		return
	}
	l.node = node
	if l.keys != dir.Keys() {
		l.keys = dir.Keys()
		l.dialer = link.NewDialer(l.node.ClusterID, l.keys, nil)
		l.dialer.UseBook(dial.Open(dir.Path(dial.File)))
		l.dialer.SetFurther(peer, l.Further)
		l.client = l.dialer.Client(peer)
		if l.restart != nil {
			l.restart()
		}
	}
	if joined {
		l.dialer.SetAddress(peer, Address(member.Cluster))
	}
}

// Address returns that of a group service, given that of its member link. Dialling reports an invalid one.
func Address(memberLink string) string {
	host, port, _ := net.SplitHostPort(memberLink)
	n, err := strconv.Atoi(port)
	if err != nil || n == 0 {
		return memberLink
	}
	return net.JoinHostPort(host, strconv.Itoa(n+portOffset))
}

// AskPeer returns the requests that the other host has granted.
func (l *Link) AskPeer(ctx context.Context, requests []grant.Request) (given []grant.Request, _ error) {
	l.mu.Lock()
	client := l.client
	l.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	return exchange(ctx, client, requests)
}

func exchange(ctx context.Context, client *http.Client, requests []grant.Request) (given []grant.Request, _ error) {
	body, err := json.Marshal(requests)
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://member"+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	res, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, futago.Errorf(futago.CodeUnavailable, "%s", res.Status)
	}
	body, err = io.ReadAll(io.LimitReader(res.Body, maxBytes))
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal(body, &given)
	return given, err
}

// ServePeer answers the other host until ctx ends or the keys change.
func (l *Link) ServePeer(ctx context.Context, give func([]grant.Request) []grant.Request) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	l.mu.Lock()
	node, keys := l.node, l.keys
	l.restart = cancel
	l.mu.Unlock()
	port, err := link.Listen(ctx, link.Options{Address: Address(l.Listen), Node: node, Keys: keys, Protocols: []string{link.Requests}, Logger: l.Logger})
	if err != nil {
		return err
	}
	defer port.Close()
	return port.ServeHTTP(ctx, handler(give, func(chain []*x509.Certificate) bool {
		member, err := keys.VerifyMember(node.ClusterID, chain)
		return err == nil && member == node.Member.Peer()
	}))
}

func handler(give func([]grant.Request) []grant.Request, isPeer func([]*x509.Certificate) bool) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST "+path, func(w http.ResponseWriter, r *http.Request) {
		if !isPeer(r.TLS.PeerCertificates) {
			w.Header().Set("Connection", "close") // the host may have a new certificate by now
			w.WriteHeader(http.StatusForbidden)
			return
		}
		var requests []grant.Request
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBytes)).Decode(&requests); err != nil {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		_ = json.NewEncoder(w).Encode(give(requests)) // the other host asks again
	})
	return mux
}
