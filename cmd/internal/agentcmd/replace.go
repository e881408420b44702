package agentcmd

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/futago/futago/agent"
	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

// replaceCmd runs inside a run, whose shim outlives the agent. It prints NAME=VALUE for package fleet.
type replaceCmd struct {
	File    string        `arg:"" optional:"" help:"The new program. Without it, print the checksum of the running one."`
	Timeout time.Duration `default:"1m" help:"How long the new agent has to connect."`
}

// declinedError says why a host is left as it is.
type declinedError string

func (e declinedError) Error() string { return string(e) }

const (
	// steady is how long a new agent must stay up after it has connected.
	steady    = 3 * time.Second
	statusGap = 100 * time.Millisecond
)

// Run replaces the agent that started this run.
func (c *replaceCmd) Run(e *Env) error {
	dir := filepath.Join(os.Getenv("FUTAGO_SCRIPT"), "..", "..", "..")
	before, running, err := agent.ReadStatus(dir)
	for end := time.Now().Add(10 * time.Second); !running && filepath.IsAbs(dir) && time.Now().Before(end); before, running, err = agent.ReadStatus(dir) {
		time.Sleep(statusGap) // an agent starts its first runs before it writes its status
	}
	if !running {
		return futago.Errorf(futago.CodeInvalid, "no running agent has started this command").WithAction("use futago agent upgrade at a manager").Wrap(err)
	}
	host, err := findInstallation(e.Ctx, before.Process)
	if before.DenyUpgrade {
		err = declinedError("its agent.toml forbids upgrades (runs.deny_upgrade)")
	}
	switch reason, declined := errors.AsType[declinedError](err); {
	case declined:
		fmt.Fprintf(e.Out, "skipped=%s\n", reason)
		return nil
	case err != nil:
		return err
	case c.File == "":
		sum := sha256.New()
		err := copyFrom(host.image)(sum)
		fmt.Fprintf(e.Out, "running=%x\n", sum.Sum(nil))
		return err
	}
	unlock, err := lockUpgrade(dir)
	if err != nil {
		return err
	}
	defer unlock()
	after, err := c.replace(context.WithoutCancel(e.Ctx), host, dir)
	if err == nil {
		fmt.Fprintf(e.Out, "upgraded=%s\n", after.Version)
	}
	return err
}

func copyFrom(path string) func(io.Writer) error {
	return func(w io.Writer) error {
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()
		_, err = io.Copy(w, f)
		return err
	}
}

// lockUpgrade keeps a second upgrade from taking a program on trial for the previous one.
func lockUpgrade(dir string) (unlock func(), _ error) {
	self := process.Self()
	own := filepath.Join(dir, fmt.Sprintf("upgrade.%d.%s", self.PID, self.Started))
	unlock = func() { _ = os.Remove(own) }
	err := os.WriteFile(own, nil, 0o600)
	entries, unread := os.ReadDir(dir)
	for _, e := range entries {
		var other process.ID
		if n, _ := fmt.Sscanf(e.Name(), "upgrade.%d.%s", &other.PID, &other.Started); n == 2 && other != self && other.Alive() {
			unlock()
			return nil, errors.New("another upgrade is in progress on this host")
		}
	}
	return unlock, cmp.Or(err, unread)
}

// replace writes both programs beside the installed one first, so that a rollback needs no free space.
func (c *replaceCmd) replace(ctx context.Context, host *installation, dir string) (agent.Status, error) {
	beside := func(role string) string {
		return filepath.Join(filepath.Dir(host.program), fmt.Sprintf("%s-%d-%s", role, os.Getpid(), filepath.Base(host.program)))
	}
	next, previous := beside("next"), beside("previous")
	err := cmp.Or(atomicfile.Fill(next, 0o755, copyFrom(c.File)), atomicfile.Fill(previous, 0o755, copyFrom(host.image)))
	if err == nil {
		err = tryOut(ctx, next)
	}
	if err == nil {
		err = host.swap(next)
	}
	if err != nil {
		_, _ = os.Remove(next), os.Remove(previous)
		return agent.Status{}, fmt.Errorf("nothing was changed: %w", err)
	}
	after, failure := restart(ctx, host, dir, c.Timeout)
	if failure == nil {
		_ = os.Remove(previous)
		return after, nil
	}
	if err = host.swap(previous); err == nil {
		_, err = restart(ctx, host, dir, max(c.Timeout, time.Minute))
	}
	if err != nil {
		return after, fmt.Errorf("the new agent %w, and the rollback is not confirmed: %w", failure, err)
	}
	return after, fmt.Errorf("rolled back: the new agent %w", failure)
}

func tryOut(ctx context.Context, program string) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, "--version")
	cmd.WaitDelay = time.Second
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("the new program does not run here: %w %.200s", err, out)
	}
	return nil
}

// restart returns once a new process has got its nodes from a manager, and has stayed up.
func restart(ctx context.Context, host *installation, dir string, limit time.Duration) (agent.Status, error) {
	old, _, _ := agent.ReadStatus(dir) // without one, any process is new
	if err := host.restart(ctx, dir, old.Process); err != nil {
		return old, fmt.Errorf("did not start (%w)", err)
	}
	for end := time.Now().Add(limit); ; time.Sleep(statusGap) {
		s, running, _ := agent.ReadStatus(dir)
		if running && s.Instance != old.Instance && s.Error == "" && len(s.Facilities) > 0 {
			time.Sleep(steady)
			if s.Process.Alive() {
				return s, nil
			}
		}
		if time.Now().After(end) {
			return s, errors.New(strings.TrimSuffix(fmt.Sprintf("did not reconnect within %s: %s", limit, cmp.Or(s.Error, s.Problem)), ": "))
		}
	}
}
