package setupcmd

import (
	"fmt"
	"net"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/cmd/futago/internal/recoverycmd"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/effect"
)

// restoring has the flags of futago setup restore.
type restoring struct {
	PassphraseFile string `help:"restore: file with the backup's passphrase; a terminal prompts for it if omitted." type:"existingfile" placeholder:"FILE"`
	NewKeys        bool   `help:"restore: generate new keys. All secrets and the enrolment of agents are lost."`
	NoFloating     bool   `help:"restore: take no floating address, as for a rehearsal."`
	Hooks          bool   `help:"restore: also restore the programs that move the floating addresses. They run as root."`
	DryRun         bool   `help:"restore: read and check everything, and change nothing."`
	Yes            bool   `help:"restore: do not ask for confirmation."`
}

// checkRestoreFlags refuses the flags of a restore in another mode, and those of other modes in a restore.
func (c *SetupCmd) checkRestoreFlags() error {
	restores := c.Mode == modeRestore
	ofOtherModes := c.Name+c.Token+c.AdminPasswordFile+c.PairFile+c.PairWith != "" || c.Isolation || c.Fence
	switch {
	case restores && c.File == "":
		return c.missing("a backup file")
	case restores && ofOtherModes, !restores && (c.File != "" || c.restoring != restoring{}):
		return futago.Errorf(futago.CodeInvalid, "a flag does not apply to futago setup %s", c.Mode).WithAction("see futago setup --help")
	case c.NoFloating && c.Floating != nil:
		return futago.Errorf(futago.CodeInvalid, "--floating and --no-floating exclude each other")
	}
	return nil
}

// restore creates manager a from a backup, and starts the services. One that already runs is not restarted.
func (c *SetupCmd) restore(e *cli.Env, cfg config.Config) error {
	if hasStarted(e.Ctx, cfg) {
		return futago.Errorf(futago.CodeConflict, "this host is already a member of a cluster").
			WithAction("restore on a host without a member; if a restore was interrupted here, run systemctl enable --now futago futago-groups")
	}
	if !c.DryRun {
		if err := c.Apply(e.Ctx); err != nil {
			return err
		}
	}
	address, err := c.Published()
	if err != nil {
		return err
	}
	_, port, _ := net.SplitHostPort(cfg.ClusterListen) // validated
	r := recoverycmd.RestoreCmd{
		File:   c.File,
		Config: cli.DefaultConfig, Cluster: net.JoinHostPort(address.String(), port),
		PassphraseFile: c.PassphraseFile,
		RegisterFlags:  c.RegisterFlags,
		Floating:       c.Floating, NoFloating: c.NoFloating, Hooks: c.Hooks, Targets: c.Targets, Profile: c.Profile,
		Witness: c.Witness, Third: c.Third, NewKeys: c.NewKeys, DryRun: c.DryRun, Yes: c.Yes,
	}
	if hostconfig.OnVirtualMachine(e.Ctx) {
		r.DefaultProfile = config.VM
	}
	done, err := r.Restore(e)
	if err != nil || c.DryRun {
		c.result.Effect, c.result.Cluster = effect.Unchanged, done.Cluster
		return err
	}
	if err := enableServices(e, "run systemctl enable --now futago futago-groups"); err != nil {
		return err
	}
	if err := awaitManager(e, done.Config); err != nil {
		return err
	}
	if err := c.announce(e, done.Config); err != nil {
		return err
	}
	fmt.Fprintf(e.Out, "Next:\n%s", done.NextSteps)
	return nil
}
