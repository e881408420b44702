package loader

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"unsafe"

	"github.com/cilium/ebpf"
	"golang.org/x/sys/unix"
)

// sampling says which occurrences of an event reach user space.
type sampling struct {
	filter string
	period uint64 // one sample for this many
	pages  int    // of each CPU's buffer; a power of two
}

// sample is one occurrence. raw is valid only during the callback.
type sample struct {
	pid, tid int
	raw      []byte
}

// follow reads an event through perf buffers until the probe is unloaded. Unlike trace_pipe,
// these deliver fields in binary, count their losses and disappear with this process.
func (p *probe) follow(e *event, how sampling, handle func(sample)) error {
	cpus, err := ebpf.PossibleCPU()
	for cpu := 0; err == nil && cpu < cpus; cpu++ {
		if err = p.followCPU(e, how, cpu, handle); errors.Is(err, unix.ENODEV) { // offline
			err = nil
		}
	}
	return err
}

func (p *probe) followCPU(e *event, how sampling, cpu int, handle func(sample)) error {
	attr := unix.PerfEventAttr{
		Type: unix.PERF_TYPE_TRACEPOINT, Config: e.id, Bits: unix.PerfBitDisabled,
		Sample: how.period, Sample_type: unix.PERF_SAMPLE_TID | unix.PERF_SAMPLE_RAW, Wakeup: 1,
	}
	attr.Size = uint32(unsafe.Sizeof(attr))
	fd, err := unix.PerfEventOpen(&attr, -1, cpu, -1, unix.PERF_FLAG_FD_CLOEXEC)
	if err != nil {
		return fmt.Errorf("open the trace event: %w", err)
	}
	page := os.Getpagesize()
	memory, err := unix.Mmap(fd, 0, (1+how.pages)*page, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return errors.Join(fmt.Errorf("map the trace buffer: %w", err), unix.Close(fd))
	}
	err = unix.SetNonblock(fd, true)
	f := os.NewFile(uintptr(fd), "perf")
	// Close waits for a callback in progress, and no other one follows.
	p.onUnload(func() error { return errors.Join(f.Close(), unix.Munmap(memory)) })
	if how.filter != "" {
		if err := setFilter(fd, how.filter); err != nil {
			return fmt.Errorf("the guest's kernel rejects the filter %q; check its syntax and field names: %w", how.filter, err)
		}
	}
	conn, connErr := f.SyscallConn()
	if err := errors.Join(err, connErr, unix.IoctlSetInt(fd, unix.PERF_EVENT_IOC_ENABLE, 0)); err != nil {
		return err
	}
	b := perfBuffer{header: (*unix.PerfEventMmapPage)(unsafe.Pointer(&memory[0])), data: memory[page:]}
	p.readers.Go(func() {
		_ = conn.Read(func(uintptr) bool { // until the file is closed
			p.l.lost.Add(b.drain(handle))
			return false
		})
	})
	return nil
}

func setFilter(fd int, filter string) error {
	text, err := unix.BytePtrFromString(filter)
	if err != nil {
		return err
	}
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), unix.PERF_EVENT_IOC_SET_FILTER, uintptr(unsafe.Pointer(text))); errno != 0 {
		return errno
	}
	return nil
}

// perfBuffer is the ring of perf_event_open(2).
type perfBuffer struct {
	header  *unix.PerfEventMmapPage
	data    []byte
	scratch []byte
}

func (b *perfBuffer) drain(handle func(sample)) (lost uint64) {
	order := binary.NativeEndian
	for head, tail := atomic.LoadUint64(&b.header.Data_head), b.header.Data_tail; tail < head; {
		r := b.data[tail%uint64(len(b.data)):] // records are aligned, so a header never wraps
		kind, size := order.Uint32(r), int(order.Uint16(r[6:]))
		if size > len(r) {
			b.scratch = append(append(b.scratch[:0], r...), b.data[:size-len(r)]...)
			r = b.scratch
		}
		switch kind {
		case unix.PERF_RECORD_SAMPLE:
			handle(sample{pid: int(order.Uint32(r[8:])), tid: int(order.Uint32(r[12:])), raw: r[20:size]})
		case unix.PERF_RECORD_LOST:
			lost += order.Uint64(r[16:])
		}
		tail += uint64(size)
		atomic.StoreUint64(&b.header.Data_tail, tail)
	}
	return lost
}
