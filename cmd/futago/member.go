package main

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/cluster/single"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller/local"
	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/manager/repair"
	"github.com/futago/futago/raftfsm/thirdvote/isolation"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
)

// placement is where a new member lives and is reached.
type placement struct {
	Config  string `help:"Configuration file; written when it does not exist." default:"${config}" type:"path"`
	Cluster string `help:"Address of this host for the other members." required:"" placeholder:"HOST:7701"`
	Address string `help:"Address of this host for clients of the API; default is the host of --cluster with the port of api_listen." placeholder:"HOST:7700"`
}

// config reads the configuration, writing a default one first where there is none.
func (p *placement) config(e *env) (config.Config, error) {
	if _, err := os.Stat(p.Config); err == nil {
		cfg, err := loadConfig(e, p.Config)
		if err != nil {
			return cfg, err
		}
		return cfg, checkDataDir(cfg.DataDir)
	}
	cfg := config.Default()
	cfg.DataDir = e.global.Dir
	if err := checkDataDir(cfg.DataDir); err != nil {
		return cfg, err
	}
	b, err := toml.Marshal(cfg)
	if err != nil {
		return cfg, err
	}
	if err = os.MkdirAll(filepath.Dir(p.Config), 0o755); err == nil {
		err = atomicfile.Write(p.Config, b, 0o644)
	}
	if err != nil {
		return cfg, futago.Errorf(futago.CodeInvalid, "the configuration %s cannot be written", p.Config).
			WithAction("run this as root, or choose a writable location (--config, --dir)").Wrap(err)
	}
	return cfg, nil
}

// checkDataDir rejects a directory in which no Unix socket can be bound.
func checkDataDir(dir string) error {
	const limit = 107 - len("/"+local.SocketName) // sun_path, see unix(7)
	if len(filepath.Clean(dir)) > limit {
		return futago.Errorf(futago.CodeInvalid, "the path of the data directory %s is too long", dir).
			WithAction("use at most %d bytes, or a symbolic link with a shorter path", limit)
	}
	return nil
}

// loadConfig reads the configuration. Its data_dir counts, and another one on
// the command line is a mistake.
func loadConfig(e *env, path string) (config.Config, error) {
	cfg, err := config.Load(path)
	if err != nil {
		return cfg, err
	}
	if d := e.global.Dir; d != cfg.DataDir && d != config.Default().DataDir {
		return cfg, futago.Errorf(futago.CodeInvalid, "--dir is %s, data_dir in %s is %s", d, path, cfg.DataDir).
			WithAction("change one of them, or name another configuration with --config")
	}
	return cfg, nil
}

// addresses are where the new member is reached.
func (p *placement) addresses(cfg config.Config) member.Addresses {
	a := member.Addresses{Cluster: p.Cluster, API: p.Address}
	if a.API == "" {
		host, _, err := net.SplitHostPort(p.Cluster)
		_, port, err2 := net.SplitHostPort(cfg.APIListen)
		if err == nil && err2 == nil {
			a.API = net.JoinHostPort(host, port)
		}
	}
	return a
}

// flag is how a later command names this configuration.
func (p *placement) flag() string {
	if p.Config == defaultConfig {
		return ""
	}
	return " --config " + p.Config
}

// start is the command that runs this host: its service, if one is installed for this configuration.
func (p *placement) start() string {
	for _, dir := range []string{"/etc", "/usr/local/lib", "/usr/lib", "/lib"} {
		_, err := os.Stat(dir + "/systemd/system/futago.service")
		if err == nil && p.Config == defaultConfig {
			return "systemctl enable --now futago"
		}
	}
	return "futago controller" + p.flag()
}

// dirFlag is how the operators' verbs name the data directory.
func dirFlag(cfg config.Config) string {
	if cfg.DataDir == config.Default().DataDir {
		return ""
	}
	return " --dir " + cfg.DataDir
}

type initCmd struct {
	placement
	registerFlags
	Name      string `help:"Name of the cluster." required:""`
	Witness   string `help:"The third vote is a register: the invitation that futago witness invite printed, or a directory on a share." placeholder:"fgw1.…|smb://USER@HOST/SHARE/DIR" xor:"vote" required:""`
	Third     bool   `help:"The third vote is a third manager, which joins later with futago join." xor:"vote" required:""`
	Isolation bool   `help:"Use only two hosts. NOT SAFE if the network between them fails: both continue." xor:"vote" required:""`
	Fence     bool   `help:"Use only two hosts, each of which can power the other off. Add their devices with futago fence-device set." xor:"vote"`
	Single    bool   `help:"Start on one host, and choose the third vote before a second joins." xor:"vote"`
}

// Help shows examples.
func (*initCmd) Help() string {
	return "Give exactly one of --witness, --third, --fence, --isolation and --single.\n\n" + examples(
		"witness$  futago witness invite --cluster plant1 --url https://witness.example:7702",
		"hostA#    futago init --name plant1 --cluster hostA:7701 --witness fgw1.…",
		"hostA#    futago controller",
		"hostA#    futago init --name plant1 --cluster hostA:7701 --witness smb://futago@nas.example/witness/plant1    on a share instead",
		"hostA#    futago init --name plant1 --cluster hostA:7701 --fence    with only two hosts",
	)
}

// Run makes the directory, then the register's first record. Both can be
// repeated: an answer of the register may have been lost.
func (c *initCmd) Run(e *env) error {
	cfg, err := c.config(e)
	if err != nil {
		return err
	}
	warnDynamicAddress(e, c.Cluster)
	kind := member.ThirdVoteManager
	var register string
	if c.Isolation {
		c.Witness = registers.Isolation
	}
	if c.Fence {
		c.Witness = rule.Address
	}
	if c.Single {
		kind, register = member.ThirdVoteRegister, single.Address
	}
	if c.Witness != "" {
		kind = member.ThirdVoteRegister
		choice, _, err := c.choose(e, c.Witness, func() (string, error) { return c.Name, nil })
		if err == nil && choice.Kind() == registers.KindIsolation {
			err = checkIsolation(e, cfg)
		}
		if err != nil {
			return err
		}
		register = choice.Encode()
	}
	d, err := c.directory(cfg, kind, register)
	if err != nil {
		return err
	}
	defer d.Close()
	if kind == member.ThirdVoteRegister {
		if err := createRecord(e, register, d); err != nil {
			return fmt.Errorf("the directory was created, but not the third vote's record (repeat the command): %w", err)
		}
	}
	dir := dirFlag(cfg)
	fmt.Fprintf(e.out, `Manager a of cluster %q was created in %s (configuration: %s).

Next:
  %s
  futago user add NAME --role admin%s    the first user, from this host
`, c.Name, cfg.DataDir, c.Config, c.start(), dir)
	if c.Single {
		fmt.Fprintf(e.out, "  futago witness move --to INVITATION%s  a third vote, before a second host joins\n", dir)
	}
	fmt.Fprintf(e.out, "  futago token join --member b%s         the token for futago join on the other host\n", dir)
	if register == rule.Address {
		fmt.Fprintf(e.out, "  futago fence-device set FILE%s         a fence device for each host (futago help third-vote)\n", dir)
	}
	if kind == member.ThirdVoteManager {
		fmt.Fprintf(e.out, "  futago token join --member w%s         the token for the third host; nothing is written before b or w has joined\n", dir)
	}
	return nil
}

// directory makes the data directory, or opens the one that an interrupted
// init of the same cluster made and that no manager has started on yet.
func (c *initCmd) directory(cfg config.Config, kind member.ThirdVote, register string) (*member.Dir, error) {
	_, err := os.Stat(filepath.Join(cfg.DataDir, "raft.db"))
	if member.Exists(cfg.DataDir) && errors.Is(err, fs.ErrNotExist) {
		d, err := member.Open(cfg.DataDir)
		if err != nil {
			return nil, err
		}
		if n := d.Node(); n.Founder && n.ClusterName == c.Name && n.ThirdVote == kind {
			if old, a := n.Members[n.Member], c.addresses(cfg); a.Cluster != old.Cluster || a.API != old.API {
				a.Joins, a.Revision = old.Joins, old.Revision+1
				_, err = d.AddMember(n.Member, a)
			}
			if err == nil && kind == member.ThirdVoteRegister { // the first try may have named a wrong one
				err = d.SetRegister(register, n.Generation)
			}
			return d, err
		}
		if err := d.Close(); err != nil {
			return nil, err
		}
	}
	return member.Init(member.InitOptions{
		Dir: cfg.DataDir, ClusterName: c.Name, ThirdVote: kind, Invitation: register,
		Addresses: c.addresses(cfg), Now: time.Now(),
	})
}

func createRecord(e *env, address string, d *member.Dir) error {
	choice, err := registers.Decode(address)
	if err != nil {
		return err
	}
	reg, err := repair.OpenRegister(d, choice)
	if err != nil {
		return err
	}
	defer reg.Close()
	id := register.Identity(d.Node().Identity())
	err = createFirstRecord(e.ctx, reg, id)
	if errors.Is(err, register.ErrExists) {
		// Ours, if an earlier try got through and its answer was lost.
		if rec, rerr := reg.Read(e.ctx); rerr == nil && rec.Version == 1 && rec.Holds(futago.MemberA, id) {
			return nil
		}
	}
	return err
}

type joinCmd struct {
	placement
	Token string `arg:"" help:"Token from futago token join." placeholder:"fgj1.…"`
}

// Help shows an example.
func (*joinCmd) Help() string {
	return examples(
		"hostA#  futago token join --member b",
		"hostB#  futago join --cluster hostB:7701 fgj1.…",
		"hostB#  futago controller",
	)
}

// Run asks the token's issuer for admission.
func (c *joinCmd) Run(e *env) error {
	cfg, err := c.inheritedConfig(e)
	if err != nil {
		return err
	}
	warnDynamicAddress(e, c.Cluster)
	d, err := member.Join(e.ctx, member.JoinOptions{
		Dir: cfg.DataDir, Token: c.Token, Addresses: c.addresses(cfg), Now: time.Now(),
	})
	if err != nil {
		return err
	}
	defer d.Close()
	fmt.Fprintf(e.out, "Member %s of cluster %q was created in %s.\n\nNext:\n  %s\n",
		d.Node().Member, d.Node().ClusterName, cfg.DataDir, c.start())
	if text, err := d.Keys().Open(d.Node().Invitation); err == nil && text == registers.Isolation {
		if err := checkIsolation(e, cfg); err != nil {
			fmt.Fprintf(e.out, "\nBefore that: %v\n", err)
		}
	}
	return nil
}

// checkIsolation finds out whether this host could ever go on alone.
func checkIsolation(e *env, cfg config.Config) error {
	n := isolation.Network{Peer: func() []string { return nil }, Targets: cfg.Health.Targets, Quorum: cfg.Health.Quorum}
	return n.Check(e.ctx)
}

type managerCmd struct {
	Config string `help:"Configuration file." default:"${config}" type:"path"`
}

// Help says who runs it.
func (*managerCmd) Help() string {
	return "It is started by futago controller, and does not run without one."
}

// configHelp shows the whole configuration.
func configHelp() string {
	b, err := toml.Marshal(config.Default())
	if err != nil {
		return ""
	}
	return "The configuration holds only this host's settings. An empty address disables that listener. Defaults:\n\n  " +
		strings.ReplaceAll(strings.TrimSpace(string(b)), "\n", "\n  ")
}

// Run serves until a signal ends it.
func (c *managerCmd) Run(e *env) error {
	if err := supervise.Attach(); err != nil {
		return err
	}
	link, err := controllerlink.Inherited()
	if err != nil {
		return err
	}
	if link == nil {
		return futago.Errorf(futago.CodeInvalid, "a manager must be started by its controller").WithAction("run futago controller --config %s", c.Config)
	}
	cfg, err := loadConfig(e, c.Config)
	if err != nil {
		return err
	}
	memlimit.Set(memlimit.Manager)
	m, err := manager.New(e.ctx, manager.Options{
		Config: cfg, Logger: e.global.logger(), Control: link,
		Agents: memlimit.SetAgents,
	})
	if err != nil {
		return err
	}
	if err := m.CatchCrash(); err != nil {
		e.global.logger().Warn("crash reports cannot be recorded", "err", err)
	}
	return errors.Join(m.Run(e.ctx), m.Close())
}
