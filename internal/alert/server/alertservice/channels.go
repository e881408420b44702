package alertservice

import (
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
)

// channelTestTimeout is shorter than a client waits.
const channelTestTimeout = 12 * time.Second

// TestChannel sends a test message from this manager, bypassing the outbox. If a stored channel passes, it sends what waits.
func (s Service) TestChannel(ctx context.Context, a service.Actor, name string, draft json.RawMessage) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	c, found, err := notify.Channels.Records().Get(ctx, replica.Records(), name)
	isStored := draft == nil
	if draft != nil && err == nil {
		stored := c
		b, _, refusal := catalog.Of(replica, s.Keys).Plan(ctx, notify.Channels, resource.Change{Set: []json.RawMessage{draft}})
		if refusal != nil {
			return refusal
		}
		c, found = notify.Channel{}, true
		err = json.Unmarshal(b.Writes[0].Value, &c)
		isStored = s.isSameChannel(stored, b.Writes[0].Value)
	}
	if err != nil {
		return err
	} else if !found {
		return futago.Errorf(futago.CodeNotFound, "channel %q does not exist", name)
	}
	if err := resource.Open(&c, s.Keys); err != nil {
		return err
	}
	sending, cancel := context.WithTimeout(ctx, channelTestTimeout)
	defer cancel()
	warnings, err := s.Courier.Test(sending, &c)
	a.Request.Note(warnings...)
	if err != nil {
		failure := futago.Errorf(futago.CodeConflict, "channel %q failed from manager %s: %v", name, s.Env.Member, err)
		failure.Fact = fact.InError(err)
		return failure
	}
	if isStored && replica.Machine.Version() >= clusterversion.V9 {
		s.reopenChannel(ctx, name)
	}
	return nil
}

// isSameChannel reports whether a draft, as the console tests it, has the settings of a stored channel.
func (s Service) isSameChannel(stored notify.Channel, draft json.RawMessage) bool {
	var c notify.Channel
	err := errors.Join(json.Unmarshal(draft, &c), resource.Open(&c, s.Keys), resource.Open(&stored, s.Keys))
	return err == nil && reflect.DeepEqual(c, stored)
}

// reopenChannel tells the leader's engine that a channel works. If that fails, the channel's next retry finds it out.
func (s Service) reopenChannel(ctx context.Context, name string) {
	ctx, cancel := context.WithTimeout(ctx, effectTimeout)
	defer cancel()
	a := service.Actor{Proposal: task.NewID()}
	req := alert.Request{ID: a.Proposal.String(), At: s.Env.Now().UTC(), Channel: name}
	err := s.WriteRecords(ctx, a, "alert requests", func(b *record.Batch) error { return alert.Requests.Put(b, req.DocName(), req) })
	if err != nil {
		s.Env.Log.Warn("a channel has passed its test, but its messages wait for their next retry", "channel", name, "err", err)
	} else if l := s.Term(); l != nil {
		l.Alerts.Wake()
	}
}

// Delivered reports for some channels whether their last finished message arrived.
func (s Service) Delivered(ctx context.Context, channels []string) (map[string]bool, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return alert.Delivered(ctx, replica.Records(), channels)
}

// ChannelStatus returns the state and the backlog of each channel.
func (s Service) ChannelStatus(ctx context.Context) ([]alert.ChannelStatus, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	channels, err := notify.Channels.All(ctx, replica.Records())
	if err != nil {
		return nil, err
	}
	names := make([]string, len(channels))
	for i := range channels {
		names[i] = channels[i].Name
	}
	return alert.ChannelStatuses(ctx, replica.Records(), names)
}
