package main

import (
	"cmp"
	"log/slog"
	"os"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/internal/agentcmd"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/metric/dashboard"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/version"
)

// globals are the flags of every command that talks to a manager.
type globals struct {
	program.Globals

	API      []string `help:"Managers to connect to (host:port); the default is the local one." env:"FUTAGO_API" placeholder:"HOST:PORT"`
	CA       string   `help:"CA certificate of the cluster (pki/ca.crt)." env:"FUTAGO_CA" placeholder:"FILE"`
	APIToken string   `help:"API token." env:"FUTAGO_TOKEN" placeholder:"TOKEN"`
	Dir      string   `help:"Data directory of this host's manager." env:"FUTAGO_DIR" default:"${dir}"`

	yaml bool // print as YAML what Output calls JSON
}

// settle makes variables of the environment that are set to nothing count as not set.
func (g *globals) settle() {
	g.API = slices.DeleteFunc(g.API, func(a string) bool { return a == "" })
	if g.Output == "yaml" {
		g.Output, g.yaml = "json", true
	}
	g.Dir = cmp.Or(g.Dir, config.Default().DataDir)
}

// cli is the tree of commands.
type cli struct {
	globals

	Setup      setupCmd      `cmd:"" help:"Set up this host as a manager or witness and start it, interactively or unattended."`
	Init       initCmd       `cmd:"" help:"Create the first manager of a new cluster."`
	Join       joinCmd       `cmd:"" help:"Join this host to a cluster, with a token from a manager."`
	Controller controllerCmd `cmd:"" help:"Run this host: trap receivers, floating addresses, and the manager process."`
	Container  containerCmd  `cmd:"" help:"The entry point of the container image."`
	Manager    managerCmd    `cmd:"" hidden:"" help:"The manager process; started by the controller."`
	Witness    witnessCmd    `cmd:"" help:"Run or manage a witness: the third vote of many clusters."`
	Agent      agentNoun     `cmd:"" help:"Run this host's agent, or manage the cluster's agents."`
	Demo       demoCmd       `cmd:"" help:"Run two managers, a witness and sample traps on loopback."`

	Status statusCmd `cmd:"" help:"Show the cluster's redundancy, its problems and what to do."`
	WhatIf whatIfCmd `cmd:"" help:"Predict the effect of each possible fault, worst first."`
	Why    whyCmd    `cmd:"" help:"Show the failover history with causes and timings."`
	Events eventNoun `cmd:"" hidden:"" lists:""`
	Event  eventNoun `cmd:"" help:"Search, follow and confirm events."`

	Monitor    monitorsCmd                    `cmd:"" aliases:"monitors" set:"kind=monitor" help:"Check nodes and services at an interval."`
	Template   templatesCmd                   `cmd:"" aliases:"templates" set:"kind=template" help:"Sets of monitors with parameters, for futago monitor add."`
	Profile    profilesCmd                    `cmd:"" aliases:"profiles" set:"kind=profile" help:"Say where devices keep their CPU, memory, sensors and inventory."`
	SNMP       snmpCmd                        `cmd:"" name:"snmp" help:"Read a node's SNMP variables."`
	Discover   discoverCmd                    `cmd:"" help:"Find hosts, and propose nodes, templates and dependencies."`
	Discovery  kindCmd[discovery.Discovery]   `cmd:"" aliases:"discoveries" set:"kind=discovery" help:"Repeat futago discover at an interval."`
	Credential kindCmd[monitoring.Credential] `cmd:"" aliases:"credentials" set:"kind=credential" help:"SNMP communities and database users that nodes share."`
	Query      queryCmd                       `cmd:"" help:"Evaluate a PromQL expression on the collected values."`
	Series     seriesCmd                      `cmd:"" help:"Find out what fills the metric history, and delete series."`
	Report     reportCmd                      `cmd:"" aliases:"reports" help:"Report availability and job results for a period."`
	Display    displayCmd                     `cmd:"" aliases:"displays" set:"kind=display" help:"Walls and status pages that open without a sign-in."`
	Timeline   timelineCmd                    `cmd:"" help:"Show what happened: alerts, notes, changes, jobs, failovers and log lines."`
	Dashboard  kindCmd[dashboard.Dashboard]   `cmd:"" aliases:"dashboards" set:"kind=dashboard" help:"Saved graphs of the console."`
	Import     importCmd                      `cmd:"" help:"Convert the configuration of another monitoring system."`
	alertingCmds
	ruleCmds
	guestCmds

	Nodes      nodeNoun      `cmd:"" hidden:"" lists:""`
	Node       nodeNoun      `cmd:"" help:"Manage nodes."`
	Scopes     scopeNoun     `cmd:"" hidden:"" lists:""`
	Scope      scopeNoun     `cmd:"" help:"Manage scopes, which group nodes."`
	Repository repositoryCmd `cmd:"" help:"Export and import nodes and scopes, and register agent hosts automatically."`

	Run      runCmd      `cmd:"" help:"Run a command on nodes, and print its output."`
	Runs     runsCmd     `cmd:"" help:"List, show and stop commands on nodes."`
	Winrm    winrmCmd    `cmd:"" help:"Check, query and configure a Windows node without an agent."`
	Job      jobsCmd     `cmd:"" aliases:"jobs" help:"Define jobs, plan them and run them."`
	Sessions sessionNoun `cmd:"" hidden:"" lists:""`
	Session  sessionNoun `cmd:"" help:"List, show and operate job sessions."`
	Triggers triggerNoun `cmd:"" hidden:"" lists:""`
	Trigger  triggerNoun `cmd:"" help:"Start jobs on a schedule, an event or a file."`
	Group    groupsCmd   `cmd:"" aliases:"groups" help:"Failover groups: addresses, mounts, services and scripts that run on one manager's host at a time."`
	LB       lbCmd       `cmd:"" name:"lb" help:"Show, drain, diagnose and import load-balanced services."`
	Settings settingsCmd `cmd:"" help:"Show and change the settings of trap intake."`
	User     userCmd     `cmd:"" aliases:"users" help:"Manage users."`
	Login    loginCmd    `cmd:"" help:"Sign in to a cluster, so that later commands need no connection flags."`
	Logout   logoutCmd   `cmd:"" help:"Delete the saved login."`
	Token    tokenCmd    `cmd:"" aliases:"tokens" help:"Manage API tokens, join tokens and agent enrolment tokens."`
	Agents   agentNoun   `cmd:"" hidden:"" lists:""`
	Switch   switchCmd   `cmd:"" help:"Transfer leadership to the other manager."`

	Tzdata    tzdataCmd   `cmd:"" help:"Show and update the time zone rules of schedules."`
	Calendars calendarCmd `cmd:"" hidden:"" lists:"" set:"kind=calendar"`
	Calendar  calendarCmd `cmd:"" set:"kind=calendar" help:"Show and change calendars: business days, holidays, hours."`

	Drill       drillCmd       `cmd:"" help:"Practise a failover on the running cluster, and measure it."`
	Recover     recoverCmd     `cmd:"" help:"Diagnose and repair this host."`
	Maintenance maintenanceCmd `cmd:"" help:"Suppress alarms during maintenance of one manager's host."`
	Backup      backupCmd      `cmd:"" help:"Back up the history and the settings, or verify a backup."`
	Restore     restoreCmd     `cmd:"" help:"Create the first manager of a cluster from a backup."`
	Seize       seizeCmd       `cmd:"" help:"Force a stopped manager to continue alone when the third vote cannot allow it."`
	Replay      replayCmd      `cmd:"" help:"Import events from a manager whose history was abandoned."`
	Diag        diagCmd        `cmd:"" help:"Collect a support bundle from both hosts, or print a timeline of their logs."`
	Verify      verifyCmd      `cmd:"" help:"Check the log and the database of a stopped member, entry by entry and row by row."`

	retentionCmds
	safeguardCmds
	fenceCmds
	Pair kindCmd[groupdef.Pair] `cmd:"" aliases:"pairs" set:"kind=pair" help:"Two nodes that run failover groups."`
	accessCmds

	Edit   editCmd   `cmd:"" help:"Change one object in your editor."`
	Export exportCmd `cmd:"" help:"Write the whole configuration to a directory."`
	Apply  applyCmd  `cmd:"" help:"Make the configuration match a directory, and print the diff."`

	References referencesCmd `cmd:"" help:"List the references that lead nowhere, or what uses an object."`

	Sambamon monitorCmd `cmd:"" passthrough:"" help:"Monitor a Samba share, and exit when it fails."`
	Nfsmon   monitorCmd `cmd:"" passthrough:"" help:"Monitor an NFS export, and exit when it fails."`

	Explain        explainCmd       `cmd:"" help:"Describe the fields of a kind of object."`
	HelpCommand    helpCmd          `cmd:"" name:"help" help:"Show the help of a command."`
	VersionCommand versionCmd       `cmd:"" name:"version" help:"Print the version."`
	Completion     completionCmd    `cmd:"" help:"Print a completion script for your shell."`
	CompleteNames  namesCmd         `cmd:"" hidden:"" help:"Print the names of objects, for completion."`
	Version        kong.VersionFlag `help:"Print the version."`
}

// vars are the defaults that stand in the help.
func vars() map[string]string {
	return map[string]string{"version": version.String(), "dir": config.Default().DataDir, "config": defaultConfig, "agent_config": agentcmd.DefaultConfig()}
}

// defaultConfig is where a host's configuration is.
const defaultConfig = "/etc/futago/futago.toml"

// examples lays out the examples of a command's help: indented, so that lines
// stay lines.
func examples(lines ...string) string { return "Examples:\n\n  " + strings.Join(lines, "\n  ") }

// logger writes to standard error, for journald.
func (g *globals) logger() *slog.Logger { return g.Logger(os.Stderr) }
