package qemu

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/failover/guest/wire"
)

// Offsets in the ring's header, each in its own cache line. Head and tail count bytes and
// never wrap.
const (
	atMagic   = 0
	atHead    = 64  // the guest advances it
	atTail    = 128 // the host advances it
	atWaiting = 192 // the host sets it before it sleeps; the guest clears it and rings
	atData    = 4096

	ringMagic = 0x316f6761747566 // "futago1"
)

// ring is the shared memory.
type ring []byte

func mapRing(path string) (ring, error) {
	f, err := os.OpenFile(path, os.O_RDWR|unix.O_NOFOLLOW, 0)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if info, err := f.Stat(); err != nil || info.Size() != ringBytes {
		return nil, fmt.Errorf("%s is not a ring of %d bytes", path, ringBytes)
	}
	return unix.Mmap(int(f.Fd()), 0, ringBytes, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
}

func (r ring) word(at int) *atomic.Uint64 { return (*atomic.Uint64)(unsafe.Pointer(&r[at])) }

func (r ring) capacity() uint64 { return uint64(len(r) - atData) }

// span returns up to n contiguous bytes from a position.
func (r ring) span(position, n uint64) []byte {
	rest := r[atData+position%r.capacity():]
	return rest[:min(n, uint64(len(rest)))]
}

// ringReader is the host's end. The guest can change any byte at any time, so it reads only
// the head, once for each use, and keeps its own tail.
type ringReader struct {
	bell net.Conn
	mu   sync.Mutex // guards the rest
	ring ring       // nil when closed
	tail uint64
}

// guarded survives the SIGBUS of a truncated file.
func (r *ringReader) guarded(access func() error) (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ring == nil {
		return net.ErrClosed
	}
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the ring is inaccessible: %v", p)
		}
	}()
	return access()
}

// reset continues with what the guest wrote while no host was connected.
func (r *ringReader) reset() error {
	head := r.ring.word(atHead).Load()
	r.tail = r.ring.word(atTail).Load()
	if head-r.tail > r.ring.capacity() {
		r.tail = head
	}
	r.ring.word(atTail).Store(r.tail)
	r.ring.word(atMagic).Store(ringMagic)
	return nil
}

// take copies what is available, or asks for the doorbell.
func (r *ringReader) take(p []byte) (n int, err error) {
	head := r.ring.word(atHead).Load()
	if head == r.tail {
		r.ring.word(atWaiting).Store(1)
		head = r.ring.word(atHead).Load()
	}
	if used := head - r.tail; used > r.ring.capacity() {
		r.tail, err = head, fmt.Errorf("%w: the ring's head is out of range", wire.ErrMalformed)
	} else {
		n = copy(p, r.ring.span(r.tail, used))
		r.tail += uint64(n)
	}
	r.ring.word(atTail).Store(r.tail)
	return n, err
}

// Read returns no data and no error after a doorbell without data, so that the caller's rate
// limit also covers a flood of doorbells.
func (r *ringReader) Read(p []byte) (n int, err error) {
	take := func() (err error) {
		n, err = r.take(p)
		return err
	}
	if err := r.guarded(take); n > 0 || err != nil {
		return n, err
	}
	var rings [256]byte
	if _, err := r.bell.Read(rings[:]); err != nil {
		return 0, err
	}
	err = r.guarded(take)
	return n, err
}

func (r *ringReader) Write(p []byte) (int, error) { return r.bell.Write(p) }

func (r *ringReader) Close() error {
	err := r.bell.Close()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ring != nil {
		err = errors.Join(err, unix.Munmap(r.ring))
		r.ring = nil
	}
	return err
}

// ringWriter is the guest's end. Its mapping lasts as long as the process.
type ringWriter struct {
	io.ReadWriteCloser // the doorbell
	ring               ring
	closed             atomic.Bool
}

func (w *ringWriter) Write(p []byte) (n int, err error) {
	for n < len(p) && err == nil {
		head := w.ring.word(atHead).Load()
		used := head - w.ring.word(atTail).Load()
		if w.closed.Load() {
			return n, os.ErrClosed
		}
		if used >= w.ring.capacity() {
			time.Sleep(5 * time.Millisecond)
			continue
		}
		copied := copy(w.ring.span(head, w.ring.capacity()-used), p[n:])
		n += copied
		w.ring.word(atHead).Store(head + uint64(copied))
		if w.ring.word(atWaiting).Swap(0) != 0 {
			_, err = w.ReadWriteCloser.Write([]byte{1})
		}
	}
	return n, err
}

func (w *ringWriter) Close() error {
	w.closed.Store(true)
	return w.ReadWriteCloser.Close()
}
