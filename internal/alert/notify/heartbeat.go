package notify

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

// Heartbeat posts at intervals while alerting works, so that an outside service notices when it does not.
type Heartbeat struct {
	Endpoint
	Every futago.Duration `json:"every,omitempty" doc:"Default 1m."`
}

func (h *Heartbeat) validate() error {
	if h.Every != 0 && (h.Every.D() < time.Second || h.Every.D() > 24*time.Hour) {
		return errors.New("every: must be between 1s and 24h")
	}
	return h.Endpoint.validate()
}

func (h *Heartbeat) send(ctx context.Context, _ *Sender, l *letter) error {
	return post(ctx, h.Endpoint, l, struct {
		Status  string    `json:"status"`
		Channel string    `json:"channel"`
		At      time.Time `json:"at"`
	}{"alive", l.Channel, l.At})
}

// Traits returns what the outbox must know about the channel's transport.
func (c *Channel) Traits() alert.Traits {
	t := alert.Traits{Job: c.Job != nil, Renew: c.Alertmanager != nil, PerAlert: c.Job != nil || c.Webhook != nil && c.Webhook.Preset == pagerDuty}
	t.Command = c.Command != nil
	t.Acknowledges = c.Acknowledge
	t.Stateless = c.Mail != nil || c.Webhook != nil && c.Webhook.isChat()
	t.Incidents = c.Webhook != nil && c.Webhook.Preset == pagerDuty
	t.RefreshToken = c.Mail != nil && c.Mail.OAuth2 != nil && c.Mail.OAuth2.RefreshToken != ""
	t.Grouped = c.Webhook != nil && c.Webhook.Preset == amPreset
	t.Ownerless = t.Grouped
	if c.Heartbeat != nil {
		t.Heartbeat = cmp.Or(c.Heartbeat.Every.D(), time.Minute)
	}
	return t
}
