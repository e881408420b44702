package main

import (
	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/futago/internal/accesscmd"
	"github.com/futago/futago/cmd/futago/internal/alertcmd"
	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/clustercmd"
	"github.com/futago/futago/cmd/futago/internal/eventcmd"
	"github.com/futago/futago/cmd/futago/internal/groupcmd"
	"github.com/futago/futago/cmd/futago/internal/jobcmd"
	"github.com/futago/futago/cmd/futago/internal/metriccmd"
	"github.com/futago/futago/cmd/futago/internal/monitorcmd"
	"github.com/futago/futago/cmd/futago/internal/nodecmd"
	"github.com/futago/futago/cmd/futago/internal/recoverycmd"
	"github.com/futago/futago/cmd/futago/internal/runcmd"
	"github.com/futago/futago/cmd/futago/internal/setupcmd"
	"github.com/futago/futago/cmd/futago/internal/sitecmd"
	"github.com/futago/futago/cmd/futago/internal/triggercmd"
	"github.com/futago/futago/cmd/internal/agentcmd"
	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/metric/dashboard"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/version"
)

// grammar is the tree of commands.
type grammar struct {
	cli.Globals

	Setup      setupcmd.SetupCmd      `cmd:"" help:"Set up this host as a manager or witness and start it, interactively or unattended."`
	Init       setupcmd.InitCmd       `cmd:"" help:"Create the first manager of a new cluster."`
	Join       setupcmd.JoinCmd       `cmd:"" help:"Join this host to a cluster, with a token from a manager."`
	Controller setupcmd.ControllerCmd `cmd:"" hidden:"" help:"Run this host: trap receivers, floating addresses, and the manager process."`
	Container  setupcmd.ContainerCmd  `cmd:"" help:"The entry point of the container image."`
	Manager    setupcmd.ManagerCmd    `cmd:"" hidden:"" help:"The manager process; started by the controller."`
	Witness    setupcmd.WitnessCmd    `cmd:"" help:"Run or manage a witness: the third vote of many clusters."`
	Agent      agentNoun              `cmd:"" help:"Run this host's agent, or manage the cluster's agents."`
	Demo       setupcmd.DemoCmd       `cmd:"" help:"Run two managers, a witness and sample traps on loopback."`

	Status clustercmd.StatusCmd `cmd:"" help:"Show the cluster's redundancy, its problems and what to do."`
	WhatIf clustercmd.WhatIfCmd `cmd:"" help:"Predict the effect of each possible fault, worst first."`
	Why    clustercmd.WhyCmd    `cmd:"" help:"Show the failover history with causes and timings."`
	Events eventNoun            `cmd:"" hidden:"" lists:""`
	Event  eventNoun            `cmd:"" help:"Search, follow and confirm events."`

	Monitor    monitorcmd.MonitorsCmd             `cmd:"" aliases:"monitors" set:"kind=monitor" help:"Check nodes and services at an interval."`
	Template   monitorcmd.TemplatesCmd            `cmd:"" aliases:"templates" set:"kind=template" help:"Sets of monitors with parameters, for futago monitor add."`
	Profile    monitorcmd.ProfilesCmd             `cmd:"" aliases:"profiles" set:"kind=profile" help:"Say where devices keep their CPU, memory, sensors and inventory."`
	SNMP       monitorcmd.SNMPCmd                 `cmd:"" name:"snmp" help:"Read a node's SNMP variables."`
	Discover   monitorcmd.DiscoverCmd             `cmd:"" help:"Find hosts, and propose nodes, templates and dependencies."`
	Discovery  cli.KindCmd[discovery.Discovery]   `cmd:"" aliases:"discoveries" set:"kind=discovery" help:"Repeat futago discover at an interval."`
	Credential cli.KindCmd[monitoring.Credential] `cmd:"" aliases:"credentials" set:"kind=credential" help:"SNMP communities and database users that nodes share."`
	Query      metriccmd.QueryCmd                 `cmd:"" help:"Evaluate a PromQL expression on the collected values."`
	Series     metriccmd.SeriesCmd                `cmd:"" help:"Find out what fills the metric history, and delete series."`
	Report     metriccmd.ReportCmd                `cmd:"" aliases:"reports" help:"Report availability and job results for a period."`
	Display    metriccmd.DisplayCmd               `cmd:"" aliases:"displays" set:"kind=display" help:"Walls and status pages that open without a sign-in."`
	Timeline   sitecmd.TimelineCmd                `cmd:"" help:"Show what happened: alerts, notes, changes, jobs, failovers and log lines."`
	Dashboard  cli.KindCmd[dashboard.Dashboard]   `cmd:"" aliases:"dashboards" set:"kind=dashboard" help:"Saved graphs of the console."`
	Import     sitecmd.ImportCmd                  `cmd:"" help:"Convert the configuration of another monitoring system."`
	alertcmd.AlertingCmds
	alertcmd.RuleCmds
	groupcmd.GuestCmds

	Nodes      nodeNoun              `cmd:"" hidden:"" lists:""`
	Node       nodeNoun              `cmd:"" help:"Manage nodes."`
	Scopes     scopeNoun             `cmd:"" hidden:"" lists:""`
	Scope      scopeNoun             `cmd:"" help:"Manage scopes, which group nodes."`
	Repository nodecmd.RepositoryCmd `cmd:"" help:"Export and import nodes and scopes, and register agent hosts automatically."`

	Run      runcmd.RunCmd        `cmd:"" help:"Run a command on nodes, and print its output."`
	Runs     runcmd.RunsCmd       `cmd:"" help:"List, show and stop commands on nodes."`
	Winrm    runcmd.WinRMCmd      `cmd:"" help:"Check, query and configure a Windows node without an agent."`
	Job      jobcmd.JobsCmd       `cmd:"" aliases:"jobs" help:"Define jobs, plan them and run them."`
	Sessions sessionNoun          `cmd:"" hidden:"" lists:""`
	Session  sessionNoun          `cmd:"" help:"List, show and operate job sessions."`
	Triggers triggerNoun          `cmd:"" hidden:"" lists:""`
	Trigger  triggerNoun          `cmd:"" help:"Start jobs on a schedule, an event or a file."`
	Group    groupcmd.GroupsCmd   `cmd:"" aliases:"groups" help:"Failover groups: addresses, mounts, services and scripts that run on one of two hosts: the managers' or a pair's."`
	LB       groupcmd.LBCmd       `cmd:"" name:"lb" help:"Show, drain, diagnose and import load-balanced services."`
	Settings eventcmd.SettingsCmd `cmd:"" help:"Show and change the settings of trap intake."`
	User     accesscmd.UserCmd    `cmd:"" aliases:"users" help:"Manage users."`
	Login    accesscmd.LoginCmd   `cmd:"" help:"Sign in to a cluster, so that later commands need no connection flags."`
	Logout   accesscmd.LogoutCmd  `cmd:"" help:"End the saved login, and delete it."`
	Token    accesscmd.TokenCmd   `cmd:"" aliases:"tokens" help:"Manage API tokens, join tokens and agent enrolment tokens."`
	Agents   agentNoun            `cmd:"" hidden:"" lists:""`
	Switch   clustercmd.SwitchCmd `cmd:"" help:"Transfer leadership to the other manager."`

	Site      cli.KindCmd[sitezone.Site] `cmd:"" set:"kind=site" help:"The time zone of whatever names none."`
	Tzdata    triggercmd.TzdataCmd       `cmd:"" help:"Show and update the time zone rules of schedules."`
	Calendars triggercmd.CalendarCmd     `cmd:"" hidden:"" lists:"" set:"kind=calendar"`
	Calendar  triggercmd.CalendarCmd     `cmd:"" set:"kind=calendar" help:"Show and change calendars: business days, holidays, hours."`

	Drill       clustercmd.DrillCmd       `cmd:"" help:"Practise a failover on the running cluster, and measure it."`
	Recover     recoverycmd.RecoverCmd    `cmd:"" help:"Diagnose and repair this host."`
	Maintenance clustercmd.MaintenanceCmd `cmd:"" help:"Suppress alarms during maintenance of one host: a manager's or a pair's."`
	Backup      recoverycmd.BackupCmd     `cmd:"" help:"Back up the history and the settings, or verify a backup."`
	Restore     recoverycmd.RestoreCmd    `cmd:"" help:"Create the first manager of a cluster from a backup."`
	Seize       recoverycmd.SeizeCmd      `cmd:"" help:"Force a stopped manager to continue alone when the third vote cannot allow it."`
	Replay      recoverycmd.ReplayCmd     `cmd:"" help:"Import events from a manager whose history was abandoned."`
	Diag        clustercmd.DiagCmd        `cmd:"" help:"Collect a support bundle from both hosts, or print a timeline of their logs."`
	Verify      recoverycmd.VerifyCmd     `cmd:"" help:"Check the log and the database of a stopped member, entry by entry and row by row."`

	recoverycmd.RetentionCmds
	clustercmd.SafeguardCmds
	groupcmd.FenceCmds
	Pair cli.KindCmd[groupdef.Pair] `cmd:"" aliases:"pairs" set:"kind=pair" help:"Two nodes that run failover groups."`
	accesscmd.AccessCmds

	Edit   cli.EditCmd       `cmd:"" help:"Change one object in your editor."`
	Export sitecmd.ExportCmd `cmd:"" help:"Write the whole configuration to a directory."`
	Apply  sitecmd.ApplyCmd  `cmd:"" help:"Make the configuration match a directory, and print the diff."`

	References sitecmd.ReferencesCmd `cmd:"" help:"List the references that lead nowhere, or what uses an object."`

	Sambamon groupcmd.MonitorCmd `cmd:"" passthrough:"" help:"Monitor a Samba share, and exit when it fails."`
	Nfsmon   groupcmd.MonitorCmd `cmd:"" passthrough:"" help:"Monitor an NFS export, and exit when it fails."`

	Explain        sitecmd.ExplainCmd `cmd:"" help:"Describe the fields of a kind of object."`
	HelpCommand    helpCmd            `cmd:"" name:"help" help:"Show the help of a command."`
	VersionCommand versionCmd         `cmd:"" name:"version" help:"Print the version."`
	Completion     completionCmd      `cmd:"" help:"Print a completion script for your shell."`
	CompleteNames  namesCmd           `cmd:"" hidden:"" help:"Print the names of objects, for completion."`
	Version        kong.VersionFlag   `help:"Print the version."`
}

// vars are the defaults that stand in the help.
func vars() map[string]string {
	return map[string]string{"version": version.String(), "dir": config.Default().DataDir, "config": cli.DefaultConfig, "agent_config": agentcmd.DefaultConfig()}
}
