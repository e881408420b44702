package client

import (
	"context"
	"net/http"
	"net/url"

	"github.com/futago/futago/internal/futago"
)

const agentsPath = "/api/v1/agents"

// Agents returns all enrolled agents, in the order of their names.
func (c *Client) Agents(ctx context.Context) (list []futago.AgentStatus, err error) {
	err = c.Get(ctx, agentsPath, nil, &list)
	return list, err
}

// RemoveAgent shuts an agent out, by its id. The key makes a repetition harmless.
func (c *Client) RemoveAgent(ctx context.Context, id, key string) error {
	return c.Do(ctx, http.MethodDelete, agentsPath+"/"+url.PathEscape(id), key, nil, nil)
}
