package changes

import (
	"context"
	"errors"
	"math"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// subscription is the descriptors that become ready when a source changes.
type subscription struct{ fds []unix.PollFd }

// File changes when a file is written, replaced or removed.
func File(path string) Source {
	return inotify(path, unix.IN_MODIFY|unix.IN_ATTRIB|unix.IN_DELETE_SELF|unix.IN_MOVE_SELF)
}

// Directory changes when a directory gains an entry.
func Directory(path string) Source { return inotify(path, unix.IN_CREATE|unix.IN_MOVED_TO) }

func inotify(path string, events uint32) Source {
	return func(s *subscription) error {
		fd, err := unix.InotifyInit1(unix.IN_CLOEXEC)
		if err != nil {
			return err
		}
		s.add(fd, unix.POLLIN)
		_, err = unix.InotifyAddWatch(fd, path, events)
		return err
	}
}

// Host changes with the host's name or addresses, and when its clock is set.
func Host() Source {
	return func(s *subscription) error { return errors.Join(s.addName(), s.addAddresses(), s.addClock()) }
}

// addName relies on sethostname(2), which makes this file report an exceptional condition.
func (s *subscription) addName() error {
	fd, err := unix.Open("/proc/sys/kernel/hostname", unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return err
	}
	s.add(fd, unix.POLLPRI)
	return nil
}

// addAddresses joins the groups of rtnetlink(7) for addresses.
func (s *subscription) addAddresses() error {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_ROUTE)
	if err != nil {
		return err
	}
	s.add(fd, unix.POLLIN)
	return unix.Bind(fd, &unix.SockaddrNetlink{Family: unix.AF_NETLINK, Groups: unix.RTMGRP_IPV4_IFADDR | unix.RTMGRP_IPV6_IFADDR})
}

// addClock starts a timer that never expires, and that a step of the clock cancels. See timerfd_create(2).
func (s *subscription) addClock() error {
	fd, err := unix.TimerfdCreate(unix.CLOCK_REALTIME, unix.TFD_CLOEXEC)
	if err != nil {
		return err
	}
	s.add(fd, unix.POLLIN)
	never := unix.ItimerSpec{Value: unix.NsecToTimespec(math.MaxInt64)}
	return unix.TimerfdSettime(fd, unix.TFD_TIMER_ABSTIME|unix.TFD_TIMER_CANCEL_ON_SET, &never, nil)
}

func (s *subscription) add(fd int, events int16) {
	s.fds = append(s.fds, unix.PollFd{Fd: int32(fd), Events: events})
}

// wait returns after a change, a failure or the limit, or when ctx ends. Each is only a reason to look again.
// It does not use the runtime's poller, which could lose the host name's notification, because that is given only once.
func (s *subscription) wait(ctx context.Context, limit time.Duration) {
	var pipe [2]int
	if unix.Pipe2(pipe[:], unix.O_CLOEXEC) != nil {
		return
	}
	s.add(pipe[0], unix.POLLIN)
	interrupt := sync.OnceFunc(func() { _ = unix.Close(pipe[1]) })
	defer interrupt()
	stop := context.AfterFunc(ctx, interrupt)
	defer stop()
	_, _ = unix.Poll(s.fds, int(limit.Milliseconds()))
}

func (s *subscription) close() {
	for _, p := range s.fds {
		_ = unix.Close(int(p.Fd)) // nothing was written
	}
}
