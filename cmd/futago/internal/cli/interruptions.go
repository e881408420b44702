package cli

import (
	"cmp"
	"fmt"
	"os"

	"golang.org/x/term"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type InterruptionsFlag struct {
	DryRun bool `help:"Only list the runs over SSH that this would interrupt."`
}

// interruptions returns the runs that end when a manager stops leading. nil means the leader.
func interruptions(e *Env, cl *client.Client, leaving *MemberFlags) ([]string, error) {
	runs := []string{}
	if leaving != nil {
		id, err := leaving.Manager(e, cl)
		if err != nil {
			return runs, err
		}
		st, err := cl.Status(e.Ctx)
		if err != nil || st.Leader != id {
			return runs, err
		}
	}
	err := cl.Get(e.Ctx, "/api/v1/attached-runs", nil, &runs)
	return runs, err
}

// ConfirmInterruptions asks at a terminal before runs are interrupted. A script gets a warning afterwards.
func ConfirmInterruptions(e *Env, leaving *MemberFlags) error {
	interactive := term.IsTerminal(int(os.Stdin.Fd())) && term.IsTerminal(int(os.Stdout.Fd()))
	if !interactive {
		return nil
	}
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	runs, _ := interruptions(e, cl, leaving) // the command must also work if they cannot be listed
	for _, run := range runs {
		fmt.Fprintln(e.Err, Printable(fact.Text(clusterfact.RunInterrupted.New(run))))
	}
	if len(runs) == 0 || Agrees(e, "Interrupt them?") {
		return nil
	}
	return futago.Errorf(futago.CodeConflict, "nothing was changed").WithAction("try again when those runs have ended")
}

// ListInterruptions prints the result of interruptions.
func ListInterruptions(e *Env, leaving *MemberFlags) error {
	return Call(e, func(cl *client.Client, runs *[]string) (err error) {
		*runs, err = interruptions(e, cl, leaving)
		return err
	}, func(t *aligned.Writer, runs []string) {
		if len(runs) == 0 {
			Row(t, "No run would be interrupted.")
		}
		for _, run := range runs {
			Row(t, Printable(fact.Text(clusterfact.RunInterrupted.New(run))))
		}
	})
}

// MemberFlags is the manager that a command is about.
type MemberFlags struct {
	Member string `help:"Manager a or b; default is this host's." enum:",a,b" default:""`
	Node   string `help:"A node of a pair, instead of a manager." placeholder:"ID"`
}

// Manager is the one named, or else this host's own.
func (w MemberFlags) Manager(e *Env, c *client.Client) (futago.MemberID, error) {
	switch node := futago.MemberID(w.Node); {
	case node != "" && (w.Member != "" || node.Valid()):
		return "", futago.Errorf(futago.CodeInvalid, "name either a manager with --member, or a node of a pair with --node")
	case node != "" || w.Member != "":
		return cmp.Or(node, futago.MemberID(w.Member)), nil
	}
	if len(e.Global.API) > 0 {
		return "", futago.Errorf(futago.CodeInvalid, "a remote command must name the manager").WithAction("add --member a or --member b")
	}
	st, err := c.Status(e.Ctx)
	return st.ReportedBy, err
}
