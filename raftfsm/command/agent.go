package command

import "github.com/futago/futago/internal/futago"

// PutAgent enrols an agent by a token, or, without one, extends the certificate of an
// agent that is enrolled. It is refused with CodeConflict when the token is used up.
type PutAgent struct {
	Meta
	Agent futago.Agent       `json:"agent"`
	Token *futago.AgentToken `json:"token,omitempty"`
}

// DeleteAgent shuts an agent out.
type DeleteAgent struct {
	Meta
	AgentID string `json:"agent_id"`
}

// EntryType implements [Entry].
func (*PutAgent) EntryType() Type { return TypePutAgent }

// EntryType implements [Entry].
func (*DeleteAgent) EntryType() Type { return TypeDeleteAgent }
