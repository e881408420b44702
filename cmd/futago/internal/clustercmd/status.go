package clustercmd

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/single"
	"github.com/futago/futago/internal/controller/local"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type StatusCmd struct {
	Check   bool `help:"Exit with 1 unless the redundancy is FULL, or only a manager in maintenance is missing, the databases are equal, all secrets can be opened, no other host has a floating address, and nothing is in safe mode; for monitoring."`
	Groups  bool `help:"Like --check, but also exit with 1 if a failover group needs an operator, or its standby host cannot take it over."`
	Verbose bool `short:"v" help:"Add versions, budget, receivers, the cluster's fingerprint, the Raft term, the third vote's record and the phases of the last failover."`

	fingerprint string
}

// Help shows an example.
func (*StatusCmd) Help() string {
	return cli.Examples(
		"futago status                                         on a manager's host",
		"futago status --check                                 for monitoring",
		"futago status --api hostA:7700 --ca ca.crt -o json    from elsewhere, with FUTAGO_TOKEN set",
	)
}

// Run prints one screen.
func (c *StatusCmd) Run(e *cli.Env) error {
	var st futago.ClusterStatus
	if c.Verbose && len(e.Global.API) == 0 {
		c.fingerprint = hostconfig.LocalFingerprint(e.Global.Dir)
	}
	if forPeople := !c.Check && !c.Groups && !e.Structured(); forPeople && len(e.Global.API) == 0 {
		defer hostconfig.NoteFirewallOfHost(e)
	}
	err := cli.Call(e, func(cl *client.Client, out *futago.ClusterStatus) (err error) {
		*out, err = cl.Status(e.Ctx)
		st = *out
		return err
	}, c.show)
	if futago.CodeOf(err) == futago.CodeUnavailable && len(e.Global.API) == 0 {
		return c.hostAlone(e, err)
	}
	if err != nil || !c.Check && !c.Groups {
		return err
	}
	if st.Redundancy != futago.RedundancyFull && !announced(&st) || st.Equality.State == "different" {
		return futago.Errorf(futago.CodeInternal, "redundancy is %s, databases %s", st.Redundancy, st.Equality.State)
	}
	if n := len(st.UnreadableSecrets); n > 0 {
		return futago.Errorf(futago.CodeInternal, "objects whose secrets cannot be opened: %d", n)
	}
	for _, a := range cli.MemberOf(st, st.Leader).Local.Host.Addresses {
		if a.Contested {
			return futago.Errorf(futago.CodeInternal, "%s", a.Problem)
		}
	}
	if len(st.Suspended) > 0 {
		return futago.Errorf(futago.CodeInternal, "safe mode: the leader runs without %s", strings.Join(st.Suspended, ", "))
	}
	if problem := groupProblem(&st); c.Groups && problem != "" {
		return futago.Errorf(futago.CodeInternal, "%s", problem)
	}
	return nil
}

// groupProblem returns the first reason why a group is, or may be, down or unprotected.
func groupProblem(st *futago.ClusterStatus) string {
	for _, g := range st.Groups {
		if problem := cmp.Or(g.Needs, g.Unfit); problem != "" {
			return problem
		}
	}
	if len(st.BarredHosts) > 0 {
		return fmt.Sprintf("host %s is barred from running groups", st.BarredHosts[0].Host)
	}
	return st.GroupsUnknown
}

// hostAlone shows what the controller of this host knows while its manager does not
// answer, for err.
func (*StatusCmd) hostAlone(e *cli.Env, err error) error {
	a, cerr := local.Status(e.Ctx, e.Global.Dir)
	if cerr != nil {
		return err
	}
	perr := e.Print(a, func(t *aligned.Writer) { showHost(t, a) })
	if p := a.Host.Process; p.Restarts == 0 && p.LastExit == "" && (p.State == "" || p.State == futago.ProcessRunning) && time.Since(a.Host.StartedAt) < 30*time.Second {
		return errors.Join(perr, futago.Errorf(futago.CodeUnavailable, "the manager on this host is starting").WithAction("try again in a few seconds"))
	}
	return errors.Join(perr, futago.Errorf(futago.CodeUnavailable, "the manager process on this host is not responding").
		WithAction("see the cause above; run futago recover here, or futago status on the other manager"))
}

// announced reports whether all that is missing is a manager in maintenance.
func announced(st *futago.ClusterStatus) bool {
	return st.Leader != "" && len(st.Findings) == 1 && len(st.Maintenance) == 1 && clusterfact.First(st, clusterfact.InMaintenance) != nil
}

func (c *StatusCmd) thirdVote(v futago.ThirdVoteStatus) string {
	if v.Address == single.Address && v.Reachable {
		return ""
	}
	s := v.Kind
	if s == "register" && !c.Verbose {
		if s = "share"; strings.HasPrefix(v.Address, "http") {
			s = "witness"
		}
	}
	if v.Address != "" {
		s += " at " + v.Address
	}
	good, bad := ": answers", ": NO ANSWER, "+v.Problem
	if v.Kind == rule.Kind { // its problem is a finding
		good, bad = ": ready", ": NOT READY"
	}
	if fact.Is(v.ProblemFact, clusterfact.VoteUnchecked) {
		bad = ": not checked"
	}
	if v.CutOff != "" {
		bad = ": answers ONLY manager " + string(v.CutOff.Peer())
	}
	if !v.Reachable {
		return s + bad
	}
	if s += good; c.Verbose && v.Holders != "" {
		s += fmt.Sprintf("; record %d, term %d, holders %s", v.Version, v.Term, v.Holders)
	}
	if v.Solo {
		s += "; the leader works alone"
	}
	return s
}

func clock(d time.Duration) string { return fmt.Sprintf("%+.1fms", float64(d.Microseconds())/1000) }

type SwitchCmd struct {
	cli.InterruptionsFlag
	To string `help:"The manager that is to lead. Nothing changes if it already does. Default: the standby." enum:",a,b" default:"" placeholder:"a|b"`
}

// Run asks the leader to hand over.
func (s *SwitchCmd) Run(e *cli.Env) error {
	if s.DryRun {
		return cli.ListInterruptions(e, nil)
	}
	if err := cli.ConfirmInterruptions(e, nil); err != nil {
		return err
	}
	said := "Leadership was transferred; see futago status."
	return cli.Call(e, func(c *client.Client, _ *struct{}) error {
		st, err := c.Status(e.Ctx)
		if err != nil {
			return err
		}
		to := cmp.Or(futago.MemberID(s.To), st.Leader.Peer())
		if to == "" {
			return futago.Errorf(futago.CodeUnavailable, "there is no leader").WithAction("see futago status for what is missing")
		}
		if to == st.Leader { // a leader of 0.8.0 would hand over all the same
			said = "Manager " + s.To + " already leads."
			return nil
		}
		warnOfSkew(e, &st)
		return c.SwitchTo(e.Ctx, cli.NewKey(), to)
	}, func(t *aligned.Writer, _ struct{}) { cli.Row(t, said) })
}
