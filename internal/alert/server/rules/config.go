package rules

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/manager/safemode"
	"github.com/futago/futago/internal/monitoring/server/logalerts"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// WatchNames views the table of the stored MIBs.
func WatchNames() *task.View[*mib.Table] {
	return task.Watch(func(ctx context.Context, r *task.Replica, _ *mib.Table) (*mib.Table, error) {
		return mib.Load(ctx, r.Records())
	}, task.Class(mib.Modules.Class))
}

func compile(d record.Doc) (*eventrule.Compiled, error) {
	var r eventrule.Rule
	if err := json.Unmarshal(d.Value, &r); err != nil {
		return nil, err
	}
	return eventrule.Compile(r)
}

// omit stands in for a suspended rule.
func omit(d record.Doc) (*eventrule.Compiled, error) {
	return &eventrule.Compiled{Name: d.Name, Disabled: true, Suspended: true}, nil
}

// watchConfig compiles each rule once.
func watchConfig() *task.View[*eventrule.Config] {
	rules, names, calendars := task.WatchObjects(safemode.Rules, compile, omit, nil), WatchNames(), task.WatchCalendars()
	starts := task.Watch(func(ctx context.Context, r *task.Replica, _ map[string]eventrule.Start) (map[string]eventrule.Start, error) {
		return eventrule.Starts(ctx, r.Records())
	}, rules) // they are written in the same batch
	ofLogs := logalerts.Watch()
	return task.Watch(func(ctx context.Context, r *task.Replica, _ *eventrule.Config) (*eventrule.Config, error) {
		var c eventrule.Config
		var errs [4]error
		c.Rules, errs[0] = rules.Get(ctx, r)
		c.Starts, errs[1] = starts.Get(ctx, r)
		c.Names, errs[2] = names.Get(ctx, r)
		c.Nodes, errs[3] = r.Repository(ctx)
		times, err := calendars.Get(ctx, r)
		if err := errors.Join(append(errs[:], err)...); err != nil {
			return nil, err
		}
		c.Calendars = times.Compiled
		derived, err := ofLogs.Get(ctx, r)
		derived.AddTo(&c)
		return &c, err
	}, rules, names, calendars, task.Nodes, ofLogs)
}
