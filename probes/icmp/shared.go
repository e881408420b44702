package icmp

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"net/netip"
	"os"
	"sync"
	"syscall"
	"time"

	"golang.org/x/net/bpf"
	"golang.org/x/net/icmp"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/probes/network"
)

const (
	// packetBytes is the most that the kernel charges a socket's buffer for a small packet.
	packetBytes = 4 << 10
	// bufferBytes is the size that a shared socket asks for. The kernel may grant less.
	bufferBytes = 4 << 20
	// closeAfter is how often a shared socket is closed if no request is waiting.
	closeAfter = time.Minute
	// echoHeader is the length of an echo message without its data.
	echoHeader = 8
)

// token is the data of a request, by which its reply is known.
type token [16]byte

// sharedSocket sends the requests of one address family. It takes only as many at a time as its
// buffers hold, so neither silent hosts nor a burst of replies can make it lose one.
type sharedSocket struct {
	family

	mu      sync.Mutex
	file    *os.File // nil while it is closed
	raw     syscall.RawConn
	id      int  // of its requests, unless the kernel sets its own
	headers bool // replies begin with their IP header
	room    int
	waiting map[token]chan<- time.Time
}

var sharedV4, sharedV6 = &sharedSocket{family: v4}, &sharedSocket{family: v6}

// Echo is [Probe.Look] for a process that checks many hosts, and returns the round-trip time.
// Requests share one socket while that has room, and otherwise get their own.
func Echo(ctx context.Context, to netip.Addr) (time.Duration, error) {
	to = to.Unmap()
	if to.Is4() {
		return sharedV4.echo(ctx, to)
	}
	return sharedV6.echo(ctx, to)
}

func (s *sharedSocket) echo(ctx context.Context, to netip.Addr) (time.Duration, error) {
	var t token
	_, _ = rand.Read(t[:]) // never fails
	reply := make(chan time.Time, 1)
	defer s.forget(t)
	start, sent := s.send(to, t, reply)
	if !sent {
		start = time.Now()
		err := Probe{Address: to}.Look(ctx)
		return time.Since(start), err
	}
	select {
	case at := <-reply:
		return at.Sub(start), nil
	case <-ctx.Done():
		return 0, network.Silent(to, time.Since(start))
	}
}

// send reports whether the request has left, and when.
func (s *sharedSocket) send(to netip.Addr, t token, reply chan<- time.Time) (at time.Time, sent bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	usable := to.IsValid() && to.Zone() == "" && (s.file != nil || s.open() == nil)
	if !usable || len(s.waiting) >= s.room {
		return at, false
	}
	request, err := (&icmp.Message{Type: s.request, Body: &icmp.Echo{ID: s.id, Seq: int(binary.BigEndian.Uint16(t[:])), Data: t[:]}}).Marshal(nil)
	if err != nil {
		return at, false
	}
	var address unix.Sockaddr = &unix.SockaddrInet6{Addr: to.As16()}
	if to.Is4() {
		address = &unix.SockaddrInet4{Addr: to.As4()}
	}
	s.waiting[t], at = reply, time.Now()
	errControl := s.raw.Control(func(fd uintptr) { err = unix.Sendto(int(fd), request, 0, address) })
	return at, errControl == nil && err == nil
}

func (s *sharedSocket) forget(t token) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.waiting, t)
}

// open creates the kind of socket that this process may have. The caller holds mu.
func (s *sharedSocket) open() error {
	const flags = unix.SOCK_NONBLOCK | unix.SOCK_CLOEXEC
	var id [2]byte
	_, _ = rand.Read(id[:]) // never fails
	s.id, s.headers = int(binary.BigEndian.Uint16(id[:])), false
	fd, err := unix.Socket(s.domain, unix.SOCK_DGRAM|flags, s.protocol)
	if err != nil {
		fd, err = unix.Socket(s.domain, unix.SOCK_RAW|flags, s.protocol)
		if err != nil {
			return err
		}
		s.headers = s.domain == unix.AF_INET
		err = s.keepOwnReplies(fd)
	}
	file := os.NewFile(uintptr(fd), "icmp")
	raw, errRaw := file.SyscallConn()
	if err != nil || errRaw != nil {
		return errors.Join(err, errRaw, file.Close())
	}
	s.file, s.raw, s.waiting = file, raw, map[token]chan<- time.Time{}
	s.room = min(growBuffer(fd, unix.SO_RCVBUF), growBuffer(fd, unix.SO_SNDBUF)) / packetBytes
	go s.receive(file, raw, s.headers)
	return nil
}

// growBuffer returns the size that a buffer has afterwards, or 0 if that is unknown.
func growBuffer(fd, option int) int {
	_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, option, bufferBytes) // the size is read back
	size, _ := unix.GetsockoptInt(fd, unix.SOL_SOCKET, option)
	return size
}

// keepOwnReplies filters a raw socket, which otherwise receives all ICMP of the host.
func (s *sharedSocket) keepOwnReplies(fd int) error {
	const idOffset = 4
	var skipHeader bpf.Instruction = bpf.LoadConstant{Dst: bpf.RegX}
	if s.headers {
		skipHeader = bpf.LoadMemShift{}
	}
	program, err := bpf.Assemble([]bpf.Instruction{
		skipHeader,
		bpf.LoadIndirect{Size: 1},
		bpf.JumpIf{Cond: bpf.JumpNotEqual, Val: uint32(s.replyType()), SkipTrue: 3},
		bpf.LoadIndirect{Off: idOffset, Size: 2},
		bpf.JumpIf{Cond: bpf.JumpNotEqual, Val: uint32(s.id), SkipTrue: 1},
		bpf.RetConstant{Val: packetBytes},
		bpf.RetConstant{},
	})
	if err != nil {
		return err
	}
	filter := make([]unix.SockFilter, len(program))
	for i, x := range program {
		filter[i] = unix.SockFilter{Code: x.Op, Jt: x.Jt, Jf: x.Jf, K: x.K}
	}
	return unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]})
}

func (f family) replyType() byte {
	const v4Reply, v6Reply = 0, 129
	if f.domain == unix.AF_INET {
		return v4Reply
	}
	return v6Reply
}

// receive delivers replies until the socket is unused, and then closes it.
func (s *sharedSocket) receive(file *os.File, raw syscall.RawConn, headers bool) {
	packet := make([]byte, 256)
	drain := func(fd uintptr) (done bool) {
		for {
			n, err := unix.Read(int(fd), packet)
			if err != nil {
				return false
			}
			s.deliver(packet[:n], headers)
		}
	}
	for {
		_ = file.SetReadDeadline(time.Now().Add(closeAfter)) // the file is open and pollable
		_ = raw.Read(drain)                                  // ends at the deadline
		if s.closeIfUnused() {
			return
		}
	}
}

func (s *sharedSocket) deliver(packet []byte, headers bool) {
	if headers && len(packet) > 0 {
		packet = packet[min(len(packet), 4*int(packet[0]&0x0f)):]
	}
	if len(packet) != echoHeader+len(token{}) || packet[0] != s.replyType() {
		return
	}
	at, t := time.Now(), token(packet[echoHeader:])
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case s.waiting[t] <- at:
	default: // late, or a duplicate
	}
}

func (s *sharedSocket) closeIfUnused() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.waiting) > 0 {
		return false
	}
	_ = s.file.Close() // nothing is buffered for writing
	s.file = nil
	return true
}
