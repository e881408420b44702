package setupcmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"github.com/futago/futago/cmd/futago/internal/accesscmd"
	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/access/password"
	"github.com/futago/futago/internal/config"
	floatingaddress "github.com/futago/futago/internal/controller/address"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/text/textfile"
)

const (
	modeCreate, modeJoin, modeWitness, modeRestore = "create", "join", "witness", "restore"
	// startTimeout limits the wait for a service, and tokenValidity that for another member.
	startTimeout, tokenValidity = 3 * time.Minute, time.Hour
	// bannerFile is shown before the login prompt. Only the VM image has it.
	bannerFile = "/etc/issue.d/futago.issue"
)

type SetupCmd struct {
	Mode string `arg:"" optional:"" enum:"ask,create,join,restore,witness" default:"ask" help:"create a cluster, join one, restore one from a backup, or be a witness. ask starts the dialogue."`
	File string `arg:"" optional:"" help:"restore: the backup." type:"existingfile" placeholder:"FILE"`
	hostconfig.HostNetwork

	Floating []netip.Prefix `help:"Floating addresses. Default for join and restore: the cluster's." placeholder:"CIDR"`
	Targets  []string       `help:"Addresses that always respond. Default: the gateway; --isolation needs them on both managers." placeholder:"IP"`
	Profile  string         `help:"Timing profile: fast, standard or vm. Default: the cluster's for join and restore; otherwise the configured one, or vm on a virtual machine."`

	Name              string `help:"create, witness: name of the cluster."`
	Witness           string `help:"create, restore: the third vote is this witness or share." placeholder:"fgw1.…|smb://USER@HOST/SHARE/DIR" xor:"vote"`
	Third             bool   `help:"create: the third vote is a third member. Waits until another member has joined." xor:"vote"`
	Isolation         bool   `help:"create: use only two hosts. NOT SAFE if the network between them fails." xor:"vote"`
	Fence             bool   `help:"create: use only two hosts, each of which can power the other off." xor:"vote"`
	Admin             string `help:"create: name of the first admin." default:"admin"`
	AdminPasswordFile string `help:"create: file with the admin's password; - reads standard input." placeholder:"FILE"`
	hostconfig.RegisterFlags

	Token string `help:"join: token from futago token join." placeholder:"fgj1.…"`

	pairing
	restoring

	firewallNoted bool
	password      string
	result        setupResult
}

// Help shows examples.
func (*SetupCmd) Help() string {
	return "Run it as root on a host with systemd. It writes " + cli.DefaultConfig + " and enables the service. " +
		"Repeating create or join with the same arguments changes nothing.\n\n" + cli.Examples(
		"futago setup",
		"futago setup witness --name plant1",
		"futago setup create --name plant1 --witness fgw1.… --floating 192.0.2.10/24 --admin-password-file pw",
		"futago setup join --token fgj1.…",
		"futago setup restore plant1.tar.gz",
	)
}

// Run sets up the host. With JSON or YAML output, its progress goes to standard error.
func (c *SetupCmd) Run(e *cli.Env) error {
	c.result.Effect = effect.Created
	if !e.Structured() {
		return c.setUp(e)
	}
	progress := &cli.Env{Ctx: e.Ctx, Out: e.Err, Err: e.Err, Global: e.Global}
	if err := c.setUp(progress); err != nil {
		return err
	}
	return e.Print(c.result, nil)
}

func (c *SetupCmd) setUp(e *cli.Env) error {
	if _, err := os.Stat("/run/systemd/system"); err != nil || os.Geteuid() != 0 {
		return futago.Errorf(futago.CodeInvalid, "futago setup needs root and systemd").WithAction("run it as root, or use futago init or futago join")
	}
	cfg, err := config.Load(cli.DefaultConfig)
	if errors.Is(err, fs.ErrNotExist) {
		cfg, err = config.Default(), nil
	}
	if err != nil {
		return err
	}
	e.Global.API, e.Global.Dir = nil, cfg.DataDir
	if err := c.checkRestoreFlags(); err != nil {
		return err
	}
	if c.Mode == modeRestore {
		return c.restore(e, cfg)
	}
	if hasStarted(e.Ctx, cfg) {
		return c.resume(e, cfg)
	}
	if c.Mode == "ask" {
		return c.dialogue(e, cfg)
	}
	if err := c.readPassword(); err != nil {
		return err
	}
	if err := cmp.Or(c.checkFlags(), c.checkAdmin(e.Ctx), c.loadSecret(), c.configure(&cfg)); err != nil {
		return err
	}
	if err := c.Apply(e.Ctx); err != nil {
		return err
	}
	return c.startPaired(e, cfg)
}

func (c *SetupCmd) readPassword() error {
	if c.AdminPasswordFile == "" {
		return nil
	}
	text, err := cli.ReadFile(c.AdminPasswordFile)
	if err == nil {
		c.password, err = textfile.SecretLine(text)
	}
	return err
}

// hasStarted reports whether this host's manager runs or has run. It answers a moment before it has a log.
func hasStarted(ctx context.Context, cfg config.Config) bool {
	if _, err := os.Stat(filepath.Join(cfg.DataDir, "raft.db")); err == nil {
		return true
	}
	conn, err := new(net.Dialer).DialContext(ctx, "unix", filepath.Join(cfg.DataDir, manager.SocketName))
	if err != nil {
		return false
	}
	_ = conn.Close() // nothing was sent
	return true
}

func (c *SetupCmd) hasVote() bool { return c.Witness != "" || c.Third || c.Isolation || c.Fence }

func (c *SetupCmd) missing(flags string) error {
	return futago.Errorf(futago.CodeInvalid, "futago setup %s needs %s", c.Mode, flags)
}

// checkFlags rejects incomplete flags before anything is changed.
func (c *SetupCmd) checkFlags() error {
	vote := c.hasVote()
	switch {
	case c.Mode != modeCreate && (vote || c.password != ""), c.Mode != modeJoin && c.Token != "":
		return futago.Errorf(futago.CodeInvalid, "a flag does not apply to futago setup %s", c.Mode).WithAction("see futago setup --help")
	case c.Mode == modeJoin && c.Token == "" && c.PairWith == "":
		return c.missing("--token or --pair-with")
	case c.Mode != modeJoin && c.Name == "":
		return c.missing("--name")
	case c.Mode == modeCreate && !vote && c.PairFile != "": // a second manager is about to join
		return c.missing("--witness, --third or --fence")
	}
	return nil
}

func (c *SetupCmd) checkAdmin(ctx context.Context) error {
	if c.Mode != modeCreate {
		return nil
	}
	if c.password == "" {
		return c.missing("--admin-password-file")
	}
	_, err := password.HashPassword(ctx, c.password)
	return cmp.Or(checkName(c.Admin), err)
}

func checkName(name string) error {
	if !futago.FacilityID(name).Valid() {
		return futago.Errorf(futago.CodeInvalid, "%q is not a valid name", name).WithAction("use 1 to 64 letters, digits and . _ @ -, a letter or digit first")
	}
	return nil
}

func (c *SetupCmd) configure(cfg *config.Config) error {
	if c.Floating != nil {
		cfg.Floating.Addresses = c.Floating
	}
	if c.Targets != nil {
		cfg.Health.Targets = c.Targets
	}
	cfg.Timing.Profile = cmp.Or(config.Profile(c.Profile), cfg.Timing.Profile)
	return cfg.Validate()
}

// start creates the member or witness on a host whose network is ready.
func (c *SetupCmd) start(e *cli.Env, cfg config.Config) error {
	address, err := c.Published()
	if err != nil {
		return err
	}
	if c.Mode == modeWitness {
		return c.startWitness(e, address)
	}
	if cfg, err = c.withDefaults(e, cfg); err != nil {
		return err
	}
	for _, f := range cfg.Floating.Addresses {
		if f.Addr() == address {
			return futago.Errorf(futago.CodeInvalid, "the floating address %s is this host's own", address).WithAction("choose an unused address")
		}
		if c.Mode == modeCreate { // on a join, the first manager has it
			if err := floatingaddress.Taken(f, cfg.Floating.Interface); err != nil {
				return err
			}
		}
	}
	if err := hostconfig.SaveConfig(cli.DefaultConfig, cfg); err != nil {
		return err
	}
	_, port, _ := net.SplitHostPort(cfg.ClusterListen) // validated
	at := hostconfig.Placement{Config: cli.DefaultConfig, Cluster: net.JoinHostPort(address.String(), port)}
	quiet := &cli.Env{Ctx: e.Ctx, Out: io.Discard, Err: e.Err, Global: e.Global} // their next steps are done here
	if c.Mode == modeCreate {
		err = (&InitCmd{at, c.RegisterFlags, c.Name, c.Witness, c.Third, c.Isolation, c.Fence, !c.hasVote()}).Run(quiet)
	} else if !c.hasJoined(cfg) {
		err = (&JoinCmd{at, c.Token}).Run(quiet)
	}
	if err == nil {
		err = startServices(e)
	}
	if awaitsMember := c.Third || c.Mode == modeJoin; err == nil && awaitsMember {
		c.noteFirewall(e, &cfg)
	}
	if err == nil && c.Mode == modeCreate {
		err = c.addAdmin(e)
	} else if err == nil {
		err = awaitManager(e, cfg)
	}
	if err != nil {
		return err
	}
	if c.Fence {
		fmt.Fprintln(e.Out, "Add a fence device for each host, in the console under Settings or with futago fence-device set.")
	}
	return c.announce(e, cfg)
}

func (c *SetupCmd) addAdmin(e *cli.Env) error {
	post := func(path, key string, in, out any) func() error {
		return func() error {
			cl, err := e.Client()
			if err != nil {
				return err
			}
			defer cl.Close()
			return cl.Do(e.Ctx, http.MethodPost, path, key, in, out)
		}
	}
	timeout := startTimeout
	if c.Third { // one of three members cannot commit
		for _, member := range []string{"b", "w"} {
			var issued joinTokenReply
			if err := cli.Retry(e.Ctx, timeout, post(joinTokensPath, "", joinTokenRequest{member, futago.Duration(tokenValidity)}, &issued)); err != nil {
				return err
			}
			fmt.Fprintf(e.Out, "Token for member %s: %s\n", member, issued.Token)
		}
		fmt.Fprintln(e.Out, "Waiting for one of them to join.")
		timeout = tokenValidity
	}
	if err := cli.Retry(e.Ctx, timeout, post("/api/v1/users", cli.NewKey(), accesscmd.UserRequest{Name: c.Admin, Role: "admin", Password: c.password}, nil)); err != nil {
		return fmt.Errorf("the manager runs, but has no admin yet (futago user add %s --role admin): %w", c.Admin, err)
	}
	return nil
}

func setBanner(text string) error {
	if _, err := os.Stat(bannerFile); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return hostconfig.WriteSystemFile(bannerFile, text+"\n")
}

func (c *SetupCmd) startWitness(e *cli.Env, address netip.Addr) error {
	if err := hostconfig.System(e.Ctx, "systemctl", "enable", "--now", "futago-witness"); err != nil {
		return err
	}
	listen := netip.AddrPortFrom(address, hostconfig.WitnessPort).String()
	err := cli.Retry(e.Ctx, startTimeout, func() error { // it creates its identity before it listens
		conn, err := new(net.Dialer).DialContext(e.Ctx, "tcp", listen)
		if err != nil {
			return futago.Errorf(futago.CodeUnavailable, "the witness does not listen").WithAction("see journalctl -u futago-witness").Wrap(err)
		}
		return conn.Close()
	})
	if err != nil {
		return err
	}
	owner, err := user.Lookup("futago-witness")
	if err != nil {
		return err
	}
	uid, errUID := strconv.ParseUint(owner.Uid, 10, 32)
	gid, errGID := strconv.ParseUint(owner.Gid, 10, 32)
	if err := cmp.Or(errUID, errGID); err != nil {
		return err
	}
	hostconfig.WarnDynamicAddress(e, listen)
	invite := exec.CommandContext(e.Ctx, "futago", "witness", "invite", "--cluster="+c.Name, "--url=https://"+listen)
	invite.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}
	invite.Dir, invite.Stderr = "/", e.Err
	invitation, err := invite.Output()
	if err != nil {
		return fmt.Errorf("futago witness invite: %w", err)
	}
	c.result.Cluster, c.result.URL = c.Name, "https://"+listen
	c.result.Invitation = string(bytes.TrimSpace(invitation))
	if !e.Structured() { // the secret must not reach a log of standard error
		fmt.Fprintln(e.Err, "The witness runs. Give this invitation to the first manager:")
		fmt.Fprintln(e.Out, c.result.Invitation)
	}
	hostconfig.NoteFirewall(e, hostconfig.WitnessPorts(address))
	return setBanner("This host is a Futago witness at https://" + listen + "\n")
}
