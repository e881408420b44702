package manager

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

const (
	// agentYears is how long an agent's certificate is good for. The agent asks for a new
	// one in time; removing it takes effect at once in any case.
	agentYears = 1
	// maxAgentName bounds what an agent is called, in bytes: a host name fits.
	maxAgentName = 255
	// maxHostNames is how many names a host may have.
	maxHostNames = 8
	// maxHostAddresses is how many addresses it may report.
	maxHostAddresses = 1024
)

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

func (s agentService) IssueAgentToken(ctx context.Context, t futago.AgentToken) (_ string, err error) {
	if t.ID, err = s.m.services.Agents.StoreToken(ctx, t); err != nil {
		return "", err
	}
	grant, err := s.m.agentCA.Grant(t)
	if err != nil {
		return "", err
	}
	return enrol.Token{Managers: agentAddresses(ctx, s.m), Pin: s.m.dir.Keys().Pin(), Grant: grant, CASum: fmt.Sprintf("%x", sha256.Sum256(s.m.dir.Keys().CACertPEM()))}.Encode()
}

func (s agentService) EnrolAgent(ctx context.Context, e futago.Enrolment) (futago.Enrolled, error) {
	now := s.m.now()
	t, err := enrol.Parse(e.Token)
	if err != nil {
		return futago.Enrolled{}, err
	}
	token, err := s.m.agentCA.Granted(t.Grant, now)
	if err != nil {
		return futago.Enrolled{}, err
	}
	key, err := member.ParseAgentKey(e.CSR)
	if err != nil {
		return futago.Enrolled{}, err
	}
	if len(e.HostNames) > maxHostNames {
		return futago.Enrolled{}, futago.Errorf(futago.CodeInvalid, "host_names: a host may have at most %d", maxHostNames)
	}
	if len(e.Addresses) > maxHostAddresses {
		return futago.Enrolled{}, futago.Errorf(futago.CodeInvalid, "addresses: a host may have at most %d", maxHostAddresses)
	}
	for _, name := range append([]string{e.Name}, e.HostNames...) {
		if name == "" || len(name) > maxAgentName || strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) }) {
			return futago.Enrolled{}, futago.Errorf(futago.CodeInvalid, "name: is required; agent and host names must be at most %d printable bytes", maxAgentName)
		}
	}
	if err := s.m.services.Agents.CheckRevocation(ctx, token); err != nil {
		return futago.Enrolled{}, err
	}
	a := futago.Agent{
		ID: key.AgentID(token.ID), Name: e.Name, Facilities: token.Facilities, KnownAs: e.HostNames, EnrolledAt: now.UTC(), EnrolledBy: token.CreatedBy,
	}
	turn := s.m.enrolling.of(e.HostNames)
	turn.Lock()
	defer turn.Unlock()
	replaced, err := s.admitHost(ctx, &a, &token, &e)
	if err != nil {
		return futago.Enrolled{}, err
	}
	enrolled, err := s.certify(ctx, key, &token, a)
	for i := 0; err == nil && i < len(replaced); i++ {
		err = s.RemoveAgent(ctx, actor(a), replaced[i].ID)
	}
	return enrolled, err
}

func (s agentService) RenewAgent(ctx context.Context, a futago.Agent, e futago.Enrolment) (futago.Enrolled, error) {
	key, err := member.ParseAgentKey(e.CSR)
	if err != nil {
		return futago.Enrolled{}, err
	}
	a.Host = nil // an entry with a host changes nothing else
	return s.certify(ctx, key, nil, a)
}

// certify records an agent and signs its certificate. One that asks again and again makes an
// entry of the log a day.
func (s agentService) certify(ctx context.Context, key member.AgentKey, token *futago.AgentToken, a futago.Agent) (out futago.Enrolled, err error) {
	now := s.m.now()
	if until := now.AddDate(agentYears, 0, 0).UTC().Truncate(time.Second); until.Sub(a.ExpiresAt) > 24*time.Hour {
		a.ExpiresAt = until
		err = s.m.propose(ctx, &command.PutAgent{Agent: a, Token: token}, service.Actor{Name: "agent " + a.Name, Proposal: newProposalID()})
		if err != nil {
			return out, err
		}
	}
	cert, err := s.m.agentCA.Sign(key, a.ID, now, a.ExpiresAt)
	return futago.Enrolled{ID: a.ID, Certificate: cert, CA: string(s.m.dir.Keys().CACertPEM()), Managers: agentAddresses(ctx, s.m)}, err
}
