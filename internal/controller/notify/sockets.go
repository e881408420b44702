package notify

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// firstFD is the first descriptor that systemd passes to a service
// (SD_LISTEN_FDS_START).
const firstFD = 3

// Sockets are bound datagram sockets that systemd holds beside this process
// (FileDescriptorStoreMax=): when the process dies, the kernel goes on queueing what
// arrives, and the next process reads it. Under another service manager, or none,
// there are never any. It is safe for concurrent use.
type Sockets struct {
	n  Notifier
	mu sync.Mutex
	// held has a second descriptor of each, by its name in the store, for a socket
	// that its user has closed.
	held map[string]*os.File
}

// Inherit takes over the sockets that systemd held while no process of this service
// ran. It is called once in a process.
func Inherit(n Notifier) (*Sockets, error) {
	s := &Sockets{n: n, held: map[string]*os.File{}}
	pid, count, names := os.Getenv("LISTEN_PID"), os.Getenv("LISTEN_FDS"), os.Getenv("LISTEN_FDNAMES")
	for _, name := range []string{"LISTEN_PID", "LISTEN_FDS", "LISTEN_FDNAMES"} {
		if err := os.Unsetenv(name); err != nil {
			return nil, err
		}
	}
	if count == "" || pid != strconv.Itoa(os.Getpid()) {
		return s, nil
	}
	all := strings.Split(names, ":")
	if c, err := strconv.Atoi(count); err != nil || c != len(all) {
		return nil, fmt.Errorf("LISTEN_FDS = %q does not fit LISTEN_FDNAMES = %q", count, names)
	}
	for i, name := range all {
		unix.CloseOnExec(firstFD + i) // they are not for the processes that this one starts
		s.held[name] = os.NewFile(uintptr(firstFD+i), name)
	}
	return s, nil
}

// storeName is the name of an address in the store, where colons divide names.
func storeName(address string) string { return strings.ReplaceAll(address, ":", "_") }

// Retain lets go of the sockets that are bound to other addresses than these, so that
// nothing queues up which nobody will read.
func (s *Sockets) Retain(addresses ...string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var errs []error
	for name, f := range s.held {
		if slices.ContainsFunc(addresses, func(a string) bool { return storeName(a) == name }) {
			continue
		}
		errs = append(errs, s.n.send("FDSTOREREMOVE=1", "FDNAME="+name), f.Close())
		delete(s.held, name)
	}
	return errors.Join(errs...)
}

// Socket returns the socket that is bound to an address, nil when there is none. It
// belongs to s.
func (s *Sockets) Socket(address string) *os.File {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.held[storeName(address)]
}

// Keep has systemd hold a socket that is bound to address, written as Socket will be
// asked for it.
func (s *Sockets) Keep(address string, socket syscall.Conn) error {
	if s.n.socket == "" {
		return nil
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	name, fd := storeName(address), -1
	if cerr := raw.Control(func(own uintptr) { fd, err = unix.FcntlInt(own, unix.F_DUPFD_CLOEXEC, 0) }); cerr != nil || err != nil {
		return errors.Join(cerr, err)
	}
	f := os.NewFile(uintptr(fd), name)
	// Without FDPOLL=0 systemd lets go of a socket that reports any error.
	if err := s.n.sendWith(unix.UnixRights(fd), "FDSTORE=1", "FDNAME="+name, "FDPOLL=0"); err != nil {
		return errors.Join(err, f.Close())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held[name] = f
	return nil
}
