package runcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	agentfleet "github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/text/aligned"
)

type AgentUpgradeCmd struct {
	Nodes   []futago.FacilityID `arg:"" help:"Nodes and scopes."`
	Wave    int                 `default:"25" help:"Number of agents that are upgraded at once, after one of each platform."`
	Timeout time.Duration       `default:"1m" help:"Roll back an agent that has not reconnected after this long."`
	DryRun  bool                `help:"Only show which agents are outdated."`
}

// Help shows examples.
func (*AgentUpgradeCmd) Help() string {
	return "Running jobs continue. The upgrade stops at the first failure; repeat it to continue.\n\n" + cli.Examples("futago agent upgrade ALL --dry-run", "futago agent upgrade SHOP --wave 50")
}

// Run upgrades the agents, and prints each outcome as it comes.
func (c *AgentUpgradeCmd) Run(e *cli.Env) error {
	if c.Wave < 1 || c.Wave > 200 || c.Timeout < 5*time.Second || c.Timeout > time.Hour {
		return futago.Errorf(futago.CodeInvalid, "--wave must be 1 to 200, and --timeout 5s to 1h")
	}
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	hosts, err := c.hosts(e.Ctx, cl)
	setup, unread := agentSetup(e.Ctx, cl)
	if err := cmp.Or(err, unread); err != nil {
		return err
	}
	width := 0
	for _, h := range hosts {
		width = max(width, len(h.Agent))
	}
	u := agentfleet.Upgrade{Cluster: upgradeRuns{cl}, Packages: setup.Packages, Wave: c.Wave, Timeout: c.Timeout, Done: func(h *agentfleet.Host) {
		if e.Global.Output != "json" {
			fmt.Fprintln(e.Out, cli.Printable(strings.TrimSpace(fmt.Sprintf("%-*s  %-11s  %s  %s", width, h.Agent, h.Outcome, cli.Dash(h.Version), h.Detail))))
		}
	}}
	u.Inspect(e.Ctx, hosts)
	if !c.DryRun {
		u.Replace(e.Ctx, hosts)
	}
	count := map[agentfleet.Outcome]int{}
	for _, h := range hosts {
		count[h.Outcome]++
		if h.Outcome == agentfleet.Outdated {
			u.Done(h)
		}
	}
	var totals []string
	for _, o := range slices.Sorted(maps.Keys(count)) {
		totals = append(totals, fmt.Sprintf("%d %s", count[o], o))
	}
	switch err := e.Print(hosts, func(t *aligned.Writer) { cli.Row(t, "Agents: "+strings.Join(totals, ", ")+".") }); {
	case err != nil || e.Ctx.Err() != nil:
		return cmp.Or(err, e.Ctx.Err())
	case count[agentfleet.Failed] > 0:
		return errors.New("the upgrade stopped at a failure; fix its cause, and repeat the command")
	case count[agentfleet.Unreachable] > 0:
		return futago.Errorf(futago.CodeUnavailable, "some agents were not reached").WithAction("see futago agents, and repeat the command")
	}
	return nil
}

func (c *AgentUpgradeCmd) hosts(ctx context.Context, cl *client.Client) ([]*agentfleet.Host, error) {
	var r futago.Repository
	agents, err := cl.Agents(ctx)
	if err := cmp.Or(err, cl.Do(ctx, http.MethodGet, "/api/v1/repository", "", nil, &r)); err != nil {
		return nil, err
	}
	var wanted []futago.Node
	x := node.New(r.Nodes, r.Scopes)
	for _, id := range c.Nodes {
		if _, scope := x.Scope(id); !scope && len(x.Members(id)) == 0 {
			return nil, futago.Errorf(futago.CodeNotFound, "there is no node or scope %q", id).WithAction("see futago nodes and futago scopes")
		}
		for _, n := range x.Members(id) {
			wanted = append(wanted, *n)
		}
	}
	hosts := agentfleet.Hosts(agents, wanted)
	if len(hosts) == 0 {
		return nil, futago.Errorf(futago.CodeNotFound, "no managed node of %s has an agent", cli.SomeNodes(c.Nodes)).WithAction("see futago agents")
	}
	for _, id := range c.Nodes { // a scope may have nodes without agents, but a named node must not go unmentioned
		if n, named := x.Node(id); named && len(agentfleet.Hosts(agents, []futago.Node{n})) == 0 {
			hosts = append(hosts, &agentfleet.Host{Agent: string(id), Node: id, Outcome: agentfleet.Unreachable, Detail: "no agent serves this node, or it is unmanaged"})
		}
	}
	return hosts, nil
}

// upgradeRuns is the [agentfleet.Cluster] of the REST API.
type upgradeRuns struct{ client *client.Client }

func (u upgradeRuns) Script(ctx context.Context, node futago.FacilityID, script string, env map[string]string) (string, error) {
	var o httpapi.OrderedRuns
	if err := cli.Order(ctx, u.client, client.RunsPath, httpapi.NewRuns{Nodes: []futago.FacilityID{node}, Script: script, Env: env, StartWithin: futago.Duration(time.Minute)}, &o); err != nil {
		return "", err
	}
	return u.await(ctx, o.Batch+":"+string(node))
}

func (u upgradeRuns) Deliver(ctx context.Context, d agentfleet.Delivery) error {
	var o httpapi.OrderedRuns
	err := cli.Order(ctx, u.client, client.RunsPath, httpapi.NewRuns{Nodes: []futago.FacilityID{d.Node}, Package: d.Name + "@" + d.SHA256, Directory: d.Directory}, &o)
	if err == nil {
		_, err = u.await(ctx, o.Batch+":"+string(d.Node))
	}
	return err
}

// await outlasts a failover.
func (u upgradeRuns) await(ctx context.Context, name string) (stdout string, _ error) {
	for pause := RunPause; ctx.Err() == nil; pause = min(pause*3/2, RunPauseMax) {
		time.Sleep(pause)
		switch r, err := u.client.Run(ctx, name); {
		case err != nil || !r.State.Over():
		case summary([]futago.Run{r}) == nil:
			return string(r.Result.Stdout.Tail), nil
		case r.State == futago.RunStateEnded && len(r.Result.Stderr.Tail) > 0:
			return "", fmt.Errorf("%.500s", strings.TrimPrefix(strings.Join(strings.Fields(string(r.Result.Stderr.Tail)), " "), "futago: "))
		case r.Result != nil && agentfleet.Forbidden(r.Result):
			return "", agentfleet.ForbiddenError(fmt.Sprintf("run %s: %s", name, RunOutcome(r)))
		default:
			return "", futago.Errorf(futago.CodeOf(summary([]futago.Run{r})), "run %s: %s", name, RunOutcome(r))
		}
	}
	return "", fmt.Errorf("its outcome is not known yet; see futago runs show %s", name)
}
