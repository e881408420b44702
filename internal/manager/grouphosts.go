package manager

import (
	"cmp"
	"encoding/json"
	"net/http"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/failover/host/report"
	"github.com/futago/futago/internal/futago"
)

// notLeading names the leader, if there is one.
func (m *Manager) notLeading() error {
	return cmp.Or[error](m.leads(), futago.Errorf(futago.CodeUnavailable, "manager %s is not the acting leader", m.node.Member))
}

// answerGroupHost answers a host that runs groups.
func (m *Manager) answerGroupHost(w http.ResponseWriter, r *http.Request) {
	var a report.Answer
	o, err := m.hearGroupHost(w, r)
	if err == nil {
		a.Orders = &o
	}
	a.Error = link.ErrorOf(err)
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(a) // the host sees a broken answer
}

func (m *Manager) hearGroupHost(w http.ResponseWriter, r *http.Request) (o futago.GroupOrders, err error) {
	id, err := m.dir.Keys().VerifyMember(m.node.ClusterID, r.TLS.PeerCertificates)
	if err != nil {
		return o, err
	}
	var said futago.GroupReport
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, report.MaxBytes)).Decode(&said); err != nil {
		return o, futago.Errorf(futago.CodeInvalid, "the report cannot be read").Wrap(err)
	}
	if said.Host != id || id.Peer() == "" {
		return o, futago.Errorf(futago.CodeInvalid, "member %q reports groups of host %q", id, said.Host)
	}
	d := m.groupCoordinator()
	ses, err := m.session()
	if err != nil {
		return o, err
	}
	if d == nil {
		return o, m.notLeading()
	}
	return d.Report(r.Context(), ses.replica, said)
}
