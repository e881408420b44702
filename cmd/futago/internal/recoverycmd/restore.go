package recoverycmd

import (
	"bufio"
	"cmp"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/host"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/manager/repair"
	"github.com/futago/futago/internal/recovery/backup"
	losthistory "github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/internal/text/aligned"
)

type RestoreCmd struct {
	File string `arg:"" help:"Backup file from futago backup." type:"existingfile" placeholder:"FILE"`
	hostconfig.Placement
	PassphraseFlag
	hostconfig.RegisterFlags
	SettingsFlags
	Witness   string `help:"Use a different register: a witness invitation or a directory on a share." placeholder:"fgw1.…|smb://USER@HOST/SHARE/DIR" xor:"vote"`
	Third     bool   `help:"The third vote is a third manager now, which joins later with futago join." xor:"vote"`
	NewKeys   bool   `help:"Generate new keys instead of using the backup's. All secrets and the enrolment of agents are lost."`
	DryRun    bool   `help:"Read and check everything, and change nothing."`
	Unchecked bool   `help:"Skip row checks, to restore a damaged backup as a last resort."`
	Yes       bool   `help:"Do not ask for confirmation."`

	// DefaultProfile, unless it is "", is for a backup without settings on a host without a profile.
	DefaultProfile config.Profile `kong:"-"`
}

// Restored is the result of a restore.
type Restored struct {
	Cluster string
	Entry   uint64
	Config  config.Config
	// NextSteps has a line for each command that follows the start of the services.
	NextSteps string
}

// Help says when, and shows the steps.
func (*RestoreCmd) Help() string {
	return "Use this only if both managers are lost. If one survives, join the other host to it (futago token join). " +
		"The managers of the old cluster must not run again; see futago help --manual backup. " +
		"It starts nothing: on a host with systemd, use futago setup restore.\n\n" + cli.Examples(
		"hostA#  futago restore plant1.tar.gz --cluster hostA:7701 --dry-run",
		"hostA#  futago restore plant1.tar.gz --cluster hostA:7701",
		"hostA#  futago controller",
		"hostA#  futago token join --member b       then futago join on the other host",
	)
}

// Run restores the data and the settings, and says how to start the manager.
func (c *RestoreCmd) Run(e *cli.Env) error {
	done, err := c.Restore(e)
	if err != nil || c.DryRun {
		return err
	}
	start := "futago controller" + c.Flag()
	if c.Config == cli.DefaultConfig && repair.HasService(e.Ctx, service) {
		start = "systemctl enable --now futago futago-groups"
	}
	fmt.Fprintf(e.Out, "Manager a of cluster %q was created in %s, with the history up to entry %d.\n\nNext:\n  %s\n%s",
		done.Cluster, done.Config.DataDir, done.Entry, start, done.NextSteps)
	return nil
}

// Restore shows what the backup holds before it asks. Until then it writes nothing.
func (c *RestoreCmd) Restore(e *cli.Env) (done Restored, _ error) {
	f, r, err := openBackup(e, c.File)
	if err != nil {
		return done, err
	}
	defer f.Close()
	m := r.Manifest()
	settings, changed, err := c.settings(e, m)
	if err != nil {
		return done, err
	}
	cfg := settings.Config
	done = Restored{Cluster: m.ClusterName, Entry: m.Entry, Config: cfg}
	passphrase, err := c.passphrase(e, r)
	if err != nil {
		return done, err
	}
	if passphrase == "" {
		fmt.Fprint(e.Err, lostWithoutKeys+"\n")
	}
	o := manager.RestoreOptions{
		Config: cfg, Addresses: c.Addresses(cfg), Backup: r, Passphrase: passphrase,
		Unchecked: c.Unchecked, Now: time.Now(), Logger: e.Global.Logger(),
	}
	switch {
	case c.Third:
		o.ThirdVote = member.ThirdVoteManager
	case c.Witness != "":
		choice, _, err := c.Choose(e, c.Witness, func() (string, error) { return m.ClusterName, nil })
		if err != nil {
			return done, err
		}
		o.ThirdVote, o.Register = member.ThirdVoteRegister, choice.Encode()
	}
	warnOfRenaming(e, cfg)
	own := hostconfig.HostOf(c.Cluster)
	if c.DryRun {
		if err := cmp.Or(manager.CheckRestore(e.Ctx, o), settings.checkAddresses(own)); err != nil {
			return done, err
		}
		return done, e.Print(m, func(t *aligned.Writer) {
			showBackup(t, m)
			settings.show(t)
			cli.Row(t, "Dry run", "it can be restored into "+cfg.DataDir+"; nothing was changed")
			showDecisions(t, restoreDecisions(m))
		})
	}
	o.Confirm = func() error {
		if err := settings.checkAddresses(own); err != nil {
			return err
		}
		if err := c.confirm(e, m, &settings); err != nil || !changed {
			return err
		}
		return c.Save(cfg)
	}
	var devices []string
	o.NoteDevice = func(name string) { devices = append(devices, name) }
	n, err := manager.Restore(e.Ctx, o)
	done.NextSteps = nextSteps(cfg, n, devices, passphrase != "")
	return done, err
}

// nextSteps lists the commands that follow the start of a restored manager.
func nextSteps(cfg config.Config, n member.Node, devices []string, hasKeys bool) string {
	var steps strings.Builder
	dir := hostconfig.DirFlag(cfg)
	join := "futago setup join"
	if len(cfg.Health.Targets) > 0 {
		join += " --targets " + cli.Printable(strings.Join(cfg.Health.Targets, ","))
	}
	fmt.Fprintf(&steps, "  futago token join --member b%s         the token for %s on the other host\n", dir, join)
	if n.ThirdVote == member.ThirdVoteManager {
		fmt.Fprintf(&steps, "  futago token join --member w%s         the token for the third host; nothing is written before b or w has joined\n", dir)
	}
	for _, name := range devices {
		fmt.Fprintf(&steps, "  futago fence-device edit %s%s         unused until you check which host it controls, and remove the line restored\n", cli.Printable(name), dir)
	}
	if !hasKeys {
		fmt.Fprintf(&steps, "  futago status%s         the objects whose secrets are lost: set them again, channels first, and enrol the agents again\n", dir)
	}
	fmt.Fprintf(&steps, "  futago status --groups%s         succeeds once the cluster and its failover groups are back\n", dir)
	return steps.String()
}

// warnOfRenaming warns on a host that has run failover groups as b, because a restored manager is always a.
func warnOfRenaming(e *cli.Env, cfg config.Config) {
	s, err := host.Read(cfg.Groups.RunDir)
	switch {
	case futago.CodeOf(err) == futago.CodeNotFound: // none has run since the boot
		return
	case err != nil:
		fmt.Fprintf(e.Err, "Warning: cannot tell whether this host serves failover groups as host b: %v. ", err)
	case s.Host == futago.MemberB && len(s.Groups) > 0:
		fmt.Fprint(e.Err, "Warning: this host serves failover groups as host b. ")
	default:
		return
	}
	fmt.Fprint(e.Err, "It becomes host a. Restore on host a if you can. "+
		"Otherwise restart futago-groups here afterwards, which stops the other host's groups unless they are held.\n\n")
}

// restoreDecisions lists what a restore leaves to the operator. An old backup does not say what it holds.
func restoreDecisions(m backup.Manifest) []string {
	if m.Decisions == nil {
		return losthistory.Decisions(nil, true)
	}
	return m.Decisions
}

// settings returns the host's configuration with the backup's shared settings, and whether that has to be saved.
func (c *RestoreCmd) settings(e *cli.Env, m backup.Manifest) (r restoredSettings, changed bool, _ error) {
	cfg, exists, err := c.LoadOrDefault(e)
	if err != nil {
		return r, false, err
	}
	before, own := cfg, readOwn(c.Config)
	if own.Timing == (config.Timing{}) {
		cfg.Timing.Profile = cmp.Or(c.DefaultProfile, cfg.Timing.Profile)
	}
	r, err = c.restore(cfg, own, m.Settings)
	same := fmt.Sprint(r.Shared()) == fmt.Sprint(before.Shared()) // an empty list equals none
	return r, !exists || !same, err
}

// passphrase wants one when there are keys to open, unless the operator does
// without them.
func (c *RestoreCmd) passphrase(e *cli.Env, r *backup.Reader) (string, error) {
	if !r.Manifest().Keys || c.NewKeys {
		return "", nil
	}
	p, err := c.readFor(e, r, "Passphrase of the backup: ")
	if err == nil && p == "" {
		err = futago.Errorf(futago.CodeInvalid, "the backup contains the cluster's keys, but no passphrase was given").
			WithAction("give --passphrase-file, or --new-keys to do without them: all secrets must then be set again, agents enrolled again, and clients need the new CA certificate")
	}
	return p, err
}

func (c *RestoreCmd) confirm(e *cli.Env, m backup.Manifest, settings *restoredSettings) error {
	t := aligned.NewWriter(e.Err)
	showBackup(t, m)
	settings.show(t)
	showDecisions(t, restoreDecisions(m))
	if err := t.Flush(); err != nil || c.Yes {
		return err
	}
	fmt.Fprintf(e.Err, `
Everything that cluster %q recorded after that is lost with its hosts. You confirm that none of its managers
is running, and that none will be restarted with its old data directory.

Name of the cluster, to continue: `, m.ClusterName)
	if line, _ := bufio.NewReader(os.Stdin).ReadString('\n'); strings.TrimSpace(line) != m.ClusterName {
		return futago.Errorf(futago.CodeInvalid, "nothing was changed")
	}
	return nil
}
