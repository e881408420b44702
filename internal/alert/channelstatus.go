package alert

import (
	"context"
	"time"

	"github.com/futago/futago/internal/replica/record"
)

// ChannelStatusPath lists the [ChannelStatus] of each channel.
const ChannelStatusPath = "/api/v1/channel-status"

// The states of a channel.
const (
	ChannelOK      = "ok"
	ChannelUnknown = "unknown"
	ChannelBehind  = "behind"
	ChannelStuck   = "stuck"
	ChannelFailing = "failing"
)

// ChannelStatus says whether a channel delivers, and what waits for it.
type ChannelStatus struct {
	Name    string    `json:"name"`
	State   string    `json:"state" enum:"ok,unknown,behind,stuck,failing" doc:"unknown: no recent message shows that it works. behind: a message waits for another attempt. stuck: it delivers all but some messages. failing: it has a critical channel-failing."`
	Backlog int       `json:"backlog" doc:"How many messages wait."`
	Oldest  time.Time `json:"oldest,omitzero" doc:"The time of the oldest message that waits."`
	Problem string    `json:"problem,omitempty" doc:"The message of its alert, or else the error of a message that waits."`
}

// ChannelStatuses returns the status of some channels, as the log has it.
func ChannelStatuses(ctx context.Context, r record.Reader, channels []string) ([]ChannelStatus, error) {
	delivered, err := Delivered(ctx, r, channels)
	if err != nil {
		return nil, err
	}
	list, byName := make([]ChannelStatus, len(channels)), map[string]*ChannelStatus{}
	for i, name := range channels {
		list[i], byName[name] = ChannelStatus{Name: name, State: ChannelUnknown}, &list[i]
		if delivered[name] {
			list[i].State = ChannelOK
		}
	}
	err = eachDecoded(ctx, r, Outbox, func(d *Delivery) {
		if s := byName[d.Channel]; s != nil {
			s.count(d)
		}
	})
	if err != nil {
		return nil, err
	}
	err = EachOpen(ctx, r, FromSystem, []string{failingChannel("").Name}, func(a *Alert) {
		if s := byName[a.Key]; s != nil && !a.Quiet() {
			s.State, s.Problem = ChannelFailing, a.Message
			if a.Priority == Warning {
				s.State = ChannelStuck
			}
		}
	})
	return list, err
}

func (s *ChannelStatus) count(d *Delivery) {
	s.Backlog++
	if s.Oldest.IsZero() || d.At.Before(s.Oldest) {
		s.Oldest = d.At
	}
	if s.Problem == "" && d.Error != "" {
		s.State, s.Problem = ChannelBehind, d.Error
	}
}
