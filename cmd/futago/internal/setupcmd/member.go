package setupcmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/cluster/single"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/manager/repair"
	"github.com/futago/futago/raftfsm/thirdvote/isolation"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
)

type InitCmd struct {
	hostconfig.Placement
	hostconfig.RegisterFlags
	Name      string `help:"Name of the cluster." required:""`
	Witness   string `help:"The third vote is a register: the invitation that futago witness invite printed, or a directory on a share." placeholder:"fgw1.…|smb://USER@HOST/SHARE/DIR" xor:"vote" required:""`
	Third     bool   `help:"The third vote is a third manager, which joins later with futago join." xor:"vote" required:""`
	Isolation bool   `help:"Use only two hosts. NOT SAFE if the network between them fails: both continue." xor:"vote" required:""`
	Fence     bool   `help:"Use only two hosts, each of which can power the other off. Add their devices with futago fence-device set." xor:"vote"`
	Single    bool   `help:"Start on one host, and choose the third vote before a second joins." xor:"vote"`
}

// Help shows examples.
func (*InitCmd) Help() string {
	return "Give exactly one of --witness, --third, --fence, --isolation and --single.\n\n" + cli.Examples(
		"witness$  futago witness invite --cluster plant1 --url https://witness.example:7702",
		"hostA#    futago init --name plant1 --cluster hostA:7701 --witness fgw1.…",
		"hostA#    futago controller",
		"hostA#    futago init --name plant1 --cluster hostA:7701 --witness smb://futago@nas.example/witness/plant1    on a share instead",
		"hostA#    futago init --name plant1 --cluster hostA:7701 --fence    with only two hosts",
	)
}

// Run makes the directory, then the register's first record. Both can be
// repeated: an answer of the register may have been lost.
func (c *InitCmd) Run(e *cli.Env) error {
	cfg, err := c.LoadOrCreate(e)
	if err != nil {
		return err
	}
	hostconfig.WarnDynamicAddress(e, c.Cluster)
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
		choice, _, err := c.Choose(e, c.Witness, func() (string, error) { return c.Name, nil })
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
	dir := hostconfig.DirFlag(cfg)
	fmt.Fprintf(e.Out, `Manager a of cluster %q was created in %s (configuration: %s).

Next:
  %s
  futago user add NAME --role admin%s    the first user, from this host
`, c.Name, cfg.DataDir, c.Config, c.Start(), dir)
	if c.Single {
		fmt.Fprintf(e.Out, "  futago witness move --to INVITATION%s  a third vote, before a second host joins\n", dir)
	}
	fmt.Fprintf(e.Out, "  futago token join --member b%s         the token for futago join on the other host\n", dir)
	if register == rule.Address {
		fmt.Fprintf(e.Out, "  futago fence-device set FILE%s         a fence device for each host (futago help third-vote)\n", dir)
	}
	if kind == member.ThirdVoteManager {
		fmt.Fprintf(e.Out, "  futago token join --member w%s         the token for the third host; nothing is written before b or w has joined\n", dir)
	}
	return nil
}

// directory makes the data directory, or opens the one that an interrupted
// init of the same cluster made and that no manager has started on yet.
func (c *InitCmd) directory(cfg config.Config, kind member.ThirdVote, register string) (*member.Dir, error) {
	_, err := os.Stat(filepath.Join(cfg.DataDir, "raft.db"))
	if member.Exists(cfg.DataDir) && errors.Is(err, fs.ErrNotExist) {
		d, err := member.Open(cfg.DataDir)
		if err != nil {
			return nil, err
		}
		if n := d.Node(); n.Founder && n.ClusterName == c.Name && n.ThirdVote == kind {
			if old, a := n.Members[n.Member], c.Addresses(cfg); a.Cluster != old.Cluster || a.API != old.API {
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
		Addresses: c.Addresses(cfg), Now: time.Now(),
	})
}

func createRecord(e *cli.Env, address string, d *member.Dir) error {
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
	err = createFirstRecord(e.Ctx, reg, id)
	if errors.Is(err, register.ErrExists) {
		// Ours, if an earlier try got through and its answer was lost.
		if rec, rerr := reg.Read(e.Ctx); rerr == nil && rec.Version == 1 && rec.Holds(futago.MemberA, id) {
			return nil
		}
	}
	return err
}

type JoinCmd struct {
	hostconfig.Placement
	Token string `arg:"" help:"Token from futago token join." placeholder:"fgj1.…"`
}

// Help shows an example.
func (*JoinCmd) Help() string {
	return cli.Examples(
		"hostA#  futago token join --member b",
		"hostB#  futago join --cluster hostB:7701 fgj1.…",
		"hostB#  futago controller",
	)
}

// Run asks the token's issuer for admission.
func (c *JoinCmd) Run(e *cli.Env) error {
	cfg, err := c.inheritedConfig(e)
	if err != nil {
		return err
	}
	hostconfig.WarnDynamicAddress(e, c.Cluster)
	d, err := member.Join(e.Ctx, member.JoinOptions{
		Dir: cfg.DataDir, Token: c.Token, Addresses: c.Addresses(cfg), Now: time.Now(),
	})
	if err != nil {
		return err
	}
	defer d.Close()
	fmt.Fprintf(e.Out, "Member %s of cluster %q was created in %s.\n\nNext:\n  %s\n",
		d.Node().Member, d.Node().ClusterName, cfg.DataDir, c.Start())
	if text, err := d.Keys().Open(d.Node().Invitation); err == nil && text == registers.Isolation {
		if err := checkIsolation(e, cfg); err != nil {
			fmt.Fprintf(e.Out, "\nBefore that: %v\n", err)
		}
	}
	return nil
}

// checkIsolation finds out whether this host could ever go on alone.
func checkIsolation(e *cli.Env, cfg config.Config) error {
	n := isolation.Network{Peer: func() []string { return nil }, Targets: cfg.Health.Targets, Quorum: cfg.Health.Quorum}
	return n.Check(e.Ctx)
}

type ManagerCmd struct {
	Config string `help:"Configuration file." default:"${config}" type:"path"`
}

// Help says who runs it.
func (*ManagerCmd) Help() string {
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
func (c *ManagerCmd) Run(e *cli.Env) error {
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
	cfg, err := hostconfig.LoadConfig(e, c.Config)
	if err != nil {
		return err
	}
	memlimit.Set(memlimit.Manager)
	m, err := manager.New(e.Ctx, manager.Options{
		Config: cfg, Logger: e.Global.Logger(), Control: link,
		Agents: memlimit.SetAgents,
	})
	if err != nil {
		return err
	}
	if err := m.CatchCrash(); err != nil {
		e.Global.Logger().Warn("crash reports cannot be recorded", "err", err)
	}
	return errors.Join(m.Run(e.Ctx), m.Close())
}
