package monitoring

import (
	"cmp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/hostname"
)

// maxInventoryField is in bytes.
const maxInventoryField = 100

// BoundedInventory returns what a node can store of a reported inventory, or nil if that is nothing.
func BoundedInventory(i *futago.Inventory) *futago.Inventory {
	if i == nil {
		return nil
	}
	b := *i
	for _, field := range []*string{&b.Model, &b.Serial, &b.Firmware, &b.SystemName, &b.Engine, &b.HostKey} {
		*field = OneLine(*field, maxInventoryField)
	}
	if b == (futago.Inventory{}) {
		return nil
	}
	return &b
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

// IdentifyingName returns a sysName as it is compared, or "" if it identifies nothing.
func IdentifyingName(name string) string {
	if hostname.Short(name) == "" {
		return ""
	}
	return foldedName(name)
}

func foldedName(name string) string { return strings.TrimSuffix(strings.ToLower(name), ".") }

// IdentitySource is a protocol by which a device identifies itself.
type IdentitySource string

// The sources.
const (
	FromSNMP IdentitySource = "snmp"
	FromSSH  IdentitySource = "ssh"
)

// Replace returns an inventory that has the source's fields of seen, and the others of had. Both may be nil.
func (s IdentitySource) Replace(had, seen *futago.Inventory) *futago.Inventory {
	bySNMP, bySSH := seen, had
	if s == FromSSH {
		bySNMP, bySSH = had, seen
	}
	joined := *cmp.Or(bySNMP, &futago.Inventory{})
	joined.HostKey = HostKeyOf(bySSH)
	return &joined
}

// Part returns the fields that the source reports.
func (s IdentitySource) Part(i *futago.Inventory) *futago.Inventory { return s.Replace(nil, i) }

// HostKeyOf returns the SSH host key of an inventory, which may be nil.
func HostKeyOf(i *futago.Inventory) string { return cmp.Or(i, &futago.Inventory{}).HostKey }

// Difference is a field in which a device is not the one that a node had.
type Difference struct{ Field, Had, Now string }

const nameField = "system_name"

// InEngine reports whether the field is the SNMP engine's ID, which some agents generate at each start.
func (d Difference) InEngine() bool { return d.Field == "engine" }

// Item stands for what a check has read from the other device instead of a node.
func (d Difference) Item(node futago.FacilityID, outcome Outcome) Item {
	return itemSaying(outcome, alertfact.OtherDevice.New(node, d.Field, d.Had, d.Now))
}

// UnverifiedItem stands for what a check has read from a device whose field cannot be compared.
func (d Difference) UnverifiedItem(node futago.FacilityID) Item {
	return itemSaying(NoData, alertfact.UnverifiedDevice.New(node, d.Field, d.Had))
}

func itemSaying(outcome Outcome, said *futago.Fact) Item {
	return Item{Outcome: outcome, Author: ByFutago, Message: fact.Text(said), Fact: said}
}

// identityFields pairs each identifying field of had with that of now. The engine is last.
func identityFields(had, now *futago.Inventory) []Difference {
	had, now = cmp.Or(had, &futago.Inventory{}), cmp.Or(now, &futago.Inventory{})
	fields := []Difference{
		{nameField, IdentifyingName(had.SystemName), foldedName(now.SystemName)},
		{"serial", had.Serial, now.Serial},
		{"host_key", had.HostKey, now.HostKey},
		{"engine", had.Engine, now.Engine},
	}
	return slices.DeleteFunc(fields, func(f Difference) bool { return f.Had == "" })
}

// sameHardware reports whether two inventories have both the same serial number and the same SNMP engine.
func sameHardware(had, now *futago.Inventory) bool {
	if had == nil || now == nil || had.Serial == "" || had.Engine == "" {
		return false
	}
	return had.Serial == now.Serial && had.Engine == now.Engine
}

// OtherDevice compares the fields that both inventories have. Any difference counts, because clones
// and unconfigured devices share some. An SNMP agent that may have restarted may have a new engine ID,
// and the same hardware may have a new name.
func OtherDevice(had, now *futago.Inventory, mayHaveRestarted bool) (_ Difference, differs bool) {
	for _, f := range identityFields(had, now) {
		isRenamed := f.Field == nameField && sameHardware(had, now)
		excused := isRenamed || f.InEngine() && mayHaveRestarted
		if f.Now != "" && f.Now != f.Had && !excused {
			return f, true
		}
	}
	return Difference{}, false
}

// Unverified returns what keeps a device that does not differ from being a match: a field that it
// no longer reports, or a new engine ID if there is nothing else to compare.
func Unverified(had, now *futago.Inventory) (_ Difference, unverified bool) {
	fields := identityFields(had, now)
	for _, f := range fields {
		if f.Now == "" || f.Now != f.Had && len(fields) == 1 {
			return f, true
		}
	}
	return Difference{}, false
}
