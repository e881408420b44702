package manager

import (
	"net/netip"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
)

func (m *Manager) directorAddresses() (list []netip.Addr) {
	for member, a := range m.dir.Node().Members {
		for _, hostPort := range []string{a.Cluster, a.API} {
			if at, err := netip.ParseAddrPort(hostPort); err == nil && member != futago.MemberW {
				list = append(list, at.Addr())
			}
		}
	}
	return list
}

// balancerStatus is empty on the standby.
func (m *Manager) balancerStatus() []lb.Service {
	if l := m.leadership.Load(); l != nil {
		return l.Balancer.Status()
	}
	return nil
}

// RealServerRevision tells the list of agents which load balancer plan is current.
func (o orders) RealServerRevision(nodes []futago.FacilityID) (revision string, known bool) {
	if l := o.m.leadership.Load(); l != nil {
		return l.Balancer.Revision(nodes)
	}
	return "", false
}
