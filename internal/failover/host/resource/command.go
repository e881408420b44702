package resource

import (
	"bytes"
	"context"
	"errors"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
)

// commands runs programs of the system one at a time, and knows of those that hang. One that
// waits for a sick disk cannot be killed, and may still do its work later.
type commands struct {
	// refused tells that Start has begun nothing. What it has found here belongs to others, and
	// is not to be stopped.
	refused atomic.Bool

	mu  sync.Mutex
	end <-chan struct{} // of the last one
}

// Refused implements [observe.Refuser].
func (c *commands) Refused() bool { return c.refused.Load() }

// hangTime is how long a command that was killed, and its output, are waited for.
const hangTime = 200 * time.Millisecond

// idle waits until no command is at work, those that were given up included.
func (c *commands) idle(ctx context.Context) error {
	c.mu.Lock()
	end := c.end
	c.mu.Unlock()
	if end == nil {
		return nil
	}
	select {
	case <-end:
		return nil
	default:
	}
	select {
	case <-end:
		return nil
	case <-ctx.Done():
		return futago.Errorf(futago.CodeUnavailable, "an earlier command hangs").WithAction("see what it waits for: ps -eo pid,stat,wchan,args")
	}
}

// run returns what the program wrote on its standard output. Its error has what it wrote on
// the other one. When ctx ends first, the program is killed, and not waited for longer.
func (c *commands) run(ctx context.Context, name string, args ...string) (string, error) {
	if err := c.idle(ctx); err != nil {
		return "", err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	var out, errs bytes.Buffer
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &out, &errs, hangTime
	end := make(chan struct{})
	c.end = end
	var err error
	go func() {
		defer close(end)
		err = cmd.Run()
	}()
	said := slices.Clone(args)
	if i := slices.Index(args, "-o"); i >= 0 && i+1 < len(args) {
		said[i+1] = "…" // the options of a mount can have a password
	}
	line := strings.Join(append([]string{name}, said...), " ")
	select {
	case <-end:
	case <-ctx.Done():
		select {
		case <-end:
		case <-time.After(2 * hangTime):
			return "", futago.Errorf(futago.CodeUnavailable, "%s hangs, and cannot be killed", line).WithAction("check the disk and the kernel's log")
		}
	}
	switch {
	case err == nil:
		return out.String(), nil
	case errors.Is(err, exec.ErrNotFound):
		return "", futago.Errorf(futago.CodeNotFound, "%s is not installed on this host", name).Wrap(err).WithAction("install it")
	case ctx.Err() != nil:
		return "", futago.Errorf(futago.CodeUnavailable, "%s timed out", line)
	}
	text := strings.Join(strings.Fields(errs.String()), " ")
	return out.String(), futago.Errorf(futago.CodeUnavailable, "%s: %s", line, text).Wrap(err)
}
