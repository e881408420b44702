package main

import (
	"slices"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/eventcmd"
	"github.com/futago/futago/cmd/futago/internal/jobcmd"
	"github.com/futago/futago/cmd/futago/internal/nodecmd"
	"github.com/futago/futago/cmd/futago/internal/runcmd"
	"github.com/futago/futago/cmd/futago/internal/triggercmd"
	"github.com/futago/futago/cmd/internal/agentcmd"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/aligned"
)

// Without a verb, these nouns show one object in the singular, and list in the plural.
type (
	nodeNoun struct {
		List nodecmd.NodesCmd `cmd:"" help:"List nodes."`
		nodecmd.NodeCmd
	}
	scopeNoun struct {
		List nodecmd.ScopesCmd `cmd:"" help:"List scopes."`
		nodecmd.ScopeCmd
	}
	sessionNoun struct {
		List jobcmd.SessionsCmd `cmd:"" help:"List job sessions, newest first."`
		jobcmd.SessionCmd
	}
	triggerNoun struct {
		List triggercmd.TriggersCmd `cmd:"" help:"List triggers."`
		triggercmd.TriggerCmd
	}
	eventNoun struct {
		List    eventcmd.EventsCmd       `cmd:"" help:"List, search and follow events."`
		Show    eventcmd.EventCmd        `cmd:"" default:"withargs" help:"Show one event with its receipts."`
		Senders eventcmd.EventSendersCmd `cmd:"" help:"List the largest senders of the last hour and day."`
	}
	agentNoun struct {
		List     runcmd.AgentsListCmd    `cmd:"" help:"List the cluster's agents, their nodes and their problems."`
		Show     agentShowCmd            `cmd:"" help:"Show one agent as the managers see it."`
		Remove   runcmd.AgentsRemoveCmd  `cmd:"" help:"Revoke an agent's access immediately."`
		Upgrade  runcmd.AgentUpgradeCmd  `cmd:"" help:"Replace agents with the programs that the managers serve, in waves."`
		Packages runcmd.AgentPackagesCmd `cmd:"" help:"List the agent packages that this manager serves."`
		Tokens   runcmd.AgentTokensCmd   `cmd:"" help:"List and revoke enrolment tokens."`
		agentcmd.Agent
	}
)

type agentShowCmd struct{ runcmd.AgentsRemoveCmd }

// Run shows the agent.
func (c *agentShowCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *futago.AgentStatus) error {
		all, err := cl.Agents(e.Ctx)
		if err != nil {
			return err
		}
		id, err := c.Find(all)
		if err == nil {
			*out = all[slices.IndexFunc(all, func(a futago.AgentStatus) bool { return a.ID == id })]
		}
		return err
	}, func(t *aligned.Writer, a futago.AgentStatus) {
		_ = yamljson.Write(t, []futago.AgentStatus{a}) // Flush reports write errors
	})
}
