package agentcmd

import (
	"os"
	"os/exec"
	"time"

	"github.com/futago/futago/agent"
	"github.com/futago/futago/agent/process"
)

const exitTimeout = 15 * time.Second

// plainProcess is an agent that no known service manager runs.
type plainProcess struct {
	args, env []string
	directory string
	log       *os.File
	started   process.ID // by respawn
}

// respawn ends the agent of a data directory, and starts it as it was started before.
func (p *plainProcess) respawn(program, dir string, running process.ID) error {
	terminate(running)
	terminate(p.started)
	time.Sleep(steady) // another supervisor may restart it
	if _, restarted, _ := agent.ReadStatus(dir); restarted {
		return nil
	}
	cmd := &exec.Cmd{Path: program, Args: p.args, Env: p.env, Dir: p.directory, SysProcAttr: process.Detached()}
	if p.log != nil {
		cmd.Stdout, cmd.Stderr = p.log, p.log
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	p.started, _ = process.Find(cmd.Process.Pid) // it may have exited
	go func() { _ = cmd.Wait() }()
	return nil
}

// awaitExit reports whether a process has ended within a time.
func awaitExit(id process.ID, limit time.Duration) bool {
	for end := time.Now().Add(limit); id.Alive() && time.Now().Before(end); {
		time.Sleep(statusGap)
	}
	return !id.Alive()
}
