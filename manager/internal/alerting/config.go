package alerting

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/futago/futago/calendar"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/notify"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/manager/internal/task"
)

// config is the alerting configuration at one moment.
type config struct {
	alert.Config
	stamp    task.ConfigStamp
	channels map[string][]byte // as stored, with sealed secrets
}

func loadConfig(ctx context.Context, replica *task.Replica) (config, error) {
	c, r := config{stamp: replica.ConfigStamp(), channels: map[string][]byte{}}, replica.Records()
	var errs [5]error
	c.Routes, errs[0] = alert.Routes.All(ctx, r)
	c.Silences, errs[1] = alert.Silences.All(ctx, r)
	c.Dependencies, errs[2] = alert.Dependencies.All(ctx, r)
	c.Nodes, errs[3] = replica.Repository(ctx)
	calendars, errCalendars := replica.Store.Calendars(ctx)
	c.Calendars, errs[4] = calendar.Compile(calendars)
	channels, errChannels := r.Scan(ctx, alert.ClassChannel, record.Range{})
	for _, d := range channels {
		c.channels[d.Name] = d.Value
	}
	return c, errors.Join(append(errs[:], errCalendars, errChannels)...)
}

// Courier sends messages through stored channels.
type Courier struct {
	Keys   resource.Keys
	Sender *notify.Sender
}

func (c Courier) send(ctx context.Context, stored []byte, m alert.Message) error {
	var channel notify.Channel
	if err := json.Unmarshal(stored, &channel); err != nil {
		return err
	}
	if err := resource.Open(&channel, c.Keys); err != nil {
		return err
	}
	return c.Sender.Send(ctx, &channel, m)
}
