package groupcmd

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unsafe"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller/local"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/host/fileserver"
	"github.com/futago/futago/internal/failover/host/nodehost"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/memlimit"
)

// MonitorCmd is sambamon or nfsmon, whose options are older than this program.
type MonitorCmd struct {
	Args []string `arg:"" optional:"" help:"The monitor's ID, and options."`
}

// Help shows the options of both.
func (*MonitorCmd) Help() string {
	return cli.Examples(
		"futago sambamon ID -s SHARE [-a SERVER] [-u USER] [-p PASSWORD | -passfile FILE]",
		"                [-i INTERVAL] [-c RETRIES] [-r TIMEOUT]",
		"futago nfsmon ID -d DIRECTORY [-a SERVER] [-n PORT] [-i INTERVAL] [-c RETRIES] [-r TIMEOUT]",
		"futago sambamon|nfsmon ID -stop [WAIT] | -pause | -continue | -disp | -del",
	) + "\n\nTimes are in seconds. See futago help fileserver."
}

// reportPatience is short: a monitor that has found a failure must end.
const reportPatience = time.Second

// Run watches until the file server fails or a signal ends it.
func (c *MonitorCmd) Run(e *cli.Env, k *kong.Context) error {
	if slices.Contains(c.Args, "--help") || slices.Contains(c.Args, "-h") {
		return k.PrintUsage(false)
	}
	memlimit.Set(memlimit.Agent)
	return program.Tell(fileserver.Command{
		Kind: fileserver.Kind(k.Selected().Name), Args: c.Args, Out: e.Out, Err: e.Err,
		Directory: cmp.Or(os.Getenv("FUTAGO_MONITORS"), fileserver.Directory),
		Report: func(s futago.Severity, text string) {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(e.Ctx), reportPatience)
			defer cancel()
			message := groupdef.MonitorMessage{Severity: s, Text: text, At: time.Now()}
			if nodehost.SendMessage(ctx, nodeRunDir(), message) != nil {
				_ = local.Report(ctx, e.Global.Dir, controllerlink.Report{Topic: groupdef.MonitorTopic, Severity: s, Message: text}) // no manager runs here, as a rule
			}
		},
	}.Run(e.Ctx))
}

// nodeRunDir returns the run directory that futago-groups has if this host is a pair's node.
func nodeRunDir() string {
	if dir := os.Getenv("FUTAGO_GROUPS_DIR"); dir != "" {
		return dir
	}
	settings, err := nodehost.Load(hostconfig.NodeConfigPath(cli.DefaultConfig))
	if err != nil {
		return config.Default().Groups.RunDir
	}
	return settings.Host().Groups.RunDir
}

// AsMonitor makes the name of this process an argument when it is clp_sambamon or
// clp_nfsmon, as in older scripts, and takes a password out of the list of processes.
func AsMonitor() {
	args := os.Args
	at := slices.IndexFunc(args, isMonitor)
	if name, ok := strings.CutPrefix(filepath.Base(args[0]), "clp_"); ok && isMonitor(name) {
		args, at = slices.Insert(slices.Clone(args), 1, name), 1
	}
	if at < 0 {
		return
	}
	os.Args = slices.Clone(args)
	for i := at + 1; i+1 < len(args); i++ {
		if args[i] != "-p" {
			continue
		}
		// The runtime's strings are the very memory that the kernel shows to others.
		os.Args[i+1] = strings.Clone(args[i+1])
		shown := unsafe.Slice(unsafe.StringData(args[i+1]), len(args[i+1]))
		for j := range shown {
			shown[j] = '*'
		}
	}
}

func isMonitor(name string) bool {
	return name == string(fileserver.Samba) || name == string(fileserver.NFS)
}
