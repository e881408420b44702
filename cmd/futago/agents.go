package main

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	agentfleet "github.com/futago/futago/internal/run/fleet"
)

type agentsListCmd struct{}

// Run lists the agents.
func (*agentsListCmd) Run(e *env) error {
	return call(e, func(c *client.Client, out *[]futago.AgentStatus) (err error) {
		*out, err = c.Agents(e.ctx)
		return err
	}, func(t *tabwriter.Writer, all []futago.AgentStatus) {
		if len(all) == 0 {
			row(t, "No agent is enrolled. Start with futago token agent.")
			return
		}
		named := map[string]int{}
		for i := range all {
			named[all[i].Name]++
		}
		row(t, "AGENT", "SERVES", zoned("SINCE"), "VERSION", "PROBLEM")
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
			row(t, a.Name, dash(nodes(a.Serves)), since, dash(a.Version), problem)
		}
	})
}

// dash stands for an empty cell within a line.
func dash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}

type agentsRemoveCmd struct {
	Agent string `arg:"" help:"Agent name, or its ID if the name is not unique (futago agents -o json)."`
}

// Run removes the agent.
func (c *agentsRemoveCmd) Run(e *env) error {
	return call(e, func(cl *client.Client, _ *struct{}) error {
		all, err := cl.Agents(e.ctx)
		if err != nil {
			return err
		}
		id, err := c.find(all)
		if err != nil {
			return err
		}
		return cl.RemoveAgent(e.ctx, id, newKey())
	}, func(t *tabwriter.Writer, _ struct{}) {
		row(t, "Agent "+c.Agent+" removed. Its running commands continue.")
	})
}

func (c *agentsRemoveCmd) find(all []futago.AgentStatus) (id string, err error) {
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

type tokenAgentCmd struct {
	Agents   int                 `help:"Number of agents that may enrol with it." default:"1"`
	Valid    time.Duration       `name:"expires" aliases:"valid" help:"Validity period of the token." default:"1h"`
	Facility []futago.FacilityID `aliases:"on" help:"Restrict the agents to these nodes. Also --on." placeholder:"ID"`
	Install  string              `help:"Print a command for sh or powershell that installs and enrols the agent." enum:"sh,powershell," default:"" placeholder:"SHELL"`
}

// Help tells the uses.
func (*tokenAgentCmd) Help() string {
	return "The host that uses it becomes an agent. Without --facility, it serves the nodes that have one of its names and one of its addresses.\n\n" +
		examples("futago token agent", "futago token agent --install sh", "futago token agent --agents 200 --valid 8760h    for an image shared by many hosts", "futago token agent --facility DB1")
}

// Run prints the token alone, so that it can be piped.
func (c *tokenAgentCmd) Run(e *env) error {
	if c.Agents == 0 {
		fmt.Fprintln(e.err, "Warning: --agents 0 means the default: the token is for one agent.")
	}
	in := httpapi.NewAgentToken{Agents: c.Agents, Facilities: c.Facility, Valid: futago.Duration(c.Valid)}
	return call(e, func(cl *client.Client, out *httpapi.JoinToken) error {
		err := cl.Do(e.ctx, http.MethodPost, agentfleet.TokensPath, newKey(), in, out)
		if err == nil && c.Install != "" && out.InstallSh == "" {
			return futago.Errorf(futago.CodeIncompatible, "this manager serves no agents").WithAction("upgrade it")
		}
		return err
	}, func(t *tabwriter.Writer, k httpapi.JoinToken) {
		row(t, cmp.Or(map[string]string{"sh": k.InstallSh, "powershell": k.InstallPowerShell}[c.Install], k.Token))
	})
}
