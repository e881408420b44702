package monitoring

import "cmp"

// A check of disks or sensors covers its optional parts unless it says otherwise. The leader writes that into the check
// that it runs or assigns, so an agent of any release does what its managers' cluster version means.

// IsOn reports whether an option is written and true.
func IsOn(option *bool) bool { return option != nil && *option }

// LeavesPartsOpen reports whether the check has an optional part that it neither includes nor excludes.
func (c Check) LeavesPartsOpen() bool {
	ofDisks := c.Disk != nil && c.Disk.Path == "" && (c.Disk.Tmp == nil || c.Disk.Pools == nil)
	ofSensors := c.SNMP != nil && c.SNMP.Table == "sensors" && c.SNMP.AllStates == nil
	return ofDisks || ofSensors
}

// WithOptionalParts returns a copy of the check that includes or excludes the parts which it leaves open.
func (c Check) WithOptionalParts(included bool) Check {
	if !c.LeavesPartsOpen() {
		return c
	}
	if c.Disk != nil {
		c.Disk = new(*c.Disk)
		c.Disk.Tmp = cmp.Or(c.Disk.Tmp, &included)
		c.Disk.Pools = cmp.Or(c.Disk.Pools, &included)
		return c
	}
	c.SNMP = new(*c.SNMP)
	c.SNMP.AllStates = &included
	return c
}
