package template_test

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/vm"
	"github.com/futago/futago/internal/controller/address"
	"github.com/futago/futago/internal/failover/template"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/test/tier"
)

func TestMain(m *testing.M) {
	vm.Main()
	lab.Main(m, goleak.Find)
}

// nfsPackages is where integration/deps.sh unpacks the kernel's NFS server.
const nfsPackages = "../../../build/nfs"

// A client of the kernel's NFS server goes on writing to its locked file when the group
// moves, and the lock is still its own.
func TestNFS_Moves(t *testing.T) {
	tier.Lab(t)
	if !vm.Inside() {
		if _, err := os.Stat(nfsPackages); err != nil {
			t.Skipf("%v; integration/deps.sh unpacks it", err)
		}
		files := map[string]string{}
		for _, f := range []string{"/etc/netconfig", "/etc/protocols", "/etc/services", "/etc/rpc", "/etc/passwd", "/etc/group", "/etc/nsswitch.conf", "/etc/nfs.conf"} {
			files[f] = f
		}
		vm.Run(t, vm.Options{
			Run: "^TestNFS_Moves$", Files: files, Roots: []string{nfsPackages}, Modules: []string{"loop", "nfsd", "nfsv4", "nfsv3"},
			Programs: strings.Fields("sh mkdir chown chmod touch mount umount mountpoint unshare nsenter sleep hostname flock date ip cat dd " +
				"mkfs.ext4 losetup mount.nfs rpcbind rpcinfo exportfs rpc.nfsd rpc.mountd rpc.statd sm-notify nfsdcld"), //nolint:misspell // a program
		})
		return
	}
	l := lab.New(t, lab.Config{Hosts: []string{"a", "b", "c", "d"}})
	const disk = "/tmp/disk"
	must(t, os.WriteFile(disk, nil, 0o600))
	must(t, os.Truncate(disk, 64<<20))
	floating := netip.MustParsePrefix("10.77.0.100/24")
	g := read(t, template.NFS, template.Values{Address: floating, Device: "/dev/loop0", Name: "files"})
	// What follows needs a program that the machine has not.
	g.Resources = slices.DeleteFunc(g.Resources, func(r futago.GroupResource) bool { return r.Name == "clients" })
	for _, r := range g.Resources {
		if r.Name == "nfsd" {
			r.Exec.Start = strings.ReplaceAll(r.Exec.Start, "--grace-time 30", "--grace-time 90") // all is slower here
		}
		if r.Name == "nfsdcld" {
			r.Exec.Start = "sleep 5; " + r.Exec.Start // as on a slow disk: the kernel waits only a second for it
		}
	}
	client := newMachine(t, l.Host("c"))
	client.run("mkfs.ext4 -q " + disk + " && losetup /dev/loop0 " + disk)
	a, b := newMachine(t, l.Host("a")), newMachine(t, l.Host("b"))

	a.start(g)
	a.run("chmod 777 /srv/files") // root of another host is nobody here
	const mount = "mkdir -p /mnt && mount -t nfs -o vers=4.2,sync 10.77.0.100:/srv/files /mnt"
	client.run(mount)
	p := client.spawn(`exec 9>/mnt/locked && flock 9 && while :; do date +%s.%N >&9 || exit; date +%s.%N; done`)
	written := func() []string { return strings.Fields(p.Log()) }
	writes := func(from int) {
		t.Helper()
		wait(t, "the client writes", func() bool { return len(written()) > from+5 || !p.Running() })
		if !p.Running() {
			t.Fatalf("the client's writes have ended: %s", p.Log())
		}
	}
	writes(0)
	for _, move := range [][2]*machine{{a, b}, {b, a}} {
		at := time.Now()
		move[0].stop(g)
		before := len(written())
		stopped := time.Now()
		move[1].start(g)
		started := time.Now()
		writes(before)
		t.Logf("stopped within %s, started within %s, written again after %s", stopped.Sub(at), started.Sub(stopped), time.Since(started))
		other := newMachine(t, l.Host("d"))
		other.run(mount)
		if out, err := other.try("exec 9>>/mnt/locked && flock -n -E 9 9"); err == nil || !strings.Contains(err.Error(), "status 9") {
			t.Errorf("another client wants the lock: %v %s", err, out)
		}
		other.run("umount /mnt")
	}
	must(t, p.Kill9())
	client.run("umount /mnt")
	a.stop(g)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wait(t *testing.T, what string, done func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%s: not in time", what)
		}
	}
}

// machine is a host of a lab with mounts of its own, and a name: NFS tells clients by theirs.
type machine struct {
	*lab.Host
	t      *testing.T
	mounts int // process in whose namespaces it is
	procs  map[string]*lab.Process
	holder *address.Holder // of the group's address
}

func newMachine(t *testing.T, h *lab.Host) *machine {
	t.Helper()
	ready := filepath.Join(t.TempDir(), "ready")
	p, err := h.Start(t.Context(), lab.Proc{Name: "mounts", Path: "unshare", Args: []string{"--mount", "--uts", "sh", "-ec", `
		hostname ` + h.Name() + `
		mkdir -p /run /srv /var/lib/nfs /etc/exports.d
		for d in /run /srv /var/lib/nfs; do mount -t tmpfs tmpfs $d; done
		mkdir -p /srv/files /run/lock
		echo 10.77.0.100 files >/etc/hosts
		touch /etc/exports /var/lib/nfs/etab /var/lib/nfs/rmtab
		rpcbind -w
		: >` + ready + `
		exec sleep 3600`}})
	must(t, err)
	m := &machine{Host: h, t: t, mounts: p.PID(), procs: map[string]*lab.Process{}}
	wait(t, h.Name()+" has mounts of its own", func() bool {
		_, err := os.Stat(ready)
		if !p.Running() {
			t.Fatal(p.Log())
		}
		return err == nil
	})
	return m
}

func (m *machine) command(script string) lab.Proc {
	return lab.Proc{
		Path: "nsenter", Args: []string{fmt.Sprintf("--mount=/proc/%d/ns/mnt", m.mounts), fmt.Sprintf("--uts=/proc/%d/ns/uts", m.mounts), "sh", "-c", script},
		Log: filepath.Join(m.t.TempDir(), "log"),
	}
}

// patience is for an emulated machine on a busy one.
const patience = 2 * time.Minute

func (m *machine) try(script string) (string, error) {
	ctx, cancel := context.WithTimeout(m.t.Context(), patience)
	defer cancel()
	return m.Run(ctx, m.command(script))
}

func (m *machine) run(script string) {
	m.t.Helper()
	if out, err := m.try(script); err != nil {
		m.t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

func (m *machine) spawn(script string) *lab.Process {
	m.t.Helper()
	p, err := m.Start(m.t.Context(), m.command(script))
	must(m.t, err)
	return p
}

// start starts a group's resources one after the other.
func (m *machine) start(g futago.Group) {
	m.t.Helper()
	for _, r := range g.Resources {
		begin := time.Now()
		switch {
		case r.Mount != nil:
			m.run("mount " + r.Mount.Device + " " + r.Mount.Path)
		case r.Address != nil:
			must(m.t, m.Do(func() error { return m.take(r.Address.Address) }))
		case r.Exec.Async:
			m.procs[r.Name] = m.spawn(r.Exec.Start)
		default:
			m.run(r.Exec.Start)
		}
		m.t.Logf("%s: %s runs after %s", m.Name(), r.Name, time.Since(begin))
	}
}

// take takes an address as the product does: whoever knows it from another host hears of it.
func (m *machine) take(a netip.Prefix) (err error) {
	m.holder, err = address.Open(m.t.Context(), address.Options{Addresses: []netip.Prefix{a}})
	if err != nil {
		return err
	}
	return m.holder.Take(m.t.Context(), func() controllerlink.Instant { return controllerlink.Now().After(time.Hour) })
}

// stop stops them in the opposite order. All must have run until then.
func (m *machine) stop(g futago.Group) {
	m.t.Helper()
	for _, r := range slices.Backward(g.Resources) {
		switch {
		case r.Mount != nil:
			m.run("umount " + r.Mount.Path)
		case r.Address != nil:
			must(m.t, m.holder.Close())
		case r.Exec.Async:
			p := m.procs[r.Name]
			if !p.Running() {
				m.t.Errorf("%s has ended: %s", r.Name, p.Log())
			}
			must(m.t, p.Terminate())
			<-p.Done()
		case r.Exec.Stop != "":
			m.run(r.Exec.Stop)
		}
	}
}
