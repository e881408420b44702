// Package policy applies the limits that an agent's own configuration sets on what the
// managers may run on its host.
package policy

import (
	"os/exec"
	"os/user"

	"github.com/futago/futago/agent/journal"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// Policy is those limits. The zero value allows everything.
type Policy config.AgentRuns

// Check returns an error unless a command may run as a user. An empty name is the agent's user.
func (p Policy) Check(name string) error {
	if p.DenyCommands {
		return futago.Errorf(futago.CodeForbidden, "this host's agent.toml forbids commands (runs.deny_commands)")
	}
	if !p.DenyRoot {
		return nil
	}
	root, err := privileged(name)
	if err == nil && root {
		return futago.Errorf(futago.CodeForbidden, "this host's agent.toml forbids acting as root (runs.deny_root)")
	}
	return err
}

// CheckRelay returns an error unless the agent may check other nodes.
func (p Policy) CheckRelay() error {
	if p.DenyRelay {
		return futago.Errorf(futago.CodeForbidden, "this host's agent.toml forbids relaying checks (runs.deny_relay)")
	}
	return nil
}

// CheckPeer returns an error unless the agent may sign in to a database as a user, through a Unix socket.
// There the agent's own user needs no password, and may be the database's administrator.
func (p Policy) CheckPeer(name string) error {
	own, err := user.Current()
	if err == nil && own.Username != name {
		return nil
	}
	return p.Check("")
}

// Guard wraps the command that starts a run, so that it fails for a forbidden one. A check
// at the start also covers runs that the agent accepted under an earlier configuration.
func (p Policy) Guard(shim func(dir string) *exec.Cmd) func(dir string) *exec.Cmd {
	if !p.DenyCommands && !p.DenyRoot {
		return shim
	}
	return func(dir string) *exec.Cmd {
		if err := p.checkRun(dir); err != nil {
			return &exec.Cmd{Err: err}
		}
		return shim(dir)
	}
}

func (p Policy) checkRun(dir string) error {
	run, err := journal.Load(dir)
	if err != nil {
		return err
	}
	if run.Run.Task != nil { // file, HTTP and transfer jobs act as the agent
		return p.Check("")
	}
	return p.Check(run.Run.User)
}
