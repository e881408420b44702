package hostchecks

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"github.com/futago/futago/internal/monitoring"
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

func execute(ctx context.Context, c *monitoring.Command) (output, error) {
	var stdout, stderr limitedBuffer
	cmd := exec.CommandContext(ctx, c.Run[0], c.Run[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &stdout, &stderr, 500*time.Millisecond
	if err := confine(cmd, c.User); err != nil {
		return output{}, err
	}
	for name, value := range c.Env {
		cmd.Env = append(cmd.Environ(), name+"="+string(value))
	}
	switch err := cmd.Run(); {
	case ctx.Err() != nil:
		return output{}, fmt.Errorf("%s timed out and was killed", c.Run[0])
	case cmd.ProcessState.ExitCode() < 0:
		return output{}, fmt.Errorf("%s failed: %w", c.Run[0], err)
	}
	return output{string(stdout.data), strings.TrimSpace(string(stderr.data)), cmd.ProcessState.ExitCode(), stdout.truncated}, nil
}

func command(c *monitoring.Command) measurement {
	var previous map[string]float64
	return func(ctx context.Context) (monitoring.Result, error) {
		out, err := execute(ctx, c)
		switch {
		case err != nil:
			return nil, err
		case c.Format != "values":
			return monitoring.Result{parseNagios(out)}, nil
		case out.code != 0:
			return monitoring.Failure(fmt.Errorf("%s exited with %d: %s", c.Run[0], out.code, cmp.Or(out.stderr, out.stdout))), nil
		case out.truncated:
			return nil, fmt.Errorf("%s printed more than %d bytes", c.Run[0], maxOutput)
		}
		r, err := parseValues(out.stdout)
		if err == nil && c.Delta {
			previous = subtract(r, previous)
		}
		return r.OrUnknown(c.Run[0] + " printed no values"), err
	}
}

// subtract replaces values with their differences, and returns the original ones.
func subtract(r monitoring.Result, previous map[string]float64) map[string]float64 {
	current := map[string]float64{}
	for i, item := range r {
		current[item.Key] = item.Values[0].Value
		if before, known := previous[item.Key]; known {
			item.Values[0].Value -= before
		} else {
			r[i] = monitoring.Item{Key: item.Key, Outcome: monitoring.Pending}
		}
	}
	return current
}
