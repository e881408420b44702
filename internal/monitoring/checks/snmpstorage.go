package checks

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/monitoring"
)

const (
	hrStorageTypes = ".1.3.6.1.2.1.25.2.1."
	hrFSTypes      = ".1.3.6.1.2.1.25.3.9."
)

var (
	// otherStorage is what is left out: virtual memory, removable disks, floppies, CDs, RAM disks
	// and network disks. Agents garble the type, so an unknown one counts as a disk.
	otherStorage = []string{
		hrStorageTypes + "3", hrStorageTypes + "5", hrStorageTypes + "6", hrStorageTypes + "7", hrStorageTypes + "8", hrStorageTypes + "10",
		hrFSTypes + "12", hrFSTypes + "13", hrFSTypes + "14",
	}
	memoryPart = regexp.MustCompile(`(?i)^((cached|shared|virtual|available|shared real|shared virtual) memory|memory buffers|swap space)$`)
	mountPoint = regexp.MustCompile(`^(/|[A-Za-z]:\\)`)
	// alwaysFull matches pseudo file systems and mounted images.
	alwaysFull = regexp.MustCompile(`^(devfs|procfs|linprocfs|fdescfs)\b|(^|mounted on: )(` +
		`(/\S*)?/(dev|proc)|/dev/fd|/sys|/rom|/junos|(/var/lib/snapd)?/snap/.+|(/\S*)?/packages/mnt/.+|/(media|mnt)/(cdrom|dvd)\d*)$`)
)

// blocks reads a size. Large disks overflow Integer32.
func (r snmpRow) blocks(column string) float64 { return math.Mod(r.number(column)+1<<32, 1<<32) }

func appendStorage(r monitoring.Result, row snmpRow) monitoring.Result {
	name, kind := row.text(hrStorageDescr), row.text(hrStorageType)
	size, used, unit := row.blocks(hrStorageSize), row.blocks(hrStorageUsed), row.number(hrStorageUnits)
	item := monitoring.Item{Key: cmp.Or(name, row.index)}
	switch {
	case size == 0, slices.Contains(otherStorage, kind), memoryPart.MatchString(name), kind == hrStorageTypes+"1" && !mountPoint.MatchString(name),
		used >= size && alwaysFull.MatchString(name):
		return r
	case math.IsNaN(size + used):
		item.Outcome, item.Message = monitoring.NoData, "the SNMP agent has no size or usage for it"
		return append(r, item)
	case name == "Physical memory":
		used = memoryInUse(row, size, used)
	}
	return append(r, item.With("used_percent", 100*used/size).With("free_bytes", (size-used)*unit))
}

// memoryInUse leaves out buffers and cache, which Net-SNMP counts as used and lists in rows of their own.
func memoryInUse(memory snmpRow, size, used float64) float64 {
	reclaimable := 0.0
	for index, v := range memory.Reading[hrStorageDescr] {
		row := snmpRow{memory.Reading, index}
		scale := row.number(hrStorageUnits) / memory.number(hrStorageUnits)
		switch strings.ToLower(v.Text) {
		case "available memory":
			if available := row.blocks(hrStorageSize) * scale; available > 0 && available <= size {
				return size - available
			}
		case "memory buffers", "cached memory":
			reclaimable += row.blocks(hrStorageUsed) * scale
		}
	}
	if reclaimable <= used { // otherwise the agent has subtracted them, or has no numbers
		return used - reclaimable
	}
	return used
}
