package agent

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/futago/futago/agent/polls"
	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// trial asks which nodes the agent would serve, without taking orders.
func trial(ctx context.Context, c config.Agent, up *uplink.Uplink) (o futago.AgentOrders, err error) {
	s, _, _ := ReadStatus(c.DataDir) // the leader must not count the running process as a rival
	if s.Instance == "" {
		s = newStatus(rand.Text(), "")
	}
	p := introduce(c, &s, lookAtHost(c.HostName))
	p.Trial = true
	err = up.Try(ctx, polls.Path, p, &o, 0)
	return o, err
}

// announceStop tells the leader that the agent is being stopped, so that an alert can tell that from a crash.
// It makes one short attempt, because a shutdown must not wait for a manager.
func (a *agent) announceStop(ctx context.Context) {
	shutdown := hostShutdown(context.WithoutCancel(ctx))
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 500*time.Millisecond)
	defer cancel()
	p := introduce(a.cfg, &a.status, lookAtHost(a.cfg.HostName))
	p.Trial, p.Stopping, p.Shutdown = true, true, string(shutdown)
	_ = a.up.Try(ctx, polls.Path, p, new(futago.AgentOrders), 0) // the alert then says that there was no notice
}

// hostShutdown returns how systemd is taking the host down, or "" if it is not.
func hostShutdown(ctx context.Context) monitoring.Shutdown {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for _, unit := range unitgraph.Starting(ctx) {
		switch unit {
		case "reboot.target", "kexec.target", "soft-reboot.target":
			return monitoring.Reboot
		case "poweroff.target", "halt.target":
			return monitoring.PowerOff
		}
	}
	return ""
}

// Problem returns what the leader finds wrong with the agent's nodes, if it replies promptly.
func Problem(ctx context.Context, c config.Agent) string {
	_, up, err := connect(c)
	if err != nil {
		return ""
	}
	defer up.Close()
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	o, err := trial(ctx, c, up)
	if err != nil { // the uplink has moved on to the other manager
		o, _ = trial(ctx, c, up)
	}
	return o.Problem
}
