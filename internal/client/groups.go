package client

import (
	"context"
	"net/http"
	"net/url"

	"github.com/futago/futago/internal/futago"
)

// GroupsPath lists the failover groups; a single one is below it, by its name. GroupHostsPath
// does the same for the hosts that may run them.
const (
	GroupsPath     = "/api/v1/groups"
	GroupHostsPath = "/api/v1/group-hosts"
)

// Groups returns all failover groups with their states.
func (c *Client) Groups(ctx context.Context) (list []futago.GroupStatus, err error) {
	err = c.Get(ctx, GroupsPath, nil, &list)
	return list, err
}

// Group returns the definition of a group.
func (c *Client) Group(ctx context.Context, name string) (g futago.Group, err error) {
	err = c.Get(ctx, GroupsPath+"/"+url.PathEscape(name), nil, &g)
	return g, err
}

// OperateGroup has a person's word taken. Key makes a repetition harmless.
func (c *Client) OperateGroup(ctx context.Context, name, key string, w futago.GroupWord) error {
	return c.Do(ctx, http.MethodPost, GroupsPath+"/"+url.PathEscape(name)+"/operations", key, w, nil)
}
