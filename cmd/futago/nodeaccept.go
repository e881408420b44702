package main

import (
	"fmt"
	"net/http"
	"net/url"
	"text/tabwriter"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
	"github.com/futago/futago/httpapi"
)

type nodeAcceptCmd struct {
	ID string `arg:"" help:"Id of the node."`
}

// Run empties the node's inventory, which its next check fills.
func (c *nodeAcceptCmd) Run(e *env) error {
	path := nodesPath + "/" + url.PathEscape(c.ID)
	return call(e, func(cl *client.Client, out *httpapi.Imported) error {
		var n httpapi.NodeView
		if err := cl.Get(e.ctx, path, nil, &n); err != nil {
			return err
		}
		n.Inventory = &futago.Inventory{}
		return cl.Do(e.ctx, http.MethodPut, path, newKey(), n, out)
	}, func(t *tabwriter.Writer, _ httpapi.Imported) {
		row(t, fmt.Sprintf("Node %s is the device that its next check finds.", c.ID))
	})
}
