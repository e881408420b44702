package groupcmd

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"slices"
	"sync/atomic"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller/local"
	"github.com/futago/futago/internal/controller/notify"
	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/failover/drbd"
	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/failover/grouplink"
	"github.com/futago/futago/internal/failover/host"
	"github.com/futago/futago/internal/failover/host/report"
	"github.com/futago/futago/internal/failover/reset"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/dial"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/host/runstate"
	"github.com/futago/futago/internal/text/aligned"
)

// groupsOnHost are the commands about the groups of this host, which need no manager.
type groupsOnHost struct {
	Enable  groupsEnableCmd  `cmd:"" help:"Let this enrolled host run the failover groups of its pair."`
	Disable groupsDisableCmd `cmd:"" help:"Stop this node's groups, and accept none any more."`
	Host    groupsHostCmd    `cmd:"" help:"Show what runs on this host, even if no manager answers."`
	Serve   GroupsServeCmd   `cmd:"" hidden:"" help:"Run the failover groups that the leader assigns to this host."`
	Guard   groupsGuardCmd   `cmd:"" hidden:"" help:"Stop the groups if their main process fails to."`
}

type GroupsServeCmd struct {
	Config string `help:"Configuration file." default:"${config}" type:"path"`
}

// Help tells who starts it.
func (*GroupsServeCmd) Help() string {
	return "It is the service futago-groups, which systemd starts on each manager's host, and on a node after futago groups enable."
}

// Run serves until a signal ends it.
func (c *GroupsServeCmd) Run(e *cli.Env) error {
	memlimit.Set(memlimit.Agent)
	runstate.Prioritize()
	if hostconfig.IsNode(c.Config) {
		return c.serveNode(e)
	}
	cfg, err := hostconfig.LoadConfig(e, c.Config)
	if err != nil {
		return err
	}
	o := groupOptions(e, &cfg)
	o.Virtual = hostconfig.OnVirtualMachine(e.Ctx)
	dir, err := member.OpenShared(cfg.DataDir)
	if err != nil {
		return err
	}
	defer dir.Close()
	o.Host = dir.Node().Member
	o.MirrorDir = drbd.NoteDir(cfg.DataDir)
	w := newWay(dir, cfg)
	defer func() { w.Close() }() // its client may be replaced
	w.Logger = o.Logger
	o.Leader = w
	o.Report = newGroupEvents(o.Logger, func(ctx context.Context, r controllerlink.Report) error {
		return local.Report(ctx, cfg.DataDir, r)
	}).report
	return c.serve(e, o, &cfg, (&guestReporter{members: w.members.Load}).report)
}

// serve runs the groups of a manager's host or of a node.
func (c *GroupsServeCmd) serve(e *cli.Env, o host.Options, cfg *config.Config, guests reportGuests) error {
	n, err := notify.New()
	if err != nil {
		return err
	}
	o.Guard = func() *exec.Cmd {
		exe, err := os.Executable()
		if err != nil {
			exe = "/proc/self/exe"
		}
		cmd := exec.Command(exe, c.GuardArgs(e.Global)...) //nolint:noctx // it outlives this process
		cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
		cmd.Env = append(os.Environ(), guardEnvironment(cfg))
		return cmd
	}
	ctx, stop := listenToGuests(e.Ctx, o.Dir, guests, o.Logger)
	defer stop()
	return host.Serve(ctx, o, n)
}

// GuardArgs repeats --dir, because the guard inherits a FUTAGO_DIR that the flag may have overridden.
func (c *GroupsServeCmd) GuardArgs(g *cli.Globals) []string {
	args := []string{"groups", "guard", "--config", c.Config, "--dir", g.Dir, "--log-level", g.LogLevel}
	if g.LogJSON {
		args = append(args, "--log-json")
	}
	return args
}

// guardVariable has the service's settings, so that an edit of the file neither stops nor misleads its guard.
const guardVariable = "FUTAGO_GUARD_SETTINGS"

type guardSettings struct {
	DataDir string              `json:"data_dir"`
	Groups  config.GroupsConfig `json:"groups"`
}

func guardEnvironment(cfg *config.Config) string {
	doc, _ := json.Marshal(guardSettings{cfg.DataDir, cfg.Groups}) // strings always encode
	return guardVariable + "=" + string(doc)
}

// guardConfig reads the file only for a service of an earlier release.
func guardConfig(e *cli.Env, path string) (config.Config, error) {
	doc, given := os.LookupEnv(guardVariable)
	if !given {
		return hostconfig.LoadConfig(e, path)
	}
	var s guardSettings
	err := json.Unmarshal([]byte(doc), &s)
	return config.Config{DataDir: s.DataDir, Groups: s.Groups}, err
}

// groupOptions are those that the service and its guard have in common.
func groupOptions(e *cli.Env, cfg *config.Config) host.Options {
	o := host.Options{Dir: cfg.Groups.RunDir, Cgroup: supervise.DelegatedCgroup("group"), Power: host.Power, Logger: e.Global.Logger()}
	if cfg.Groups.Fence == config.FenceReboot {
		o.Fence = func(why string, left time.Duration) error {
			end := time.Now().Add(left)
			withdraw := reset.Announce(cfg.DataDir, why)
			defer withdraw() // Reset returns only if it fails
			return host.Reset(time.Until(end))
		}
	}
	return o
}

// way is the way to the leader. It follows the members to where they are.
type way struct {
	*report.Client
	grouplink.Link
	dir     *member.Dir
	cfg     config.Config
	member  futago.MemberID
	joined  string // the directory identity that the keys belong to
	members atomic.Pointer[link.Dialer]
	// peerFailed means that the other host has not answered since its address was last read.
	peerFailed atomic.Bool
}

func newWay(dir *member.Dir, cfg config.Config) *way {
	w := &way{cfg: cfg, member: dir.Node().Member}
	w.Listen = cfg.ClusterListen
	w.Further = cfg.Controller.PeerHosts()
	w.use(dir)
	return w
}

// use connects with the keys in dir from now on.
func (w *way) use(dir *member.Dir) {
	n := dir.Node()
	d := link.NewDialer(n.ClusterID, dir.Keys(), nil)
	d.UseBook(dial.Open(dir.Path(dial.File)))
	d.SetFurther(n.Member.Peer(), w.cfg.Controller.PeerHosts())
	w.dir, w.joined = dir, n.Directory
	w.members.Store(d)
	w.follow()
	w.Client = report.New(report.Options{Dialer: d, Member: n.Member, Timers: w.cfg.Timing.Timers()})
}

// reloadKeys adopts the new certificate after this host has rejoined, because the
// managers refuse the old one. The next failed report retries an unreadable directory.
func (w *way) reloadKeys() {
	if n := w.dir.Node(); n.Directory == w.joined || n.Member != w.member {
		return
	}
	if dir, err := member.OpenShared(w.dir.Path()); err == nil {
		w.Close()
		w.use(dir)
	}
}

func (w *way) follow() {
	w.Use(w.dir)
	for m, a := range w.dir.Node().Members {
		w.members.Load().SetAddress(m, a.Cluster)
	}
}

// Report implements [host.Leader].
func (w *way) Report(ctx context.Context, r futago.GroupReport) (futago.GroupOrders, controllerlink.Instant, error) {
	o, sent, err := w.Client.Report(ctx, r)
	_, paired := w.dir.Node().Members[w.member.Peer()]
	failed := w.peerFailed.Swap(false) || err != nil && ctx.Err() == nil
	if (failed || !paired) && w.dir.Refresh() == nil { // a manager may have joined, or moved
		w.reloadKeys()
		w.follow()
	}
	return o, sent, err
}

// AskPeer has the next report read the other host's address again if that does not answer.
func (w *way) AskPeer(ctx context.Context, requests []grant.Request) ([]grant.Request, error) {
	given, err := w.Link.AskPeer(ctx, requests)
	if err != nil {
		w.peerFailed.Store(true)
	}
	return given, err
}

type groupsGuardCmd struct {
	Config string `help:"Configuration file." default:"${config}" type:"path"`
}

// Run returns when nothing runs any more.
func (c *groupsGuardCmd) Run(e *cli.Env) error {
	cfg, err := guardConfig(e, c.Config)
	if err != nil {
		return err
	}
	memlimit.Set(memlimit.Shim)
	// What ends the service is not for it: it stays until nothing runs.
	return host.Guard(context.WithoutCancel(e.Ctx), groupOptions(e, &cfg))
}

type groupsHostCmd struct {
	Config string `help:"Configuration file." default:"${config}" type:"path"`
}

// Run reads what the service has written down.
func (c *groupsHostCmd) Run(e *cli.Env) error {
	cfg, err := groupsConfig(e, c.Config)
	if err != nil {
		return err
	}
	s, err := host.Read(cfg.Groups.RunDir)
	if err != nil {
		return err
	}
	return e.Print(s, func(t *aligned.Writer) { printGroupsHost(t, &s) })
}

func printGroupsHost(t *aligned.Writer, s *host.Status) {
	if !s.Running {
		cli.Row(t, "The service is not running: see systemctl status futago-groups. This is its last state.")
	}
	switch {
	case s.Problem != "":
		cli.Row(t, "No leader answers this host: "+s.Problem)
	case s.Left < 0 && slices.ContainsFunc(s.Groups, func(g futago.GroupOnHost) bool { return g.Phase != futago.GroupStopped }):
		cli.Row(t, "The lease for groups expired "+(-s.Left.D()).Round(time.Second).String()+" ago: what still runs here is being stopped.")
	}
	cli.Row(t, "GROUP", "RESOURCE", "PHASE", cli.Zoned("SINCE"), "PROBLEM")
	for i := range s.Groups {
		g := &s.Groups[i]
		cli.Row(t, g.Group, "", string(g.Phase), g.Since.Local().Format(time.DateTime), g.Problem)
		for _, r := range g.Resources {
			cli.Row(t, "", r.Name, string(r.Phase), r.Since.Local().Format(time.DateTime), r.Problem)
		}
	}
}
