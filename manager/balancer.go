package manager

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"

	"github.com/futago/futago"
	"github.com/futago/futago/cluster/link"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/lb"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/manager/agents"
	"github.com/futago/futago/manager/internal/balancer"
)

// peerBalancer is where the standby asks the leader about virtual services.
const peerBalancer = "/peer/v1/virtual-services"

func (m *Manager) newBalancer(alerts alert.Sink) *balancer.Balancer {
	return balancer.New(m.taskEnv(), balancer.Options{
		Alerts: alerts, Agents: m.agents.Monitored(private.Key{}), Lease: m.cfg.Timing.Timers().Groups(), Directors: m.directorAddresses,
	})
}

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

func (s service) balancer() (*balancer.Balancer, error) {
	if l := s.m.leadership.Load(); l != nil {
		return l.balancer, nil
	}
	return nil, s.ofLeader(agents.ErrNotLeading)
}

// balancerStatus is empty on the standby.
func (m *Manager) balancerStatus() []lb.Service {
	if l := m.leadership.Load(); l != nil {
		return l.balancer.Status()
	}
	return nil
}

// RealServerRevision tells the list of agents which load balancer plan is current.
func (o orders) RealServerRevision(nodes []futago.FacilityID) (revision string, known bool) {
	if l := o.m.leadership.Load(); l != nil {
		return l.balancer.Revision(nodes)
	}
	return "", false
}

type balancerReply struct {
	Services []lb.Service `json:"services"`
	Findings []lb.Finding `json:"findings"`
	Error    *link.Error  `json:"error,omitempty"`
}

// queryBalancer returns the status or the diagnosis of some services, if this manager leads.
func (s service) queryBalancer(ctx context.Context, pattern string, diagnose bool) (reply balancerReply, _ error) {
	b, err := s.balancer()
	if err != nil {
		return reply, err
	}
	ses, err := s.m.session()
	if err != nil {
		return reply, err
	}
	if diagnose {
		reply.Findings, err = b.Diagnose(ctx, ses.replica, pattern)
	} else {
		reply.Services, err = b.Select(ctx, ses.replica, pattern)
	}
	return reply, err
}

// askBalancer is queryBalancer on either manager.
func (s service) askBalancer(ctx context.Context, pattern string, diagnose bool) (reply balancerReply, _ error) {
	leader, _ := s.Leader()
	if leader == "" || leader == s.m.node.Member {
		return s.queryBalancer(ctx, pattern, diagnose)
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	body, err := s.m.link.Fetch(ctx, leader, peerBalancer+"?"+url.Values{"service": {pattern}, "diagnose": {strconv.FormatBool(diagnose)}}.Encode())
	if err != nil {
		return reply, err
	}
	defer body.Close()
	if err := json.NewDecoder(io.LimitReader(body, 64<<20)).Decode(&reply); err != nil {
		return reply, futago.Errorf(futago.CodeUnavailable, "manager %s did not return the virtual services", leader).Wrap(err)
	}
	return reply, reply.Error.Err()
}

func (m *Manager) serveBalancer(w http.ResponseWriter, r *http.Request) {
	reply, err := service{m}.queryBalancer(r.Context(), r.FormValue("service"), r.FormValue("diagnose") == "true")
	reply.Error = link.ErrorOf(err)
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(reply) // the standby reports a broken reply
}

func (s service) VirtualServices(ctx context.Context, pattern string) ([]lb.Service, error) {
	reply, err := s.askBalancer(ctx, pattern, false)
	return reply.Services, err
}

func (s service) DiagnoseVirtualServices(ctx context.Context, pattern string) ([]lb.Finding, error) {
	reply, err := s.askBalancer(ctx, pattern, true)
	return reply.Findings, err
}

func (s service) OperateRealServer(ctx context.Context, a httpapi.Actor, op lb.Operation) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	return s.writeRecords(ctx, a, balancer.Sequence, func(b *record.Batch) error {
		return balancer.Operate(ctx, ses.replica, b, op, lb.Drain{By: a.Name, At: s.m.now().UTC()})
	})
}

func (s service) RealServerPlan(a futago.Agent) (lb.Plan, error) {
	b, err := s.balancer()
	if err != nil {
		return lb.Plan{}, err
	}
	return b.Plan(a)
}

func (s service) RealServerReport(a futago.Agent, r lb.Report) error {
	b, err := s.balancer()
	if err != nil {
		return err
	}
	return b.Report(a, r)
}
