package remote

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"path"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/text/unixscript"
)

// drainTime is how long output is read after an exit, because a daemon may keep the streams open.
const drainTime = 2 * time.Second

// sshHost gives its instructions to sh on standard input. So the login shell's syntax does
// not matter, sshd needs no AcceptEnv, and secrets appear in no process list.
type sshHost struct {
	node    futago.Node
	session *session
	// bare hosts have no sh, and get the command as it is.
	bare bool

	client   *ssh.Client
	channel  ssh.Channel
	exit     chan futago.RunResult
	stdout   *bufio.Reader
	preamble string // sets the environment and the directory
	pid      int    // of the process group
	runName  string
	grace    time.Duration
	// orphan is a later connection that has found the run's processes still running. It has reconnected set.
	orphan      atomic.Pointer[sshHost]
	reconnected bool
}

func newSSH(n futago.Node, keys resource.Keys, s *session) (host, error) {
	n, err := n.WithAccessSecrets(func(_ string, s futago.Secret) (futago.Secret, error) {
		plain, err := keys.Open(s)
		return futago.Secret(plain), err
	})
	if err != nil {
		return nil, err
	}
	return &sshHost{node: n, session: s, bare: n.Platform == futago.PlatformNetwork || n.Platform == futago.PlatformWindows}, nil
}

var (
	quote        = unixscript.Quote
	variableName = regexp.MustCompile(`^[A-Za-z_]\w*$`)
)

func (h *sshHost) open(ctx context.Context, o *futago.RunOrder) (err error) {
	if err := supported(o, h.node.SSH.User); err != nil {
		return err
	}
	needsShell := o.Script+o.Directory+o.StopCommand != "" || o.Task != nil || strings.Contains(o.Command, "FUTAGO_")
	for name := range o.Env {
		if !variableName.MatchString(name) {
			return fmt.Errorf("%q is not a valid name for a shell variable", name)
		}
		needsShell = needsShell || !strings.HasPrefix(name, "FUTAGO_")
	}
	if h.bare && needsShell {
		return fmt.Errorf("over SSH, a %s node runs only a plain command: no script, directory, environment, stop command or transfer, and variables need |raw", h.node.Platform)
	}
	if o.Script != "" {
		h.session.Script = "/tmp/futago-" + rand.Text()
	}
	h.preamble, h.runName = preambleOf(o, h.session), o.Run
	h.client, err = dialSSH(ctx, &h.node)
	return err
}

// preambleOf takes an order that open has accepted.
func preambleOf(o *futago.RunOrder, s *session) string {
	lines := []string{"cd -- " + quote(cmp.Or(o.Directory, ".")) + " 2>&1 || exit"}
	for name, value := range o.Env {
		lines = append(lines, "export "+name+"="+quote(value))
	}
	if s.Script != "" {
		lines = append(lines, "export FUTAGO_SCRIPT="+s.Script)
	}
	return strings.Join(lines, "\n") + "\n"
}

func (h *sshHost) start(ctx context.Context, o *futago.RunOrder) error {
	ctx, cancel := context.WithTimeout(ctx, 4*sshTimeout)
	defer cancel()
	defer closeWhenDone(ctx, h.client)()
	if h.bare {
		return h.exec(o.Command)
	}
	command, err := h.command(ctx, o)
	if err != nil {
		return err
	}
	if err := h.startShell(); err != nil {
		return err
	}
	h.session.Command = strconv.Itoa(h.pid)
	// The braces keep sh from running a truncated line. After an error, wait finds out.
	_, _ = fmt.Fprintf(h.channel, "{ %s </dev/null; }\n", command)
	return nil
}

// command uploads the order's script, and returns the line for sh that runs the order.
func (h *sshHost) command(ctx context.Context, o *futago.RunOrder) (string, error) {
	line, shell := o.Command, "/bin/sh"
	if o.Script != "" {
		text, interpreter := unixscript.Native(o.Script)
		if _, err := h.upload(ctx, "/tmp", file{Name: path.Base(h.session.Script), Size: int64(len(text)), Mode: 0o600}, strings.NewReader(text)); err != nil {
			return "", err
		}
		line = cmp.Or(o.Command, interpreter, shell) + ` "$FUTAGO_SCRIPT"`
	}
	command := unixscript.Through("exec "+shell, line)
	if o.Login {
		command = `exec "$SHELL" -l -c ` + quote(line)
	}
	return command, nil
}

// exec fails only if the server certainly did not run the line.
func (h *sshHost) exec(line string) error {
	channel, requests, err := h.client.OpenChannel("session", nil)
	if err != nil {
		return err
	}
	h.channel, h.stdout, h.exit = channel, bufio.NewReader(channel), make(chan futago.RunResult, 1)
	go func() {
		h.exit <- awaitExit(requests)
		ssh.DiscardRequests(requests)
	}()
	if ok, err := channel.SendRequest("exec", true, ssh.Marshal(struct{ Line string }{line})); err == nil && !ok {
		return errors.New("the SSH server does not run commands")
	}
	return nil
}

func awaitExit(requests <-chan *ssh.Request) futago.RunResult {
	for r := range requests {
		var status struct{ Code uint32 }
		var signal struct {
			Name string
			Rest []byte `ssh:"rest"`
		}
		switch {
		case r.Type == "exit-status" && ssh.Unmarshal(r.Payload, &status) == nil:
			return futago.RunResult{End: futago.RunExited, ExitCode: int(status.Code)}
		case r.Type == "exit-signal" && ssh.Unmarshal(r.Payload, &signal) == nil:
			return futago.RunResult{End: futago.RunSignalled, Signal: fmt.Sprintf("SIG%.30s", signal.Name)}
		}
		_ = r.Reply(false, nil) // a keepalive
	}
	return indeterminate(errors.New("the SSH session ended without an exit status"))
}

// startShell waits until sh is ready. It skips what login scripts print.
func (h *sshHost) startShell() error {
	if err := h.exec("exec sh"); err != nil {
		return err
	}
	_, _ = fmt.Fprint(h.channel, h.preamble, "echo futago-ready $$\n") // the reply says more than an error
	for said := ""; ; {
		line, err := h.stdout.ReadSlice('\n')
		said = cmp.Or(strings.TrimSpace(string(line)), said)
		_, pid, _ := strings.Cut(said, "futago-ready ")
		h.pid, _ = strconv.Atoi(pid)
		if h.pid > 1 {
			return nil
		}
		if err != nil {
			return fmt.Errorf("SSH: cannot prepare the shell: %s", cmp.Or(said, err.Error()))
		}
	}
}

func (h *sshHost) wait(ctx context.Context, out *output) futago.RunResult {
	if h.channel == nil {
		return h.awaitOrphan(ctx, out, "the leader changed, which closed the SSH session")
	}
	defer closeWhenDone(ctx, h.client)()
	_ = h.channel.CloseWrite() // fails if the command has exited
	var copies sync.WaitGroup
	copies.Go(func() { _, _ = io.Copy(out.stdout(), h.stdout) })
	copies.Go(func() { _, _ = io.Copy(out.stderr(), h.channel.Stderr()) })
	r := <-h.exit
	limit := time.AfterFunc(drainTime, h.close)
	copies.Wait()
	drained := limit.Stop()
	switch {
	case r.End == futago.RunIndeterminate && h.pid != 0:
		return h.awaitOrphan(ctx, out, r.Detail)
	case !drained:
		note(&r, "its output was still open after it exited")
	}
	return r
}

// run runs an auxiliary command in a session of its own.
func (h *sshHost) run(ctx context.Context, line string, stdin io.Reader) error {
	defer closeWhenDone(ctx, h.client)()
	s, err := h.client.NewSession()
	if err != nil {
		return err
	}
	defer s.Close()
	out := newOutput([2]futago.Output{}, nil, runoutput.Sought{})
	s.Stdin, s.Stderr = stdin, out.stderr()
	if err := s.Run(line); err != nil {
		return fmt.Errorf("%w: %s", err, strings.TrimSpace(string(out.tails(1000)[1].Tail)))
	}
	return nil
}

func (h *sshHost) signal(ctx context.Context, kill bool) error {
	h = h.current()
	ctx, cancel := context.WithTimeout(ctx, sshTimeout)
	defer cancel()
	if h.pid == 0 {
		h.close()
		return errors.New("the process is not known")
	}
	line := h.stopLine(kill)
	if h.reconnected {
		line = findCommand + line
	}
	return h.onFamily(ctx, line) // sshd's own signal request does not work for root
}

func (h *sshHost) execute(ctx context.Context, line string) error {
	h = h.current()
	if h.pid == 0 {
		return errors.New("the SSH session is closed")
	}
	return h.run(ctx, "sh", strings.NewReader(fmt.Sprintf("%sFUTAGO_PID=%d sh -c %s </dev/null\n", h.preamble, h.pid, quote(line))))
}

func (h *sshHost) upload(ctx context.Context, directory string, f file, content io.Reader) (string, error) {
	target := path.Join(directory, f.Name)
	if !path.IsAbs(target) || strings.Contains(target, "\n") {
		return "", fmt.Errorf("%q is not a valid absolute path", target)
	}
	script := fmt.Sprintf(`IFS= read -r f && t=$(mktemp "${f%%/*}/.futago-XXXXXX") || exit; `+
		`if [ -d "$f" ]; then echo it is a directory >&2; else cat >"$t" && [ $(wc -c <"$t") -eq %d ] && chmod %o "$t" && mv -f "$t" "$f" && exit; fi; rm -f "$t"; exit 1`, f.Size, f.Mode)
	if err := h.run(ctx, "sh -c "+quote(script), io.MultiReader(strings.NewReader(target+"\n"), content)); err != nil {
		return "", fmt.Errorf("cannot upload %s: %w", target, err)
	}
	return target, nil
}

func (h *sshHost) release(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, sshTimeout)
	defer cancel()
	var paths []string
	for _, p := range []string{h.session.Script, h.session.Directory} {
		if p != "" {
			paths = append(paths, quote(p))
		}
	}
	remove := func() error { return h.run(ctx, "rm -rf "+strings.Join(paths, " "), nil) }
	if len(paths) == 0 || h.client != nil && remove() == nil {
		return nil
	}
	h.close()
	if h.client, err = dialSSH(ctx, &h.node); err != nil {
		return err
	}
	return remove()
}

func (*sshHost) temporary(err error) bool {
	_, network := errors.AsType[net.Error](err)
	return network || errors.Is(err, io.EOF)
}

func (h *sshHost) close() {
	if h.client != nil {
		_ = h.client.Close()
	}
}
