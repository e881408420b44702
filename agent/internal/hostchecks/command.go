package hostchecks

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/charset"
	"github.com/futago/futago/internal/text/unixscript"
)

// maxOutput is how much of each stream is kept.
const maxOutput = 64 << 10

type output struct {
	stdout, stderr string
	code           int
	truncated      bool
}

// limitedBuffer discards the excess, so that the program does not block.
type limitedBuffer struct {
	data      []byte
	truncated bool
}

func (b *limitedBuffer) Write(p []byte) (int, error) {
	n := min(len(p), maxOutput-len(b.data))
	b.data, b.truncated = append(b.data, p[:n]...), b.truncated || n < len(p)
	return len(p), nil
}

// text decodes the output before it is parsed, because a character of Shift_JIS may contain the byte of |.
func (b *limitedBuffer) text(setting string) string {
	data, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), b.data) // invalid characters are replaced
	if end := bytes.LastIndexAny(data, " \n"); b.truncated && end > 0 {
		data = data[:end] // half a number is a wrong one
	}
	if setting == "" {
		data = fromConsole(data)
	}
	return charset.Document(data, setting)
}

var errTimeout = errors.New("timed out and was killed")

// withGrace returns a context that ends a little after ctx times out. Plugins have their own
// timeout, by default the same as a monitor's, and then print what they were waiting for.
func withGrace(ctx context.Context) (context.Context, context.CancelFunc) {
	deadline, limited := ctx.Deadline()
	if !limited {
		return context.WithCancel(ctx)
	}
	longer, cancel := context.WithDeadline(context.WithoutCancel(ctx), deadline.Add(min(time.Second, time.Until(deadline)/4)))
	stop := context.AfterFunc(ctx, func() {
		if errors.Is(ctx.Err(), context.Canceled) && time.Now().Before(deadline) {
			cancel()
		}
	})
	return longer, func() {
		stop()
		cancel()
	}
}

func execute(ctx context.Context, c *monitoring.Command, setting string) (output, error) {
	var stdout, stderr limitedBuffer
	run := withInterpreter(c.Run)
	cmd := exec.CommandContext(ctx, run[0], run[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &stdout, &stderr, 500*time.Millisecond
	if err := confine(cmd, c.User); err != nil { //nolint:contextcheck // the user lookup has its own timeout
		return output{}, err
	}
	for name, value := range c.Env {
		cmd.Env = append(cmd.Environ(), name+"="+string(value))
	}
	unixscript.Conceal(cmd)
	switch err := cmd.Run(); {
	case ctx.Err() != nil:
		return output{stdout: stdout.text(setting)}, fmt.Errorf("%s %w", c.Run[0], errTimeout)
	case errors.Is(err, syscall.ENOEXEC):
		return output{}, fmt.Errorf("%s is not a program for this host; a script must start with a line such as #!/bin/sh", c.Run[0])
	case cmd.ProcessState.ExitCode() < 0:
		return output{}, fmt.Errorf("%s failed: %w", c.Run[0], err)
	}
	return output{stdout.text(setting), strings.TrimSpace(stderr.text(setting)), cmd.ProcessState.ExitCode(), stdout.truncated}, nil
}

// command runs a program. Its output becomes alerts and series, so the values of its environment are masked.
func command(c *monitoring.Command, setting string) measurement {
	mask := monitoring.NewMask(&monitoring.Check{Command: c})
	measure := measureCommand(c, setting, mask)
	return func(ctx context.Context) (monitoring.Result, error) {
		r, err := measure(ctx)
		return mask.Result(r), mask.Err(err)
	}
}

func measureCommand(c *monitoring.Command, setting string, mask *monitoring.Mask) measurement {
	var previous map[string]float64
	return func(ctx context.Context) (monitoring.Result, error) {
		ctx, cancel := withGrace(ctx)
		defer cancel()
		out, err := execute(ctx, c, setting)
		out.stdout = mask.Output(out.stdout)
		switch {
		case errors.Is(err, errTimeout):
			return monitoring.Result{{Outcome: monitoring.Failed, Message: strings.TrimSpace(err.Error() + "\n" + out.stdout), Author: monitoring.ByFutago}}, nil
		case err != nil:
			return nil, err
		case c.Format != "values" && c.Format != "number":
			return monitoring.Result{parseNagios(out)}, nil
		case out.code != 0:
			return monitoring.Failure(fmt.Errorf("%s exited with %d: %s", c.Run[0], out.code, cmp.Or(out.stderr, strings.TrimSpace(out.stdout), "no output"))), nil
		case out.truncated:
			return nil, fmt.Errorf("%s printed more than %d bytes", c.Run[0], maxOutput)
		}
		var r monitoring.Result
		if c.Format == "number" {
			r, err = parseBareNumber(out)
		} else {
			r, err = parseValues(out.stdout)
		}
		if err == nil && c.Delta {
			previous = subtract(r, previous)
		}
		return withStderr(r.OrUnknown(c.Run[0]+" printed no values"), mask, out.stderr), err
	}
}

// withStderr shows what a program complained of although it exited with 0, as a pipeline does whose first command fails.
func withStderr(r monitoring.Result, mask *monitoring.Mask, stderr string) monitoring.Result {
	const limit = 200 // bytes, for each item
	if stderr == "" {
		return r
	}
	note := "stderr: " + monitoring.Clip(mask.Err(errors.New(stderr)).Error(), limit)
	for i := range r {
		r[i].Message = strings.TrimPrefix(r[i].Message+"; "+note, "; ")
	}
	return r
}

// subtract replaces values with their differences, and returns the original ones.
func subtract(r monitoring.Result, previous map[string]float64) map[string]float64 {
	current, seen := map[string]float64{}, map[string]int{}
	for i, item := range r {
		seen[item.Key]++
		if item.Outcome == monitoring.NoData {
			continue
		}
		name := fmt.Sprint(seen[item.Key], " ", item.Key) // a name may repeat
		current[name] = item.Values[0].Value
		if before, known := previous[name]; known {
			item.Values[0].Value -= before
		} else {
			r[i] = monitoring.Item{Key: item.Key, Outcome: monitoring.Pending}
		}
	}
	return current
}
