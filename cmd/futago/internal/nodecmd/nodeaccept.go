package nodecmd

import (
	"cmp"
	"fmt"
	"net/url"
	"reflect"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource/mergepatch"
	"github.com/futago/futago/internal/text/aligned"
)

type nodeAcceptCmd struct {
	ID string `arg:"" help:"Id of the node."`
}

// Run stores the device that the node's checks have found as its inventory.
func (c *nodeAcceptCmd) Run(e *cli.Env) error {
	path := cli.NodesPath + "/" + url.PathEscape(c.ID)
	var found *futago.Inventory
	return cli.Call(e, func(cl *client.Client, out *httpapi.Imported) (err error) {
		found, err = c.device(e, cl)
		if err != nil { // a missing node is the better explanation
			return cmp.Or(cl.Get(e.Ctx, path, nil, nil), err)
		}
		return cli.Patch{Path: path, Fields: mergepatch.Object{"inventory": wholeInventory(found)}}.Send(e, cl, out)
	}, func(t *aligned.Writer, _ httpapi.Imported) {
		cli.Row(t, fmt.Sprintf("Accepted the device as node %s.%s", c.ID, e.Did()))
		inventoryRows(t, found)
	})
}

// wholeInventory returns a patch that leaves nothing of the previous inventory.
func wholeInventory(i *futago.Inventory) mergepatch.Object {
	fields := mergepatch.Object{}
	for field, value := range reflect.ValueOf(*i).Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		fields[name] = value.Interface()
		cli.RemoveEmpty(fields, name)
	}
	return fields
}

func (c *nodeAcceptCmd) device(e *cli.Env, cl *client.Client) (*futago.Inventory, error) {
	for after := ""; ; {
		var page monitoring.Page
		err := cl.Get(e.Ctx, monitoring.StatusPath, url.Values{"on": {c.ID}, "after": {after}}, &page)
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

func inventoryRows(t *aligned.Writer, i *futago.Inventory) {
	cli.RowsOf(t, "Model", i.Model, "Serial number", i.Serial, "Firmware", i.Firmware, "System name", i.SystemName, "SNMP engine", i.Engine, "SSH host key", i.HostKey)
}
