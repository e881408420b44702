package units

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/futago/futago/internal/failover/owned"
	"github.com/futago/futago/internal/failover/unitgraph"
)

const (
	// invocationDir has a link for each running unit, which systemd keeps for the journal.
	invocationDir = "/run/systemd/units"
	// journalLines is how many of systemd's lines about a unit are read. A run has about five.
	journalLines = "100"
)

// System is the [Host] on which the agent runs.
type System struct{}

// Show implements [Host].
func (System) Show(ctx context.Context, names ...string) ([]unitgraph.Unit, error) {
	return unitgraph.Systemctl(ctx, names...)
}

// Unsettled implements [Host].
func (System) Unsettled(ctx context.Context) ([]string, error) {
	return listUnits(ctx, "--state=failed,activating")
}

func listUnits(ctx context.Context, filters ...string) (names []string, _ error) {
	out, err := output(ctx, "systemctl", append([]string{"list-units", "--plain", "--no-legend", "--full"}, filters...)...)
	for line := range strings.Lines(string(out)) {
		name, _, found := strings.Cut(strings.TrimLeft(line, "●* "), " ") // older versions mark a failed unit despite --plain
		if found {
			names = append(names, name)
		}
	}
	return names, err
}

// Invocations implements [Host]. The links cost a hundredth of asking systemd, which remains for a host without them.
func (s System) Invocations(ctx context.Context) (map[string]string, error) {
	links, err := os.ReadDir(invocationDir)
	if errors.Is(err, fs.ErrNotExist) {
		return s.askInvocations(ctx)
	}
	invocations := map[string]string{}
	for _, link := range links {
		name, found := strings.CutPrefix(link.Name(), "invocation:")
		if found && strings.HasSuffix(name, ".service") {
			invocations[name], _ = os.Readlink(filepath.Join(invocationDir, link.Name())) // it may just have stopped
		}
	}
	return invocations, err
}

func (s System) askInvocations(ctx context.Context) (map[string]string, error) {
	names, err := listUnits(ctx, "--type=service", "--state=running")
	if err != nil || len(names) == 0 {
		return map[string]string{}, err
	}
	services, err := s.Show(ctx, names...)
	invocations := map[string]string{}
	for _, u := range services {
		invocations[u.Name()] = u["InvocationID"]
	}
	return invocations, err
}

// Runs implements [Host]. Only process 1 is trusted, because any process can log a field UNIT.
func (System) Runs(ctx context.Context, unit string) []Run {
	out, err := output(ctx, "journalctl", "--boot", "--quiet", "--output=json", "--lines="+journalLines, "_PID=1", "UNIT="+unit)
	if err != nil {
		return nil
	}
	return parseRuns(out)
}

// Boot implements [Host].
func (System) Boot(ctx context.Context) (began, finished time.Duration, _ error) {
	out, err := output(ctx, "systemctl", "show", "--property=UserspaceTimestampMonotonic,FinishTimestampMonotonic")
	manager := unitgraph.Properties(string(out))
	return manager.Time("UserspaceTimestampMonotonic"), manager.Time("FinishTimestampMonotonic"), err
}

// Owned implements [Host].
func (System) Owned() owned.Resources { return owned.Read(owned.DefaultDir) }

// Now implements [Host].
func (System) Now() time.Duration { return monotonic() }

func output(ctx context.Context, program string, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stderr = &stderr
	cmd.WaitDelay = time.Second
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s failed: %w: %s", program, err, bytes.TrimSpace(stderr.Bytes()))
	}
	return out, nil
}
