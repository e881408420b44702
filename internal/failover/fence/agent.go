package fence

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/text/shorten"
)

// Action is what an agent is asked to do.
type Action string

// The actions.
const (
	Query    Action = "status"
	PowerOff Action = "off"
	PowerOn  Action = "on"
)

// Result is a successful call of an agent.
type Result struct {
	// Off reports that the host is powered off.
	Off bool
	// Warning names a parameter that the agent ignored.
	Warning string
}

const (
	maxOutput  = 64 << 10
	maxMessage = 300
	// exitOff is also the exit code for bad arguments, so the output must agree.
	exitOff = 2
)

// Call runs the agent of a device whose secrets are open. All parameters go to its standard input.
func Call(ctx context.Context, d Device, action Action) (Result, error) {
	if d.Restored {
		return Result{}, d.Unconfirmed()
	}
	path, err := exec.LookPath(d.Agent)
	if err != nil {
		if path, err = exec.LookPath(filepath.Join("/usr/sbin", d.Agent)); err != nil {
			return Result{}, fmt.Errorf("%s is not installed: install the package fence-agents", d.Agent)
		}
	}
	timeout := cmp.Or(d.Timeout.D(), defaultTimeout)
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("%s did not finish within %s", d.Agent, timeout))
	defer cancel()
	var out boundedOutput
	cmd := exec.CommandContext(ctx, path)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(d.input(action)), &out, &out
	cmd.Dir, cmd.WaitDelay = "/", time.Second
	err = runConfined(cmd)
	text := runoutput.NewMasker(resource.Secrets(&d)).Cut(string(out))
	// The package's agents print this after they have read the power state.
	r := Result{Off: action == PowerOff && strings.Contains(text, "Success: Powered OFF")}
	for line := range strings.Lines(text) {
		if _, warning, found := strings.Cut(line, "Parse error: "); found {
			r.Warning = brief(warning)
		}
	}
	switch {
	case err == nil, errors.Is(err, exec.ErrWaitDelay):
		return r, nil
	case ctx.Err() != nil:
		return Result{}, context.Cause(ctx)
	case action == Query && cmd.ProcessState.ExitCode() == exitOff && strings.Contains(text, "Status: OFF"):
		r.Off = true
		return r, nil
	}
	return Result{}, fmt.Errorf("%s %s: %s", d.Agent, action, cmp.Or(reason(text), err.Error()))
}

func (d *Device) input(action Action) string {
	var b strings.Builder
	all := d.parameters()
	for _, key := range slices.Sorted(maps.Keys(all)) {
		value := all[key]
		// Agents trim each line, and then remove one pair of quotes.
		if value != strings.TrimSpace(value) || strings.HasPrefix(value, `"`) {
			value = `"` + value + `"`
		}
		fmt.Fprintf(&b, "%s=%s\n", key, value)
	}
	return b.String() + "action=" + string(action) + "\n"
}

// reason returns an agent's last message, without its timestamp.
func reason(output string) (last string) {
	for line := range strings.Lines(output) {
		if _, message, found := strings.Cut(line, " ERROR: "); found {
			line = message
		}
		line = brief(line)
		if line != "" && !strings.HasPrefix(line, "Please use '-h'") {
			last = line
		}
	}
	return last
}

func brief(line string) string {
	return strings.TrimSpace(shorten.To(line, maxMessage))
}

type boundedOutput []byte

// Write implements [io.Writer].
func (b *boundedOutput) Write(p []byte) (int, error) {
	*b = append(*b, p[:min(len(p), maxOutput-len(*b))]...)
	return len(p), nil
}
