package packaging

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/test/tier"
)

// shell runs a script in the repository's root and returns its output.
func shell(t testing.TB, script string, env ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-euo", "pipefail", "-c", script)
	cmd.Dir, cmd.Env = "..", append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

// buildPackages fills the container's file system, and checks what needs no container.
const buildPackages = `
	mkdir -p "$ROOT/dist" "$ROOT/old/bin"
	tar -x -f build/debian.tar -C "$ROOT"
	CGO_ENABLED=0 go build -o "$ROOT/agent" ./cmd/futago-agent
	CGO_ENABLED=0 go build -o "$ROOT/guest" ./cmd/futago-guest
	EXTRAS= FUTAGO_AGENT_BIN=$ROOT/agent FUTAGO_GUEST_BIN=$ROOT/guest packaging/dist.sh "$ROOT/dist"
	git archive 5137cdf | tar -x -C "$ROOT/old"
	# The upgrade test builds from this path, so Go's build cache applies.
	old=${XDG_CACHE_HOME:-$HOME/.cache}/futago-5137cdf
	[ -d "$old" ] || old=$ROOT/old
	CGO_ENABLED=0 go build -C "$old" -buildvcs=false -pgo=off -o "$ROOT/old/bin/futago" ./cmd/futago
	cd "$ROOT/dist"
	sha256sum --check SHA256SUMS | grep -c '^futago-guest' | grep -x 4
	./futago-guest_*_linux_* --version
	grep -c '^==== github.com/cilium/ebpf@' futago-notices_guest_linux_*.txt
	for package in futago futago-agent; do
		files() { sed -n 's|^\.\?\(/usr/.*[^/]\)$|\1|p' | sort; }
		diff <(dpkg-deb --fsys-tarfile ${package}_*.deb | tar -t | files) <(rpm -qlp $package-[0-9]*.rpm | grep -Evx "/usr/share/(doc/$package|futago|futago/agents)" | files)
		dpkg-deb --fsys-tarfile ${package}_*.deb | tar -xO ./usr/share/doc/$package/CHANGELOG.md | grep -c '^### Action required'
		dpkg-deb --fsys-tarfile ${package}_*.deb | tar -xO ./usr/share/doc/$package/THIRD-PARTY-NOTICES | grep -c '^==== Go go'
		# The packages of both earlier releases are 0.1.0 and a time.
		dpkg --compare-versions "$(dpkg-deb -f ${package}_*.deb Version)" gt 0.1.0+99991231235959
		rpm --eval "%{lua:print(rpm.vercmp('$(rpm -qp --qf '%{VERSION}' $package-[0-9]*.rpm)', '0.1.0+99991231235959'))}" | grep -x 1
		rpm -qp --scripts $package-[0-9]*.rpm | grep -c '^step=' | grep -x 4
		dpkg-deb --fsys-tarfile ${package}_*.deb | tar -xO ./usr/share/man/man1/futago.1.gz | zcat >page
		groff -k -man -ww -Tutf8 -P-cbou page 2>warnings | grep -c 'futago agent enrol'
		diff /dev/null warnings
	done
`

// packageSession runs in the container. Any failed command ends it.
const packageSession = `
set -eux
not() { if "$@"; then exit 1; fi; }
await() { for _ in $(seq 600); do "$@" && return; sleep 0.2; done; journalctl --no-pager | tail -50; exit 1; }
runs() { test "$(readlink /proc/$(systemctl show -p MainPID --value $1)/exe)" = $2; }
leftovers() { find /usr /etc/systemd -name '*futago*' -o -name 'clp_*'; }

: install and remove
dpkg -i /dist/futago_*.deb
id futago
test "$(stat -c '%U %a' /var/lib/futago)" = 'futago 700'
clp_sambamon --help
bash -c '. /usr/share/bash-completion/completions/futago; complete -p futago'
not systemctl is-active futago futago-witness futago-agent futago-groups
futago demo --rate 0 >/demo.out &
await grep Password /demo.out
kill $! && wait $!
not dpkg -i /dist/futago-agent_*.deb
dpkg --purge futago
test -z "$(leftovers)"

: the first release, installed with make
make -C /old install
systemctl enable --now futago-witness
await test -e /var/lib/futago-witness/identity.pem
futago init --name p --cluster 127.0.0.1:7701 --witness "$(setpriv --reuid=futago-witness --regid=futago-witness --init-groups futago witness invite --cluster p --url https://127.0.0.1:7702)"
systemctl enable --now futago futago-groups
await futago node set web1 --host web1
futago token agent | futago agent enrol -
futago agent install
runs futago /usr/local/bin/futago

: upgrade
not dpkg -i /dist/futago-agent_*.deb
pid=$(systemctl show -p MainPID --value futago)
for _ in first again; do
	dpkg -i /dist/futago_*.deb
	test $pid = $(systemctl show -p MainPID --value futago)
	test "$(systemctl is-enabled futago futago-witness futago-groups futago-agent | sort -u)" = enabled
done
test -z "$(find /etc/systemd/system -name 'futago*' -xtype l)"
systemctl restart futago futago-witness futago-groups
for unit in futago futago-witness futago-groups futago-agent; do await runs $unit /usr/bin/futago; done
await futago node show web1
/usr/local/bin/futago version
futago agent packages | grep /usr/share/futago/agents/futago-linux

: removal keeps the data
futago agent install --remove
dpkg --purge futago
not systemctl is-active futago futago-witness futago-groups
test -z "$(leftovers)"
test -s /var/lib/futago/state.db -a -s /etc/futago/futago.toml

: the agent alone
hash -r
dpkg -i /dist/futago-agent_*.deb
systemctl enable --now futago-agent
await runs futago-agent /usr/bin/futago
dpkg -i /dist/futago-guest_*.deb
futago-guest --version
dpkg --purge futago-agent futago-guest
not systemctl is-active futago-agent
test -z "$(leftovers)"
echo passed
`

// rpmSession runs Debian's rpm on a clean system that is not booted. Its database of RPM packages
// is empty, so dependencies are not checked.
const rpmSession = `
	set -x
	not() { if "$@"; then exit 1; fi; }
	manage() { unshare --mount-proc="$SYSTEM/proc" rpm --root "$SYSTEM" --dbpath /var/lib/rpm "$@"; }
	leftovers() { find "$SYSTEM"/{usr,etc/systemd} -name '*futago*' -o -name 'clp_*'; }
	mkdir "$SYSTEM" && tar -x -f build/debian.tar -C "$SYSTEM"
	SERVED= TARGETS=$(go env GOHOSTARCH) PACKAGES=futago PACKAGE_VERSION=999 packaging/dist.sh "$SYSTEM.new"

	manage --install --nodeps "$DIST"/futago-[0-9]*.rpm
	manage --verify --nodeps futago
	test "$(chroot "$SYSTEM" stat -c '%U %a' /var/lib/futago)" = 'futago 700'
	chroot "$SYSTEM" clp_sambamon --help
	chroot "$SYSTEM" systemctl enable futago
	touch "$SYSTEM/var/lib/futago/state.db"

	manage --upgrade --nodeps "$SYSTEM.new"/*.rpm
	test "$(manage --query --queryformat '%{VERSION}' futago)" = 999
	chroot "$SYSTEM" systemctl is-enabled futago
	chroot "$SYSTEM" futago version
	not manage --install --nodeps "$DIST"/futago-agent-*.rpm

	manage --erase futago
	test -z "$(leftovers)" -a -e "$SYSTEM/var/lib/futago/state.db"
	manage --install --nodeps "$DIST"/futago-agent-*.rpm
	chroot "$SYSTEM" futago agent enrol --help
	manage --install --nodeps "$DIST"/futago-guest-*.rpm
	chroot "$SYSTEM" futago-guest --version
	chroot "$SYSTEM" systemctl enable futago-guest
	manage --erase futago-agent futago-guest
	test -z "$(leftovers)"
`

// TestPackages installs, upgrades and removes the Debian and RPM packages in clean systems.
func TestPackages(t *testing.T) {
	needContainers(t)
	if _, err := os.Stat("../build/debian.tar"); err != nil {
		t.Skipf("%v; integration/deps.sh builds it", err)
	}
	root := filepath.Join(t.TempDir(), "root")
	shell(t, buildPackages, "ROOT="+root, "TARGETS="+runtime.GOARCH, "FUTAGO_BIN="+rig.Binary(t))
	t.Run("rpm", func(t *testing.T) {
		shell(t, rpmSession, "SYSTEM="+t.TempDir()+"/root", "DIST="+root+"/dist", "FUTAGO_BIN="+rig.Binary(t))
	})
	write(t, root+"/session.sh", packageSession)
	write(t, root+"/etc/systemd/system/session.service", `[Service]
ExecStart=bash /session.sh
ExecStopPost=systemctl --no-block --force poweroff
StandardOutput=file:/session.out
StandardError=inherit
[Install]
WantedBy=multi-user.target
`)
	shell(t, `systemctl --root="$ROOT" enable session`, "ROOT="+root)
	c := containerAt(t, root, "--private-network")
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	console, err := exec.CommandContext(ctx, c.start[0], c.start[1:]...).CombinedOutput()
	if out, _ := os.ReadFile(root + "/session.out"); !strings.HasSuffix(string(out), "\npassed\n") {
		t.Errorf("%v\n%s\n%s", err, console, out)
	}
}

// TestInstallFromGit builds the last commit in a clone, and runs the demo once that is gone.
func TestInstallFromGit(t *testing.T) {
	tier.Lab(t)
	shell(t, `
		git clone --quiet --depth 1 "file://$PWD" "$DIR/clone"
		cd "$DIR"
		make -s -C clone install DESTDIR="$DIR/root" PREFIX=/usr/local
		rm -rf clone
		PATH=$DIR/root/usr/local/bin:$PATH
		futago demo --data data --net 127.$((RANDOM % 250 + 1)).$((RANDOM % 250)) >out 2>&1 &
		trap 'kill $!; wait; cat out' EXIT
		for _ in {1..900}; do
			if grep -qs Ctrl-C out || ! kill -0 $!; then break; fi
			sleep 0.2
		done
		timeout 180 futago jobs run shop --wait --dir data/a
	`, "DIR="+t.TempDir())
}

// vagrantEnv keeps Vagrant's state in a directory, and turns off its update checks.
func vagrantEnv(dir string) []string {
	return []string{"VAGRANT_HOME=" + dir + "/home", "VAGRANT_DOTFILE_PATH=" + dir + "/machines", "VAGRANT_CHECKPOINT_DISABLE=1", "VAGRANT_DEFAULT_PROVIDER=libvirt"}
}

func TestVagrantfile(t *testing.T) {
	tier.Lab(t)
	if _, err := exec.LookPath("vagrant"); err != nil {
		t.Skipf("%v; integration/deps.sh installs it", err)
	}
	dir := t.TempDir()
	write(t, dir+"/box", "")
	for _, c := range []struct{ witness, box, machines string }{{"host", "none", "a b"}, {"vm", "box", "witness a b"}} {
		// Without --ignore-provider, Vagrant also checks the libvirt settings.
		env := append(vagrantEnv(dir), "FUTAGO_LAB_WITNESS="+c.witness, "FUTAGO_BOX="+dir+"/"+c.box)
		out := shell(t, "vagrant validate --machine-readable", env...)
		var names []string
		for _, m := range regexp.MustCompile(`(?m)^\d+,(\w+),metadata,provider,libvirt`).FindAllStringSubmatch(out, -1) {
			names = append(names, m[1])
		}
		if strings.Join(names, " ") != c.machines || !strings.Contains(out, "validated successfully") {
			t.Errorf("want the machines %s:\n%s", c.machines, out)
		}
	}
}

func TestScripts(t *testing.T) {
	tier.Lab(t)
	shell(t, "shellcheck --severity=warning packaging/*.sh packaging/*/*.sh internal/run/fleet/*.sh")
}
