package manager

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/server/guests"
	"github.com/futago/futago/internal/futago"
)

func (m *Manager) handleGuests() {
	m.link.Handle("POST "+guest.MemberPath, m.serveGuestReport)
}

func (m *Manager) reportGuests(ctx context.Context, h guests.Host, r guest.Report) (guest.Reply, error) {
	l := m.leadership.Load()
	if l == nil {
		return guest.Reply{}, m.notLeading()
	}
	var space local
	if len(r.Events) > 0 {
		m.describeSpace(&space)
	}
	return l.Guests.Report(ctx, h, r, space.IntakePaused)
}

// reportAgentGuests takes the report of an agent on a hypervisor.
func reportAgentGuests(ctx context.Context, m *Manager, a futago.Agent, r guest.Report) (guest.Reply, error) {
	nodes, _, err := m.agents.Monitored().Served(a)
	if err != nil {
		return guest.Reply{}, m.services.OfLeader(err)
	}
	return m.reportGuests(ctx, guests.Host{ID: a.ID, Name: "agent " + a.Name, Nodes: nodes}, r)
}

// serveGuestReport takes the report of a manager's host.
func (m *Manager) serveGuestReport(w http.ResponseWriter, r *http.Request) {
	var in guest.Report
	var out struct {
		guest.Reply
		Error *link.Error `json:"error,omitempty"`
	}
	id, err := m.dir.Keys().VerifyMember(m.node.ClusterID, r.TLS.PeerCertificates)
	if err == nil && (id.Peer() == "" || json.NewDecoder(http.MaxBytesReader(w, r.Body, guest.MaxReportBytes)).Decode(&in) != nil) {
		err = futago.Errorf(futago.CodeInvalid, "member %s sent no valid report of guests", id)
	}
	if err == nil {
		out.Reply, err = m.reportGuests(r.Context(), guests.Host{ID: string(id), Name: "manager " + string(id), Manager: true}, in)
	}
	out.Error = link.ErrorOf(err)
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(out) // the host repeats its report after a broken reply
}
