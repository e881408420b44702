package main

import (
	"context"
	"io"
	"net/rpc"
	"os"
	"os/exec"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/host/runstate"
)

// crowd is the process that plays the agents, apart from the one that measures. They talk
// over its standard input and output.
type crowd struct {
	proc *process
	rpc  *rpc.Client
}

func startCrowd(ctx context.Context, logPath string) (*crowd, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, self, "-crowd")
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	p, err := startCommand(cmd, logPath)
	if err != nil {
		return nil, err
	}
	runstate.Deprioritize(cmd.Process.Pid) // real agents take no CPU time from the managers
	return &crowd{proc: p, rpc: rpc.NewClient(pipes{out, in})}, nil
}

func (c *crowd) stop() {
	if c != nil {
		_ = c.rpc.Close() // its end ends the process
		c.proc.stop(os.Interrupt)
	}
}

// begin has agents enrol and serve, see [simagent.Crowd.Run]. It does not wait for them.
func (c *crowd) begin(token string, manners []simagent.Manner) error {
	return c.rpc.Call("Agents.Begin", BeginArgs{token, manners}, new(bool))
}

// came returns since when each agent is there.
func (c *crowd) came() (at []time.Time, err error) {
	err = c.rpc.Call("Agents.Came", true, &at)
	return at, err
}

// take returns what ran since the last call.
func (c *crowd) take() (ran []simagent.Ran, err error) {
	err = c.rpc.Call("Agents.Take", true, &ran)
	return ran, err
}

// pipes are both directions of a connection.
type pipes struct {
	io.Reader
	io.WriteCloser
}

// crowdGarbage lets the agents' process grow rather than take processor time from the
// managers.
const crowdGarbage = 400

// playCrowd is the other end: it serves until its input ends.
func playCrowd(ctx context.Context) error {
	debug.SetGCPercent(crowdGarbage)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s := rpc.NewServer()
	a := &Agents{ctx: ctx}
	if err := s.Register(a); err != nil {
		return err
	}
	s.ServeConn(pipes{os.Stdin, os.Stdout})
	return a.err()
}

// Agents is what can be asked of a process of agents, in the form of package net/rpc.
type Agents struct {
	ctx    context.Context //nolint:containedctx // of the process
	crowd  simagent.Crowd
	failed atomic.Pointer[error]
}

func (a *Agents) err() error {
	if err := a.failed.Load(); err != nil {
		return *err
	}
	return nil
}

// BeginArgs are those of [Agents.Begin].
type BeginArgs struct {
	Token   string
	Manners []simagent.Manner
}

// Begin is called once.
func (a *Agents) Begin(in BeginArgs, _ *bool) error {
	go func() { // ends with the process
		if err := a.crowd.Run(a.ctx, in.Token, in.Manners); err != nil {
			a.failed.Store(&err)
		}
	}()
	return nil
}

// Came is [simagent.Crowd.Came]. It fails when the agents could not be brought up.
func (a *Agents) Came(_ bool, out *[]time.Time) error {
	*out = a.crowd.Came()
	return a.err()
}

// Take is [simagent.Crowd.Take].
func (a *Agents) Take(_ bool, out *[]simagent.Ran) error {
	*out = a.crowd.Take()
	return nil
}
