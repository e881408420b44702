package hostchecks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"

	"github.com/futago/futago/internal/monitoring"
)

var pdhLibrary = windows.NewLazySystemDLL("pdh.dll")

// pdhStatus is an error of the Performance Data Helper.
type pdhStatus uint32 //nolint:errname // Windows's name

const (
	pdhNewData    pdhStatus = 1
	pdhNoInstance pdhStatus = 0x800007D1
	pdhMoreData   pdhStatus = 0x800007D2
	pdhNoData     pdhStatus = 0x800007D5
	// A counter has wrapped around or was reset between two samples, which the next ones repair.
	pdhNegativeDenominator pdhStatus = 0x800007D6
	pdhNegativeTimeBase    pdhStatus = 0x800007D7
	pdhNegativeValue       pdhStatus = 0x800007D8
	pdhInvalidValue        pdhStatus = 0xC0000BBA

	pdhNoObject  pdhStatus = 0xC0000BB8
	pdhNoCounter pdhStatus = 0xC0000BB9

	pdhFormat = 0x200 | 0x1000 | 0x8000 // a double, neither scaled nor capped at 100
)

func (s pdhStatus) Error() string {
	switch s {
	case pdhNoObject, pdhNoCounter:
		return "it does not exist; use its English name, and see typeperf -q"
	case pdhNoInstance, pdhNoData:
		return "it has no such instance"
	default:
		return fmt.Sprintf("PDH error 0x%08X", uint32(s))
	}
}

// passes reports whether a status is about one pair of samples, and not about the counter.
func (s pdhStatus) passes() bool {
	return s == pdhNegativeDenominator || s == pdhNegativeTimeBase || s == pdhNegativeValue || s == pdhInvalidValue
}

//go:uintptrescapes
func pdh(name string, args ...uintptr) error {
	f := pdhLibrary.NewProc(name)
	if err := f.Find(); err != nil {
		return err
	}
	if status, _, _ := f.Call(args...); uint32(status) != 0 {
		return pdhStatus(status)
	}
	return nil
}

// pdhItem is PDH_FMT_COUNTERVALUE_ITEM_W on a 64-bit system.
type pdhItem struct {
	name   *uint16
	status pdhStatus
	value  float64
}

func counter(path string) measurement {
	return func(ctx context.Context) (r monitoring.Result, _ error) {
		items, err := sampleCounter(ctx, path)
		if err != nil {
			return nil, fmt.Errorf("cannot read counter %s: %w", path, err)
		}
		for _, v := range items {
			item := monitoring.Item{Key: windows.UTF16PtrToString(v.name)}
			if v.status > pdhNewData { // as for a process that began between the samples
				item.Outcome, item.Message = monitoring.Pending, v.status.Error()
			} else {
				item = item.With("value", v.value)
			}
			r = append(r, item)
		}
		return r, nil
	}
}

// sampleCounter takes two samples, because a rate is their difference.
func sampleCounter(ctx context.Context, path string) ([]pdhItem, error) {
	wide, err := windows.UTF16PtrFromString(path)
	var query, handle uintptr
	if err == nil {
		err = pdh("PdhOpenQueryW", 0, 0, uintptr(unsafe.Pointer(&query)))
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = pdh("PdhCloseQuery", query) }()
	if err := cmp.Or(pdh("PdhAddEnglishCounterW", query, uintptr(unsafe.Pointer(wide)), 0, uintptr(unsafe.Pointer(&handle))), pdh("PdhCollectQueryData", query)); err != nil {
		return nil, err
	}
	deadline, _ := ctx.Deadline()
	time.Sleep(min(time.Second, time.Until(deadline)/2))
	if err := pdh("PdhCollectQueryData", query); err != nil {
		return nil, err
	}
	if !strings.Contains(path, "*") {
		items := make([]pdhItem, 1)
		err := pdh("PdhGetFormattedCounterValue", handle, pdhFormat, 0, uintptr(unsafe.Pointer(&items[0].status)))
		returned, _ := errors.AsType[pdhStatus](err)
		if returned.passes() {
			items[0].status = returned
		}
		if items[0].status.passes() { // the item waits, as one of several does
			return items, nil
		}
		return items, err
	}
	var size, count uint32
	if err := pdh("PdhGetFormattedCounterArrayW", handle, pdhFormat, uintptr(unsafe.Pointer(&size)), uintptr(unsafe.Pointer(&count)), 0); !errors.Is(err, pdhMoreData) {
		return nil, err
	}
	buffer := unsafe.Pointer(&make([]uint64, size/8+1)[0]) // the names follow the items
	err = pdh("PdhGetFormattedCounterArrayW", handle, pdhFormat, uintptr(unsafe.Pointer(&size)), uintptr(unsafe.Pointer(&count)), uintptr(buffer))
	return unsafe.Slice((*pdhItem)(buffer), count), err
}
