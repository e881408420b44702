package hostconfig

import (
	"bufio"
	"fmt"
	"net/http"
	"os"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/textfile"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
)

// RegisterFlags are those of commands that take a register.
type RegisterFlags struct {
	PasswordFile     string `help:"File with the password of the share's user; without it the password is asked for, or read from standard input." type:"path" placeholder:"FILE"`
	AcceptSplitBrain bool   `help:"Accept the risk of split brain without a prompt."`
}

// Choose reads a register as an operator writes it, and its password if it needs
// one: never from the command line, which everybody on the host can see. What is not
// safe has to be confirmed with the name of the cluster.
func (p *RegisterFlags) Choose(e *cli.Env, text string, cluster func() (string, error)) (registers.Choice, string, error) {
	c, err := registers.Parse(text)
	switch {
	case err != nil:
		return c, "", err
	case c.Kind() == registers.KindIsolation:
		return c, "", p.acceptSplitBrain(e, cluster)
	case !c.NeedsPassword():
		return c, "", nil
	}
	var password string
	if p.PasswordFile != "" {
		var b []byte
		if b, err = os.ReadFile(p.PasswordFile); err != nil {
			return c, "", futago.Errorf(futago.CodeInvalid, "the password file cannot be read").Wrap(err)
		}
		if password, err = textfile.Secret(b); err != nil {
			return c, "", err
		}
		password, _, _ = strings.Cut(password, "\n")
	} else {
		fmt.Fprintf(e.Err, "The user's password for %s\n", c.Address())
		if password, err = cli.ReadPassword(e); err != nil {
			return c, "", err
		}
	}
	if password == "" {
		return c, "", futago.Errorf(futago.CodeInvalid, "the share's user needs a password").WithAction("a share with guest access cannot be the third vote")
	}
	return c.WithPassword(password), password, nil
}

// acceptSplitBrain explains what isolation means, and wants to hear the cluster's name.
func (p *RegisterFlags) acceptSplitBrain(e *cli.Env, cluster func() (string, error)) error {
	if p.AcceptSplitBrain {
		return nil
	}
	name, err := cluster()
	if err != nil {
		return err
	}
	fmt.Fprint(e.Err, `Without a third location the two managers keep the record of the third vote themselves, and each continues alone when it cannot reach the other.
If only the network between them fails, BOTH continue. When it is repaired, one of the two histories is abandoned, with every alarm that only it recorded.
A witness on any third machine, or a directory on a share, costs little and prevents this (futago help third-vote).

Name of the cluster, to continue anyway: `)
	if line, _ := bufio.NewReader(os.Stdin).ReadString('\n'); strings.TrimSpace(line) != name {
		return futago.Errorf(futago.CodeInvalid, "nothing was changed").WithAction("type the cluster's name (%s), or pass --accept-split-brain", name)
	}
	return nil
}

type WitnessMoveCmd struct {
	RegisterFlags
	To string `help:"Invitation that futago witness invite printed, or a directory on a share; fence: or isolation: for two hosts and nothing else." required:"" placeholder:"fgw1.…|smb://USER@HOST/SHARE/DIR|fence:|isolation:"`
}

// Help says when.
func (*WitnessMoveCmd) Help() string {
	return "Once a second manager has joined, it requires both, but not the current register. " +
		"The same address again gives the managers a new password or invitation.\n\n" +
		cli.Examples("futago witness move --to smb://futago@nas.example/witness/plant1", "futago witness move --to fgw1.…")
}

// Run asks a manager, which does it together with the other one.
func (c *WitnessMoveCmd) Run(e *cli.Env) error {
	choice, password, err := c.Choose(e, c.To, func() (name string, err error) {
		err = cli.Call(e, func(cl *client.Client, _ *struct{}) error {
			st, err := cl.Status(e.Ctx)
			name = st.ClusterName
			return err
		}, func(*aligned.Writer, struct{}) {})
		return name, err
	})
	if err != nil {
		return err
	}
	alone := false
	return cli.Call(e, func(cl *client.Client, _ *struct{}) error {
		if st, err := cl.Status(e.Ctx); err == nil { // otherwise the move reports the cause
			alone = clusterfact.First(&st, clusterfact.SingleHost, clusterfact.NotJoined) != nil
		}
		in := httpapi.RegisterRequest{Register: c.To, Password: password}
		return cl.Do(e.Ctx, http.MethodPut, "/api/v1/third-vote", cli.NewKey(), in, nil)
	}, func(t *aligned.Writer, _ struct{}) {
		if alone {
			cli.Row(t, "The third vote is set. To add the second manager, run futago token join --member b here, and then futago setup join --token TOKEN on its host.")
			return
		}
		if choice.Kind() == rule.Kind {
			cli.Row(t, "A manager now continues alone only after fencing the other. The old register can be removed.")
			return
		}
		if choice.Kind() == registers.KindIsolation {
			cli.Row(t, "Both managers keep the record of the third vote themselves now. The old register can be removed.")
			return
		}
		cli.Row(t, "Both managers use the register at "+choice.Address()+" now. The old one can be removed.")
	})
}
