package address

import (
	"bytes"
	"context"
	"errors"
	"net/netip"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/futago/futago/internal/futago"
)

// DefaultHookTimeout is how long a program may run.
const DefaultHookTimeout = 30 * time.Second

// Hooks are programs for clouds, where an address moves by a call to their API.
// Each runs once for each address, all at once, with the address as its
// argument, or once with none when there are no addresses. Exit status 0 is
// success.
type Hooks struct {
	Take, Release string
	// Check succeeds when this host has the address.
	Check     string
	Addresses []netip.Prefix
	// Timeout of one run; default [DefaultHookTimeout]. A program that takes longer
	// is killed, with all processes of its group.
	Timeout time.Duration
}

// RunTake runs the program that moves the addresses here.
func (h Hooks) RunTake(ctx context.Context) error { return h.run(ctx, h.Take) }

// RunRelease runs the program that gives them up.
func (h Hooks) RunRelease(ctx context.Context) error { return h.run(ctx, h.Release) }

// RunCheck runs the program that looks whether this host has them.
func (h Hooks) RunCheck(ctx context.Context) error { return h.run(ctx, h.Check) }

// run runs a program for all addresses and returns when the last one has ended.
func (h Hooks) run(ctx context.Context, program string) error {
	if program == "" {
		return nil
	}
	if h.Timeout <= 0 {
		h.Timeout = DefaultHookTimeout
	}
	if len(h.Addresses) == 0 {
		return h.runOne(ctx, program)
	}
	errs := make([]error, len(h.Addresses))
	var wg sync.WaitGroup
	for i, p := range h.Addresses {
		wg.Go(func() { errs[i] = h.runOne(ctx, program, p.Addr().String()) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

func (h Hooks) runOne(ctx context.Context, program string, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, h.Timeout)
	defer cancel()
	var out ending
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stdout, cmd.Stderr = &out, &out
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second // for what it leaves running with the output open
	err := cmd.Run()
	if err == nil || errors.Is(err, exec.ErrWaitDelay) { // it has ended well, and left something running
		return nil
	}
	command := strings.Join(append([]string{program}, args...), " ")
	e := futago.Errorf(futago.CodeUnavailable, "%s failed", command).Wrap(err)
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		e = futago.Errorf(futago.CodeUnavailable, "%s did not exit within %s and was killed", command, h.Timeout)
	}
	if text := out.String(); text != "" {
		return e.WithAction("output: %s", text)
	}
	return e.WithAction("run it manually; it produced no output")
}

// ending keeps the end of what a program wrote, where the reason usually stands.
type ending struct{ b []byte }

const endingSize = 1 << 10

func (e *ending) Write(p []byte) (int, error) {
	e.b = append(e.b, p...)
	e.b = e.b[max(0, len(e.b)-endingSize):]
	return len(p), nil
}

func (e *ending) String() string { return string(bytes.TrimSpace(e.b)) }
