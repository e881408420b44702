package mirrorlab

import (
	"context"
	"encoding/base64"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/test/tier"
)

const (
	// patience is for anything that a guest does, on a loaded machine without KVM.
	patience = 3 * time.Minute
	buildDir = "../../../build"
)

var enabled = flag.Bool("mirror", false, "boot the guests of the DRBD test")

func TestMain(m *testing.M) { lab.Main[struct{}](m) }

// guest is one host. DRBD, Samba and futago-groups run in its virtual machine. Its manager runs in
// a network namespace beside that, because emulation would starve it. Both lose power together.
type guest struct {
	id, name string
	number   int // the last byte of its addresses
	process  *lab.Process
}

// site has two guests with a LAN and a replication link. The witness and the client are outside, on the LAN.
type site struct {
	t               *testing.T
	cluster         *rig.Rig
	binary          string
	outside         *lab.Host
	dir             string
	active, standby *guest
	consoles        []*lab.Process
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// shell runs a script outside the guests, in their network namespace.
func (s *site) shell(script string, args ...string) string {
	s.t.Helper()
	out, err := s.outside.Run(s.t.Context(), lab.Proc{Path: "bash", Args: append([]string{"-ec", script, "bash"}, args...)})
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return strings.TrimSpace(out)
}

func (s *site) start(name, program string, args ...string) *lab.Process {
	p, err := s.outside.Start(context.WithoutCancel(s.t.Context()), lab.Proc{Name: name, Path: program, Args: args})
	s.must(err)
	return p
}

func (s *site) path(relative string) string {
	found, _ := filepath.Glob(relative)
	if found == nil {
		s.t.Fatalf("%s is missing; run make test-mirror", relative)
	}
	path, err := filepath.Abs(found[0])
	s.must(err)
	return path
}

func newSite(t *testing.T) *site {
	tier.Lab(t)
	if !*enabled {
		tier.Elsewhere(t, "make test-mirror")
	}
	binary := rig.Binary(t)
	cluster := rig.New(t, rig.Options{Binary: binary, Heartbeat: 1500 * time.Millisecond, Settings: rig.Settings(nil)})
	a, b := &guest{id: "a", name: "alpha", number: 11}, &guest{id: "b", name: "beta", number: 12}
	s := &site{t: t, cluster: cluster, binary: binary, outside: cluster.Lab.Host("w"), dir: cluster.Lab.Dir(), active: a, standby: b}
	t.Cleanup(func() {
		for i, p := range s.consoles {
			_ = os.WriteFile(fmt.Sprintf("%s/mirrorlab-%d.log", buildDir, i), []byte(p.Log()), 0o600) // only for diagnosis
		}
	})
	s.shell(`cd "$1"
		for net in lan sync; do
			ip link add $net address 52:54:00:00:00:fe up type bridge
			for g in a b; do ip tuntap add $net-$g mode tap; ip link set $net-$g up master $net; done
		done
		ip address add 192.0.2.254/24 dev lan
		echo 1 >/proc/sys/net/ipv4/ip_forward
		cp --sparse=always "$2" a.root
		printf 'write %s init\ncd /usr/bin\nwrite %s futago\n' "$3" "$4" | debugfs -w -f - a.root
		cp --sparse=always a.root b.root
		truncate -s 160M a.disk b.disk
		for g in a b; do mkfs.ext4 -q $g.notes 8M; done`, s.dir, s.path(buildDir+"/mirrorlab.ext4"), s.path("testdata/init"), binary)
	s.boot(a)
	s.boot(b)
	for g, other := range map[*guest]*guest{a: b, b: a} {
		s.await(s.in(g), "true")
		s.at(s.in(g), "useradd --uid 2000 futago; useradd --uid 2001 anna; mkdir -m 700 /etc/futago /var/lib/futago")
		if *pair != "" {
			s.enrol(g)
			continue
		}
		s.shareIdentity(g)
		s.at(s.in(g), fmt.Sprintf(`printf '[timing]\nprofile = "vm"\n[controller]\npeers = ["192.0.2.%d:7704"]\n' >/etc/futago/futago.toml
			touch /etc/futago/enabled`, other.number))
	}
	if *pair != "" {
		s.formPair()
	}
	return s
}

// shareIdentity gives a guest its manager's keys, which a real host has in the same directory.
func (s *site) shareIdentity(g *guest) {
	identity := s.shell(`tar -C "$1" -cz pki node.json | base64 -w0`, s.cluster.Path(g.id))
	s.await(s.in(g), fmt.Sprintf("base64 -d <<<%s | tar -C /var/lib/futago -xz; sync", identity))
}

// snapshot copies all that changes on a host, while its guest and its manager are paused.
func (s *site) snapshot(g *guest) {
	s.must(g.process.Freeze())
	thaw, err := s.cluster.Freeze(g.id, rig.Both)
	s.must(err)
	s.shell(`cd "$1"; mkdir snapshot; cp -a $2.disk $2.notes "$3" snapshot`, s.dir, g.id, s.cluster.Path(g.id))
	s.must(thaw())
	s.must(g.process.Thaw())
}

// revert puts the snapshot back on a host that is off.
func (s *site) revert(g *guest) {
	if *pair != "" {
		s.shell(`cd "$1"; mv snapshot/$2.disk snapshot/$2.notes .; rm -r snapshot`, s.dir, g.id)
		return
	}
	s.shell(`cd "$1"; rm -r "$2"; mv snapshot/* .; rmdir snapshot`, s.dir, s.cluster.Path(g.id))
}

// isolate cuts all networks of a guest and of its manager.
func (s *site) isolate(g *guest) {
	s.must(s.cluster.Lab.Isolate(g.id))
	s.shell("for net in lan sync; do ip link set $net-$1 nomaster; done", g.id)
}

func (s *site) reconnect(g *guest) {
	s.must(s.cluster.Lab.Rejoin(g.id))
	s.shell("for net in lan sync; do ip link set $net-$1 master $net; done", g.id)
}

func (s *site) powerOn(g *guest) {
	if *pair != "" {
		s.boot(g)
		return
	}
	s.must(s.cluster.Lab.Host(g.id).PowerOn())
	s.boot(g)
	s.cluster.Start(g.id)
}

// boot disables address randomisation and precise timers, which are slow to emulate. The guest gets
// the priority that futago-groups would have on a real host, or other work could cost it its lease.
func (s *site) boot(g *guest) {
	_, err := s.cli(g)("ip route replace 192.0.2.0/24 via " + s.outside.Addr().String())
	s.must(err)
	args := []string{
		"-n", "-10", "qemu-system-x86_64", "-accel", "tcg", "-cpu", "qemu64,+ssse3,+sse4.1,+sse4.2,+popcnt,+aes,+pclmulqdq,+rdrand", "-m", "1024",
		"-nodefaults", "-display", "none", "-serial", "stdio", "-kernel", s.path(buildDir + "/kernel/boot/vmlinuz-*"),
		"-append", fmt.Sprint("root=/dev/nvme0n1 rootwait rw init=/init console=ttyS0 quiet norandmaps highres=off init_on_alloc=0 no_timer_check ",
			"thash_entries=512 cryptomgr.notests tsc=reliable mitigations=off NAME=", g.name, " NUMBER=", g.number),
		"-drive", "format=raw,cache=unsafe,if=none,id=root,file=" + s.dir + "/" + g.id + ".root", "-device", "nvme,drive=root,serial=root",
		"-drive", "format=raw,cache=unsafe,if=virtio,file=" + s.dir + "/" + g.id + ".disk",
		"-drive", "format=raw,cache=unsafe,if=virtio,file=" + s.dir + "/" + g.id + ".notes",
	}
	for i, network := range []string{"lan", "sync"} {
		args = append(args,
			"-netdev", fmt.Sprintf("tap,id=%s,ifname=%[1]s-%s,script=no,downscript=no", network, g.id),
			"-device", fmt.Sprintf("virtio-net-pci,netdev=%s,romfile=,mac=52:54:00:00:0%d:%d", network, i, g.number))
	}
	g.process = s.start(g.name, "nice", args...)
	s.consoles = append(s.consoles, g.process)
}

func (s *site) powerCut(g *guest) {
	s.must(g.process.Kill9())
	if *pair == "" {
		s.must(s.cluster.Lab.Host(g.id).PowerOff())
	}
	<-g.process.Done()
}

// console runs scripts somewhere.
type console func(script string) (output string, _ error)

// cli is the console of a guest's manager.
func (s *site) cli(g *guest) console {
	return func(script string) (string, error) {
		ctx, cancel := context.WithTimeout(s.t.Context(), patience)
		defer cancel()
		return s.cluster.Lab.Host(g.id).Run(ctx, lab.Proc{
			Path: "bash", Args: []string{"-ec", `futago() { "$0" "$@"; }; ` + script, s.binary}, Env: []string{"FUTAGO_DIR=" + s.cluster.Path(g.id)},
		})
	}
}

// in is the console of a guest's virtual machine.
func (s *site) in(g *guest) console {
	return func(script string) (string, error) { return s.try(g, script) }
}

func (s *site) try(g *guest, script string) (string, error) {
	conn, err := s.outside.DialContext(s.t.Context(), "tcp", fmt.Sprintf("192.0.2.%d:23", g.number))
	if err != nil {
		return "", err
	}
	defer conn.Close()
	s.must(conn.SetDeadline(time.Now().Add(patience)))
	fmt.Fprintf(conn, "(set -e; eval \"$(base64 -d <<<%s)\") </dev/null; echo -n @@$?; exit\n", base64.StdEncoding.EncodeToString([]byte(script)))
	all, err := io.ReadAll(conn)
	out, code, _ := strings.Cut(string(all), "@@")
	if err == nil && code != "0" {
		err = fmt.Errorf("exit code %q", code)
	}
	return strings.TrimSpace(out), err
}

func (s *site) at(run console, script string) string {
	s.t.Helper()
	out, err := run(script)
	if err != nil {
		s.fail(fmt.Sprintf("%s: %v\n%s", script, err, out))
	}
	return out
}

// await repeats a script until it succeeds and prints all of some texts.
func (s *site) await(run console, script string, texts ...string) string {
	s.t.Helper()
	for began := time.Now(); ; time.Sleep(time.Second) {
		out, err := run(script)
		for _, text := range texts {
			if err == nil && !strings.Contains(out, text) {
				err = fmt.Errorf("want %q", text)
			}
		}
		if err == nil {
			return out
		}
		if time.Since(began) > patience {
			s.fail(fmt.Sprintf("%s: %v\n%s", script, err, out))
		}
	}
}

func (s *site) fail(why string) {
	s.t.Helper()
	s.t.Error(why)
	for _, g := range []*guest{s.active, s.standby} {
		out, _ := s.try(g, "dmesg | tail -40; cat /proc/drbd")
		status, _ := s.cli(g)("futago groups show files; futago groups why files")
		s.t.Logf("on %s:\n%s\n%s", g.id, out, status)
	}
	s.t.FailNow()
}
