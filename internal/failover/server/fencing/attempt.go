package fencing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

const (
	retryPause = 10 * time.Second
	// minGrace keeps a short heartbeat timeout from powering off a host for a brief pause.
	minGrace = 500 * time.Millisecond
	// reconnectTime is for the managers to find each other after an outage of the whole network.
	reconnectTime = 3 * time.Second
	// controllerGrace, in heartbeat timeouts, lets a controller replace a hung or dead manager,
	// and a host in maintenance end a pause.
	controllerGrace = 30
	powerOnTries    = 3
)

var errStillOn = errors.New("it still reports the host as on")

// attempt fences for one demand.
type attempt struct {
	*Fencer
	need demand
	// struck is the last device that was told to power the host off, whatever it answered.
	struck *fence.Device
}

// serve fences until the present demand is met or withdrawn.
func (f *Fencer) serve(ctx context.Context) {
	a := attempt{Fencer: f, need: f.demand()}
	if a.need.since.IsZero() {
		return
	}
	needed, withdraw := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() {
		defer withdraw()
		for needed.Err() == nil && f.demand() == a.need {
			task.Sleep(needed, f.heartbeat/10)
		}
	})
	if a.need.vote {
		task.Sleep(needed, time.Until(a.need.since.Add(f.heartbeat)))
	}
	off := false
	for needed.Err() == nil && !off {
		confirmed := f.begin()
		if how, err := a.tryDevices(needed); err == nil {
			off = true
			confirmed(ctx, how)
		} else if needed.Err() == nil {
			f.fail(err.Error())
			task.Sleep(needed, retryPause)
		}
	}
	withdraw()
	watcher.Wait()
	f.fail("")
	f.recheck()
	f.Wake() // another demand may have replaced this one
	a.restore(ctx, off)
}

// restore powers on a host that this manager has powered off. A call that was cancelled
// because the peer answered may still take effect, so the next attempt inherits that duty.
func (a *attempt) restore(ctx context.Context, off bool) {
	if a.struck != nil {
		a.owed, a.owedAt = a.struck, time.Now()
	}
	d := a.owed
	if !off || d == nil {
		return
	}
	a.owed = nil
	if d.StayOff || a.need.since.Sub(a.owedAt) > time.Minute {
		return
	}
	if err := a.powerOn(ctx, *d); err != nil {
		a.cluster.Report(futago.SeverityError, err.Error())
	}
}

func (f *Fencer) powerOn(ctx context.Context, d fence.Device) (err error) {
	for range powerOnTries {
		if _, err = f.cluster.Call(ctx, d, fence.PowerOn); err == nil {
			f.cluster.Report(futago.SeverityNotice, fmt.Sprintf("fence device %s powered host %s on again", d.Name, f.peer))
			f.recheck()
			return nil
		}
		task.Sleep(ctx, time.Second)
	}
	return fmt.Errorf("fence device %s did not power host %s on again, so start it by hand: %w", d.Name, f.peer, err)
}

func (f *Fencer) fail(why string) {
	f.mu.Lock()
	first := f.failure == "" && why != ""
	f.failure = why
	f.mu.Unlock()
	if first {
		f.cluster.Report(futago.SeverityCritical, fmt.Sprintf("host %s cannot be fenced: %s", f.peer, why))
	}
}

func (a *attempt) tryDevices(ctx context.Context) (how proof, _ error) {
	var problems []string
	for _, d := range a.usable(ctx) {
		how, err := a.try(ctx, d)
		if err == nil || ctx.Err() != nil {
			return how, err
		}
		problems = append(problems, fmt.Sprintf("%s: %v", d.Name, err))
	}
	if problems == nil {
		return proof{}, errors.New("it has no fence device")
	}
	return proof{}, errors.New(strings.Join(problems, "; "))
}

// try asks for the power state first. A host that is already off needs no delay, and
// the delay for a running one must begin when its device can be reached.
func (a *attempt) try(ctx context.Context, d device) (how proof, _ error) {
	if d.misdirected {
		return proof{}, errMisdirected
	}
	state, err := a.query(ctx, d.Device)
	switch {
	case err != nil:
		return proof{}, err
	case state.Off:
		return proof{by: futago.FencedFoundOff, text: fmt.Sprintf("fence device %s confirmed that host %s is off", d.Name, a.peer)}, a.staysOff(ctx)
	case a.need.vote:
		err = a.awaitTurn(ctx, d)
	default:
		err = a.awaitGroupsTurn(ctx, d)
	}
	if err != nil {
		return proof{}, err
	}
	start := time.Now()
	a.struck = &d.Device
	if err := a.powerOff(ctx, d.Device); err != nil {
		return proof{}, err
	}
	text := fmt.Sprintf("fence device %s powered host %s off in %s", d.Name, a.peer, time.Since(start).Round(100*time.Millisecond))
	return proof{by: futago.FencedPoweredOff, text: text}, a.staysSilent(ctx)
}

// powerOff succeeds only if the device reports the host as off. One that answers but leaves
// the host on would pass every check, so that becomes its verdict.
func (f *Fencer) powerOff(ctx context.Context, d fence.Device) error {
	r, err := f.cluster.Call(ctx, d, fence.PowerOff)
	if !r.Off {
		var unknown error
		r, unknown = f.query(ctx, d)
		if unknown != nil {
			return cmp.Or(err, unknown)
		}
	}
	v := f.verdicts.of(d)
	if !r.Off {
		err = cmp.Or(err, errStillOn)
		v.Problem = "it did not power the host off: " + err.Error()
		f.record(v)
		return err
	}
	if v.Problem != "" {
		v.Problem = ""
		f.record(v)
	}
	return nil
}

// staysOff is staysSilent for a host that was found off, and may only be suspended. One that
// returns too soon to notice its pause (F6) must get the chance to answer first.
func (a *attempt) staysOff(ctx context.Context) error {
	if a.need.vote {
		task.Sleep(ctx, time.Until(a.need.since.Add(rule.PauseLimit+a.heartbeat/5)))
	}
	return cmp.Or(ctx.Err(), a.staysSilent(ctx))
}

// staysSilent catches a device that controls another machine. The controller's view of its
// paths is up to two heartbeat timeouts old.
func (f *Fencer) staysSilent(ctx context.Context) error {
	for end := time.Now().Add(4 * f.heartbeat); f.cluster.Situation().ControllerAnswers; task.Sleep(ctx, f.heartbeat/10) {
		if ctx.Err() != nil || time.Now().After(end) {
			return errMisdirected
		}
	}
	return nil
}

// awaitTurn staggers the managers, so that one survives a partition. Safety does not depend on it.
// The regular checks are seconds behind, so the last thing before the order is a fresh look.
func (a *attempt) awaitTurn(ctx context.Context, d device) error {
	late := time.Since(a.need.since) - a.heartbeat - d.usual
	from := time.Now().Add(max(a.heartbeat, minGrace) + min(max(late, 0), reconnectTime))
	lookFailed := false
	for ; ctx.Err() == nil; task.Sleep(ctx, a.heartbeat/10) {
		s := a.cluster.Situation()
		unhealthy := s.Unhealthy || lookFailed
		turn := from.Add(selfcheck.Delay(s.Led, unhealthy, d.StandbyDelay()))
		if s.ControllerAnswers || s.Maintenance {
			turn = turn.Add(controllerGrace * max(a.heartbeat, minGrace))
		}
		switch {
		case time.Now().Before(turn):
		case !unhealthy && !a.cluster.Healthy():
			lookFailed = true
		case a.demand() == a.need:
			return nil
		}
	}
	return ctx.Err()
}

// awaitGroupsTurn gives an unhealthy leader the time to lose its leadership.
func (a *attempt) awaitGroupsTurn(ctx context.Context, d device) error {
	task.Sleep(ctx, selfcheck.Delay(true, !a.cluster.Healthy(), d.StandbyDelay()))
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return a.cluster.VerifyLeader(ctx)
}
