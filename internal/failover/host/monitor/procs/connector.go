package procs

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math/bits"
	"os"
	"time"

	"golang.org/x/net/bpf"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
)

// The process connector (linux/cn_proc.h). Each event is a message of its own.
const (
	connectorProc  = 1 // CN_IDX_PROC, CN_VAL_PROC, and the group that events are sent to
	connectorHead  = 16 + 20
	connectorEvent = connectorHead + 16 // after what happened, on which processor, and when
	listen, ignore = 1, 2

	happenedNothing = 0 // the answer to listen
	happenedExec    = 2
	happenedExit    = 0x80000000
)

const (
	// receiveBuffer holds some thousands of events.
	receiveBuffer = 4 << 20
	// answerTime is long: the kernel answers before listen returns, or never.
	answerTime = 200 * time.Millisecond
)

// event is the start of a program, or the end of a process.
type event struct {
	happened uint32
	pid      int
	status   uint32 // of the end, or of the answer to listen
}

// connect has the kernel tell of processes. It does so for root outside of containers.
func connect(buffer int) (*os.File, error) {
	refuse := func(err error) error {
		return futago.Errorf(futago.CodeForbidden, "process events from the kernel are unavailable").Wrap(err).
			WithAction("run this as root (CAP_NET_ADMIN), outside of containers")
	}
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, unix.NETLINK_CONNECTOR)
	if err != nil {
		return nil, refuse(err)
	}
	f := os.NewFile(uintptr(fd), "process connector")
	err = filter(fd)
	if err == nil {
		err = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, buffer)
	}
	if err == nil {
		err = unix.Bind(fd, &unix.SockaddrNetlink{Family: unix.AF_NETLINK, Groups: connectorProc})
	}
	if err == nil {
		err = order(f, listen)
	}
	if err == nil {
		err = f.SetReadDeadline(time.Now().Add(answerTime))
	}
	for buf := make([]byte, 256); err == nil; {
		var n int
		if n, err = f.Read(buf); err != nil {
			break
		}
		if e, ok := parse(buf[:n]); ok && e.happened == happenedNothing {
			if e.status != 0 {
				err = unix.Errno(e.status)
				break
			}
			if err = f.SetReadDeadline(time.Time{}); err == nil {
				return f, nil
			}
		}
	}
	return nil, errors.Join(refuse(err), f.Close())
}

// order tells the kernel to begin or to end.
func order(f *os.File, what uint32) error {
	var b []byte
	number := func(n ...uint32) {
		for _, x := range n {
			b = binary.NativeEndian.AppendUint32(b, x)
		}
	}
	number(connectorHead + 4)
	b = binary.NativeEndian.AppendUint16(b, unix.NLMSG_DONE)
	b = binary.NativeEndian.AppendUint16(b, 0)
	number(0, 0, connectorProc, connectorProc, 0, 0)
	b = binary.NativeEndian.AppendUint16(b, 4)
	b = binary.NativeEndian.AppendUint16(b, 0)
	number(what)
	_, err := f.Write(b)
	return err
}

// filter has the kernel leave out what nobody here wants: forks, changes of users, the ends
// of threads. A host can have thousands of these in a second.
func filter(fd int) error {
	// What the filter loads, it takes for big-endian.
	swapped := func(n uint32) uint32 {
		if binary.NativeEndian.Uint16([]byte{0, 1}) == 1 {
			return n
		}
		return bits.ReverseBytes32(n)
	}
	program, err := bpf.Assemble([]bpf.Instruction{
		bpf.LoadAbsolute{Off: connectorHead, Size: 4},
		bpf.JumpIf{Cond: bpf.JumpEqual, Val: happenedNothing, SkipTrue: 6},
		bpf.JumpIf{Cond: bpf.JumpEqual, Val: swapped(happenedExec), SkipTrue: 5},
		bpf.JumpIf{Cond: bpf.JumpNotEqual, Val: swapped(happenedExit), SkipTrue: 5},
		bpf.LoadAbsolute{Off: connectorEvent, Size: 4}, // the thread
		bpf.TAX{},
		bpf.LoadAbsolute{Off: connectorEvent + 4, Size: 4}, // its process
		bpf.JumpIfX{Cond: bpf.JumpNotEqual, SkipTrue: 1},
		bpf.RetConstant{Val: 256},
		bpf.RetConstant{Val: 0},
	})
	if err != nil {
		return err
	}
	raw := make([]unix.SockFilter, len(program))
	for i, r := range program {
		raw[i] = unix.SockFilter{Code: r.Op, Jt: r.Jt, Jf: r.Jf, K: r.K}
	}
	return unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(raw)), Filter: &raw[0]})
}

func parse(b []byte) (e event, ok bool) {
	if len(b) < connectorEvent+12 {
		return e, false
	}
	number := func(at int) uint32 { return binary.NativeEndian.Uint32(b[at:]) }
	e = event{happened: number(connectorHead), pid: int(number(connectorEvent)), status: number(connectorEvent + 8)}
	if e.happened == happenedNothing {
		e.status = number(connectorEvent)
	}
	return e, true
}

// names are those that a process can be found by: its own, and that of its program's file.
// One that waits for its parent to take note of its end has none.
func names(pid string) (all []string) {
	b, err := os.ReadFile("/proc/" + pid + "/stat")
	if err != nil {
		return nil
	}
	from, to := bytes.IndexByte(b, '('), bytes.LastIndexByte(b, ')')
	if from < 0 || to < from || len(b) < to+3 || b[to+2] == 'Z' || b[to+2] == 'X' {
		return nil
	}
	all = append(all, string(b[from+1:to]))
	if path, err := os.Readlink("/proc/" + pid + "/exe"); err == nil { // threads of the kernel have none
		all = append(all, program(path))
	}
	return all
}
