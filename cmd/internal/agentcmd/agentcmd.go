// Package agentcmd has the commands of the agent, which two programs share: the whole
// futago, and the small one for monitored hosts.
package agentcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/futago/futago/agent"
	"github.com/futago/futago/agent/identity"
	"github.com/futago/futago/agent/journal"
	"github.com/futago/futago/agent/service"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/textfile"
)

// Env is what the commands get.
type Env struct {
	Ctx context.Context //nolint:containedctx // the life of one command
	Out io.Writer
	*program.Globals
}

// Agent is the tree of commands. Its help needs the variable agent_config, see
// [DefaultConfig].
type Agent struct {
	Enrol     enrolCmd     `cmd:"" help:"Enrol this host as an agent, with a token from a manager."`
	Install   installCmd   `cmd:"" help:"Run the agent as a service, now and whenever the host starts."`
	Run       runCmd       `cmd:"" hidden:"" help:"Run the agent; the service does this."`
	Status    statusCmd    `cmd:"" help:"Show the nodes and runs of the agent on this host."`
	Check     checkCmd     `cmd:"" help:"Check this agent's enrolment and its connection to each manager."`
	Uninstall uninstallCmd `cmd:"" help:"Remove the agent from this host: its service, data, configuration and program."`
	Exec      execCmd      `cmd:"" hidden:"" help:"Supervise one command; started by the agent."`
	Replace   replaceCmd   `cmd:"" hidden:"" help:"Replace the agent's program; started by an upgrade."`
}

// DefaultConfig is where a host's configuration is.
func DefaultConfig() string { return filepath.Join(config.AgentDir(), "agent.toml") }

// configFlag is the flag that the commands share.
type configFlag struct {
	Config string `help:"Configuration file." default:"${agent_config}" type:"path"`
}

// loadProtected reads the configuration for a command that acts on it with an administrator's rights.
// As [config.LoadAgent], it returns the defaults together with the error for a missing file.
func (c configFlag) loadProtected() (config.Agent, error) {
	if err := protectFolder(c.Config); err != nil {
		return config.Agent{}, err
	}
	cfg, err := config.LoadAgent(c.Config)
	return cfg, cmp.Or(protectFolder(cfg.DataDir), err)
}

type enrolCmd struct {
	configFlag
	Token string `arg:"" help:"The line that futago token agent printed on a manager's host; - reads it from standard input, where no other user of this host sees it."`
	Name  string `help:"Display name; the default is host_name in the configuration, or the host name."`
	Force bool   `help:"Enrol as a new agent even if this host is enrolled, as on a clone."`

	DryRun bool `help:"Report whether this would enrol the host, without changing anything or checking that the token is unused."`
}

// Help shows the whole way.
func (*enrolCmd) Help() string {
	return "Examples:\n\n  manager$  futago token agent\n  host#     futago agent enrol fga1.…\n  host#     futago agent install"
}

// Run enrols the host, writing a configuration first where there is none.
func (c *enrolCmd) Run(e *Env) error {
	load := c.loadProtected
	if c.DryRun { // protecting the folder is a change
		load = func() (config.Agent, error) { return config.LoadAgent(c.Config) }
	}
	cfg, err := load()
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
		if !c.DryRun {
			err = writeConfig(c.Config, cfg)
		}
	}
	if err != nil {
		return err
	}
	if c.Token == "-" {
		b, err := io.ReadAll(io.LimitReader(os.Stdin, 1<<20))
		if err != nil {
			return err
		}
		c.Token = textfile.TrimBOM(b)
	}
	if c.Name = cmp.Or(c.Name, cfg.HostName); c.Name == "" {
		if c.Name, err = os.Hostname(); err != nil {
			return err
		}
	}
	if !c.DryRun {
		if err := journal.Prepare(cfg.DataDir); err != nil {
			return err
		}
	}
	proxy, err := cfg.ProxyURL()
	if err != nil {
		return err
	}
	if c.Token, err = redirected(c.Token, cfg.Managers); err != nil {
		return err
	}
	enrolment := identity.Enrolment{Dir: cfg.DataDir, Token: c.Token, Name: c.Name, HostNames: agent.HostNames(cfg), Addresses: agent.Addresses(), Proxy: proxy}
	former, _ := identity.Load(cfg.DataDir) // a damaged one is replaced
	if former != nil {
		enrolment.Former = former.ID()
	}
	if former != nil && !c.Force {
		if same, err := former.Covers(e.Ctx, enrolment); err != nil {
			return err
		} else if same {
			return c.keepIdentity(e, former)
		}
	}
	if c.DryRun {
		out := enrolOutput{Effect: effectOfEnrolling(former), DryRun: true, Name: c.Name}
		return e.report(out, "This host would be enrolled as agent "+c.Name+".")
	}
	id, err := identity.Enrol(e.Ctx, enrolment)
	if err != nil {
		return err
	}
	if e.structured() {
		problem := agent.Problem(e.Ctx, cfg)
		return printJSON(e.Out, enrolOutput{Effect: effectOfEnrolling(former), Name: id.Name(), Problem: problem})
	}
	where := ""
	if c.Config != DefaultConfig() {
		where = " --config " + c.Config
	}
	fmt.Fprintf(e.Out, "This host is agent %s of the managers at %v.\n", id.Name(), id.Managers())
	if s, _, _ := agent.ReadStatus(cfg.DataDir); !journal.InUse(cfg.DataDir) {
		fmt.Fprintf(e.Out, "Start it with: futago agent install%s\n", where)
	} else if s.ID != "" {
		fmt.Fprintf(e.Out, "The running agent switches to this identity within seconds. Verify with: futago agent check%s\n", where)
	} else { // an older release
		fmt.Fprintf(e.Out, "The running agent still has its old identity. Restart it with: futago agent install%s\n", where)
	}
	if problem := agent.Problem(e.Ctx, cfg); problem != "" {
		fmt.Fprintf(e.Out, "Note: %s\n", problem)
	}
	if former != nil && former.Name() == id.Name() {
		fmt.Fprintf(e.Out, "It had the same name before. If futago agents lists %s twice and no other host uses the older one, remove that by its ID.\n", id.Name())
	} else if former != nil {
		fmt.Fprintf(e.Out, "It was agent %s before. If that is still listed and no other host uses it, run futago agent remove at a manager.\n", former.Name())
	}
	return nil
}

func writeConfig(path string, cfg config.Agent) error {
	b, err := toml.Marshal(cfg)
	if err != nil {
		return err
	}
	if err = os.MkdirAll(filepath.Dir(path), 0o755); err == nil {
		err = atomicfile.Write(path, b, 0o644)
	}
	if err != nil {
		return futago.Errorf(futago.CodeInvalid, "the configuration %s cannot be written", path).
			WithAction("run this as root, or choose a writable location (--config)").Wrap(err)
	}
	return nil
}

type runCmd struct{ configFlag }

// Help shows the whole configuration.
func (*runCmd) Help() string {
	b, err := toml.Marshal(config.DefaultAgent())
	if err != nil {
		return err.Error()
	}
	return "The configuration with its defaults; what the keys mean is in futago help configuration:\n\n  " +
		strings.ReplaceAll(strings.TrimSpace(string(b)), "\n", "\n  ")
}

// Run serves until a signal or the service manager ends it.
func (c *runCmd) Run(e *Env) error {
	return service.Run(e.Ctx, func(ctx context.Context) error {
		cfg, err := c.loadProtected() // here, a service's error reaches the event log
		if err != nil {
			return err
		}
		memlimit.Set(memlimit.Agent)
		releaseStartupPages()
		return agent.Run(ctx, agent.Options{Config: cfg, Shim: shimFor(c.Config), Logger: e.Logger(service.Log())})
	})
}

type checkCmd struct {
	configFlag
	Running bool `help:"Also fail if the agent is not running; for monitoring."`
}

// Run prints the steps as they are made.
func (c *checkCmd) Run(e *Env) error {
	cfg, err := config.LoadAgent(c.Config)
	if err != nil {
		return err
	}
	err = agent.Check(e.Ctx, cfg, func(s agent.Step) {
		state := "ok    "
		if s.Err != nil {
			state, s.Detail = "FAILED", s.Err.Error()
		} else if s.Note() {
			state = "note  "
		}
		fmt.Fprintf(e.Out, "%s  %s: %s\n", state, s.Name, s.Detail)
	})
	if err == nil && c.Running && !journal.InUse(cfg.DataDir) {
		return futago.Errorf(futago.CodeUnavailable, "the agent is not running").WithAction("start it with futago agent install, or see its log")
	}
	return err
}

type installCmd struct {
	configFlag
	Remove bool `help:"Stop the service and remove it; configuration and data stay."`
}

// Run installs the program where it is now.
func (c *installCmd) Run(e *Env) error {
	if c.Remove {
		if self, err := os.Executable(); err == nil {
			defer removeReplaced(self)
		}
		return service.Remove(e.Ctx)
	}
	cfg, err := c.loadProtected()
	if err != nil {
		return err
	}
	if _, err := identity.Load(cfg.DataDir); err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	if err := service.Install(e.Ctx, service.Options{Program: self, Config: c.Config}); err != nil {
		return err
	}
	if err := linkForSudo(e.Ctx, self); err != nil {
		fmt.Fprintf(e.Out, "Warning: with sudo, run the agent's commands as %s: %v\n", self, err)
	}
	fmt.Fprintln(e.Out, "The agent is running. Verify its connection with futago agent check.")
	return nil
}

type statusCmd struct{ configFlag }

// statusOutput is what status prints as JSON.
type statusOutput struct {
	Running bool `json:"running"`
	agent.Status
	InHand []runOutput `json:"in_hand"`
}

type runOutput struct {
	Run      string            `json:"run"`
	Job      string            `json:"job"`
	Facility futago.FacilityID `json:"facility"`
	State    string            `json:"state"`
	Since    time.Time         `json:"since"`
}

// Run prints what the agent said last, and what the journal has.
func (c *statusCmd) Run(e *Env) error {
	cfg, err := config.LoadAgent(c.Config)
	if err != nil {
		return err
	}
	var s statusOutput
	s.Status, s.Running, err = agent.ReadStatus(cfg.DataDir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return futago.Errorf(futago.CodeForbidden, "the agent's status cannot be read").WithAction("run this as root").Wrap(err)
	}
	hidden := !s.Running && journal.InUse(cfg.DataDir) // in another PID namespace
	s.Running = s.Running || hidden
	records, err := journal.Runs(cfg.DataDir) // those that can be read
	for _, r := range records {
		s.InHand = append(s.InHand, runOutput{r.Run.Run, r.Run.Job, r.Start.Facility, state(r, hidden), r.Start.At})
	}
	if e.structured() {
		return errors.Join(err, printJSON(e.Out, s))
	}
	s.print(e.Out)
	return err
}

func state(r *journal.Run, hidden bool) string {
	if _, ended, _ := r.End(); ended {
		return "reporting result"
	}
	if holder, claimed, _ := r.Holder(); claimed {
		if command, noted, _ := r.Command(); !hidden && !holder.Alive() && (!noted || !command.Alive()) {
			return "reporting result" // which is indeterminate
		}
		return "running"
	}
	return "ordered"
}

func (s *statusOutput) print(w io.Writer) {
	t := aligned.NewWriter(w)
	defer t.Flush()
	line := func(name, format string, args ...any) { fmt.Fprintf(t, "%s\t%s\n", name, fmt.Sprintf(format, args...)) }
	if !s.Running {
		line("Agent", "not running; start it with futago agent install, or see its log")
	} else {
		line("Agent", "%s running since %s, version %s", s.Name, when(s.StartedAt), s.Version)
	}
	if s.Manager != "" {
		line("Manager", "%s since %s, last contact at %s", s.Manager, when(s.Since), when(s.PolledAt))
	}
	if s.Error != "" {
		line("Error", "%s", s.Error)
	}
	if s.Running && s.Error == "" {
		line("Serves", "%v %s", s.Facilities, s.Problem)
	} else {
		line("Serves", "nothing now; at the last contact: %v %s", s.Facilities, s.Problem)
	}
	if d := s.ClockOffset.D(); d.Abs() > time.Second {
		line("Clock", "%s off the manager's", d.Round(time.Millisecond))
	}
	line("Runs", "%d active, %d queued, %d refused, %d results dropped", len(s.InHand), s.Waiting, s.Refused, s.Dropped)
	line("Files", "%d paths watched, %d reports queued, %d refused", s.Files.Paths, s.Files.Waiting, s.Files.Refused)
	for _, r := range s.InHand {
		since := " since "
		if r.State == "reporting result" {
			since = "; ordered at "
		}
		line("", "%s\t%s\t%s", r.Run, r.Facility, r.State+since+when(r.Since))
	}
}

func when(t time.Time) string { return t.Local().Format(time.DateTime) }
