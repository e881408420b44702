package runcmd

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type AgentsListCmd struct{}

// Run lists the agents.
func (*AgentsListCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(c *client.Client, out *[]futago.AgentStatus) (err error) {
		*out, err = c.Agents(e.Ctx)
		return err
	}, func(t *aligned.Writer, all []futago.AgentStatus) {
		if len(all) == 0 {
			cli.Row(t, "No agent is enrolled. Start with futago token agent.")
			return
		}
		named := map[string]int{}
		for i := range all {
			named[all[i].Name]++
		}
		cli.Row(t, "AGENT", "SERVES", cli.Zoned("SINCE"), "VERSION", "PROBLEM")
		for i := range all {
			a := &all[i]
			since := "-"
			if !a.Since.IsZero() {
				since = a.Since.Local().Format(time.DateTime)
			}
			problem := a.Problem
			if named[a.Name] > 1 && problem != "" {
				problem += fmt.Sprintf(" (this agent's ID: %s)", a.ID)
			}
			cli.Row(t, a.Name, cli.Dash(cli.SomeNodes(a.Serves)), since, cli.Dash(a.Version), problem)
		}
	})
}

type AgentsRemoveCmd struct {
	Agent string `arg:"" help:"Agent name, or its ID if the name is not unique (futago agents -o json)."`
}

// Run removes the agent.
func (c *AgentsRemoveCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, _ *struct{}) error {
		all, err := cl.Agents(e.Ctx)
		if err != nil {
			return err
		}
		id, err := c.Find(all)
		if err != nil {
			return err
		}
		return cl.RemoveAgent(e.Ctx, id, cli.NewKey())
	}, func(t *aligned.Writer, _ struct{}) {
		cli.Row(t, "Agent "+c.Agent+" removed. Its running commands continue.")
	})
}

func (c *AgentsRemoveCmd) Find(all []futago.AgentStatus) (id string, err error) {
	if slices.ContainsFunc(all, func(a futago.AgentStatus) bool { return a.ID == c.Agent }) {
		return c.Agent, nil
	}
	var ids []string
	for i := range all {
		if all[i].Name == c.Agent {
			ids = append(ids, all[i].ID)
		}
	}
	switch len(ids) {
	case 0:
		return "", futago.Errorf(futago.CodeNotFound, "agent %q does not exist", c.Agent).WithAction("see futago agents")
	case 1:
		return ids[0], nil
	}
	return "", futago.Errorf(futago.CodeInvalid, "%d agents are named %q", len(ids), c.Agent).
		WithAction("specify one by its ID: %s; see futago agents -o json", strings.Join(ids, ", "))
}
