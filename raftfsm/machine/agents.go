package machine

import (
	"math"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

// tokenMemory is how long an agents' token is remembered after its end, so that no clock
// that was set back makes it good again.
const tokenMemory = 24 * time.Hour

// putAgent takes an enrolment that comes again for the first one: its answer was lost, and
// it costs the token nothing.
func (t *transaction) putAgent(p *command.PutAgent) (refused *futago.Error, err error) {
	if p.Agent.ID == "" {
		return futago.Errorf(futago.CodeInvalid, "an agent needs an id"), nil
	}
	old, exists, err := t.tx.Agent(p.Agent.ID)
	switch {
	case err != nil:
		return nil, err
	case exists && p.Token == nil && p.Agent.Host != nil: // only entries of version 9 have a host
		old.Host = p.Agent.Host
		return nil, t.keepAgent(old)
	case exists:
		old.ExpiresAt = p.Agent.ExpiresAt
		return nil, t.keepAgent(old)
	case p.Token == nil:
		return futago.Errorf(futago.CodeNotFound, "agent %q does not exist", p.Agent.ID).WithAction("enrol it anew (futago token agent)"), nil
	}
	if refused, err := t.useToken(p.Token, p.At); refused != nil || err != nil {
		return refused, err
	}
	return nil, t.keepAgent(p.Agent)
}

func (t *transaction) keepAgent(a futago.Agent) error {
	t.agents = append(t.agents, mirrored[futago.Agent]{a.ID, &a})
	return t.tx.PutAgent(a)
}

// useToken counts an agent, and forgets tokens that have long expired.
func (t *transaction) useToken(token *futago.AgentToken, now time.Time) (refused *futago.Error, err error) {
	all, err := t.tx.AgentTokenUses()
	if err != nil {
		return nil, err
	}
	use := store.AgentTokenUse{Token: token.ID, ExpiresAt: token.ExpiresAt}
	for _, u := range all {
		if u.Token == token.ID {
			use = u
		} else if now.After(u.ExpiresAt.Add(tokenMemory)) {
			if err := t.tx.DeleteAgentTokenUse(u.Token); err != nil {
				return nil, err
			}
		}
	}
	if use.Agents >= token.Agents {
		return futago.Errorf(futago.CodeConflict, "the token is used up: it was good for %d", token.Agents).
			WithAction("issue another (futago token agent --agents N)"), nil
	}
	use.Agents++
	return nil, t.tx.PutAgentTokenUse(use)
}

func (t *transaction) deleteAgent(p *command.DeleteAgent) (refused *futago.Error, err error) {
	had, err := t.tx.DeleteAgent(p.AgentID)
	if err == nil && !had {
		return futago.Errorf(futago.CodeNotFound, "agent %q does not exist", p.AgentID), nil
	}
	t.agents = append(t.agents, mirrored[futago.Agent]{id: p.AgentID})
	return nil, err
}

// Agent returns an enrolled agent, and whether there is one of that id. The caller must not
// change its facilities.
func (m *Machine) Agent(id string) (a futago.Agent, enrolled bool) { return m.agents.get(id) }

// FindAgent returns one of the enrolled agents that match, which must not change it. It answers from memory.
func (m *Machine) FindAgent(matches func(*futago.Agent) bool) (a futago.Agent, found bool) {
	list := m.agents.find(1, matches)
	if len(list) == 0 {
		return a, false
	}
	return list[0], true
}

// FindAgents is [Machine.FindAgent] for all that match.
func (m *Machine) FindAgents(matches func(*futago.Agent) bool) []futago.Agent {
	return m.agents.find(math.MaxInt, matches)
}

// Enrolled is how many agents there are.
func (m *Machine) Enrolled() int { return m.agents.len() }
