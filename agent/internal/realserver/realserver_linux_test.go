package realserver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
)

func TestMain(m *testing.M) { lab.Main[struct{}](m) }

// Host b stands for host a after a reboot: it has the agent's files and none of its changes.
func TestSetup(t *testing.T) {
	l, dir, vip := lab.New(t, lab.Config{Hosts: []string{"a", "b"}}), t.TempDir(), netip.MustParseAddr("10.77.0.100")
	step := func(host string, plan *lb.Plan, want string) {
		t.Helper()
		h := New(dir, nil, func(what string, err error) { t.Error(what, err) })
		if plan != nil {
			h.state.Plan = *plan
		}
		var got string
		err := l.Host(host).Do(func() error {
			h.reconcile(t.Context())
			got = fmt.Sprintln(devicesWith(vip), sysctl("all/arp_ignore"), sysctl("all/arp_announce"))
			return h.save()
		})
		if err != nil || got != want+"\n" {
			t.Fatalf("host %s has %q, want %q: %v", host, got, want, err)
		}
	}
	for _, host := range []string{"a", "b"} {
		if err := l.Host(host).Do(func() error { return errors.Join(setSysctl("all/arp_ignore", "0"), setSysctl("all/arp_announce", "2")) }); err != nil {
			t.Fatal(err)
		}
	}
	role := lb.Role{Server: l.Host("a").AddrPort(80), Address: vip, Forwarding: futago.ForwardDR}
	step("a", &lb.Plan{Roles: []lb.Role{role}}, "[] 0 2")
	role.Setup = true
	step("a", &lb.Plan{Roles: []lb.Role{role, role}}, "[lo] 1 2")
	step("a", &lb.Plan{Roles: []lb.Role{role}}, "[lo] 1 2")
	step("b", nil, "[lo] 1 2")
	step("b", &lb.Plan{}, "[] 0 2")
}

func TestExit(t *testing.T) {
	shell, err := exec.LookPath("sh")
	if err != nil {
		t.Fatal(err)
	}
	name := fmt.Sprintf("a) %d long server name", os.Getpid())
	path := filepath.Join(t.TempDir(), name)
	if err := os.Symlink(shell, path); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), path, "-c", "echo; read line")
	input, _ := cmd.StdinPipe()
	output, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	_, _ = output.Read(make([]byte, 1)) // now it has its name
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	if pid := findProcess(name); pid != cmd.Process.Pid || awaitExit(cancelled, pid) {
		t.Errorf("found process %d, want %d and running", pid, cmd.Process.Pid)
	}
	go input.Close()
	if !awaitExit(t.Context(), cmd.Process.Pid) || findProcess(name) != 0 {
		t.Error("its exit is not noticed")
	}
	_ = cmd.Wait()
}

func TestListens(t *testing.T) {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	at := netip.MustParseAddrPort(l.Addr().String())
	if !listens("tcp", at) || listens("tcp", netip.AddrPortFrom(netip.MustParseAddr("192.0.2.20"), at.Port())) {
		t.Errorf("a socket at %s must match that address only", at)
	}
}
