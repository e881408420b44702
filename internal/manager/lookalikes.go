package manager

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
func (s *session) lookAlikes(a *futago.Agent, addresses []netip.Addr) []futago.Agent {
	return s.machine.FindAgents(func(other *futago.Agent) bool {
		return other.ID != a.ID && agents.LooksLike(other, a.KnownAs, addresses)
	})
}

// admitHost gives a new agent the record of its host, and returns the agents that it replaces.
// It refuses an ordinary token for a host that looks like that of another agent.
func (s agentService) admitHost(ctx context.Context, a *futago.Agent, token *futago.AgentToken, e *futago.Enrolment) (replaced []futago.Agent, _ error) {
	ses, err := s.m.session()
	if err != nil || ses.machine.Version() < clusterversion.V9 {
		return nil, err
	}
	a.Host = &futago.AgentHost{Addresses: e.Addresses}
	alike := ses.lookAlikes(a, e.Addresses)
	isSameHost := slices.ContainsFunc(alike, func(other futago.Agent) bool { return other.ID == e.Former })
	for _, other := range alike {
		replaces := token.Replace && agents.TakesPlaceOf(a, &other)
		if replaces || other.ID == e.Former {
			a.Host.Nodes, a.Host.Twins = other.Host.Nodes, other.Host.Twins
		}
		switch {
		case replaces:
			if err := checkNoGroupNeeds(ctx, s.m, other.ID); err != nil {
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
func (s agentService) recordHost(a *futago.Agent, p futago.AgentPoll) error {
	ses, err := s.m.session()
	if err != nil || ses.machine.Version() < clusterversion.V9 {
		return err
	}
	isUnchecked := a.Host != nil && a.Host.At.IsZero() && len(a.Host.Addresses) == 0
	if isUnchecked && len(a.Facilities) == 0 {
		if alike := ses.lookAlikes(a, p.Addresses); len(alike) > 0 {
			return lookAlikeError(&alike[0])
		}
	}
	host := s.m.agents.HostToRecord(*a, p)
	if host == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), hostRecordTimeout)
	defer cancel()
	a.Host = host
	if err := s.m.propose(ctx, &command.PutAgent{Agent: futago.Agent{ID: a.ID, Host: host}}, actor(*a)); err != nil {
		s.m.log.Debug("an agent's host was not recorded", "agent", a.ID, "err", err)
	}
	return nil
}

// groupAddresses caches the addresses of failover groups.
type groupAddresses struct {
	mu       sync.Mutex
	revision uint64
	all      map[netip.Addr]bool
}

// IsOfGroup implements [agents.Index].
func (r roster) IsOfGroup(a netip.Addr) bool {
	ses, err := r.m.session()
	if err != nil {
		return false
	}
	known := &ses.groupAddresses
	known.mu.Lock()
	defer known.mu.Unlock()
	revision := ses.machine.Groups()
	if known.all != nil && known.revision == revision {
		return known.all[a]
	}
	site, err := ses.store.GroupSite(context.Background())
	if err != nil {
		return known.all[a]
	}
	known.revision, known.all = revision, map[netip.Addr]bool{}
	for i := range site.Groups {
		for _, resource := range site.Groups[i].Resources {
			if resource.Address != nil {
				known.all[resource.Address.Address.Addr()] = true
			}
		}
	}
	return known.all[a]
}
