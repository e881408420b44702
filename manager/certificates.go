package manager

import (
	"context"
	"crypto/tls"
	"net"
	"strings"
	"sync"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/manager/internal/task"
)

// siteCertificates selects a configured certificate by the name that a client asks for.
type siteCertificates struct {
	m *Manager

	mu     sync.Mutex
	stamp  task.ConfigStamp
	loaded []siteCertificate
}

type siteCertificate struct {
	revision string
	pair     tls.Certificate
}

// get returns nil for the member's own certificate.
func (s *siteCertificates) get(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	if hello.ServerName == "" {
		return nil, nil
	}
	// Agents and joining members use these names, and trust only the cluster's CA.
	for _, member := range s.m.dir.Node().Members {
		if host, _, _ := net.SplitHostPort(member.API); strings.EqualFold(strings.TrimSuffix(host, "."), hello.ServerName) {
			return nil, nil
		}
	}
	for _, c := range s.current(hello.Context()) {
		if hello.SupportsCertificate(&c.pair) == nil {
			return &c.pair, nil
		}
	}
	return nil, nil
}

// current keeps the last certificates while the database is unavailable.
func (s *siteCertificates) current(ctx context.Context) []siteCertificate {
	s.mu.Lock()
	defer s.mu.Unlock()
	ses, err := s.m.session()
	if err != nil || ses.replica.ConfigStamp() == s.stamp {
		return s.loaded
	}
	stamp := ses.replica.ConfigStamp()
	all, err := access.Certificates.All(ctx, ses.replica.Records())
	if err != nil {
		return s.loaded
	}
	var loaded []siteCertificate
	for _, c := range all {
		if one, err := s.load(c); err != nil {
			s.m.log.Warn("a certificate cannot be used", "certificate", c.Name, "err", err)
		} else {
			loaded = append(loaded, one)
		}
	}
	s.stamp, s.loaded = stamp, loaded
	return loaded
}

func (s *siteCertificates) load(c access.Certificate) (one siteCertificate, err error) {
	one.revision = c.Chain + strings.Join(c.DNSNames, " ")
	for _, old := range s.loaded {
		if old.revision == one.revision {
			return old, nil
		}
	}
	keys := s.m.dir.Keys()
	if c.Chain == "" {
		one.pair, err = keys.ServerCertificate(private.Key{}, c.DNSNames)
	} else if err = resource.Open(&c, keys); err == nil {
		one.pair, err = c.KeyPair()
	}
	return one, err
}
