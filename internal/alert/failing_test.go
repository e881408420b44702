package alert_test

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/host/peer"
)

func (w *world) channelAlerts(resolved bool) []alert.Alert {
	return must(alert.List(w.t.Context(), &w.log, w.config.Nodes, alert.Query{Name: "channel-failing", Resolved: resolved}, nil)).Alerts
}

func (w *world) channelIs(state string, backlog int) {
	w.t.Helper()
	got := must(alert.ChannelStatuses(w.t.Context(), &w.log, []string{"ops"}))[0]
	if got.State != state || got.Backlog != backlog || (got.Problem == "") != (state == alert.ChannelOK) {
		w.t.Errorf("got %+v, want %s with %d", got, state, backlog)
	}
}

// wait lets seconds pass one by one.
func (w *world) wait(seconds int) {
	for range seconds {
		w.step("1s")
	}
}

func TestOnlyALastingFailureIsReported(t *testing.T) {
	for name, failure := range map[string]alert.Attempt{
		"down":          {Error: "503"},
		"crashed":       {Error: "500", Crashed: true},
		"refused":       {Error: "413", Failure: refusal},
		"busy":          {Error: "429", Failure: busy(0)},
		"locked":        {Error: "401", Failure: peer.Failure{Verdict: peer.Locked}},
		"one recipient": {Error: "451", Done: []string{"ann"}},
	} {
		for seconds, alerts := range map[int]int{30: 0, 180: 1} {
			w := newWorld(t, pingOnly)
			w.config.Traits = map[string]alert.Traits{"ops": {}, "alive": {Heartbeat: 10 * time.Second}}
			w.broken = map[string]alert.Attempt{"ops": failure}
			if alerts == 0 {
				w.broken["alive"] = failure
			}
			w.step("a=critical")
			w.wait(seconds)
			w.channelIs([]string{alert.ChannelBehind, alert.ChannelFailing}[alerts], 1)
			w.broken = nil
			w.wait(300)
			w.channelIs(alert.ChannelOK, 0)
			if got := w.channelAlerts(true); len(got) != alerts {
				t.Errorf("%s for %d s: got %+v", name, seconds, got)
			}
		}
	}
}

func TestStuckMessageIsAWarningUntilItExpires(t *testing.T) {
	for _, failure := range []alert.Attempt{{Error: "500", Crashed: true}, {Error: "403", Verdict: peer.Refused, Forbidden: true}} {
		w := newWorld(t, atOnce)
		w.reply = func(d alert.Delivery) (a alert.Attempt) {
			if d.Alerts[0].Node == "a" {
				return failure
			}
			return a
		}
		w.play("a=critical; b=critical > ops:b=critical", false)
		w.wait(30)
		if got := w.step("1m") + w.step("5m"); got != "ops:ops=warning" {
			t.Errorf("the channel got %q about its stuck message", got)
		}
		for range 30 {
			w.failover()
			w.step("1h")
		}
		open := w.channelAlerts(false)
		if len(open) != 1 || open[0].Priority != alert.Warning || !strings.Contains(open[0].Message, "about alert 1: "+failure.Error) {
			t.Fatalf("got %+v", open)
		}
		w.channelIs(alert.ChannelStuck, 1)
		w.step("a=ok")
		w.wait(600)
		w.channelIs(alert.ChannelOK, 0)
		if ended := w.channelAlerts(true); len(ended) != 1 || !fact.Is(ended[0].Fact, alertfact.MessagesAbandoned) {
			t.Errorf("got %+v", ended)
		}
	}
}

func TestEndOfChannelFailingNamesAnAbandonedMessage(t *testing.T) {
	w := newWorld(t, pingOnly)
	w.reply = reject("a")
	w.play("a=critical; b=critical > ops:b=critical", false)
	w.failover()
	w.play("gw=critical > ops:gw=critical", false)
	if ended := w.channelAlerts(true); len(ended) != 1 || !fact.Is(ended[0].Fact, alertfact.MessagesAbandoned) {
		t.Errorf("got %+v", ended)
	}
}
