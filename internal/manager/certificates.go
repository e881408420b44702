package manager

import (
	"context"
	"crypto/tls"
	"net"
	"strings"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

// siteCertificates selects a configured certificate by the name that a client asks for.
type siteCertificates struct {
	m    *Manager
	view *task.View[[]siteCertificate]
}

func newSiteCertificates(m *Manager) *siteCertificates {
	s := &siteCertificates{m: m}
	s.view = task.Watch(s.loadAll, task.Class(access.Certificates.Class), m.endpoint)
	return s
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
	ses, err := s.m.session()
	if err != nil {
		return s.view.Last()
	}
	loaded, _ := s.view.Get(ctx, ses.replica)
	return loaded
}

func (s *siteCertificates) loadAll(ctx context.Context, r *task.Replica, before []siteCertificate) (loaded []siteCertificate, _ error) {
	endpoint, err := s.m.endpoint.Get(ctx, r)
	if err != nil {
		return nil, err
	}
	all, err := access.Certificates.All(ctx, r.Records())
	names, _ := endpoint.Hosts()
	if len(names) > 0 {
		all = append(all, access.Certificate{Name: access.Endpoints.Name, DNSNames: names})
	}
	for _, c := range all {
		if one, err := s.load(c, before); err != nil {
			s.m.log.Warn("a certificate cannot be used", "certificate", c.Name, "err", err)
		} else {
			loaded = append(loaded, one)
		}
	}
	return loaded, err
}

func (s *siteCertificates) load(c access.Certificate, before []siteCertificate) (one siteCertificate, err error) {
	one.revision = c.Chain + strings.Join(c.DNSNames, " ")
	for _, old := range before {
		if old.revision == one.revision {
			return old, nil
		}
	}
	keys := s.m.dir.Keys()
	if c.Chain == "" {
		one.pair, err = keys.ServerCertificate(c.DNSNames)
	} else if err = resource.Open(&c, keys); err == nil {
		one.pair, err = c.KeyPair()
	}
	return one, err
}
