package packaging

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
)

// bootDebian13 starts Debian 13, where firewalld runs with its default zone. Its disk outlasts a restart.
func (s *site) bootDebian13(host string) *lab.Process {
	image, root := filepath.Join(s.source, "build/debian-13.tar"), s.Scratch(host)
	if _, err := os.Stat(image); err != nil {
		s.t.Skipf("%v; integration/deps.sh lab creates it", err)
	}
	if _, err := os.Stat(root); err != nil {
		shell(s.t, `mkdir "$ROOT" && tar -C "$ROOT" -xf "$IMAGE" && echo "$HOST" >"$ROOT/etc/hostname" && systemd-id128 new >"$ROOT/etc/machine-id"`,
			"ROOT="+root, "IMAGE="+image, "HOST="+host)
	}
	return s.bootRoot(host, "--capability=CAP_NET_ADMIN")
}

// TestDebian13_LinuxHost is TestLinuxHost with that release's systemd.
func TestDebian13_LinuxHost(t *testing.T) { testLinuxHost(t, (*site).bootDebian13) }

const firewallPrelude = hostPrelude + `
	root() { at $1 env PATH=/usr/local/bin:/usr/sbin:/usr/bin "${@:2}"; }
	# follow runs on a host the command that a note has printed.
	follow() { root $1 sh -c "$(grep -A1 '^Note: ' note | tail -1)"; }
	trap 'test $? = 0 || cat note' EXIT
	reaches() { timeout 3 bash -c ": </dev/tcp/$1/$2"; }
`

const behindFirewalld = `
	await root m1 firewall-cmd --state
	cp dist/futago_*.deb m1/futago.deb && root m1 dpkg -i /futago.deb
	root m1 firewall-cmd --list-all >before
	root m1 futago setup create --name plant1 --profile vm --targets $ADDRESS --admin-password-file - <<<'a long password' >out 2>note
	cat out note
	grep 'firewalld (zone public) blocks 162/udp, 514/tcp, 514/udp, 6514/tcp, 7700/tcp, 7701/tcp, 7704/tcp, 7706/tcp, 8082/tcp, 8083/tcp' note
	root m1 firewall-cmd --list-all | diff before -
	not reaches $M1 7700
	root m1 futago status >/dev/null 2>status.note
	grep -e '--add-service=futago ' status.note

	follow m1
	curl -fsS --noproxy '*' --cacert m1/var/lib/futago/pki/ca.crt -o page -L "$(grep -oP 'Console: +\K\S+' out)"
	grep -c password page
	logger --server $M1 --port 514 --udp 'through the firewall'
	await says 'through the firewall' root m1 futago events
	not says Note: root m1 futago status

	: the other roles have their own services
	cp dist/futago_*.deb h1/futago.deb && root h1 dpkg -i /futago.deb
	invitation=$(root h1 futago setup witness --name plant1 2>note)
	grep -e '--add-service=futago-witness ' note
	says 'blocks 7702/tcp' root h1 futago status
	follow h1
	root m1 futago witness move --to $invitation
	says 'ports: 7706/tcp' root h1 firewall-cmd --info-service=futago-pair
`

const behindUFW = `
	root m1 systemctl stop firewalld
	not says Note: root m1 futago status
	root m1 ufw --force enable
	not reaches $M1 7700
	root m1 futago status >/dev/null 2>note
	grep 'ufw blocks 162/udp' note
	follow m1
	reaches $M1 7700
	not says Note: root m1 futago status
`

// withPathOfRHEL pastes the installation command on a host whose sudo does not search /usr/local/bin.
const withPathOfRHEL = `
	echo 'Defaults secure_path = /sbin:/bin:/usr/sbin:/usr/bin' >h2/etc/sudoers.d/path
	root m1 futago token agent --install sh | at h2 sh
	at h2 sudo futago agent status
	at h2 sudo futago agent uninstall
	test ! -L h2/usr/bin/futago
`

// withDNF gives the playbook's role the rpm. The host's database of RPM packages first gets one named systemd.
const withDNF = `
	unset "${!ANSIBLE_@}"
	export HOME=$PWD/home LC_ALL=C.UTF-8 ANSIBLE_SSH_EXECUTABLE=$PWD/enter ANSIBLE_SSH_TRANSFER_METHOD=piped ANSIBLE_PIPELINING=true
	export ANSIBLE_ROLES_PATH=$SOURCE/packaging/ansible/collection/roles
	{ echo '#!/bin/bash'; declare -f at; echo "cd $PWD"'; at "${@: -2:1}" PATH=/usr/sbin:/usr/bin sh -c "${@: -1}"'; } >enter && chmod +x enter
	empty() { "$SOURCE/bin/nfpm" package --packager rpm --target $3 --config - <<<"{name: $1, version: '$2', arch: $ARCH, provides: [/bin/sh]}"; }
	empty systemd 257 h2/systemd.rpm && at h2 rpm --install /systemd.rpm
	empty futago 0.1.0 old.rpm
	mkdir -p h2/etc/dnf/vars && echo 13 >h2/etc/dnf/vars/releasever
	echo '[{hosts: h2, gather_facts: false, roles: [package]}]' >play.yml
	play() { ansible-playbook -i h2, -u root -e ansible_python_interpreter=/usr/bin/python3 -e "futago_package=$PWD/$1" play.yml </dev/null 2>&1 | cat; }

	play old.rpm
	play dist/futago-[0-9]*.rpm
	at h2 futago version
	at h2 rpm --query --file /usr/lib/firewalld/services/futago.xml
	says 'changed=0 .*failed=0' play dist/futago-[0-9]*.rpm
	says 'which is newer than' play old.rpm
`

// TestDebian13_Installation installs the packages on hosts that have RHEL's firewall, sudo path and package manager.
func TestDebian13_Installation(t *testing.T) {
	needContainers(t)
	s := newSite(t, "m1", "h1", "h2")
	s.env = append(s.env, "ARCH="+runtime.GOARCH, "M1="+s.Lab.Addr("m1").String())
	for _, host := range []string{"m1", "h1", "h2"} {
		s.bootDebian13(host)
	}
	shell(t, `PACKAGES=futago EXTRAS= packaging/dist.sh "$DIST"`,
		"DIST="+s.Scratch("dist"), "TARGETS="+runtime.GOARCH, "FUTAGO_BIN="+rig.Binary(t), "FUTAGO_AGENT_BIN="+rig.AgentBinary(t))
	for _, script := range []string{behindFirewalld, behindUFW, withPathOfRHEL, withDNF} {
		s.on("a", firewallPrelude+script)
	}
}
