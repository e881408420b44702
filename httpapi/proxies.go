package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"net/netip"

	"github.com/futago/futago/internal/futago"
)

const forwardedFor = "X-Forwarded-For"

type consoleHostKey struct{}

// unproxy makes a request from a trusted proxy look as its client sent it.
func (a *API) unproxy(next http.Handler) http.Handler {
	service := a.o.Services.Cluster
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		endpoint := service.Endpoint(r.Context())
		r = r.WithContext(context.WithValue(r.Context(), consoleHostKey{}, endpoint.ConsoleHost()))
		peer, err := netip.ParseAddrPort(r.RemoteAddr)
		if err == nil && endpoint.Trusts(peer.Addr()) {
			r.RemoteAddr = netip.AddrPortFrom(endpoint.Client(peer.Addr(), r.Header.Values(forwardedFor)), peer.Port()).String()
			r.Host = consoleHost(r)
		}
		next.ServeHTTP(w, r)
	})
}

// consoleHost is where browsers reach the console.
func consoleHost(r *http.Request) string {
	configured, _ := r.Context().Value(consoleHostKey{}).(string)
	return cmp.Or(configured, r.Host)
}

// readyToLead is the health check of a balancer that must find the leader.
func (a *API) readyToLead(w http.ResponseWriter, r *http.Request) {
	leader, _ := a.o.Services.Cluster.Leader()
	if leader == "" || leader == a.o.Services.Cluster.Member() {
		a.ready(w, r)
		return
	}
	writeProblem(w, r, a.problem(r.Context(), futago.Errorf(futago.CodeUnavailable, "manager %s is the standby", a.o.Services.Cluster.Member())))
}
