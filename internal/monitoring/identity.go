package monitoring

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
)

// BoundedInventory returns what a node can store of a reported inventory, or nil if that is nothing.
func BoundedInventory(i *futago.Inventory) *futago.Inventory {
	const limit = 100
	if i == nil {
		return nil
	}
	b := *i
	for _, field := range []*string{&b.Model, &b.Serial, &b.Firmware, &b.SystemName, &b.Engine, &b.HostKey} {
		*field = OneLine(*field, limit)
	}
	if b == (futago.Inventory{}) {
		return nil
	}
	return &b
}

// WithoutIdentity returns what a cluster below version 4 can store of an inventory.
func WithoutIdentity(i *futago.Inventory) *futago.Inventory {
	if i == nil {
		return nil
	}
	return BoundedInventory(&futago.Inventory{Model: i.Model, Serial: i.Serial, Firmware: i.Firmware})
}

// UpdatedInventory adds what the same device reports now to what it has reported.
func UpdatedInventory(had, now *futago.Inventory) *futago.Inventory {
	if had == nil || now == nil {
		return cmp.Or(now, had)
	}
	return &futago.Inventory{
		Model: cmp.Or(now.Model, had.Model), Serial: cmp.Or(now.Serial, had.Serial), Firmware: cmp.Or(now.Firmware, had.Firmware),
		SystemName: cmp.Or(now.SystemName, had.SystemName), Engine: cmp.Or(now.Engine, had.Engine), HostKey: cmp.Or(now.HostKey, had.HostKey),
	}
}

// ShortName returns the first label of a host name, or "" if the name identifies nothing.
func ShortName(name string) string {
	short, _, _ := strings.Cut(strings.ToLower(name), ".")
	if _, err := netip.ParseAddr(name); err == nil || slices.Contains([]string{"localhost", "unknown", "(none)", "<private>"}, short) {
		return ""
	}
	return short
}

// Difference is a field in which a device is not the one that a node had.
type Difference struct{ Field, Had, Now string }

// Failure is the result of a check that has reached the other device instead of a node.
func (d Difference) Failure(node futago.FacilityID) Result {
	said := alertfact.OtherDevice.New(node, d.Field, d.Had, d.Now)
	return Result{{Outcome: Failed, Author: ByFutago, Message: fact.Text(said), said: said}}
}

// OtherDevice compares the fields that both inventories have. Any difference counts, because clones
// and unconfigured devices share some. An SNMP agent that may have restarted may have a new engine ID.
func OtherDevice(had, now *futago.Inventory, mayHaveRestarted bool) (_ Difference, differs bool) {
	if had == nil || now == nil {
		return Difference{}, false
	}
	fields := []Difference{
		{"system_name", ShortName(had.SystemName), ShortName(now.SystemName)}, {"serial", had.Serial, now.Serial}, {"host_key", had.HostKey, now.HostKey},
	}
	if !mayHaveRestarted {
		fields = append(fields, Difference{"engine", had.Engine, now.Engine})
	}
	for _, f := range fields {
		if f.Had != "" && f.Now != "" && f.Had != f.Now {
			return f, true
		}
	}
	return Difference{}, false
}
