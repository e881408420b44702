package setupcmd

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/host/runstate"
	"github.com/futago/futago/raftfsm/thirdvote/witness"
)

type WitnessCmd struct {
	Run    witnessRunCmd             `cmd:"" default:"withargs" hidden:"" help:"Serve the registers of any number of clusters."`
	Invite witnessInviteCmd          `cmd:"" help:"Print an invitation for futago init."`
	Move   hostconfig.WitnessMoveCmd `cmd:"" help:"Move a cluster's third vote to another witness, a share or fencing."`
}

// witnessDir is the flag that both have.
type witnessDir struct {
	Data string `help:"Data directory of the witness. Never restore it from a backup." default:"/var/lib/futago-witness" type:"path"`
}

// warnOfDir tells a user who passed --dir that the witness does not use it.
func (w witnessDir) warnOfDir(e *cli.Env) {
	if dir := e.Global.Dir; w.Data == "/var/lib/futago-witness" && dir != config.Default().DataDir && dir != os.Getenv("FUTAGO_DIR") {
		fmt.Fprintf(e.Err, "Warning: --dir names a manager's directory. The witness uses %s; to change that, pass --data.\n", w.Data)
	}
}

type witnessRunCmd struct {
	witnessDir
	Listen string   `help:"Address to listen on." default:":7702"`
	Names  []string `help:"Further names for the certificate, for tools that check names."`

	MetricsListen string `help:"Loopback address of /metrics for Prometheus, in plain HTTP." placeholder:"127.0.0.1:7703"`
}

// Help shows an example.
func (*witnessRunCmd) Help() string {
	return cli.Examples("futago witness --listen :7702", "futago witness invite --cluster plant1 --url https://witness.example:7702")
}

// Run serves until a signal ends it.
func (c *witnessRunCmd) Run(e *cli.Env) error {
	c.warnOfDir(e)
	runstate.Prioritize()
	metrics := prometheus.NewRegistry()
	metrics.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	s, err := witness.New(witness.Config{
		Dir: c.Data, Listen: c.Listen, Names: c.Names, Logger: e.Global.Logger(), MetricsListen: c.MetricsListen, Registry: metrics,
	})
	if err != nil {
		return err
	}
	return errors.Join(s.Run(e.Ctx), s.Close())
}

type witnessInviteCmd struct {
	witnessDir
	Cluster string `help:"Name of the cluster." required:""`
	URL     string `help:"Where its managers reach this witness." required:"" placeholder:"https://HOST:7702"`
	Replace bool   `help:"Revoke this cluster's earlier invitations."`
}

// Run prints the invitation alone, so that it can be piped.
func (c *witnessInviteCmd) Run(e *cli.Env) error {
	c.warnOfDir(e)
	inv, err := witness.NewInvitation(witness.InvitationOptions{
		Dir: c.Data, Cluster: c.Cluster, URL: c.URL, Replace: c.Replace, Now: time.Now,
	})
	if err != nil {
		return err
	}
	issued := struct {
		Cluster    string `json:"cluster"`
		URL        string `json:"url"`
		Invitation string `json:"invitation"`
	}{inv.Cluster, inv.URL, inv.Encode()}
	if e.Structured() {
		return e.Print(issued, nil)
	}
	fmt.Fprintln(e.Out, issued.Invitation)
	return nil
}
