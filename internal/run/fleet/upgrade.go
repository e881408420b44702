package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Outcome is what an upgrade did with one agent.
type Outcome string

// The outcomes.
const (
	Upgraded    Outcome = "upgraded"
	Current     Outcome = "current"
	Outdated    Outcome = "outdated" // in a dry run, or after another agent failed
	Skipped     Outcome = "skipped"  // as its host wants
	Unreachable Outcome = "unreachable"
	Failed      Outcome = "failed"
)

// Host is an agent in an upgrade.
type Host struct {
	Agent   string            `json:"agent"`
	Node    futago.FacilityID `json:"node"`
	Version string            `json:"version,omitempty"`
	Outcome Outcome           `json:"outcome"`
	Detail  string            `json:"detail,omitempty"`

	platform  futago.Platform
	directory string // its data directory, with a final separator
	program   AgentPackage
}

// Hosts returns the agents of some nodes, each once.
func Hosts(agents []futago.AgentStatus, nodes []futago.Node) (hosts []*Host) {
	wanted, named, servers := map[futago.FacilityID]bool{}, map[string]futago.FacilityID{}, map[futago.FacilityID]int{}
	short := func(name string) string { return strings.Split(strings.ToLower(name), ".")[0] }
	for _, n := range nodes {
		wanted[n.ID] = !n.Unmanaged
		for _, name := range append([]string{string(n.ID)}, n.HostNames...) {
			named[short(name)] = n.ID
		}
	}
	for _, a := range agents {
		for _, id := range a.Serves {
			servers[id]++
		}
	}
	for _, a := range agents {
		h, own := &Host{Agent: a.Name, Version: a.Version, platform: a.Platform, Outcome: Unreachable, Detail: a.Problem}, a.Serves
		if len(own) == 0 { // find the nodes that it leaves unserved
			own = slices.Clone(a.Facilities)
			for _, name := range a.KnownAs {
				own = append(own, named[short(name)])
			}
			own = slices.DeleteFunc(own, func(id futago.FacilityID) bool { return servers[id] > 0 })
		}
		for _, id := range own {
			if wanted[id] && h.Outcome == Unreachable {
				h.Node = id
				if servers[id] == 1 {
					h.Outcome, h.Detail = Outdated, ""
				} else if h.Detail == "" {
					h.Detail = "another agent serves " + string(id) + ", too"
				}
			}
		}
		if h.Node != "" {
			hosts = append(hosts, h)
		}
	}
	return hosts
}

// Cluster performs runs. Each method waits for the run's end, and fails unless it exits with 0.
type Cluster interface {
	Script(ctx context.Context, node futago.FacilityID, script string, env map[string]string) (stdout string, _ error)
	Deliver(ctx context.Context, d Delivery) error
}

// Upgrade replaces agents with the served programs. It consists of runs, which outlive their
// agent, so each host finishes or rolls back without the managers.
type Upgrade struct {
	Cluster  Cluster
	Packages []AgentPackage
	Wave     int
	// Timeout is how long a new agent has to reconnect.
	Timeout time.Duration
	// Done is called with each host whose outcome is final, one at a time.
	Done func(*Host)
}

const (
	inspecting      = 50 // at once
	runTimeout      = 2 * time.Minute
	deliveryTimeout = 30 * time.Minute
)

// Agents of the earlier releases set no FUTAGO_PROGRAM. For them, the new program does the work.
const (
	inspectLinux = `echo "FUTAGO_SCRIPT=$FUTAGO_SCRIPT"; echo "machine=$(uname -m)"
[ -z "$FUTAGO_PROGRAM" ] || "$FUTAGO_PROGRAM" agent replace
`
	inspectWindows = `@echo off
set FUTAGO_SCRIPT
echo machine=x86_64
if defined FUTAGO_PROGRAM "%FUTAGO_PROGRAM%" agent replace
`
	replaceLinux = `trap 'rm -f "$FUTAGO_UPGRADE"' EXIT
[ -n "$FUTAGO_PROGRAM" ] || "$FUTAGO_UPGRADE" --version >/dev/null || { echo "(the new program does not run here; nothing was changed)" >&2; exit 1; }
"${FUTAGO_PROGRAM:-$FUTAGO_UPGRADE}" agent replace --timeout "$FUTAGO_WAIT" "$FUTAGO_UPGRADE"
`
	replaceWindows = `@echo off
if not defined FUTAGO_PROGRAM set "FUTAGO_PROGRAM=%FUTAGO_UPGRADE%"
"%FUTAGO_PROGRAM%" --version >nul
if not %ERRORLEVEL%==0 echo the new program does not run here; nothing was changed 1>&2
"%FUTAGO_PROGRAM%" agent replace --timeout %FUTAGO_WAIT% "%FUTAGO_UPGRADE%"
set code=%ERRORLEVEL%
del "%FUTAGO_UPGRADE%"
exit %code%
`
)

// Inspect finds out which of the hosts are outdated. It changes nothing.
func (u *Upgrade) Inspect(ctx context.Context, hosts []*Host) {
	u.each(ctx, hosts, inspecting, u.inspect)
}

// Replace upgrades one host of each platform, and then the others in waves, until one fails.
func (u *Upgrade) Replace(ctx context.Context, hosts []*Host) {
	var waves [][]*Host
	var rest []*Host
	for _, h := range hosts {
		switch {
		case h.Outcome != Outdated:
		case slices.ContainsFunc(waves, func(w []*Host) bool { return w[0].program == h.program }):
			rest = append(rest, h)
		default:
			waves = append(waves, []*Host{h})
		}
	}
	for ctx.Err() == nil && len(waves)+len(rest) > 0 && !slices.ContainsFunc(hosts, func(h *Host) bool { return h.Outcome == Failed }) {
		if len(waves) == 0 {
			waves, rest = slices.Collect(slices.Chunk(rest, u.Wave)), nil
		}
		first := waves[0][0]
		u.each(ctx, waves[0], u.Wave, u.replace)
		waves = waves[1:]
		// A host that declined has not tried the program.
		if i := slices.IndexFunc(rest, func(h *Host) bool { return h.program == first.program }); i >= 0 && first.Outcome != Upgraded {
			waves = append(waves, []*Host{rest[i]})
			rest = slices.Delete(rest, i, i+1)
		}
	}
}

func (u *Upgrade) each(ctx context.Context, hosts []*Host, limit int, step func(context.Context, *Host) error) {
	var all sync.WaitGroup
	var reporting sync.Mutex
	slots := make(chan struct{}, limit)
	for _, h := range hosts {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			if h.Outcome == Outdated && ctx.Err() == nil {
				if err := step(ctx, h); err != nil {
					h.Outcome, h.Detail = Failed, err.Error()
				}
			}
			reporting.Lock()
			defer reporting.Unlock()
			if h.Outcome != Outdated {
				u.Done(h)
			}
		})
	}
	all.Wait()
}

// ask runs the script of the host's platform, and returns the NAME=VALUE lines that it prints.
func (u *Upgrade) ask(ctx context.Context, h *Host, limit time.Duration, linux, windows string) (map[string]string, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	script, facts := linux, map[string]string{}
	if h.platform == futago.PlatformWindows {
		script = windows
	}
	out, err := u.Cluster.Script(ctx, h.Node, script, map[string]string{"FUTAGO_UPGRADE": cmp.Or(h.directory+h.program.Name, "inspect"), "FUTAGO_WAIT": u.Timeout.String()})
	for line := range strings.Lines(out) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		facts[name] = value
	}
	if errors.As(err, new(ForbiddenError)) {
		facts["skipped"], err = err.Error(), nil
	}
	if reason := facts["skipped"]; reason != "" {
		h.Outcome, h.Detail = Skipped, reason
	}
	return facts, err
}

func (u *Upgrade) inspect(ctx context.Context, h *Host) error {
	facts, err := u.ask(ctx, h, runTimeout, inspectLinux, inspectWindows)
	if err != nil && ctx.Err() != nil {
		err = futago.Errorf(futago.CodeUnavailable, "it had not replied when the command was interrupted; nothing was changed")
	}
	if futago.CodeOf(err) == futago.CodeUnavailable {
		h.Outcome, h.Detail, err = Unreachable, err.Error(), nil
	}
	if err != nil || h.Outcome != Outdated {
		return err
	}
	script, machine := facts["FUTAGO_SCRIPT"], facts["machine"]
	h.directory = script[:strings.LastIndex(strings.ReplaceAll(script, `\`, "/"), "/runs/")+1]
	name := ProgramName(h.platform, cmp.Or(map[string]string{"x86_64": "amd64", "aarch64": "arm64"}[machine], machine))
	i := slices.IndexFunc(u.Packages, func(p AgentPackage) bool { return p.Name == name })
	switch {
	case h.directory == "":
		return errors.New("the agent did not report its data directory")
	case i < 0:
		return notServed(name)
	}
	h.program = u.Packages[i]
	if facts["running"] == h.program.SHA256 {
		h.Outcome = Current
	}
	return nil
}

func (u *Upgrade) replace(ctx context.Context, h *Host) error {
	delivery, cancel := context.WithTimeout(ctx, deliveryTimeout)
	defer cancel()
	if err := u.Cluster.Deliver(delivery, Delivery{h.Node, h.program.Name, h.program.SHA256, h.directory}); err != nil {
		return fmt.Errorf("the program was not delivered: %w", err)
	}
	facts, err := u.ask(ctx, h, 2*u.Timeout+runTimeout, replaceLinux, replaceWindows)
	if err != nil || h.Outcome == Skipped {
		return err
	}
	if facts["upgraded"] == "" {
		return fmt.Errorf("the served %s did not replace the agent; is it a Futago agent?", h.program.Name)
	}
	h.Outcome, h.Version, h.Detail = Upgraded, facts["upgraded"], "was "+h.Version
	return nil
}

// ForbiddenError is the error of a script that the host's agent.toml does not let run.
type ForbiddenError string

func (e ForbiddenError) Error() string { return string(e) }
