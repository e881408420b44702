package fencing

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
)

type drillOrder struct {
	device fence.Device
	by     string
	result *fence.DrillResult
}

// Drill starts to power the peer's host off and on with a device, by default the first.
// [Fencer.Status] shows its progress.
func (f *Fencer) Drill(ctx context.Context, name, by string) (fence.DrillResult, error) {
	list := f.usable(ctx)
	i := slices.IndexFunc(list, func(d device) bool { return name == "" || d.Name == name })
	started := fence.DrillResult{StartedAt: time.Now().UTC()}
	switch {
	case len(list) == 0:
		return started, futago.Errorf(futago.CodeNotFound, "the standby's host %s has no fence device", f.peer).WithAction("see futago fence-device set --help")
	case i < 0:
		return started, futago.Errorf(futago.CodeNotFound, "the standby's host %s has no fence device %q", f.peer, name).WithAction("to test a device of the leader's host, run futago switch first")
	case list[i].Restored:
		return started, futago.Errorf(futago.CodeConflict, "fence device %s: %v", list[i].Name, list[i].Unconfirmed())
	case !f.cluster.PeerAnswers(ctx):
		return started, futago.Errorf(futago.CodeConflict, "host %s does not answer, so a drill would prove nothing", f.peer)
	}
	select {
	case f.drills <- drillOrder{list[i].Device, by, new(started)}:
		return started, nil
	case <-time.After(f.heartbeat):
		return started, futago.Errorf(futago.CodeConflict, "host %s is already being fenced", f.peer)
	}
}

func (f *Fencer) runDrill(ctx context.Context, o drillOrder) {
	update := func(change func()) {
		f.mu.Lock()
		defer f.mu.Unlock()
		change()
	}
	update(func() { f.drill = o.result })
	err := f.powerCycle(ctx, o, func(step string) { update(func() { o.result.Steps = append(o.result.Steps, step) }) })
	if v := f.verdicts.of(o.device); err == nil {
		f.record(verdict{Target: v.Target, DrilledAt: time.Now().UTC()})
	} else if ctx.Err() == nil {
		f.record(verdict{Target: v.Target, Problem: "its last drill failed: " + err.Error(), Misdirected: v.Misdirected || errors.Is(err, errMisdirected)})
		f.cluster.Report(futago.SeverityError, "the fence drill failed: "+err.Error())
	}
	update(func() {
		o.result.Done = true
		if err != nil {
			o.result.Problem = err.Error()
		}
	})
}

func (f *Fencer) powerCycle(ctx context.Context, o drillOrder, step func(string)) error {
	d := o.device
	// This is what a restart finds if the device cuts this host's own power.
	suspect := verdict{Target: f.verdicts.of(d).Target, Misdirected: true, Problem: fmt.Sprintf("manager %s stopped during its drill, so it may control that host instead", f.self)}
	if err := f.verdicts.with(suspect).save(f.path); err != nil {
		return err
	}
	start := time.Now()
	if _, err := f.cluster.Call(ctx, d, fence.PowerOff); err != nil {
		return fmt.Errorf("fence device %s: %w", d.Name, err)
	}
	took := time.Since(start).Round(100 * time.Millisecond)
	how := fmt.Sprintf("fence device %s powered host %s off in %s", d.Name, f.peer, took)
	// The peer answered until it lost power, so the proof needs a query that begins now.
	confirmed := f.begin()
	state, err := f.cluster.Call(ctx, d, fence.Query)
	switch {
	case err != nil:
	case !state.Off:
		err = errStillOn
	case f.staysSilent(ctx) != nil || f.cluster.PeerAnswers(ctx):
		err = errMisdirected
	}
	if err != nil {
		return errors.Join(fmt.Errorf("fence device %s: %w", d.Name, err), f.powerOn(ctx, d))
	}
	confirmed(ctx, proof{by: futago.FencedPoweredOff, drill: true, text: "drill by " + o.by + ": " + how})
	step(how + ", and the host stopped answering")
	if took >= d.StandbyDelay() && f.peer.Valid() { // only managers fence each other
		step(fmt.Sprintf("warning: that exceeds its delay of %s; raise the delay of both hosts' devices, or a partition can power off both", d.StandbyDelay()))
	}
	if err := f.powerOn(ctx, d); err != nil {
		return err
	}
	step(fmt.Sprintf("host %s is powered on again", f.peer))
	return nil
}
