package agentservice

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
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

func (s Service) IssueAgentToken(ctx context.Context, t futago.AgentToken) (_ string, err error) {
	if t.ID, err = s.StoreToken(ctx, t); err != nil {
		return "", err
	}
	grant, err := s.Issuer.Grant(t)
	if err != nil {
		return "", err
	}
	return enrol.Token{Managers: s.Addresses(ctx), Pin: s.Pin(), Grant: grant, CASum: fmt.Sprintf("%x", sha256.Sum256(s.CA()))}.Encode()
}

func (s Service) EnrolAgent(ctx context.Context, e futago.Enrolment) (futago.Enrolled, error) {
	now := s.Env.Now()
	t, err := enrol.Parse(e.Token)
	if err != nil {
		return futago.Enrolled{}, err
	}
	token, err := s.Issuer.Granted(t.Grant, now)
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
	if err := s.CheckRevocation(ctx, token); err != nil {
		return futago.Enrolled{}, err
	}
	a := futago.Agent{
		ID: key.AgentID(token.ID), Name: e.Name, Facilities: token.Facilities, KnownAs: e.HostNames, EnrolledAt: now.UTC(), EnrolledBy: token.CreatedBy,
	}
	turn := s.Queues.enrolling.of(e.HostNames)
	turn.Lock()
	defer turn.Unlock()
	replaced, err := s.admitHost(ctx, &a, &token, &e)
	if err != nil {
		return futago.Enrolled{}, err
	}
	enrolled, err := s.certify(ctx, key, &token, a)
	for i := 0; err == nil && i < len(replaced); i++ {
		err = s.RemoveAgent(ctx, ActorOf(a), replaced[i].ID)
	}
	return enrolled, err
}

func (s Service) RenewAgent(ctx context.Context, a futago.Agent, e futago.Enrolment) (futago.Enrolled, error) {
	key, err := member.ParseAgentKey(e.CSR)
	if err != nil {
		return futago.Enrolled{}, err
	}
	a.Host = nil // an entry with a host changes nothing else
	return s.certify(ctx, key, nil, a)
}

// certify records an agent and signs its certificate. One that asks again and again makes an
// entry of the log a day.
func (s Service) certify(ctx context.Context, key member.AgentKey, token *futago.AgentToken, a futago.Agent) (out futago.Enrolled, err error) {
	now := s.Env.Now()
	if until := now.AddDate(agentYears, 0, 0).UTC().Truncate(time.Second); until.Sub(a.ExpiresAt) > 24*time.Hour {
		a.ExpiresAt = until
		err = s.Propose(ctx, &command.PutAgent{Agent: a, Token: token}, ActorOf(a))
		if err != nil {
			return out, err
		}
	}
	cert, err := s.Issuer.Sign(key, a.ID, now, a.ExpiresAt)
	return futago.Enrolled{ID: a.ID, Certificate: cert, CA: string(s.CA()), Managers: s.Addresses(ctx)}, err
}
