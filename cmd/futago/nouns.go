package main

import (
	"slices"
	"text/tabwriter"

	"github.com/futago/futago/cmd/internal/agentcmd"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

// Without a verb, these nouns show one object in the singular, and list in the plural.
type (
	nodeNoun struct {
		List nodesCmd `cmd:"" help:"List nodes."`
		nodeCmd
	}
	scopeNoun struct {
		List scopesCmd `cmd:"" help:"List scopes."`
		scopeCmd
	}
	sessionNoun struct {
		List sessionsCmd `cmd:"" help:"List job sessions, newest first."`
		sessionCmd
	}
	triggerNoun struct {
		List triggersCmd `cmd:"" help:"List triggers."`
		triggerCmd
	}
	eventNoun struct {
		List    eventsCmd       `cmd:"" help:"List, search and follow events."`
		Show    eventCmd        `cmd:"" default:"withargs" help:"Show one event with its receipts."`
		Senders eventSendersCmd `cmd:"" help:"List the largest senders of the last hour and day."`
	}
	agentNoun struct {
		List     agentsListCmd    `cmd:"" help:"List the cluster's agents, their nodes and their problems."`
		Show     agentShowCmd     `cmd:"" help:"Show one agent as the managers see it."`
		Remove   agentsRemoveCmd  `cmd:"" help:"Revoke an agent's access immediately."`
		Upgrade  agentUpgradeCmd  `cmd:"" help:"Replace agents with the programs that the managers serve, in waves."`
		Packages agentPackagesCmd `cmd:"" help:"List the agent packages that this manager serves."`
		Tokens   agentTokensCmd   `cmd:"" help:"List and revoke enrolment tokens."`
		agentcmd.Agent
	}
)

type agentShowCmd struct{ agentsRemoveCmd }

// Run shows the agent.
func (c *agentShowCmd) Run(e *env) error {
	return call(e, func(cl *client.Client, out *futago.AgentStatus) error {
		all, err := cl.Agents(e.ctx)
		if err != nil {
			return err
		}
		id, err := c.find(all)
		if err == nil {
			*out = all[slices.IndexFunc(all, func(a futago.AgentStatus) bool { return a.ID == id })]
		}
		return err
	}, func(t *tabwriter.Writer, a futago.AgentStatus) {
		_ = yamljson.Write(t, []futago.AgentStatus{a}) // Flush reports write errors
	})
}
