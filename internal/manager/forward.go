package manager

import (
	"context"
	"io"
	"maps"
	"net/http"
	"net/http/httptrace"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
)

const (
	// peerForward prefixes the path of a REST request or console form on the member link.
	peerForward = "/peer/v1/forward"
	// clientHeader is the client's address, or localClient.
	clientHeader, localClient = "Futago-Client", "local"
	// appliedHeader is the leader's log position when it replied.
	appliedHeader = "Futago-Applied"
	// forwardTimeout exceeds the leader's own limit for a request.
	forwardTimeout = 35 * time.Second
	// deposedGrace lets a leader reply after the request itself has moved leadership.
	deposedGrace = 5 * time.Second
)

// ForwardChange relays a request to the leader, which authenticates it again. It replies
// once this manager has applied the change, so that the client can read it here.
func (s clusterService) ForwardChange(ctx context.Context, w http.ResponseWriter, r *http.Request, local bool) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	leader := s.m.node.Member.Peer()
	if current, _ := ses.raft.Leader(); current != leader {
		return futago.Errorf(futago.CodeUnavailable, "leadership is changing").WithAction("try again")
	}
	ctx, cancel := context.WithTimeout(ctx, forwardTimeout)
	defer cancel()
	go func() {
		defer cancel()
		for current := leader; current == leader && ctx.Err() == nil; current, _ = ses.raft.Leader() {
			sleep(ctx, 100*time.Millisecond)
		}
		sleep(ctx, deposedGrace)
	}()
	var sent atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { sent.Store(true) }}
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(forwardTimeout)) // every real connection has deadlines
	out := r.Clone(httptrace.WithClientTrace(ctx, trace))
	out.RequestURI, out.URL.Scheme, out.URL.Host = "", "https", "member"
	out.URL.Path, out.URL.RawPath = peerForward+r.URL.Path, peerForward+r.URL.EscapedPath()
	out.Close = true // on a new connection, a dead leader is known not to have received it
	out.Header.Set(clientHeader, r.RemoteAddr)
	if local {
		out.Header.Set(clientHeader, localClient)
	}
	res, err := s.m.link.Client(leader).Transport.RoundTrip(out)
	if err != nil && sent.Load() {
		return futago.Errorf(futago.CodeUnknown, "the change was forwarded to manager %s, which did not reply", leader).Wrap(err)
	} else if err != nil {
		return futago.Errorf(futago.CodeUnavailable, "the leader, manager %s, cannot be reached", leader).WithAction("try again").Wrap(err)
	}
	defer res.Body.Close()
	applied, err := strconv.ParseUint(res.Header.Get(appliedHeader), 10, 64)
	if err != nil {
		return futago.Errorf(futago.CodeIncompatible, "manager %s does not accept forwarded requests", leader)
	}
	if res.StatusCode == http.StatusMisdirectedRequest {
		return futago.Errorf(futago.CodeUnavailable, "manager %s is no longer the leader", leader).WithAction("try again")
	}
	reply, err := io.ReadAll(res.Body)
	if err != nil {
		return futago.Errorf(futago.CodeUnknown, "the reply of manager %s was cut off", leader).Wrap(err)
	}
	ses.await(ctx, applied)
	res.Header.Del(appliedHeader)
	maps.Copy(w.Header(), res.Header)
	w.WriteHeader(res.StatusCode)
	_, _ = w.Write(reply) // the client is gone if this fails
	return nil
}

// serveForwarded answers the other manager's ForwardChange.
func (m *Manager) serveForwarded(w http.ResponseWriter, r *http.Request) {
	if id, err := m.dir.Keys().VerifyMember(m.node.ClusterID, r.TLS.PeerCertificates); err != nil || id != m.node.Member.Peer() {
		http.Error(w, "only the other manager forwards requests", http.StatusForbidden)
		return
	}
	h := m.api.server.Handler
	r.RemoteAddr = r.Header.Get(clientHeader)
	if r.RemoteAddr == localClient {
		h = m.api.unix.Handler
	}
	r.Header.Set("Futago-Forward", "false")
	http.StripPrefix(peerForward, h).ServeHTTP(positionWriter{w, m}, r)
}

// positionWriter adds appliedHeader to a reply.
type positionWriter struct {
	http.ResponseWriter
	m *Manager
}

func (p positionWriter) Unwrap() http.ResponseWriter { return p.ResponseWriter }

func (p positionWriter) WriteHeader(status int) {
	var index uint64
	if ses, err := p.m.session(); err == nil {
		index = ses.machine.Applied().Index
	}
	p.Header().Set(appliedHeader, strconv.FormatUint(index, 10))
	p.ResponseWriter.WriteHeader(status)
}
