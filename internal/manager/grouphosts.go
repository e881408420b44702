package manager

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/url"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/failover/host/report"
	"github.com/futago/futago/internal/failover/server/coordinator"
	"github.com/futago/futago/internal/futago"
)

var groupsQuery = leaderQuery[coordinator.Status]{report.Path, "the reports of groups",
	func(_ context.Context, m *Manager, _ url.Values) (coordinator.Status, error) {
		if d := m.groupCoordinator(); d != nil {
			return d.Status(), nil
		}
		return coordinator.Status{}, m.notLeading()
	},
}

// groupReports returns the coordinator's status, from the other manager if it leads.
func (m *Manager) groupReports(ctx context.Context) (coordinator.Status, error) {
	return groupsQuery.forward(ctx, m, nil)
}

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
