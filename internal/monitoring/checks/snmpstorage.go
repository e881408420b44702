package checks

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/lazy"
	"github.com/futago/futago/probes/snmp"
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
	memoryPart = lazy.MustCompile(`(?i)^((cached|shared|virtual|available|shared real|shared virtual) memory|memory buffers|swap space)$`)
	mountPoint = lazy.MustCompile(`^(/|[A-Za-z]:\\)`)
	// alwaysFull matches pseudo file systems and mounted images.
	alwaysFull = lazy.MustCompile(`^(devfs|procfs|linprocfs|fdescfs)\b|(^|mounted on: )(` +
		`(/\S*)?/(dev|proc)|/dev/fd|/sys|/rom|/junos|(/var/lib/snapd)?/snap/.+|(/\S*)?/packages/mnt/.+|/(media|mnt)/(cdrom|dvd)\d*)$`)
)

// blocks reads a size. Large disks overflow Integer32.
func (r snmpRow) blocks(column string) float64 { return math.Mod(r.number(column)+1<<32, 1<<32) }

// diskSpace is a row of dskTable in bytes. Used is NaN if the agent lacks it.
type diskSpace struct{ free, used float64 }

// diskSpaces returns what ordinary users can still write, by mount point. Net-SNMP has that
// only in dskTable; its hrStorageTable counts the blocks reserved for root as free.
func diskSpaces(reading snmp.Reading) map[string]diskSpace {
	spaces := map[string]diskSpace{}
	for index, path := range reading[dskPath] {
		row := snmpRow{reading, index}
		used := (row.number(dskUsedHigh)*(1<<32) + row.blocks(dskUsedLow)) * 1024
		if kib := row.number(dskAvailHigh)*(1<<32) + row.blocks(dskAvailLow); kib >= 0 {
			spaces[path.Text] = diskSpace{kib * 1024, used}
		} else {
			kib = row.number(dskAvail)
			if kib >= 0 && kib < math.MaxInt32 { // it saturates at 2 TiB
				spaces[path.Text] = diskSpace{kib * 1024, used}
			}
		}
	}
	return spaces
}

// usualReserve is the percentage that ext4 keeps for root by default.
const usualReserve = 5.0

func (s *snmpCheck) appendStorage(r monitoring.Result, row snmpRow, available map[string]diskSpace) monitoring.Result {
	name, kind := row.text(hrStorageDescr), row.text(hrStorageType)
	size, used, unit := row.blocks(hrStorageSize), row.blocks(hrStorageUsed), row.number(hrStorageUnits)
	item := monitoring.Item{Key: cmp.Or(name, row.index)}
	space, known := available[name]
	switch {
	case size == 0, slices.Contains(otherStorage, kind), memoryPart.MatchString(name), kind == hrStorageTypes+"1" && !mountPoint.MatchString(name),
		used >= size && alwaysFull.MatchString(name):
		return r
	case math.IsNaN(size + used):
		item.Outcome, item.Message = monitoring.NoData, "the SNMP agent has no size or usage for it"
		return append(r, item)
	case name == "Physical memory":
		used = memoryInUse(row, size, used)
	case known && used+space.free > 0 && space.free <= size*unit:
		if space.used > 0 && space.used <= size*unit { // the agent may have refreshed its cache between the tables
			used = space.used / unit
		}
		size = used + space.free/unit // as df does
	case !known && strings.HasPrefix(name, "/") && row.Reading[hrStorageDescr]["1"].Text == "Physical memory": // Net-SNMP
		reserve := usualReserve
		switch {
		case monitoring.InMemory(name):
			reserve = 0
		case s.ReservePercent != nil:
			reserve = *s.ReservePercent
		default:
			item.Estimated = true
			item.Message = fmt.Sprintf("estimated with a reserve of %v percent; for the figure of df, add includeAllDisks 10%% to snmpd.conf", reserve)
		}
		size = max(used, math.Ceil(size*(100-reserve)/100))
	}
	item.SizeBytes = uint64(size * unit)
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
