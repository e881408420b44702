package alerting

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

const routesSuffix = ".routes"

// AlarmRoutesFile is the name of the file from which a manager routes its no-quorum alert while
// its database is closed or out of date.
const AlarmRoutesFile = AlarmFile + routesSuffix

// alarmRoutes is the configuration that applies to an alert without a node.
type alarmRoutes struct {
	// LogTime is that of the database from which it was read.
	LogTime   int64             `json:"log_time"`
	Routes    []alert.Route     `json:"routes"`
	Silences  []alert.Silence   `json:"silences"`
	Calendars []futago.Calendar `json:"calendars"`
	Channels  []record.Doc      `json:"channels"` // with sealed secrets

	compiled map[string]*calendar.Calendar
}

func watchAlarmRoutes() *task.View[*alarmRoutes] {
	routes, silences := task.WatchAll(alert.Routes.Records()), task.WatchAll(alert.Silences.Records())
	calendars, channels := task.WatchCalendars(), watchChannels()
	return task.Watch(func(ctx context.Context, r *task.Replica, _ *alarmRoutes) (*alarmRoutes, error) {
		var a alarmRoutes
		var errs [3]error
		a.Routes, errs[0] = routes.Get(ctx, r)
		a.Silences, errs[1] = silences.Get(ctx, r)
		a.Channels, errs[2] = channels.Get(ctx, r)
		times, err := calendars.Get(ctx, r)
		if err := errors.Join(append(errs[:], err)...); err != nil {
			return nil, err
		}
		a.Calendars, a.compiled, a.LogTime = times.Stored, times.Compiled, r.Machine.Applied().LogTime
		return &a, nil
	}, routes, silences, calendars, channels)
}

func loadAlarmRoutes(path string) (*alarmRoutes, error) {
	var a alarmRoutes
	data, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(data, &a)
	}
	if err == nil {
		a.compiled, err = calendar.Compile(a.Calendars)
	}
	return &a, err
}

func (a *alarmRoutes) save(path string) error {
	data, err := json.Marshal(a)
	if err != nil {
		return err
	}
	return atomicfile.Write(path, data, 0o600)
}

// config has the routes without their waits, because there is nothing to group, and
// without job channels, because no job can start.
func (a *alarmRoutes) config() *config {
	c := &config{Routes: slices.Clone(a.Routes), Silences: a.Silences, Calendars: a.compiled, Nodes: node.New(nil, nil)}
	c.setChannels(a.Channels)
	people := func(channels []string) []string {
		return slices.DeleteFunc(slices.Clone(channels), func(name string) bool { return c.Traits[name].Job })
	}
	for i := range c.Routes {
		r := &c.Routes[i]
		r.GroupWait, r.Channels, r.Escalate = new(futago.Duration), people(r.Channels), slices.Clone(r.Escalate)
		for j := range r.Escalate {
			r.Escalate[j].Channels = people(r.Escalate[j].Channels)
		}
	}
	return c
}
