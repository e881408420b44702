package store

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Classes of documents about agents.
const (
	classAgent      = "agent"
	classAgentToken = "agent token"
)

// Agents returns all enrolled agents in the order of their ids.
func (s *Store) Agents(ctx context.Context) ([]futago.Agent, error) {
	return readDocs[futago.Agent](ctx, s, classAgent)
}

// Agent returns an enrolled agent and whether there is one.
func (tx *Tx) Agent(id string) (futago.Agent, bool, error) {
	return getDoc[futago.Agent](context.Background(), tx.c, classAgent, id)
}

// PutAgent creates or replaces an agent.
func (tx *Tx) PutAgent(a futago.Agent) error { return putDoc(tx.c, classAgent, a.ID, a) }

// DeleteAgent removes an agent and reports whether there was one.
func (tx *Tx) DeleteAgent(id string) (bool, error) { return deleteDoc(tx.c, classAgent, id) }

// AgentTokenUse is how many agents a token has admitted.
type AgentTokenUse struct {
	Token     string    `json:"token"`
	Agents    int       `json:"agents"`
	ExpiresAt time.Time `json:"expires_at"` // of the token
}

// AgentTokenUses returns what was stored of all tokens, in the order of their ids.
func (tx *Tx) AgentTokenUses() ([]AgentTokenUse, error) {
	return listDocs[AgentTokenUse](context.Background(), tx.c, classAgentToken)
}

// PutAgentTokenUse stores how often a token was used.
func (tx *Tx) PutAgentTokenUse(u AgentTokenUse) error {
	return putDoc(tx.c, classAgentToken, u.Token, u)
}

// DeleteAgentTokenUse forgets a token.
func (tx *Tx) DeleteAgentTokenUse(token string) error {
	_, err := deleteDoc(tx.c, classAgentToken, token)
	return err
}
