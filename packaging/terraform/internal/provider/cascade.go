package provider

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
)

// refuseCascade fails like an object in use if a node's removal would take objects with it, which no plan shows.
// The copies of monitors that the node's templates have made are part of the node.
func (c *client) refuseCascade(ctx context.Context, path string) error {
	removed, err := c.wouldRemove(ctx, request{method: http.MethodDelete, path: path})
	if err != nil || len(removed) == 0 {
		return err
	}
	own, err := c.madeByTemplates(ctx, path)
	removed = slices.DeleteFunc(removed, func(name string) bool { return slices.Contains(own, name) })
	if err != nil || len(removed) == 0 {
		return err
	}
	return &problem{
		status: http.StatusConflict,
		Detail: "removing this node would also remove " + strings.Join(removed, ", "),
		Action: "remove or move those first, or set force = true in the provider block",
	}
}

// madeByTemplates returns the objects that exist only because a node has its templates.
func (c *client) madeByTemplates(ctx context.Context, path string) ([]string, error) {
	stored, err := c.do(ctx, request{method: http.MethodGet, path: path + "?consistency=strong"})
	if err != nil {
		return nil, err
	}
	var node struct {
		Templates map[string]json.RawMessage `json:"templates"`
	}
	if err := json.Unmarshal(stored.body, &node); err != nil || len(node.Templates) == 0 {
		return nil, err
	}
	for name := range node.Templates {
		node.Templates[name] = json.RawMessage("null")
	}
	withoutTemplates, err := json.Marshal(node)
	if err != nil {
		return nil, err
	}
	return c.wouldRemove(ctx, request{method: http.MethodPatch, path: path, body: withoutTemplates})
}

// wouldRemove returns what a change of a node would remove, as KIND/NAME, except the node and its silences.
func (c *client) wouldRemove(ctx context.Context, r request) (removed []string, _ error) {
	r.path, r.reports = r.path+"?dry_run=true", true
	answer, err := c.do(ctx, r)
	if err != nil {
		return nil, err
	}
	var report struct {
		Changes []struct{ Kind, Name, Effect string }
	}
	err = json.Unmarshal(answer.body, &report)
	for _, change := range report.Changes {
		if change.Effect == "removed" && change.Kind != "nodes" && change.Kind != "silences" {
			removed = append(removed, change.Kind+"/"+change.Name)
		}
	}
	return removed, err
}
