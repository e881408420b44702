package situation_test

import (
	"context"
	"maps"
	"slices"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/situation"
)

func wantStates(t *testing.T, from situation.Source, kind situation.Kind, want map[string]string) {
	t.Helper()
	names := slices.Sorted(maps.Keys(want))
	found, err := situation.Describe(t.Context(), from, kind, names)
	if err != nil {
		t.Fatal(err)
	}
	for i, name := range names {
		if found[i].State != want[name] {
			t.Errorf("%s is %q, want %q", name, found[i].State, want[name])
		}
	}
}

func TestStatesOfTriggers(t *testing.T) {
	from := newSource(t, `"on":["ALL"]`)
	from.Triggers = listed(
		futago.TriggerStatus{Name: "nightly"},
		futago.TriggerStatus{Name: "off", Disabled: true, Problem: "no unit"},
		futago.TriggerStatus{Name: "broken", Problem: "no unit"})
	wantStates(t, from, situation.Triggers, map[string]string{"nightly": "active", "off": "paused", "broken": "failing"})
}

func TestChannelIsOKOnlyAfterADelivery(t *testing.T) {
	from := newSource(t)
	from.Channels = listed(
		notify.Channel{Name: "mail"}, notify.Channel{Name: "pager"}, notify.Channel{Name: "chat"},
		notify.Channel{Name: "former"}, notify.Channel{Name: "beat", Heartbeat: &notify.Heartbeat{}})
	from.Routes = listed(alert.Route{Channels: []string{"mail", "chat"}, Escalate: []alert.Step{{Channels: []string{"pager"}}}})
	from.Alerts = func(context.Context, alert.Query) (alert.Page, error) {
		failing := alert.Alert{Source: alert.FromSystem, Name: "channel-failing", Key: "chat"}
		return alert.Page{Alerts: []alert.Alert{failing}}, nil
	}
	from.Delivered = func(context.Context, []string) (map[string]bool, error) {
		return map[string]bool{"mail": true, "chat": true, "former": true}, nil
	}
	wantStates(t, from, situation.Channels, map[string]string{"mail": "ok", "pager": "unknown", "chat": "failing", "former": "unused", "beat": "unknown"})
	from.Delivered = nil
	wantStates(t, from, situation.Channels, map[string]string{"mail": "", "former": ""})
}
