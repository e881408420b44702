package clustercmd

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/drill"
	"github.com/futago/futago/internal/text/aligned"
)

type DrillCmd struct {
	Kind    string `arg:"" optional:"" enum:"planned,process,freeze,fence" default:"planned" help:"Fault to inject: a switchover (planned), a killed manager (process), a frozen manager (freeze), or a power cycle of the standby's host (fence)."`
	Back    bool   `help:"Transfer leadership back afterwards."`
	Force   bool   `help:"Run even if redundancy is not FULL; the service may stop."`
	Device  string `help:"fence: the device to test, of the standby or of a pair's node. Default: the standby's first."`
	Verbose bool   `short:"v" help:"Add the phases of the failover."`
}

// Help shows how.
func (*DrillCmd) Help() string {
	return "Causes a real failover, measures it from this host, and compares it with the timing profile's target. " +
		"Exits with 1 if the target is missed. Requires the admin role.\n\n" +
		cli.Examples(
			"futago drill                         on a manager's host",
			"futago drill process --back",
			"futago drill --api hostA:7700,hostB:7700 --ca ca.crt    from where the clients are, with FUTAGO_TOKEN set",
		)
}

// Run practises, and prints the report.
func (c *DrillCmd) Run(e *cli.Env) error {
	if c.Kind == "fence" {
		return c.fenceDrill(e)
	}
	if c.Device != "" {
		return futago.Errorf(futago.CodeInvalid, "--device applies only to futago drill fence")
	}
	api, done, err := c.credentials(e)
	if err != nil {
		return err
	}
	defer done()
	fmt.Fprintln(e.Err, "Requesting the drill …")
	slow := time.AfterFunc(15*time.Second, func() {
		fmt.Fprintln(e.Err, "Still waiting for the cluster to recover, for up to 3 minutes. futago status says what is missing.")
	})
	r, err := drill.Run(e.Ctx, drill.Options{Kind: futago.DrillKind(c.Kind), Force: c.Force, Back: c.Back, API: api})
	slow.Stop()
	if err != nil {
		if r.Drill.Leader != "" {
			fmt.Fprintln(e.Err, "The drill ended after the fault was ordered, without a verdict. Check who leads with futago status.")
		}
		return err
	}
	if c.Back && r.Back == nil {
		fmt.Fprintf(e.Err, "Not switching back, because the drill failed: manager %s leads.\n", r.Switch.To)
	}
	if err := e.Print(r, func(t *aligned.Writer) { showDrill(t, r, c.Verbose, len(e.Global.API) == 0) }); err != nil || r.Pass() {
		return err
	}
	return drillFailure(r)
}

// drillFailure gives the gravest reason why a drill has not passed.
func drillFailure(r drill.Report) error {
	cause, action := "a pause exceeded its target", "futago why -v shows the takeover's part in it; for the rest, check futago status and the hosts' load, disks and network"
	switch {
	case len(r.Unavailable) > 0:
		cause, action = "no service after the switch: "+strings.Join(r.Unavailable, "; "), "check futago status, and the firewalls and routes from here to each manager"
	case r.Switch.To == r.Drill.Leader:
		cause, action = "the standby did not take over", "see futago status on its host"
	case r.Redundant == 0 || r.Waiting > 0:
		cause, action = "the cluster has not fully recovered", "see futago status and futago diag --timeline"
	}
	return futago.Errorf(futago.CodeInternal, "the drill failed: %s", cause).WithAction("%s", action)
}

// drillLife bounds the life of a drill's own token.
const drillLife = 15 * time.Minute

// credentials are those of the command line. The operator of a manager's host has none,
// and gets a token that is removed by done: what is measured is the service on the network.
func (c *DrillCmd) credentials(e *cli.Env) (cfg client.Config, done func(), err error) {
	g := e.Global
	if len(g.API) > 0 { // from elsewhere
		cfg, err = e.ClientConfig()
		return cfg, func() {}, err
	}
	local, err := e.Client()
	if err != nil {
		return cfg, nil, err
	}
	var made httpapi.CreatedToken
	req := httpapi.NewToken{Name: cli.DrillToken, Role: futago.RoleAdmin, ExpiresIn: futago.Duration(drillLife)}
	if err := local.Do(e.Ctx, http.MethodPost, "/api/v1/tokens", cli.NewKey(), req, &made); err != nil {
		local.Close()
		return cfg, nil, err
	}
	done = func() {
		defer local.Close()
		if err := local.Do(e.Ctx, http.MethodDelete, "/api/v1/tokens/"+made.ID, cli.NewKey(), nil, nil); err != nil {
			fmt.Fprintf(e.Err, "Could not remove the drill's token %s, which expires at %s: %v\n", made.ID, made.ExpiresAt.Local().Format(time.TimeOnly), err)
		}
	}
	st, err := local.Status(e.Ctx)
	if err == nil {
		cfg.CA, err = os.ReadFile(filepath.Join(g.Dir, "pki", "ca.crt"))
	}
	if err != nil {
		done()
		return cfg, nil, err
	}
	cfg.Token = made.Token
	for _, m := range st.Members {
		if m.Address != "" {
			cfg.Addresses = append(cfg.Addresses, m.Address)
			awaitToken(e, cfg, m.Address)
		}
	}
	return cfg, done, nil
}

// awaitToken waits until a manager knows a new token: a standby does a moment later. One
// that is away need not.
func awaitToken(e *cli.Env, cfg client.Config, address string) {
	cfg.Addresses = []string{address}
	c, err := client.New(cfg)
	if err != nil {
		return // the drill says why
	}
	defer c.Close()
	for range 50 {
		if futago.CodeOf(c.Get(e.Ctx, "/api/v1/whoami", nil, nil)) != futago.CodeUnauthorized {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
}

func showDrill(t *aligned.Writer, r drill.Report, verbose, onManager bool) {
	fmt.Fprintf(t, "%s\n\n", cli.DescribeSwitch(r.Switch, verbose))
	cli.Row(t, "MEASURED FROM HERE", "LONGEST PAUSE", "TARGET", "")
	showPauses(t, r.Measures, r.Drill.Promise, r.Unavailable)
	showPauses(t, r.BackMeasures, r.BackPromise, r.Unavailable)
	cli.Row(t, "spooled traps", fmt.Sprintf("peak %d, %d now", r.Spooled, r.Waiting), "0 now", verdict(r.Waiting == 0))
	full := "not yet"
	if r.Redundant > 0 {
		full = fmt.Sprintf("after %.1fs", r.Redundant.D().Seconds())
	}
	cli.Row(t, "redundancy FULL again", full, "", verdict(r.Redundant > 0))
	if onManager {
		fmt.Fprintln(t, "\nThis ran on a manager's host. To test your clients' network, run it there with --api.")
	}
	if r.Back != nil {
		fmt.Fprintf(t, "\n%s\n", cli.DescribeSwitch(*r.Back, verbose))
	}
	fmt.Fprintf(t, "\n%s\n", verdict(r.Pass()))
}

func showPauses(t *aligned.Writer, list []drill.Measure, promise futago.Duration, unavailable []string) {
	for _, m := range list {
		pause, target, result := m.Pause.D().Round(time.Millisecond).String(), "none", "not judged"
		if promise > 0 {
			target, result = promise.D().String(), verdict(m.Pause <= promise)
		}
		if slices.Contains(unavailable, m.What) {
			pause, result = "still down after "+pause, verdict(false)
		}
		cli.Row(t, m.What, pause, target, result)
	}
}

func verdict(pass bool) string {
	if pass {
		return "PASS"
	}
	return "FAIL"
}
