package agentservice

import (
	"context"
	"hash/crc32"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/run/server/agents"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/hostname"
	"github.com/futago/futago/raftfsm/command"
)

// hostRecordTimeout bounds how long the record of a host delays its poll.
const hostRecordTimeout = time.Second

// hostTurns lets hosts with the same name enrol one at a time, so that each is compared with the others.
type hostTurns [64]sync.Mutex

func (t *hostTurns) of(names []string) *sync.Mutex {
	var name string
	if len(names) > 0 {
		name = strings.ToLower(hostname.Short(names[0]))
	}
	return &t[crc32.ChecksumIEEE([]byte(name))%uint32(len(t))]
}

// lookAlikes returns the other enrolled agents whose hosts cannot be told from that of a.
func lookAlikes(replica *task.Replica, a *futago.Agent, addresses []netip.Addr) []futago.Agent {
	return replica.Machine.FindAgents(func(other *futago.Agent) bool {
		return other.ID != a.ID && agents.LooksLike(other, a.KnownAs, addresses)
	})
}

// admitHost gives a new agent the record of its host, and returns the agents that it replaces.
// It refuses an ordinary token for a host that looks like that of another agent.
func (s Service) admitHost(ctx context.Context, a *futago.Agent, token *futago.AgentToken, e *futago.Enrolment) (replaced []futago.Agent, _ error) {
	replica, err := s.Env.Replica()
	if err != nil || replica.Machine.Version() < clusterversion.V9 {
		return nil, err
	}
	a.Host = &futago.AgentHost{Addresses: e.Addresses}
	alike := lookAlikes(replica, a, e.Addresses)
	isSameHost := slices.ContainsFunc(alike, func(other futago.Agent) bool { return other.ID == e.Former })
	for _, other := range alike {
		replaces := token.Replace && agents.TakesPlaceOf(a, &other)
		if replaces || other.ID == e.Former {
			a.Host.Nodes, a.Host.Twins = other.Host.Nodes, other.Host.Twins
		}
		switch {
		case replaces:
			if err := s.CheckUnneeded(ctx, other.ID); err != nil {
				return nil, err
			}
			replaced = append(replaced, other)
		case len(a.Facilities) == 0 && !isSameHost:
			return nil, lookAlikeError(&other)
		}
	}
	return replaced, nil
}

func lookAlikeError(other *futago.Agent) error {
	words := []string{"futago token agent --replace"}
	for _, id := range other.Facilities {
		words = append(words, "--facility", string(id))
	}
	replace := strings.Join(words, " ")
	return futago.Errorf(futago.CodeConflict, "agent %s (%s) has this host's name and addresses", other.Name, other.ID).
		WithAction("for a reinstalled host, use %s, or run futago agents remove %s; for another host, use futago token agent --facility NODE", replace, other.ID)
}

// recordHost stores what a poll has changed about an agent's host. If that fails, the next poll does it.
// An agent that has enrolled without its addresses is compared with the others now.
func (s Service) recordHost(a *futago.Agent, p futago.AgentPoll) error {
	replica, err := s.Env.Replica()
	if err != nil || replica.Machine.Version() < clusterversion.V9 {
		return err
	}
	isUnchecked := a.Host != nil && a.Host.At.IsZero() && len(a.Host.Addresses) == 0
	if isUnchecked && len(a.Facilities) == 0 {
		if alike := lookAlikes(replica, a, p.Addresses); len(alike) > 0 {
			return lookAlikeError(&alike[0])
		}
	}
	host := s.List.HostToRecord(*a, p)
	if host == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), hostRecordTimeout)
	defer cancel()
	a.Host = host
	if err := s.Propose(ctx, &command.PutAgent{Agent: futago.Agent{ID: a.ID, Host: host}}, ActorOf(*a)); err != nil {
		s.Env.Log.Debug("an agent's host was not recorded", "agent", a.ID, "err", err)
	}
	return nil
}
