package integration_test

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/probes/probetest"
)

// serviceFault is done to a host that runs a group, and to its servers.
type serviceFault struct {
	name string
	do   func(s *service, host string) (undo func() error, err error)
	// moves tells that the group goes to the other host; it stays where it is otherwise.
	moves bool
	// within is the longest time without service, on a machine that others use too.
	within time.Duration
	// cause is in what futago groups why says; "" when nothing has happened to the group.
	cause string
}

func nothing() error { return nil }

var errLeaderless = errors.New("nobody leads")

// serverFaults are those of a server by the name of its program and its port.
func serverFaults(program string, port uint16) []serviceFault {
	return []serviceFault{
		{"server killed", func(s *service, host string) (func() error, error) {
			return nothing, s.signal(host, program, unix.SIGKILL, 1) // the first one, which listens
		}, false, 6 * time.Second, `process .* has exited|has no process`},
		{"server restarted manually", func(s *service, host string) (func() error, error) {
			return s.restart(host, program)
		}, true, 10 * time.Second, `exited with status [12]|is silent`},
		{"server stopped", func(s *service, host string) (func() error, error) {
			return nothing, s.signal(host, program, unix.SIGTERM, 1)
		}, false, 6 * time.Second, `process .* has exited|has no process`},
		{"server frozen", func(s *service, host string) (func() error, error) {
			return nothing, s.signal(host, program, unix.SIGSTOP, 100) // it will be killed
		}, false, 8 * time.Second, `did not answer`},
		{"port closed", func(s *service, host string) (func() error, error) {
			return s.rules(host, fmt.Sprintf("chain in { type filter hook input priority filter; tcp dport %d reject with tcp reset; }", port))
		}, true, 15 * time.Second, `takes no connections|does not listen`},
		{"another server: silent", replaced(port, probetest.Silent), true, 20 * time.Second, `accepts connections and did not answer|did not answer within`},
		{"another server: garbage", replaced(port, probetest.Garbage), true, 15 * time.Second, `is no file server|makes no sense`},
		{"another server: too slow", replaced(port, probetest.Slow), true, 20 * time.Second, `did not answer within`},
	}
}

// signal sends a signal to so many processes of a program, the oldest first.
func (s *service) signal(host, program string, sig unix.Signal, most int) error {
	pids := s.Lab.Host(host).Processes(program)
	if len(pids) == 0 {
		return errors.New("no " + program + " runs on " + host)
	}
	for _, pid := range pids[:min(most, len(pids))] {
		if err := unix.Kill(pid, sig); err != nil {
			return err
		}
	}
	return nil
}

// rules adds a table to a host's firewall, until undo. No restart of a server mends what it does.
func (s *service) rules(host, chains string) (undo func() error, err error) {
	const table = "table inet fault"
	nft := func(text string) error {
		_, err := s.Lab.Host(host).Run(s.t.Context(), lab.Proc{Path: "nft", Args: []string{text}})
		return err
	}
	const remove = "add " + table + "; delete " + table // a power cut may have removed it
	if err := nft(remove + "; " + table + " {\n" + chains + "\n}"); err != nil {
		return nothing, err
	}
	return func() error { return nft(remove) }, nil
}

// replaced has something else take the connections to a server, those that are open included.
func replaced(port uint16, serve func(net.Conn)) func(*service, string) (func() error, error) {
	return func(s *service, host string) (func() error, error) {
		ln, err := s.Lab.Host(host).Listen(s.t.Context(), "tcp4", "0.0.0.0:0")
		if err != nil {
			return nothing, err
		}
		probetest.Serve(s.t, ln, serve)
		redirect := fmt.Sprintf("ip daddr %s tcp dport %d redirect to :%d", s.server.Addr(), port, ln.Addr().(*net.TCPAddr).Port)
		undo, err := s.rules(host, fmt.Sprintf(`
			chain clients { type nat hook prerouting priority dstnat; %s; }
			chain monitors { type nat hook output priority -100; %s; }
			chain open { type filter hook input priority filter; tcp dport %d reject with tcp reset; }`, redirect, redirect, port))
		return func() error { return errors.Join(undo(), ln.Close()) }, err
	}
}

// restart is what a person does who does not know of the group: he stops the server and starts it
// by hand, before the group does. So what runs the groups stands still meanwhile; on a busy machine
// that may last until the managers miss it.
func (s *service) restart(host, program string) (undo func() error, err error) {
	h := s.Lab.Host(host)
	groups, err := s.Groups(host)
	pids := h.Processes(program)
	if err != nil || len(pids) == 0 {
		return nothing, errors.Join(err, errors.New("no "+program+" runs on "+host))
	}
	line, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pids[0]))
	if err = errors.Join(err, lab.Freeze(groups)); err != nil {
		return nothing, err
	}
	defer func() { _ = unix.Kill(groups, unix.SIGCONT) }()
	if err := unix.Kill(pids[0], unix.SIGTERM); err != nil {
		return nothing, err
	}
	s.Await(10*time.Second, "the server has ended", func() error {
		if !lab.Gone(pids[0]) {
			return errors.New("it runs")
		}
		return nil
	})
	p, err := s.beside(host, strings.Split(strings.TrimSuffix(string(line), "\x00"), "\x00")...)
	if err == nil {
		_, err = h.Start(s.t.Context(), p)
	}
	if err != nil {
		return nothing, err
	}
	s.Await(10*time.Second, "the person's server listens", func() error {
		// The group may have lost its address, so that nobody could connect.
		out, err := h.Run(s.t.Context(), lab.Proc{Path: "ss", Args: []string{"-Hltn", fmt.Sprintf("sport = :%d", s.server.Port())}})
		if err == nil && out == "" {
			err = errors.New("nobody does")
		}
		return err
	})
	return func() error {
		for _, pid := range h.Processes(program) {
			_ = unix.Kill(pid, unix.SIGKILL) // it may have ended
		}
		return nil
	}, nil
}

// hostFaults are those of a host and of what runs the groups there.
var hostFaults = []serviceFault{
	{"leader switched", func(s *service, _ string) (func() error, error) {
		leader := s.Leader()
		if leader == "" {
			return nothing, errLeaderless
		}
		c := s.Client(leader)
		defer c.Close()
		return nothing, c.Do(s.t.Context(), http.MethodPost, "/api/v1/switch", "", nil, nil)
	}, false, time.Second, ""},
	{"manager killed", func(s *service, _ string) (func() error, error) {
		leader := s.Leader()
		if leader == "" {
			return nothing, errLeaderless
		}
		return nothing, s.Kill9(leader, rig.Manager)
	}, false, time.Second, ""},
	{"groups process killed", func(s *service, host string) (func() error, error) {
		pid, err := s.Groups(host)
		return nothing, errors.Join(err, unix.Kill(pid, unix.SIGKILL))
	}, false, time.Second, ""},
	{"groups process frozen", func(s *service, host string) (func() error, error) {
		pid, err := s.Groups(host)
		if err != nil {
			return nothing, err
		}
		return func() error { _ = unix.Kill(pid, unix.SIGCONT); return nil }, lab.Freeze(pid) // it may have been killed
	}, true, 20 * time.Second, `is silent \(the host is reachable`},
	{"host cut off", func(s *service, host string) (func() error, error) {
		return s.Lab.HealAll, s.Lab.Isolate(host)
	}, true, 20 * time.Second, `is silent \(the host is unreachable`},
	{"power off", func(s *service, host string) (func() error, error) {
		return func() error { return s.boot(host) }, s.Lab.Host(host).PowerOff()
	}, true, 20 * time.Second, `is silent \(the host is unreachable`},
	{"both hosts restarted", func(s *service, host string) (func() error, error) {
		return nothing, errors.Join(s.Lab.Host(host).PowerOff(), s.Lab.Host(peer(host)).PowerOff(), s.boot("a"), s.boot("b"))
	}, false, 40 * time.Second, ""},
}

// boot starts a host, and what runs there.
func (s *service) boot(host string) error {
	if err := s.Lab.Host(host).PowerOn(); err != nil {
		return err
	}
	s.Start(host)
	s.StartGroups(host)
	return nil
}
