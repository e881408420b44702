// Package demo runs a whole cluster on loopback: a witness, two managers, two agents,
// a failover group and a trickle of sample traps. The parts are separate processes, so that
// one can be killed and watched.
package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
)

// Options of a demonstration.
type Options struct {
	// Dir takes everything and is kept for the next time; when empty, a
	// temporary one that is removed at the end.
	Dir string
	// Out takes what people read.
	Out io.Writer
	// Rate is sample traps a second.
	Rate float64
	// Restart is how long a killed process stays away.
	Restart time.Duration
	// Net is the first three bytes of the addresses: all of 127.0.0.0/8 is this
	// host. "127.0.0" when empty.
	Net string
	// Small leaves out the sample site, as a Rate of 0 does.
	Small bool
}

// Ports, none of which needs root.
const (
	portAPI, portCluster, portWitness, portController = "7700", "7701", "7702", "7704"

	portSyslog, portSyslogTLS = "5514", "6514"
	portCustom, portCustomTLS = "8082", "8083"
	portSNMP                  = "1162"
)

// demo is one demonstration.
type demo struct {
	o   Options
	exe string
	net string // first three bytes of all addresses
	// The hosts: one for the witness and each manager.
	hostA, hostB, hostW string
	// memory is a directory on a memory file system, which lasts as long as this run.
	memory string

	parts  *errgroup.Group
	user   string
	secret string
}

// Run serves until ctx ends.
func Run(ctx context.Context, o Options) (err error) {
	exe, err := os.Executable()
	if err != nil {
		return err
	}
	net := cmp.Or(o.Net, "127.0.0")
	d := &demo{exe: exe, user: "demo", net: net, hostA: net + ".11", hostB: net + ".12", hostW: net + ".13"}
	if err := d.checkPorts(ctx); err != nil {
		return err
	}
	end := "Stopped. Everything is kept in " + o.Dir + "; the same command resumes it."
	if o.Dir == "" {
		if o.Dir, err = os.MkdirTemp("", "futago-demo-"); err != nil {
			return err
		}
		end = "Stopped, and " + o.Dir + " removed."
		defer func() { err = errors.Join(err, os.RemoveAll(o.Dir)) }()
		if err := os.Chmod(o.Dir, 0o711); err != nil { // another user's command must reach its script
			return err
		}
	} else if err := os.MkdirAll(o.Dir, 0o711); err != nil {
		return futago.Errorf(futago.CodeInvalid, "the directory cannot be created").WithAction("choose another one with --data").Wrap(err)
	}
	stopping := context.AfterFunc(ctx, func() { fmt.Fprintln(o.Out, "\nStopping …") })
	defer stopping()
	if o.Dir, err = filepath.Abs(o.Dir); err != nil {
		return err
	}
	d.o = o
	if d.memory, err = os.MkdirTemp("/dev/shm", "futago-demo-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(d.memory)) }()
	var running context.Context
	d.parts, running = errgroup.WithContext(ctx)
	d.parts.Go(func() error { return d.start(running) })
	err = d.parts.Wait()
	if left := d.awaitGuards(); left != nil {
		return left
	}
	if ctx.Err() != nil {
		// Whatever was under way broke off because of the signal.
		fmt.Fprintln(o.Out, end)
		return nil
	}
	return err
}

// start brings the parts up in the order in which an operator would.
func (d *demo) start(ctx context.Context) error {
	fmt.Fprintf(d.o.Out, "Starting a witness, two managers and two agents in %s …\n", d.o.Dir)
	if err := d.linkProgram(); err != nil {
		return err
	}
	if err := d.startShop(ctx); err != nil {
		return err
	}
	wdir := d.path("witness")
	invitation := ""
	if !member.Exists(d.path("a")) {
		var err error
		invitation, err = d.futago(ctx, "witness", "invite", "--data", wdir, "--cluster", "demo", "--replace", "--url", "https://"+d.hostW+":"+portWitness)
		if err != nil {
			return err
		}
	}
	d.supervise(ctx, "witness", "witness", "run", "--data", wdir, "--listen", d.hostW+":"+portWitness)
	if err := d.writeOwnPID(); err != nil {
		return err
	}
	for _, m := range []struct{ name, host string }{{"a", d.hostA}, {"b", d.hostB}} {
		config := d.path(m.name + ".toml")
		if err := writeConfig(config, d.path(m.name), m.host); err != nil {
			return err
		}
		if !member.Exists(d.path(m.name)) || invitation != "" {
			if err := d.make(ctx, m.name, invitation, "--config", config, "--cluster", m.host+":"+portCluster); err != nil {
				return err
			}
		}
		if err := d.linkRunDir(m.name); err != nil {
			return err
		}
		d.supervise(ctx, "manager "+m.name, "controller", "--config", config)
		d.supervise(ctx, groupService(m.name), "groups", "serve", "--config", config)
	}
	if err := d.retry(ctx, func() error { return d.full(ctx) }); err != nil {
		return err
	}
	// These do not depend on each other, and mostly wait.
	steps, stepping := errgroup.WithContext(ctx)
	steps.Go(func() error { return d.addUser(stepping) })
	steps.Go(func() error { return d.writeShellFile(stepping) })
	newGroup := false
	steps.Go(func() (err error) {
		newGroup, err = d.addGroup(stepping)
		return err
	})
	steps.Go(func() error { return d.startAgents(ctx) }) // the agents outlive this step
	if err := steps.Wait(); err != nil {
		return err
	}
	if err := d.startSite(ctx); err != nil {
		return err
	}
	if err := d.startAlerts(ctx); err != nil {
		return err
	}
	if err := d.startDevices(ctx); err != nil {
		return err
	}
	if newGroup {
		if err := d.awaitGroup(ctx); err != nil {
			return err
		}
	}
	d.explain()
	return d.trickle(ctx)
}

// make initialises manager a, or joins b to it.
func (d *demo) make(ctx context.Context, name, invitation string, where ...string) error {
	if name == "a" {
		return d.retry(ctx, func() error {
			_, err := d.futago(ctx, append([]string{"init", "--name", "demo", "--witness", strings.TrimSpace(invitation)}, where...)...)
			return err
		})
	}
	var token string
	err := d.retry(ctx, func() (err error) {
		token, err = d.futago(ctx, "token", "join", "--dir", d.path("a"), "--member", name)
		return err
	})
	if err != nil {
		return err
	}
	return d.retry(ctx, func() error {
		_, err := d.futago(ctx, append(append([]string{"join"}, where...), strings.TrimSpace(token))...)
		return err
	})
}

func (d *demo) path(name string) string { return filepath.Join(d.o.Dir, name) }

// startLimit bounds how long a part may take to come up.
const startLimit = 60 * time.Second

// retry repeats f while what it needs is not up yet, or has been killed and is yet to restart.
func (d *demo) retry(ctx context.Context, f func() error) error {
	deadline := time.After(startLimit + d.o.Restart)
	for {
		err := f()
		switch futago.CodeOf(err) {
		case futago.CodeUnavailable, futago.CodeUnknown, futago.CodeNotLeader:
		default:
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-deadline:
			return fmt.Errorf("the demo did not start: %w", err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}
