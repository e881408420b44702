package monitors

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
)

const (
	// partnerRecords is the stored class of each node's partners.
	partnerRecords = "monitor partners"
	// failoverWarning is how long the alert of a failover stays open.
	failoverWarning = time.Hour
)

// partners are the devices that may answer for a node, besides the one in its inventory.
type partners struct {
	// Chassis has the serial numbers that its stack has listed.
	Chassis []string `json:"chassis,omitempty"`
	// Devices has the inventories that it has had when another device answered.
	Devices []futago.Inventory `json:"devices,omitempty"`
}

func (p *partners) empty() bool { return len(p.Chassis)+len(p.Devices) == 0 }

// inventoryOf returns the node's inventory with a partner in place of its device, or nil if a source has seen a stranger.
func (p *partners) inventoryOf(source monitoring.IdentitySource, had, seen *futago.Inventory) *futago.Inventory {
	isPartner := func(device futago.Inventory) bool {
		known := source.Part(&device)
		_, differs := monitoring.OtherDevice(known, seen, true)
		_, unverified := monitoring.Unverified(known, seen)
		_, isIdentified := monitoring.Unverified(known, nil)
		_, isOwn := monitoring.OtherDevice(had, known, true)
		return !differs && !unverified && isIdentified && isOwn
	}
	if i := slices.IndexFunc(p.Devices, isPartner); i >= 0 {
		return monitoring.UpdatedInventory(&p.Devices[i], seen)
	}
	isOtherMember := seen.Serial != had.Serial && slices.Contains(p.Chassis, seen.Serial)
	if isOtherMember {
		return monitoring.UpdatedInventory(had, seen)
	}
	return nil
}

// latest returns a list with one more entry, and without the oldest beyond the limit.
func latest[T any](list []T, entry T) []T {
	return append(slices.Clone(list[max(0, len(list)+1-monitoring.MaxChassis):]), entry)
}

// addChassis reports whether a stack has listed a new member.
func (p *partners) addChassis(serials []string) (added bool) {
	for _, serial := range serials {
		if len(serials) > 1 && serial != "" && !slices.Contains(p.Chassis, serial) {
			p.Chassis, added = latest(p.Chassis, serial), true
		}
	}
	return added
}

// addDevice reports whether a node's inventory is new, or has changed.
func (p *partners) addDevice(inventory *futago.Inventory) (added bool) {
	if inventory == nil || slices.Contains(p.Devices, *inventory) {
		return false
	}
	others := slices.DeleteFunc(slices.Clone(p.Devices), func(device futago.Inventory) bool {
		_, differs := monitoring.OtherDevice(&device, inventory, true)
		return !differs
	})
	p.Devices = latest(others, *inventory)
	return true
}

// followPartner returns the inventory with which a result is compared: the node's, or that of the partner which has answered.
// For a scheduled check, it also reports the failover, and has the node follow it. The caller holds mu.
func (e *Engine) followPartner(in *instance, n *futago.Node, r monitoring.Result, scheduled bool) *futago.Inventory {
	id, source := e.identityOf(n.ID), in.policy.IdentitySource()
	had := cmp.Or(id.failedOverTo, n.Inventory)
	if len(r) != 1 || !answered(r) {
		return had
	}
	seen := source.Part(r[0].Inventory)
	d, differs := monitoring.OtherDevice(had, seen, true)
	var partner *futago.Inventory
	if differs {
		partner = id.partners.inventoryOf(source, had, seen)
	}
	if !scheduled {
		return cmp.Or(partner, had)
	}
	// If an operator accepts a stranger, the node's present device becomes a partner.
	changed := differs && id.partners.addDevice(had)
	if !differs || partner != nil {
		changed = id.partners.addChassis(r[0].Chassis) || changed
	}
	if changed {
		e.storePartners(n.ID)
	}
	if partner == nil {
		return had
	}
	id.failedOverTo = partner
	delete(e.inventories, n.ID)
	failover := alert.System(alert.DeviceFailover, "", alert.Warning, alertfact.DeviceFailedOver.New(d.Field, d.Had, d.Now))
	failover.Node, failover.Kind, failover.Expire = string(n.ID), alert.Again, failoverWarning
	e.signals = append(e.signals, failover)
	e.notify()
	return partner
}

// storePartners queues the record of a node. The caller holds mu.
func (e *Engine) storePartners(node futago.FacilityID) {
	doc := record.Doc{Class: partnerRecords, Name: string(node)}
	if p := &e.identities[node].partners; !p.empty() {
		doc.Value, _ = json.Marshal(p) // strings always encode
	}
	e.writes = append(e.writes, doc)
	e.notify()
}

// restorePartners continues from the records of earlier leaders. The caller holds mu.
func (e *Engine) restorePartners(ctx context.Context, r record.Reader) error {
	docs, err := r.Scan(ctx, partnerRecords, record.Range{})
	for _, d := range docs {
		err = cmp.Or(err, json.Unmarshal(d.Value, &e.identityOf(futago.FacilityID(d.Name)).partners))
	}
	return err
}

// prunePartners follows a change of a node's inventory. Without one, the node has no partners either. The caller holds mu.
func (e *Engine) prunePartners(node futago.FacilityID, id *identity, inventory *futago.Inventory) {
	if _, differs := monitoring.OtherDevice(id.failedOverTo, inventory, true); !differs {
		id.failedOverTo = nil
	}
	if inventory == nil && !id.partners.empty() {
		id.partners = partners{}
		e.storePartners(node)
	}
}
