package packaging

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
)

const filesGroup = `
name: files
resources:
- {name: samba, unit: {unit: smbd.service}}
- {name: ip, after: [samba], address: {address: 192.0.2.20/24}}
`

// neverReset is all that a new host has in its configuration, because a container must not reset its machine.
const neverReset = `mkdir -p /etc/futago; printf "[groups]\nfence = 'none'\n" >/etc/futago/futago.toml`

// sambaAnswers negotiates SMB 2 at the group's address.
const sambaAnswers = `python3 -c '
import socket, struct
request = b"\xfeSMB" + struct.pack("<H58x", 64) + struct.pack("<HHH30xH", 36, 1, 1, 0x0202)
server = socket.create_connection(("192.0.2.20", 445), 5)
server.sendall(struct.pack(">I", len(request)) + request)
assert server.recv(8)[4:] == b"\xfeSMB"'`

// newPlant sets up two hosts with a floating address and a Samba group. The shared directory has ca.crt and an admin's token.
func newPlant(t *testing.T) *bootedPair {
	t.Helper()
	p := newBootedPair(t)
	if _, err := os.Stat("/usr/sbin/smbd"); err != nil {
		t.Skip("integration/deps.sh installs Samba")
	}
	data, binary := t.TempDir()+"/witness", rig.Binary(t)
	invitation := p.await("w", binary+" witness invite --cluster plant1 --url https://192.0.2.3:7702 --data "+data+" 2>/dev/null")
	p.start("nsenter", "--net=/run/netns/"+p.net+"w", binary, "witness", "--data", data)
	p.onBoth(prepareServices + neverReset)
	p.once("a", "echo 'a long password' | futago setup create --name plant1 --profile vm --floating 192.0.2.10/24 --admin-password-file - --witness "+invitation)
	p.once("b", "futago setup join --token "+p.await("a", "futago token join --member b 2>/dev/null"))
	p.await("a", isFull)
	p.once("a", setGroup(filesGroup))
	p.once("a", "cp /var/lib/futago/pki/ca.crt /srv; futago token create pipeline --role admin >/srv/token")
	p.await("w", sambaAnswers)
	return p
}

func (p *bootedPair) shutDown(host string) {
	p.t.Helper()
	if err := p.running[host].Process.Signal(syscall.SIGTERM); err != nil {
		p.t.Fatal(err)
	}
	_ = p.running[host].Wait() // the signal has ended it
	delete(p.running, host)
}

// atFloatingAddress returns the command with which the client reads a path of the API.
func (p *bootedPair) atFloatingAddress(path string) string {
	return fmt.Sprintf(`cd %s; curl --noproxy '*' -fsSm 10 --cacert ca.crt -H "Authorization: Bearer $(cat token)" 'https://192.0.2.10:7700/api/v1/%s'`, p.shared, path)
}

// manualSteps returns the host and command of each line that follows a prompt in a section of a page.
func manualSteps(t *testing.T, page, heading string) [][]string {
	t.Helper()
	_, section, _ := strings.Cut(read(t, "../docs/guide/"+page), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	steps := regexp.MustCompile(`(?m)^ *([ab])# (.*)$`).FindAllStringSubmatch(section, -1)
	if steps == nil {
		t.Fatalf("%s has no steps under %q", page, heading)
	}
	return steps
}

// TestPlant_Restore loses both hosts, and follows docs/guide/backup.md on two new ones.
func TestPlant_Restore(t *testing.T) {
	p := newPlant(t)
	p.once("a", "echo twelve-characters >/srv/pass; futago backup /srv/plant1.tar.gz --passphrase-file /srv/pass")
	p.addHost("c", "192.0.2.5")
	p.once("c", `futago setup restore /srv/plant1.tar.gz --passphrase-file /srv/pass --third --yes 2>/shown && exit 1
		grep 'another host still answers at the floating address 192.0.2.10' /shown; test ! -e /etc/futago/futago.toml`)
	p.shutDown("c")
	for _, host := range []string{"a", "b"} {
		p.shutDown(host)
	}
	for _, host := range []string{"a", "b"} {
		p.install(host)
		p.once(host, prepareServices+neverReset)
	}

	token := ""
	for _, step := range append(manualSteps(t, "backup.md", "Restore a backup"), manualSteps(t, "backup.md", "Both hosts are lost")...) {
		host, command := step[1], "cd /srv; "+strings.ReplaceAll(step[2], "fgj1.…", token)
		switch {
		case strings.Contains(command, "setup restore"):
			p.once(host, "echo plant1 | ("+command+" --passphrase-file /srv/pass) >/shown 2>&1 || cat /shown /failed; grep 'Floating *192.0.2.10/24' /shown")
		case strings.Contains(command, "token join"):
			token = p.await(host, command+" 2>/dev/null")
		case strings.Contains(command, "futago status"):
			p.await(host, command)
		default:
			p.once(host, command)
		}
	}
	p.onBoth(`grep "^profile = 'vm'" /etc/futago/futago.toml`)

	for _, host := range []string{"b", "a"} {
		p.shutDown(host)
	}
	for _, host := range []string{"a", "b"} {
		p.boot(host)
	}
	p.await("a", isFull)
	p.await("w", p.atFloatingAddress("status")+` | jq -e '.redundancy == "FULL"'`)
	p.await("w", sambaAnswers)
	p.await("b", "futago status --groups")
}

// killAtEachStep precedes the tasks. It replaces curl with one that has the leader killed during each
// new request, and loses that reply. The test does what ask says.
const killAtEachStep = `
ask() { echo "$*" >asking; mv asking asked; while [ -e asked ]; do sleep 0.1; done; }
patch-and-reboot() { ask reboot "$1"; }
curl() {
	local step="seen-$(md5sum <<<"$*" | cut -c-32)"
	[ ! -e "$step" ] || { command curl "$@"; return; }
	touch "$step"
	ask settle
	command curl "$@" >/dev/null &
	timeout 2 tail --pid=$! -s 0.05 -f /dev/null || true
	ask kill
	wait $! || true
	return 52
}
export no_proxy='*' TOKEN=$(cat token)
`

// TestPlant_Tasks runs the tasks of docs/guide/api.md as they are written, through the floating address.
func TestPlant_Tasks(t *testing.T) {
	p := newPlant(t)
	p.once("a", `futago node set web1 --platform linux --host a --address 192.0.2.1
		futago token agent --facility web1 | futago agent enrol -; futago agent install
		futago job add nightly --on web1 -- 'echo once >>/srv/ran; sleep 3; echo the night is over'
		futago job add broken --on web1 -- false; ! futago job run broken --wait`)
	p.await("a", "futago alerts | grep job-failed")

	_, tasks, _ := strings.Cut(read(t, "../docs/guide/api.md"), "\n## Tasks\n")
	tasks, _, _ = strings.Cut(tasks, "\n## ")
	script := killAtEachStep
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(tasks, -1) {
		script += block[1]
	}
	write(t, filepath.Join(p.shared, "tasks.sh"), script)
	run := "cd " + p.shared + "; bash tasks.sh >output 2>&1; echo exit $? >asking; mv asking asked"
	p.start("nsenter", "--net=/run/netns/"+p.net+"w", "bash", "-c", run)
	kills, rebooted := p.serveTasks()

	output := read(t, filepath.Join(p.shared, "output"))
	if !strings.Contains(output, "the night is over") || read(t, filepath.Join(p.shared, "ran")) != "once\n" {
		t.Errorf("want one run of the job, and its log in:\n%s", output)
	}
	if kills < 10 || rebooted != "ba" {
		t.Errorf("the leader was killed %d times, and the hosts %q were patched", kills, rebooted)
	}
	p.await("a", isFull+"; "+runsOn("files", "a")+"; futago maintenance | grep 'No manager'")
	p.await("w", p.atFloatingAddress("alerts?name=job-failed")+" | grep 'token pipeline'")
	p.await("w", sambaAnswers)
}

// TestPlant_SwitchReplies switches over at the floating address. Each reply arrives, and its repetition changes nothing.
func TestPlant_SwitchReplies(t *testing.T) {
	p := newPlant(t)
	for round, to := range []string{"b", "a", "b"} {
		order := fmt.Sprintf("%s -X POST -H 'Idempotency-Key: round %d' -w '%%{http_code}'", p.atFloatingAddress("switch"), round)
		reply, err := p.try("w", order)
		if err != nil || !strings.Contains(reply, `"outcome":"running"`) || !strings.HasSuffix(reply, "202") {
			t.Fatalf("round %d: %v, %s", round, err, reply)
		}
		outcome := regexp.MustCompile(`outcomes/[^"]+`).FindString(reply)
		p.await("w", p.atFloatingAddress(outcome+"&wait=5s")+" | grep succeeded")
		p.await("w", order+" | grep -x 204")
		p.await("a", isFull+"; futago status -o json | jq -e '.leader == \""+to+`" and .last_switch.cause == "planned"'`)
	}
}

// serveTasks does what the script asks for, until it has succeeded.
func (p *bootedPair) serveTasks() (kills int, rebooted string) {
	p.t.Helper()
	path := filepath.Join(p.shared, "asked")
	for last := time.Now(); ; time.Sleep(50 * time.Millisecond) {
		asked, err := os.ReadFile(path)
		if err != nil && time.Since(last) < 3*time.Minute {
			continue
		}
		verb, argument, _ := strings.Cut(strings.TrimSpace(string(asked)), " ")
		switch {
		case verb == "settle":
			p.await("a", "futago status --check")
		case verb == "kill":
			p.once(p.await("a", "futago status -o json | jq -er .leader"), "systemctl kill --signal=KILL futago")
			kills++
		case verb == "reboot":
			p.once(argument, "! pgrep -x smbd")
			p.shutDown(argument)
			p.await("w", sambaAnswers)
			p.boot(argument)
			rebooted += argument
		case verb == "exit" && argument == "0":
			return kills, rebooted
		default:
			state, _ := p.try("a", "futago status; futago groups why files")
			p.t.Fatalf("after %d kills, the tasks have failed or hang: %s\n%s\n%s", kills, asked, read(p.t, filepath.Join(p.shared, "output")), state)
		}
		if err := os.Remove(path); err != nil {
			p.t.Fatal(err)
		}
		last = time.Now()
	}
}
