package recoverycmd

import (
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/repair"
	"github.com/futago/futago/internal/recovery/diagnosis"
)

// service is the unit of systemd that runs a host by the configuration in its usual place.
const service = "futago.service"

type RecoverCmd struct {
	hostconfig.RegisterFlags
	Token      string        `arg:"" optional:"" help:"Token from futago token join on the surviving manager; needed only if this host has lost its certificate." placeholder:"fgj1.…"`
	Config     string        `help:"Configuration file; written when it does not exist and this host joins." default:"${config}" type:"path"`
	Cluster    string        `help:"Address of this host for the other members, if it has changed." placeholder:"HOST:7701"`
	Address    string        `help:"Address of this host for clients of the API, if it has changed." placeholder:"HOST:7700"`
	Peer       string        `help:"Address of the other manager's member link, if it has changed or is unknown here." placeholder:"HOST:7701"`
	Witness    string        `help:"Replace a lost register with a witness invitation or a directory on a share." placeholder:"fgw1.…|smb://USER@HOST/SHARE/DIR"`
	Lost       bool          `help:"Confirm that unreachable members are permanently lost, and continue without them."`
	ConfirmOff string        `help:"Confirm that the other host is powered off, so that its failover groups start here. If it is not, they run on both hosts." enum:",a,b" default:"" placeholder:"HOST"`
	DryRun     bool          `help:"Show the diagnosis and the plan without changing anything."`
	Yes        bool          `help:"Do not ask for confirmation."`
	Wait       time.Duration `help:"How long to wait for automatic recovery." default:"10m"`
}

// Help says where.
func (*RecoverCmd) Help() string {
	return "Run it on the faulty host. It diagnoses the fault, shows the plan and any data loss, " +
		"and exits when the cluster is redundant again. It is safe to repeat. If both disks are lost, see futago restore.\n\n" +
		cli.Examples(
			"futago recover --dry-run",
			"futago recover",
			"futago recover --cluster hostB:7701     after this host's address has changed",
			"futago recover fgj1.…     on a new host or an empty disk",
		)
}

// Run mends this host.
func (c *RecoverCmd) Run(e *cli.Env) error {
	if c.ConfirmOff != "" && !c.Lost {
		return futago.Errorf(futago.CodeInvalid, "--confirm-off needs --lost")
	}
	cfg, err := c.configuration(e)
	if err != nil {
		return err
	}
	o := repair.Options{
		Config: cfg, ConfigFile: c.Config, Token: c.Token, Peer: c.Peer, Lost: c.Lost, DryRun: c.DryRun, Limit: c.Wait,
		ConfirmOff: futago.MemberID(c.ConfirmOff),
		Addresses:  member.Addresses{Cluster: c.Cluster, API: c.Address},
		Show:       func(p diagnosis.Plan) { c.show(e, p) },
		Step:       func(s diagnosis.Step) { fmt.Fprintf(e.Err, "… %s\n", s.Text) },
		Confirm:    func(p diagnosis.Plan, cluster string) error { return c.confirm(e, p, cluster) },
	}
	if o.Addresses.API == "" && c.Cluster != "" {
		o.Addresses = (&hostconfig.Placement{Cluster: c.Cluster}).Addresses(cfg)
	}
	if c.Config == cli.DefaultConfig && repair.HasService(e.Ctx, service) {
		o.Service = service
	}
	if c.Witness != "" {
		if _, o.Password, err = c.Choose(e, c.Witness, func() (string, error) {
			d, err := member.OpenShared(cfg.DataDir)
			if err != nil {
				return "", err
			}
			return d.Node().ClusterName, nil
		}); err != nil {
			return err
		}
		o.Register = c.Witness
	}
	if !c.Yes && !c.DryRun && cli.AtTerminal() {
		o.AskToken = func() (string, error) { return cli.AskLine(e, "\nThat token, to continue: ") }
	}
	return repair.Mend(e.Ctx, o)
}

// configuration is that of this host. One that has none yet gets it when it joins.
func (c *RecoverCmd) configuration(e *cli.Env) (config.Config, error) {
	if _, err := os.Stat(c.Config); err == nil && c.Token != "" {
		return (&hostconfig.Placement{Config: c.Config}).LoadOrCreate(e)
	} else if err == nil {
		return hostconfig.LoadConfig(e, c.Config)
	}
	if c.Token != "" && !c.DryRun {
		return (&hostconfig.Placement{Config: c.Config}).LoadOrCreate(e)
	}
	cfg := config.Default()
	cfg.DataDir = e.Global.Dir
	return cfg, nil
}

// show prints a plan.
func (c *RecoverCmd) show(e *cli.Env, p diagnosis.Plan) {
	if e.Global.Output == "json" {
		_ = cli.PrintRecord(e, p) // an output that is closed is no reason to stop
		return
	}
	fmt.Fprintln(e.Out, cli.Printable(p.Found))
	if len(p.Steps) > 0 {
		fmt.Fprintln(e.Out, "Plan:")
	}
	for i, s := range p.Steps {
		fmt.Fprintf(e.Out, "  %d. %s\n", i+1, s.Text)
	}
	if p.Loss != "" {
		fmt.Fprintf(e.Out, "Data loss: %s.\n", p.Loss)
	}
	showDecisions(e.Out, p.Decisions)
	if p.Person != "" {
		fmt.Fprintln(e.Out, cli.Printable(p.Person))
	}
}

// showDecisions prints what a lost part of the history leaves to the operator.
func showDecisions(w io.Writer, decisions []string) {
	if len(decisions) > 0 {
		fmt.Fprintln(w, "Afterwards:")
	}
	for _, d := range decisions {
		fmt.Fprintf(w, "  - %s\n", cli.Printable(d))
	}
}

// confirm asks before the steps of a plan. Where something is lost, a key pressed by
// habit is not enough.
func (c *RecoverCmd) confirm(e *cli.Env, p diagnosis.Plan, name string) error {
	if p.Vouch {
		fmt.Fprintln(e.Err, "\nYou confirm that the unreachable members are permanently lost and are not running anywhere.")
	}
	seizes := slices.ContainsFunc(p.Steps, func(s diagnosis.Step) bool { return s.Do == diagnosis.Seize })
	if seizes && c.ConfirmOff == "" {
		fmt.Fprintln(e.Err, groupsWait)
	}
	if c.Yes {
		return nil
	}
	want, question := "y", "\nContinue? [y/N] "
	if p.Vouch {
		want, question = name, "Name of the cluster, to continue: "
	}
	got, err := cli.AskLine(e, question)
	if err == nil && got != want && (p.Vouch || got != "Y") {
		err = futago.Errorf(futago.CodeInvalid, "nothing was changed").WithAction("answer the question, or give --yes in a script")
	}
	return err
}
