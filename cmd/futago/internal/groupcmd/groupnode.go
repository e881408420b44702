package groupcmd

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/agent"
	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/failover/host"
	"github.com/futago/futago/internal/failover/host/nodehost"
	"github.com/futago/futago/internal/failover/reset"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/text/aligned"
)

// groupsConfig returns the settings of this host's groups, whichever file has them.
func groupsConfig(e *cli.Env, flag string) (config.Config, error) {
	if !hostconfig.IsNode(flag) {
		return hostconfig.LoadConfig(e, flag)
	}
	cfg, err := nodehost.Load(hostconfig.NodeConfigPath(flag))
	return cfg.Host(), err
}

// serveNode runs the groups of a pair's node.
func (c *GroupsServeCmd) serveNode(e *cli.Env) error {
	settings, err := nodehost.Load(hostconfig.NodeConfigPath(c.Config))
	if err != nil {
		return err
	}
	cfg := settings.Host()
	o := groupOptions(e, &cfg)
	o.Virtual = hostconfig.OnVirtualMachine(e.Ctx)
	node, err := nodehost.Open(settings, o.Logger)
	if err != nil {
		return err
	}
	o.Host, o.Leader = futago.MemberID(settings.Node), node
	o.MirrorDir = filepath.Join(cfg.DataDir, "mirrors")
	o.Report = newGroupEvents(o.Logger, node.SendEvent).report

	var background sync.WaitGroup
	defer background.Wait()
	life, stop := context.WithCancel(context.WithoutCancel(e.Ctx)) // the host still reports while it stops its groups
	defer stop()
	background.Go(func() { node.Run(life) })
	background.Go(func() { node.RelayMessages(life, o.Dir) })
	background.Go(func() { reportReset(life, &o, cfg.DataDir) })
	return c.serve(e, o, &cfg, node.ReportGuests)
}

// reportReset records why a node has reset itself, once it is back.
func reportReset(ctx context.Context, o *host.Options, dir string) {
	last, news, err := reset.Return(dir, time.Now())
	if err != nil {
		o.Logger.Warn("cannot read the cause of the last reset", "err", err)
	}
	if news {
		f := reset.Fact(o.Host, last)
		o.Report(ctx, futago.SeverityWarning, fact.Text(f), f)
	}
}

// nodeFlags are those of the commands that opt in and out.
type nodeFlags struct {
	Config    string `help:"Configuration file. groups.toml is in its directory." default:"${config}" type:"path"`
	NoService bool   `help:"Leave the service futago-groups as it is, as on a host without systemd."`
}

func (f *nodeFlags) systemctl(e *cli.Env, args ...string) error {
	if f.NoService {
		return nil
	}
	return hostconfig.System(e.Ctx, "systemctl", append(args, host.Unit)...)
}

// nodeResult is what they print as JSON or YAML.
type nodeResult struct {
	Node   futago.FacilityID `json:"node,omitempty"`
	Effect effect.Effect     `json:"effect"`
}

type groupsEnableCmd struct {
	nodeFlags
	Node        string `help:"This host's node, if its agent serves several." placeholder:"ID"`
	AgentConfig string `help:"The agent's configuration file, if it is not ${agent_config}." type:"path" placeholder:"FILE"`
	Fence       string `help:"What this host does if it cannot stop a group in time: reboot (the default), or none for containers and tests." enum:",reboot,none" default:""`
}

// Help says what the host agrees to.
func (*groupsEnableCmd) Help() string {
	return "Run it as root on both nodes of a pair. Their groups run as root, and can reset the host.\n" +
		"It writes groups.toml and starts the service futago-groups. The file's keys are node, agent_config, data_dir, listen, " +
		"groups.fence, groups.run_dir, health.targets and health.quorum.\n\n" + cli.Examples("futago groups enable")
}

// Run opts in. Repeating it changes nothing.
func (c *groupsEnableCmd) Run(e *cli.Env) error {
	path := hostconfig.NodeConfigPath(c.Config)
	if _, err := os.Stat(filepath.Join(filepath.Dir(path), filepath.Base(cli.DefaultConfig))); err == nil {
		return futago.Errorf(futago.CodeConflict, "this is a manager's host, which cannot be a node of a pair").WithAction("a group without a pair runs on the managers")
	}
	result := nodeResult{Effect: effect.Changed}
	old, err := nodehost.Load(path)
	if futago.CodeOf(err) == futago.CodeNotFound {
		result.Effect = effect.Created
	} else if err != nil {
		return err
	}
	next, err := c.settings(e, old)
	if err != nil {
		return err
	}
	result.Node = next.Node
	start := "restart"
	if reflect.DeepEqual(old, next) {
		result.Effect, start = effect.Unchanged, "start"
	} else if err := hostconfig.SaveConfig(path, next); err != nil {
		return err
	}
	if err := cmp.Or(c.systemctl(e, "enable"), c.systemctl(e, start)); err != nil {
		return err
	}
	defer hostconfig.NoteFirewall(e, hostconfig.PairPorts(&next))
	return e.Print(result, func(t *aligned.Writer) {
		cli.Row(t, fmt.Sprintf("Node %s accepts the groups of its pair.%s", result.Node, cli.EffectWord(result.Effect)))
	})
}

// settings applies the flags, and asks the leader for this host's node.
func (c *groupsEnableCmd) settings(e *cli.Env, cfg nodehost.Config) (nodehost.Config, error) {
	cfg.AgentConfig = cmp.Or(c.AgentConfig, cfg.AgentConfig)
	cfg.Groups.Fence = cmp.Or(config.Fence(c.Fence), cfg.Groups.Fence)
	agentConfig, err := config.LoadAgent(cfg.AgentConfig)
	if err != nil {
		return cfg, err
	}
	served, err := agent.Nodes(e.Ctx, agentConfig)
	if err != nil {
		return cfg, err
	}
	named := cmp.Or(futago.FacilityID(c.Node), cfg.Node)
	isServed := slices.Contains(served, named)
	switch {
	case cfg.Node != "" && (named != cfg.Node || !isServed):
		return cfg, futago.Errorf(futago.CodeConflict, "this host runs groups as node %s, and its agent serves %v", cfg.Node, served).
			WithAction("to change its node, run futago groups disable first")
	case named == "" && len(served) == 1:
		named = served[0]
	case !isServed:
		return cfg, futago.Errorf(futago.CodeInvalid, "this host's agent serves the nodes %v", served).WithAction("name its own with --node")
	}
	cfg.Node = named
	return cfg, cfg.Validate()
}

type groupsDisableCmd struct{ nodeFlags }

// Run opts out. The groups move to the other node, if that can run them.
func (c *groupsDisableCmd) Run(e *cli.Env) error {
	result := nodeResult{Effect: effect.Unchanged}
	if hostconfig.IsNode(c.Config) {
		if err := c.systemctl(e, "disable", "--now"); err != nil {
			return err
		}
		if err := os.Remove(hostconfig.NodeConfigPath(c.Config)); err != nil {
			return err
		}
		result.Effect = effect.Changed
		if c.NoService {
			fmt.Fprintln(e.Err, "This takes effect when you stop futago groups serve.")
		}
	}
	return e.Print(result, func(t *aligned.Writer) {
		cli.Row(t, "This host accepts no groups of a pair."+cli.EffectWord(result.Effect))
	})
}
