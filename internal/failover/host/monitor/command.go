package monitor

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/runstate"
	"github.com/futago/futago/internal/text/unixscript"
)

// command looks by a command line of the operator's.
type command struct{ group, monitor, line, user string }

const (
	// maxDetail is how much of the last line of its output a command can say, in bytes.
	maxDetail = 300
	// drainTime is how long its output is waited for after its end, when somebody else has it.
	drainTime = 100 * time.Millisecond
)

// look runs the command in a process group of its own. All that is left of the group is killed
// at the end of the command or of ctx.
func (c command) look(ctx context.Context) error {
	credential, env, err := supervise.Credential(c.user)
	if err != nil {
		return err
	}
	start := time.Now()
	var out tail
	cmd := exec.CommandContext(context.WithoutCancel(ctx), "/bin/sh", "-c", c.line)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = "/", &out, &out, drainTime
	cmd.Env = append(append(os.Environ(), env...), "FUTAGO_GROUP="+c.group, "FUTAGO_MONITOR="+c.monitor)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Credential: credential}
	unixscript.ConcealAny(cmd)
	if err := cmd.Start(); err != nil {
		return futago.Errorf(futago.CodeInternal, "the command cannot be started").Wrap(err).WithAction("check this host's process limit, memory and permissions")
	}
	runstate.Deprioritize(cmd.Process.Pid)
	// The kernel spares this process when memory runs out, and would spare its children.
	_ = os.WriteFile(fmt.Sprintf("/proc/%d/oom_score_adj", cmd.Process.Pid), []byte("0"), 0)

	kill := func() { _ = unix.Kill(-cmd.Process.Pid, unix.SIGKILL) } // all may have ended
	killed := make(chan struct{})
	stop := context.AfterFunc(ctx, func() { kill(); close(killed) })
	// It stays a zombie until the group is killed, so that its number belongs to nobody else.
	for {
		err := unix.Waitid(unix.P_PID, cmd.Process.Pid, nil, unix.WEXITED|unix.WNOWAIT, nil)
		if !errors.Is(err, unix.EINTR) {
			break
		}
	}
	if !stop() {
		<-killed
	}
	kill()
	err = cmd.Wait()
	if errors.Is(err, exec.ErrWaitDelay) { // somebody outside of the group has the output
		err = nil
	}
	if err == nil {
		return nil
	}
	said := out.last()
	if said == "" {
		said = "it produced no output"
	}
	fail := func(format string, args ...any) error {
		return futago.Errorf(futago.CodeUnavailable, format, args...).Wrap(errors.New(said)).WithAction("check what the command tests")
	}
	if ctx.Err() != nil {
		return fail("the command did not exit within %s and was killed", time.Since(start).Round(time.Millisecond))
	}
	if s, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && s.Signaled() {
		return fail("the command was killed by %s", unix.SignalName(s.Signal()))
	}
	return fail("the command exited with status %d", cmd.ProcessState.ExitCode())
}

// tail keeps the last line that is not empty of what is written to it, and no more than the
// beginning of that.
type tail struct {
	line, before []byte
}

func (t *tail) Write(b []byte) (int, error) {
	for _, c := range b {
		switch {
		case c == '\n':
			if len(strings.TrimSpace(string(t.line))) > 0 {
				t.before = append(t.before[:0], t.line...)
			}
			t.line = t.line[:0]
		case len(t.line) < maxDetail:
			t.line = append(t.line, c)
		}
	}
	return len(b), nil
}

func (t *tail) last() string {
	line := strings.TrimSpace(string(t.line))
	if line == "" {
		line = strings.TrimSpace(string(t.before))
	}
	return strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(line, "\uFFFD"))
}
