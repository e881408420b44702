package alerting

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// config is the alerting configuration at one moment.
type config struct {
	alert.Config
	channels map[string][]byte // as stored, with sealed secrets
}

func traitsOf(stored []byte) alert.Traits {
	var c notify.Channel
	_ = json.Unmarshal(stored, &c) // an attempt reports the error
	t, sum := c.Traits(), sha256.Sum256(stored)
	t.Revision = hex.EncodeToString(sum[:6])
	return t
}

func (c *config) setChannels(docs []record.Doc) {
	c.channels, c.Traits = map[string][]byte{}, map[string]alert.Traits{}
	for _, d := range docs {
		c.channels[d.Name], c.Traits[d.Name] = d.Value, traitsOf(d.Value)
	}
}

// watchChannels returns the stored channels. Each has the site's time zone, unless it names one.
func watchChannels() *task.View[[]record.Doc] {
	return task.Watch(func(ctx context.Context, r *task.Replica, _ []record.Doc) ([]record.Doc, error) {
		site, errSite := r.Zone(ctx)
		docs, err := r.Records().Scan(ctx, alert.ClassChannel, record.Range{})
		for i := range docs {
			docs[i].Value = site.Document(docs[i].Value)
		}
		return docs, errors.Join(errSite, err)
	}, task.Class(alert.ClassChannel), task.SiteZone)
}

func watchConfig() *task.View[*config] {
	routes, silences := task.WatchAll(alert.Routes.Records()), task.WatchAll(alert.Silences.Records())
	dependencies, calendars := task.WatchAll(alert.Dependencies.Records()), task.WatchCalendars()
	channels, monitors := watchChannels(), watchChecks()
	gaps, hosts := task.WatchAll(work.Unannounced), task.WatchAll(alert.GroupHosts)
	return task.Watch(func(ctx context.Context, r *task.Replica, _ *config) (*config, error) {
		c := new(config)
		var errs [7]error
		c.Routes, errs[0] = routes.Get(ctx, r)
		c.Silences, errs[1] = silences.Get(ctx, r)
		c.Dependencies, errs[2] = dependencies.Get(ctx, r)
		c.Nodes, errs[3] = r.Repository(ctx)
		c.Checks, errs[4] = monitors.Get(ctx, r)
		c.Gaps, errs[5] = gaps.Get(ctx, r)
		c.Hosts, errs[6] = hosts.Get(ctx, r)
		times, errCalendars := calendars.Get(ctx, r)
		docs, errChannels := channels.Get(ctx, r)
		if err := errors.Join(append(errs[:], errCalendars, errChannels)...); err != nil {
			return nil, err
		}
		c.Calendars = times.Compiled
		c.setChannels(docs)
		return c, nil
	}, routes, silences, dependencies, calendars, channels, monitors, gaps, hosts, task.Nodes)
}
