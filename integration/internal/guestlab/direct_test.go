package guestlab

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/guest/listener"
	"github.com/futago/futago/internal/failover/guest/qemu"
	"github.com/futago/futago/internal/failover/host/resource"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// direct is a listener whose leader is the test. It has one guest, g.
type direct struct {
	*listener.Listener
	t testing.TB

	mu     sync.Mutex
	plan   guest.Plan
	status guest.Status
	events []guest.Event
}

func listen(t testing.TB, dir string) *direct {
	d := &direct{t: t, plan: (&guest.Guest{Name: "g"}).Plan()}
	d.Listener = listener.Start(t.Context(), listener.Options{Hypervisor: qemu.Dir(dir), Logger: slog.New(slog.DiscardHandler), Report: d.report})
	t.Cleanup(d.Wait)
	return d
}

func (d *direct) report(_ context.Context, r guest.Report) (reply guest.Reply, _ error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.events = append(d.events, r.Events...)
	for _, d.status = range r.Guests {
		if d.status.Revision != d.plan.Revision {
			reply.Plans = []guest.Plan{d.plan}
		}
	}
	return reply, nil
}

func (d *direct) current() guest.Status {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.status
}

// load waits until exactly these probes are loaded.
func (d *direct) load(probes ...guest.Probe) {
	d.t.Helper()
	d.mu.Lock()
	d.plan = (&guest.Guest{Name: "g", Probes: probes}).Plan()
	d.mu.Unlock()
	await(d.t, "the probes", func() error {
		s := d.current()
		if i := slices.IndexFunc(s.Probes, func(p guest.ProbeStatus) bool { return p.Error != "" }); i >= 0 {
			d.t.Fatal(s.Probes[i])
		}
		if s.State != guest.Running || !slices.EqualFunc(s.Probes, probes, func(a guest.ProbeStatus, b guest.Probe) bool { return a.Revision == b.Revision() }) {
			return fmt.Errorf("%+v", s)
		}
		return nil
	})
}

func (d *direct) recorded(text string) {
	d.t.Helper()
	await(d.t, text, func() error {
		d.mu.Lock()
		defer d.mu.Unlock()
		if !slices.ContainsFunc(d.events, func(e guest.Event) bool { return strings.Contains(e.Text, text) }) {
			return fmt.Errorf("%+v", d.events)
		}
		return nil
	})
}

func process(name string) guest.Probe {
	return guest.Probe{Name: name, Process: &guest.Process{Names: []string{name}}}
}

// daemon runs a program with its own mounts until the test ends.
func daemon(t *testing.T, name string, args ...string) {
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.SysProcAttr, cmd.Stderr, cmd.WaitDelay = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}, t.Output(), patience
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
}

const domainXML = `<domain type='qemu'>
  <name>g</name><memory unit='MiB'>320</memory><features><acpi/></features>
  <os><type arch='x86_64'>hvm</type><kernel>%s</kernel><initrd>%s</initrd><cmdline>%s</cmdline></os>
  <devices><serial type='null'/><console type='null'><target type='serial'/></console>%s</devices>
</domain>`

// A vm resource starts a domain that has the printed devices, under a libvirt daemon of its own.
// startLibvirt runs a libvirtd of the test's own, with its files in dir.
func startLibvirt(t *testing.T, dir string) (uri string) {
	t.Helper()
	tier.Lab(t)
	if !*long {
		tier.Elsewhere(t, "make test-guests")
	}
	must(t, write(dir+"/libvirtd.conf", fmt.Sprintf("unix_sock_dir=%q\nauth_unix_rw=\"none\"\n", dir)))
	must(t, write(dir+"/qemu.conf", `user="root"
group="root"
security_driver="none"
namespaces=[]
cgroup_controllers=[]
remember_owner=0
stdio_handler="file"
`))
	must(t, os.MkdirAll("/etc/libvirt", 0o755))
	daemon(t, "sh", "-ec", `for d in /run /var/lib /var/log /var/cache /etc/libvirt; do mount -t tmpfs tmpfs $d; done
[ ! -e /dev/kvm ] || mount --bind /dev/null /dev/kvm
cp "$0/qemu.conf" /etc/libvirt
for f in passwd group; do cp /etc/$f "$0"; mount --bind "$0/$f" /etc/$f; done
echo libvirt-qemu:x:64055:64055::/:/bin/false >>/etc/passwd; echo libvirt-qemu:x:64055: >>/etc/group
PATH=$PATH:/usr/sbin exec libvirtd --config "$0/libvirtd.conf"`, dir)
	uri = "qemu+unix:///system?socket=" + dir + "/libvirt-sock"
	t.Setenv("LIBVIRT_DEFAULT_URI", uri)
	await(t, "libvirtd", func() error { return exec.CommandContext(t.Context(), "virsh", "-c", uri, "list").Run() })
	return uri
}

func TestLibvirt(t *testing.T) {
	dir := shortDir(t)
	uri, image := startLibvirt(t, dir), buildImage(t)
	r, err := resource.New(resource.Env{}, futago.GroupResource{Name: "vm", VM: &futago.GroupVM{Domain: "g", URI: uri}})
	must(t, err)
	refused := func(want string) {
		t.Helper()
		if err := r.Start(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		must(t, r.Stop(t.Context()))
	}
	refused("is not defined")
	devices, err := qemu.Dir(dir).LibvirtXML("g")
	must(t, errors.Join(err, write(dir+"/g.xml", fmt.Sprintf(domainXML, image.Kernel, image.Initrd, bootLine("g"), devices))))
	run(t, "virsh", "-c", uri, "define", dir+"/g.xml")
	run(t, "virsh", "-c", uri, "autostart", "g")
	refused("has autostart")
	run(t, "virsh", "-c", uri, "autostart", "--disable", "g")

	defer func() { must(t, r.Force(t.Context())) }()
	must(t, r.Start(t.Context()))
	d := listen(t, dir)
	d.load(process("httpd"))
	if !d.current().KernelPath || !r.Find(t.Context()) || r.State().Problem != "" {
		t.Errorf("status %+v, resource %+v", d.current(), r.State())
	}
	stop := func(reason string) {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		must(t, r.Stop(ctx))
		if state := run(t, "env", "LC_ALL=C", "virsh", "-c", uri, "domstate", "--reason", "g"); r.Find(ctx) || !strings.Contains(state, "shut off ("+reason+")") {
			t.Errorf("the domain is %s, want %s", state, reason)
		}
	}
	stop("shutdown")
	d.recorded("the guest has stopped")

	must(t, r.Start(t.Context()))
	run(t, "virsh", "-c", uri, "suspend", "g")
	if !qemu.Dir(dir).Paused(t.Context(), "g") {
		t.Error("want the guest reported as paused")
	}
	await(t, "the resource's problem", func() error {
		if p := r.State().Problem; p != "domain g is paused" {
			return errors.New(p)
		}
		return nil
	})
	stop("destroyed")
}
