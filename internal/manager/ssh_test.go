package manager_test

import (
	"bytes"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// startSSHD serves each connection with sshd -i. It returns the fingerprints of the host's
// Ed25519 and ECDSA keys, and of an unrelated key.
func (s *site) startSSHD() (n futago.Node, fingerprints []string) {
	dir := s.t.TempDir()
	for _, key := range [][3]string{{"host1", "ed25519"}, {"host2", "ecdsa"}, {"user", "ed25519", "phrase"}} {
		out, err := exec.CommandContext(s.t.Context(), "ssh-keygen", "-a", "1", "-f", filepath.Join(dir, key[0]), "-t", key[1], "-N", key[2]).Output()
		s.must(err)
		_, rest, _ := strings.Cut(string(out), "SHA256:")
		fingerprints = append(fingerprints, "SHA256:"+rest[:43])
	}
	key, err := os.ReadFile(dir + "/user")
	s.must(err)
	s.must(os.MkdirAll("/run/sshd", 0o755))
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	s.must(err)
	s.t.Cleanup(func() { _ = l.Close() })
	go func() {
		for conn, err := l.AcceptTCP(); err == nil; conn, err = l.AcceptTCP() {
			socket, _ := conn.File()
			cmd := exec.CommandContext(s.t.Context(), "/usr/sbin/sshd", "-i", "-e", "-f", os.DevNull, "-h", dir+"/host1", "-h", dir+"/host2",
				"-oStrictModes=no", "-oPasswordAuthentication=no", "-oSetEnv=HOME="+dir, "-oAuthorizedKeysFile="+dir+"/user.pub")
			cmd.Stdin, cmd.Stdout = socket, socket
			go func() { _, _, _ = conn.Close(), cmd.Run(), socket.Close() }()
		}
	}()
	at := netip.MustParseAddrPort(l.Addr().String())
	return futago.Node{
		ID: "web1", Platform: futago.PlatformLinux, Addresses: []netip.Addr{at.Addr()},
		SSH: &futago.SSHAccess{Port: at.Port(), User: "root", PrivateKey: futago.Secret(key), Passphrase: "phrase"},
	}, fingerprints
}

func TestSSH_Runs(t *testing.T) {
	tier.Lab(t)
	if _, err := os.Stat("/usr/sbin/sshd"); err != nil || os.Getuid() != 0 {
		t.Skip("needs root and openssh-server")
	}
	t.Parallel()
	s, dir := newPair(t), t.TempDir()
	at := s.leader(futago.MemberA)
	n, keys := s.startSSHD()
	const ended, refused = futago.RunStateEnded, futago.RunStateRefused
	for _, n.SSH.HostKey = range []string{"", keys[2]} {
		s.putWithSecrets(at, n)
		s.ends(at, s.remoteRun(at, httpapi.NewRuns{Command: "true"}), refused, "not trusted; compare "+keys[0])
	}
	n.Platform, n.SSH.HostKey = futago.PlatformNetwork, keys[1]
	s.putWithSecrets(at, n)
	s.ends(at, s.remoteRun(at, httpapi.NewRuns{Command: "echo plain"}), ended, "0|plain\n|")
	s.ends(at, s.remoteRun(at, httpapi.NewRuns{Script: "true"}), refused, "only a plain command")
	unreachable := s.remoteRun(at, httpapi.NewRuns{Command: "echo up; sleep 20"})
	s.prints(at, unreachable, 0, "up\n")
	s.rest(at, 204, "POST", "/runs/"+unreachable+"/stop", "{}")
	s.ends(at, unreachable, futago.RunStateIndeterminate, "the stop is not confirmed")
	n.Platform, n.SSH.HostKey = futago.PlatformLinux, keys[2]+" "+keys[0]
	s.putWithSecrets(at, n)

	const value = "a 'b' \"c\"\n$(d) \\"
	s.ends(at, s.remoteRun(at, httpapi.NewRuns{Command: `cat; pwd; printf %s "$V" >&2; exit 3`, Directory: dir, Env: map[string]string{"V": value}}), ended, "3|"+dir+"\n|"+value+"|")
	s.ends(at, s.remoteRun(at, httpapi.NewRuns{Command: "true", Directory: dir + "/none"}), refused, dir+"/none")
	s.ends(at, s.remoteRun(at, httpapi.NewRuns{Command: "seq 500000"}), ended, "\n500000\n|")
	s.ends(at, s.remoteRun(at, httpapi.NewRuns{Command: "exit 143"}), ended, "143|")
	const flood = `head -c 100000000 /dev/zero; [ $(du -sm $(dirname $(readlink /proc/$$/fd/2)) | cut -f1) -le 49 ] && echo capped`
	s.ends(at, s.remoteRun(at, httpapi.NewRuns{Command: flood}), ended, "capped\n|")
	s.ends(at, s.remoteJob(at, `{name: V, type: secret, value: 'p w'}`, `run: {command: "echo {{V}}"}`), ended, "0|********\n|")
	for run, want := range map[string]string{
		`command: "echo up; sleep 60"`:                                          "SIGTERM",
		`command: "trap '' TERM; echo up; sleep 60", grace: 1ms`:                "SIGKILL",
		`command: "echo up; sleep 60", stop_command: "kill -USR1 -$FUTAGO_PID"`: "SIGUSR1",
	} {
		name := s.remoteJob(at, "", "run: {"+run+"}")
		s.prints(at, name, 0, "up\n")
		s.rest(at, 204, "POST", "/runs/"+name+"/stop", "{}")
		s.ends(at, name, ended, want+"|up\n|")
	}

	for _, variables := range []string{"", `{name: V, type: secret, value: 'p w'}`} { // detached, and not
		s.stopsAllProcesses(at, variables, false)
	}
	s.stopsAllProcesses(at, `{name: V, type: secret, value: 'p w'}`, true)
	long := s.remoteRun(at, httpapi.NewRuns{Command: "echo first >&2; sleep 1; seq 500000"})
	s.ends(at, long, ended, "\n500000\n|first\n")
	s.awaitLog(at.Peer(), long, "first\n1\n2\n")

	s.must(s.putNode(at, futago.Node{ID: "db1", Platform: futago.PlatformLinux}))
	c, content := s.carrier(at), bytes.Repeat([]byte("\x00\xff\n"), 2<<20)
	session := c.start(at, content)
	s.must(c.step(at, "db1", nil))
	s.awaitReply(at, "/sessions?limit=1", session+`.*"status":"normal"`)
	c.arrived(content)

	run := s.remoteRun(at, httpapi.NewRuns{Directory: dir, Script: "#!/bin/bash\r\nprintf %s $0 >>starts; [[ 1 ]] && echo up\r\nwhile [ -e $0 -a -e starts -a ! -e go ]; do sleep .1; done; echo down; exit 7\r\n"})
	s.prints(at, run, 0, "up\n")
	const await = "echo up; while [ -e starts -a ! -e go ]; do sleep .1; done"
	secret := s.remoteJob(at, `{name: V, type: secret, value: 'p w'}`, fmt.Sprintf(`run: {command: ": {{V}}; cd %s; %s"}`, dir, await))
	vanishing := s.remoteRun(at, httpapi.NewRuns{Directory: dir, Command: await + "; kill -KILL $PPID"})
	stopped := s.remoteRun(at, httpapi.NewRuns{Command: "echo up; sleep 60"})
	for _, name := range []string{secret, vanishing, stopped} {
		s.prints(at, name, 0, "up\n")
	}
	s.awaitReply(at, "/attached-runs", `\["`+secret+`"\]`)
	orphan := s.remoteJob(at, `{name: V, type: secret, value: 'p w'}`, `run: {command: ": {{V}}; echo up; sleep 120"}`)
	s.prints(at, orphan, 0, "up\n")
	s.mustStop(at)
	s.must(os.WriteFile(dir+"/go", nil, 0o600))
	s.ends(at.Peer(), run, ended, "7|up\ndown\n||")
	s.ends(at.Peer(), secret, futago.RunStateIndeterminate, "up\n||the leader changed")
	s.rest(at.Peer(), 204, "POST", "/runs/"+stopped+"/stop", "{}")
	s.ends(at.Peer(), stopped, ended, "SIGTERM|up\n|")
	s.rest(at.Peer(), 204, "POST", "/runs/"+orphan+"/stop", "{}")
	s.ends(at.Peer(), orphan, futago.RunStateIndeterminate, "the command has exited, and its status is lost; it was stopped")
	s.ends(at.Peer(), vanishing, futago.RunStateIndeterminate, "up\n||the process has vanished")
	s.require("one start, and the script's removal", func() error {
		script, _ := os.ReadFile(dir + "/starts")
		if _, err := os.Stat(string(script)); err == nil || bytes.Count(script, []byte("futago-")) != 1 {
			return fmt.Errorf("%s: %w", script, err)
		}
		return nil
	})
}

// stopsAllProcesses stops a job that has children in another process group, in another session, and deaf to SIGTERM.
// If drops is set, its connection breaks first, and the command itself exits.
func (s *site) stopsAllProcesses(at futago.MemberID, variables string, drops bool) {
	s.t.Helper()
	file := s.t.TempDir() + "/pids"
	child := "sh -c 'echo $$ >>" + file + "; exec sleep 600'"
	command := fmt.Sprintf("timeout 1h %s & setsid %[1]s & (trap '' TERM; %[1]s) & until [ $(wc -l <%s) = 3 ]; do sleep .1; done 2>/dev/null; echo up; wait", child, file)
	state := futago.RunStateEnded
	if variables != "" {
		command = ": {{V}}; " + command
	}
	if drops {
		command, state = strings.TrimSuffix(command, "wait")+"sleep 1; kill -KILL $PPID", futago.RunStateIndeterminate
	}
	name := s.remoteJob(at, variables, fmt.Sprintf("run: {command: %q, grace: 2s}", command))
	s.prints(at, name, 0, "up\n")
	if drops {
		const reconnected = "futago: the SSH session ended without an exit status; waiting until the run's processes exit or are stopped\n"
		s.prints(at, name, uint64(len("up\n")), reconnected)
	}
	s.rest(at, 204, "POST", "/runs/"+name+"/stop", "{}")
	s.ends(at, name, state, "it was stopped")
	pids, err := os.ReadFile(file)
	s.must(err)
	for pid := range bytes.FieldsSeq(pids) {
		line, _ := os.ReadFile("/proc/" + string(pid) + "/cmdline")
		if len(line) > 0 {
			s.t.Errorf("process %s still runs %q", pid, line)
		}
	}
}

func (s *site) awaitLog(at futago.MemberID, run, start string) {
	s.t.Helper()
	s.became(at, run, futago.RunStateEnded)
	s.eventually("the whole log of "+run, func() error {
		log, _ := s.rest(at, 200, "GET", "/runs/"+run+"/log", "")
		if !strings.HasPrefix(log, start) {
			return fmt.Errorf("it begins with %.200q", log)
		}
		return nil
	})
}
