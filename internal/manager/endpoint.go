package manager

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"slices"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/task"
)

func watchEndpoint() *task.View[*access.Endpoint] {
	return task.Watch(func(ctx context.Context, r *task.Replica, _ *access.Endpoint) (*access.Endpoint, error) {
		e, _, err := access.Endpoints.Records().Get(ctx, r.Records(), access.EndpointName)
		return &e, err
	}, task.Class(access.Endpoints.Class))
}

// knownEndpoint keeps the last one while the database is unavailable, and is nil until that has been read.
func knownEndpoint(ctx context.Context, m *Manager) *access.Endpoint {
	if ses, err := m.session(); err == nil {
		_, _ = m.endpoint.Get(ctx, ses.replica)
	}
	return m.endpoint.Last()
}

func (s clusterService) Endpoint(ctx context.Context) *access.Endpoint {
	return cmp.Or(knownEndpoint(ctx, s.m), &access.Endpoint{})
}

// agentAddresses are where agents find the managers, the outside addresses first. The managers' own
// remain, so that a wrong endpoint cuts off no agent that reaches them.
func agentAddresses(ctx context.Context, m *Manager) []string {
	outside := clusterService{m}.Endpoint(ctx).Addresses
	return slices.Concat(outside, slices.DeleteFunc(m.apiAddresses(), func(a string) bool { return slices.Contains(outside, a) }))
}

// announcedAddresses replace those that agents have stored, so there are none while some may be missing.
func announcedAddresses(m *Manager) []string {
	ctx, cancel := context.WithTimeout(context.Background(), askTimeout)
	defer cancel()
	if knownEndpoint(ctx, m) == nil {
		return nil
	}
	return agentAddresses(ctx, m)
}

// watchOwnCertificate views the member's own certificate, extended by the endpoint's IP addresses.
func watchOwnCertificate(m *Manager) *task.View[*tls.Certificate] {
	return task.Watch(func(ctx context.Context, r *task.Replica, _ *tls.Certificate) (*tls.Certificate, error) {
		endpoint, err := m.endpoint.Get(ctx, r)
		if err != nil {
			return nil, err
		}
		_, outside := endpoint.Hosts()
		serving, err := m.dir.ServerTLSAt(slices.Concat(m.cfg.Floating.Addresses, outside), m.now())
		if err != nil {
			return nil, err
		}
		return &serving.Certificates[0], nil
	}, m.endpoint)
}

// selectCertificates has a server choose its certificate in each handshake, also for clients that
// connect to an IP address and so name no host.
func selectCertificates(m *Manager, serving *tls.Config) {
	initial := &serving.Certificates[0]
	site := newSiteCertificates(m)
	own := watchOwnCertificate(m)
	serving.Certificates = nil
	serving.GetCertificate = func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		if ses, err := m.session(); err == nil {
			_, _ = own.Get(hello.Context(), ses.replica) // the last one stays in use
		}
		named, err := site.get(hello)
		return cmp.Or(named, own.Last(), initial), err
	}
}

// apiAddresses are where agents find the managers: the floating addresses first, for the
// leader has them.
func (m *Manager) apiAddresses() (out []string) {
	own := m.dir.Node().Members[m.node.Member].API
	if _, port, err := net.SplitHostPort(own); err == nil {
		for _, p := range m.cfg.Floating.Addresses {
			out = append(out, net.JoinHostPort(p.Addr().String(), port))
		}
	}
	for _, a := range []string{own, m.dir.Node().Members[m.node.Member.Peer()].API} {
		if a != "" && !slices.Contains(out, a) {
			out = append(out, a)
		}
	}
	return out
}
