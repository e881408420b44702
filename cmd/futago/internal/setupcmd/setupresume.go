package setupcmd

import (
	"context"
	"fmt"
	"net/url"
	"os/exec"
	"slices"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/effect"
)

// rejoinTimeout is how long a repeated setup waits for a leader, as after a reboot.
const rejoinTimeout = 30 * time.Second

func startServices(e *cli.Env) error { return enableServices(e, "run the same command again") }

// enableServices shows the journal after a failure, because systemctl does not say why. remedy is the step after a repair.
func enableServices(e *cli.Env, remedy string) error {
	err := hostconfig.System(e.Ctx, "systemctl", "enable", "--now", "futago", "futago-groups")
	if err == nil {
		return nil
	}
	journal := exec.CommandContext(e.Ctx, "journalctl", "--unit=futago", "--lines=10", "--output=cat", "--no-pager")
	journal.Stdout = e.Err
	_ = journal.Run() // the error below names the command too
	return futago.Errorf(futago.CodeInternal, "the service did not start, so the set-up is not finished").Wrap(err).
		WithAction("see journalctl -u futago, remove the cause, and %s", remedy)
}

// resume is the setup of a host whose manager has run before. It accepts only the arguments
// that describe this member, and does only the steps that an earlier run left undone.
func (c *SetupCmd) resume(e *cli.Env, cfg config.Config) error {
	if c.Mode != modeCreate && c.Mode != modeJoin {
		return c.refuseMember(e)
	}
	if err := c.checkFlags(); err != nil {
		return err
	}
	d, err := member.OpenShared(cfg.DataDir)
	if err != nil {
		return err
	}
	if err := c.recognise(e.Ctx, d, cfg); err != nil {
		return err
	}
	n := d.Node()
	c.result.Effect = effect.Unchanged
	c.Third = c.Third && len(n.Members) == 1 // it cannot lead before another member joins
	if !c.Third {
		if err := awaitLeader(e, n); err != nil {
			return err
		}
	}
	if c.Mode == modeJoin {
		return c.announce(e, cfg)
	}
	if err := c.ensureAdmin(e); err != nil {
		return err
	}
	awaitsPair := c.PairFile != "" && !hasPeer(n)
	if !awaitsPair {
		return c.announce(e, cfg)
	}
	if err := c.loadSecret(); err != nil {
		return err
	}
	c.result.Effect = effect.Changed
	c.noteFirewall(e, &cfg)
	if err := c.offerToken(e); err != nil {
		return err
	}
	return c.announce(e, cfg)
}

func hasPeer(n member.Node) bool { return n.Members[n.Member.Peer()].Cluster != "" }

// refuseMember is the answer to the dialogue and to setup witness.
func (c *SetupCmd) refuseMember(e *cli.Env) error {
	member := futago.Errorf(futago.CodeConflict, "this host is already a member of a cluster")
	users, err := readUsers(e)
	if err == nil && len(users) == 0 {
		return member.WithAction("it has no admin yet: run futago user add %s --role admin", c.Admin)
	}
	return member.WithAction("see futago status")
}

// awaitLeader proves that the cluster still accepts this member. One that was replaced finds no leader.
func awaitLeader(e *cli.Env, n member.Node) error {
	err := cli.Retry(e.Ctx, rejoinTimeout, func() error {
		if n.Member == futago.MemberW { // it has no API to ask
			return hostconfig.System(e.Ctx, "systemctl", "is-active", "futago")
		}
		cl, err := e.Client()
		if err != nil {
			return err
		}
		defer cl.Close()
		st, err := cl.Status(e.Ctx)
		if err == nil && st.Leader == "" {
			return futago.Errorf(futago.CodeUnavailable, "it finds no leader")
		}
		return err
	})
	if err != nil {
		return futago.Errorf(futago.CodeUnavailable, "this host is set up as member %s of cluster %q, but is not active in it", n.Member, n.ClusterName).
			WithAction("see systemctl status futago and futago status").Wrap(err)
	}
	return nil
}

// ensureAdmin adds the admin to a cluster without users. Otherwise it does not read the
// password file, which provisioning may have removed.
func (c *SetupCmd) ensureAdmin(e *cli.Env) error {
	var users []futago.User
	if !c.Third {
		err := cli.Retry(e.Ctx, rejoinTimeout, func() (err error) {
			users, err = readUsers(e)
			return err
		})
		if err != nil {
			return err
		}
	}
	if len(users) > 0 {
		if !slices.ContainsFunc(users, func(u futago.User) bool { return u.Name == c.Admin }) {
			fmt.Fprintf(e.Err, "Warning: user %s does not exist. Setup creates only a cluster's first user; use futago user add.\n", c.Admin)
		}
		return nil
	}
	if err := c.readPassword(); err != nil {
		return err
	}
	if err := c.checkAdmin(e.Ctx); err != nil {
		return err
	}
	fmt.Fprintln(e.Err, "The manager already runs, and keeps its settings. Adding the admin.")
	c.result.Effect = effect.Changed
	return c.addAdmin(e)
}

func readUsers(e *cli.Env) (users []futago.User, _ error) {
	cl, err := e.Client()
	if err != nil {
		return nil, err
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(e.Ctx, 5*time.Second)
	defer cancel()
	err = cl.Get(ctx, "/api/v1/users", url.Values{"consistency": {"strong"}}, &users)
	return users, err
}
