package main

import (
	"fmt"
	"net/http"
	"net/url"
	"text/tabwriter"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/monitoring"
)

type nodeAcceptCmd struct {
	ID string `arg:"" help:"Id of the node."`
}

// Run stores the device that the node's checks have found as its inventory.
func (c *nodeAcceptCmd) Run(e *env) error {
	path := nodesPath + "/" + url.PathEscape(c.ID)
	var n httpapi.NodeView
	return call(e, func(cl *client.Client, out *httpapi.Imported) error {
		err := cl.Get(e.ctx, path, nil, &n)
		if err != nil {
			return err
		}
		n.Inventory, err = c.device(e, cl)
		if err != nil {
			return err
		}
		return cl.Do(e.ctx, http.MethodPut, path, newKey(), n, out)
	}, func(t *tabwriter.Writer, _ httpapi.Imported) {
		row(t, fmt.Sprintf("Accepted the device as node %s.", c.ID))
		inventoryRows(t, n.Inventory)
	})
}

func (c *nodeAcceptCmd) device(e *env, cl *client.Client) (*futago.Inventory, error) {
	for after := ""; ; {
		var page monitoring.Page
		err := cl.Get(e.ctx, monitoring.StatusPath, url.Values{"on": {c.ID}, "after": {after}}, &page)
		if err != nil {
			return nil, err
		}
		for _, s := range page.Statuses {
			if s.Device != nil {
				return s.Device, nil
			}
		}
		if page.Next == "" {
			return nil, futago.Errorf(futago.CodeConflict, "no check of node %s has found a device to accept", c.ID)
		}
		after = page.Next
	}
}

func inventoryRows(t *tabwriter.Writer, i *futago.Inventory) {
	rowsOf(t, "Model", i.Model, "Serial number", i.Serial, "Firmware", i.Firmware, "System name", i.SystemName, "SNMP engine", i.Engine, "SSH host key", i.HostKey)
}
