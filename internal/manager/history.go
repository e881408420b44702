package manager

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/forecast"
)

func (s clusterService) Switches(ctx context.Context, before uint64, limit int) ([]futago.Switch, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	return ses.store.Switches(ctx, before, limit)
}

func (s clusterService) Switch(ctx context.Context, term uint64) (futago.Switch, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.Switch{}, err
	}
	return ses.store.Switch(ctx, term)
}

// recentSwitches are those that a forecast looks for measurements in.
const recentSwitches = 100

func (s clusterService) WhatIf(ctx context.Context) (futago.Forecast, error) {
	timing := s.m.cfg.Timing
	o := forecast.Options{
		Heartbeat: timing.Timers().Heartbeat, Lease: timing.Timers().Lease, Floating: len(s.m.cfg.Floating.Addresses) > 0,
	}
	if p, ok := timing.Promise(); ok {
		o.Process, o.Host = p.Process.D(), p.Host.D()
	}
	if list, err := s.Switches(ctx, 0, recentSwitches); err == nil {
		o.Switches = list // without a database the profile's promise must do
	}
	if heard, err := s.m.services.Groups.Reports(ctx); err == nil {
		o.Fates = heard.Fates // without a leader there are none
		for _, on := range heard.On {
			if on.Linked {
				o.Linked = append(o.Linked, on.Group)
			}
		}
	}
	st := s.m.status(ctx)
	return forecast.Of(&st, o), nil
}
