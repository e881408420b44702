package fencing

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

const (
	checkInterval = time.Minute
	// recheckInterval is for a device that has just begun to fail, or has just been used.
	recheckInterval = 5 * time.Second
)

var errMisdirected = errors.New("it reports the host as off although the host answers, so it controls another machine")

// device is a fence device with the results of its checks.
type device struct {
	fence.Device
	health fence.DeviceHealth
	// usual is how long its last successful check took.
	usual time.Duration
	// misdirected devices prove nothing, and are not used.
	misdirected bool
	// blind: the peer did not answer during the last check, so its return makes another one due.
	blind    bool
	due      time.Time
	checking bool
}

// Refresh adopts changed definitions, and reports whether the peer's host has a device.
func (f *Fencer) Refresh(ctx context.Context) bool {
	defined := f.cluster.Devices(ctx)
	f.mu.Lock()
	defer f.mu.Unlock()
	var next []*device
	for _, def := range defined {
		if i := slices.IndexFunc(f.devices, func(d *device) bool { return reflect.DeepEqual(d.Device, def) }); i >= 0 {
			next = append(next, f.devices[i])
		} else {
			next = append(next, &device{Device: def, health: fence.DeviceHealth{Name: def.Name, State: fence.Unchecked}})
		}
	}
	f.devices = next
	return len(next) > 0
}

// usable returns the devices in order, but those that are known to fail last.
func (f *Fencer) usable(ctx context.Context) []device {
	f.Refresh(ctx)
	f.mu.Lock()
	defer f.mu.Unlock()
	var good, failing []device
	for _, d := range f.devices {
		if d := f.judged(*d); d.health.State == fence.Failing {
			failing = append(failing, d)
		} else {
			good = append(good, d)
		}
	}
	return append(good, failing...)
}

// query asks for the power state during an attempt. Checks pause then, so a failure counts as one.
func (f *Fencer) query(ctx context.Context, def fence.Device) (fence.Result, error) {
	r, err := f.cluster.Call(ctx, def, fence.Query)
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, d := range f.devices {
		if d.Name == def.Name && err != nil && ctx.Err() == nil {
			d.health, d.due = fence.DeviceHealth{Name: d.Name, State: fence.Failing, Problem: err.Error(), CheckedAt: time.Now()}, time.Time{}
		}
	}
	return r, err
}

func (f *Fencer) recheck() {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, d := range f.devices {
		if soon := d.health.CheckedAt.Add(recheckInterval); soon.Before(d.due) {
			d.due = soon
		}
	}
}

func (f *Fencer) watchDevices(ctx context.Context) {
	var checks sync.WaitGroup
	defer checks.Wait()
	for ; ctx.Err() == nil; task.Sleep(ctx, task.Beat(time.Second)) {
		if !f.Refresh(ctx) || !f.demand().since.IsZero() { // some devices allow only one session
			continue
		}
		back := slices.ContainsFunc(f.usable(ctx), func(d device) bool { return d.blind }) && f.cluster.PeerAnswers(ctx)
		f.mu.Lock()
		for _, d := range f.devices {
			if !d.checking && (d.blind && back || !time.Now().Before(d.due)) {
				d.checking = true
				checks.Go(func() { f.check(ctx, d) })
			}
		}
		f.mu.Unlock()
	}
}

// check asks for the power state. Unlike the agents' action "monitor", that also tests the plug.
func (f *Fencer) check(ctx context.Context, d *device) {
	ran := f.cluster.PeerAnswers(ctx)
	start := time.Now()
	r, err := f.cluster.Call(ctx, d.Device, fence.Query)
	h := fence.DeviceHealth{Name: d.Name, State: fence.Healthy, CheckedAt: time.Now(), Took: futago.Duration(time.Since(start).Round(time.Millisecond))}
	contradicted := r.Off && ran && f.cluster.PeerAnswers(ctx)
	f.mu.Lock()
	defer f.mu.Unlock()
	d.checking = false
	if err == nil {
		h.Power, d.usual = "on", h.Took.D()
		d.misdirected = r.Off && (contradicted || d.misdirected)
		if r.Off {
			h.Power = "off"
		}
	}
	switch {
	case d.misdirected:
		h.State, h.Problem = fence.Failing, errMisdirected.Error()
	case err != nil:
		h.State, h.Problem = fence.Failing, err.Error()
	case r.Warning != "":
		h.State, h.Problem = fence.Failing, r.Warning
	}
	d.due = h.CheckedAt.Add(checkInterval)
	if h.State == fence.Failing && d.health.State != fence.Failing {
		d.due = h.CheckedAt.Add(recheckInterval)
	}
	d.health, d.blind = h, !ran
}
