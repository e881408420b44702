package alert_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/replica/record"
)

const pingOnly = "routes: [{name: r, alerts: ping, channels: ops, group_wait: 0s}]"

// shows checks an alert's status in the list and on its own.
func (w *world) shows(id uint64, want string) {
	w.t.Helper()
	a := must(alert.Explain(w.t.Context(), &w.log, id))
	page := must(alert.List(w.t.Context(), &w.log, w.config.Nodes, alert.Query{Resolved: !a.Open()}, nil))
	listed := page.Alerts[slices.IndexFunc(page.Alerts, func(x alert.Alert) bool { return x.ID == id })]
	if a.Status() != want || listed.Status() != want {
		w.t.Errorf("alert %d is %q and listed as %q, want %q", id, a.Status(), listed.Status(), want)
	}
}

func (w *world) failingChannels() int {
	return len(must(alert.List(w.t.Context(), &w.log, w.config.Nodes, alert.Query{Name: "channel-failing"}, nil)).Alerts)
}

var refusal = peer.Failure{Verdict: peer.Refused}

func busy(wait time.Duration) peer.Failure { return peer.Failure{Verdict: peer.Busy, RetryAfter: wait} }

func refuse(node string) func(alert.Delivery) alert.Attempt {
	return func(d alert.Delivery) (a alert.Attempt) {
		if slices.ContainsFunc(d.Alerts, func(n alert.Notice) bool { return n.Node == node }) {
			a.Error, a.Failure = "403", peer.Failure{Verdict: peer.Refused, Forbidden: true}
		}
		return a
	}
}

// reject is refuse with a status that can make a message unacceptable.
func reject(node string) func(alert.Delivery) alert.Attempt {
	return func(d alert.Delivery) (a alert.Attempt) {
		if refuse(node)(d).Error != "" {
			a.Error, a.Failure = "400", refusal
		}
		return a
	}
}

func TestRefusedMessageBlocksOnlyItsSubject(t *testing.T) {
	w := newWorld(t, pingOnly)
	w.reply = refuse("a")
	w.play("a=critical b=warning > ops:b=warning; 1s; 4s; b=ok > ops:b=ok; 1m", false)
	w.shows(1, "failing on ops: 403")
	w.shows(2, "resolved after 5s")
	if a := must(alert.Explain(t.Context(), &w.log, 1)); len(a.Notified) > 0 || w.failingChannels() != 1 {
		t.Errorf("notified: %+v, with %d failing channels", a.Notified, w.failingChannels())
	}
	w.play("a=ok", false)
	w.shows(1, "resolved after 1m5s, queued")
	w.reply = nil
	w.now = w.now.Add(5 * time.Minute)
	w.settle()
	if len(w.sent) != 2 || w.sent[0].Alerts[0].EndedAt.IsZero() || w.sent[1].Status != alert.Resolved || w.failingChannels() != 0 {
		t.Errorf("sent %+v", w.sent)
	}
}

func TestRefusedGroupIsSplit(t *testing.T) {
	w := newWorld(t, "routes: [{name: r, alerts: ping, channels: ops}]")
	w.reply = refuse("a")
	w.play("a=critical b=critical gw=critical; 30s > ops:b=critical,gw=critical; a=ok b=ok; 30s > ops:b=ok", true)
	w.shows(3, "notified")
	w.reply = nil
	w.play("5m > ops:a=critical ops:a=ok", true)
}

func TestChannelFailsUntilBothPartsAreDelivered(t *testing.T) {
	w := newWorld(t, "routes: [{name: r, alerts: ping, channels: ops}]")
	w.reply = func(alert.Delivery) alert.Attempt { return alert.Attempt{Error: "500"} }
	w.step("a=critical b=critical")
	for range 6 {
		w.step("30s")
	}
	if w.failingChannels() != 1 {
		t.Fatalf("%d failing channels during the outage", w.failingChannels())
	}
	failing := func() []alert.Alert {
		return must(alert.List(t.Context(), &w.log, w.config.Nodes, alert.Query{Name: "channel-failing"}, nil)).Alerts
	}
	first := failing()[0].ID
	w.reply = refuse("b")
	for range 6 {
		w.step("1m")
		if len(failing()) != 1 || failing()[0].ID != first {
			t.Fatalf("alert %d did not stay open while one part is refused: %+v", first, failing())
		}
	}
	w.shows(1, "notified")
}

func TestRecipientBlocksNoOther(t *testing.T) {
	w, got, full := newWorld(t, pingOnly), map[string]string{}, true
	w.reply = func(d alert.Delivery) (a alert.Attempt) {
		for _, to := range []string{"ann", "bob"} {
			switch {
			case slices.Contains(d.Done, to) || d.Only != nil && !slices.Contains(d.Only, to):
			case to == "bob" && full:
				a.Error = "452"
			default:
				got[to], a.Done = got[to]+d.Status+" ", append(a.Done, to)
			}
		}
		return a
	}
	w.step("a=critical")
	w.shows(1, "partly notified on ops: 452")
	for _, words := range []string{"a=ok", "1m", "1m", "1m"} {
		w.failover()
		w.step(words)
	}
	if got["ann"] != "firing resolved " || w.failingChannels() != 1 {
		t.Errorf("got %q, and %d failing channels", got, w.failingChannels())
	}
	full = false
	w.step("5m")
	if got["ann"] != "firing resolved " || got["bob"] != got["ann"] || w.failingChannels() != 0 {
		t.Errorf("got %q, and %d failing channels", got, w.failingChannels())
	}
}

func TestLimitIsExplained(t *testing.T) {
	w := newWorld(t, "routes: [{name: r, channels: ops, group_wait: 0s, limit: {messages: 1, within: 1h}}]")
	w.play("a=critical > ops:a=critical; 1s b=critical", true)
	w.shows(2, "delayed: route r has reached its limit of 1 messages within 1h0m0s on channel ops; a digest follows at 2027-01-04 09:00:00 UTC")
	w.play("1h > ops:b=critical", true)
	w.shows(2, "notified")
}

func TestMessageIsAbandonedOnlyIfAnotherIsTaken(t *testing.T) {
	w := newWorld(t, pingOnly)
	w.config.Traits = map[string]alert.Traits{"ops": {Revision: "1"}}
	attempts := 0
	w.reply = func(d alert.Delivery) alert.Attempt {
		attempts++
		return reject("a")(d)
	}
	w.play("a=critical"+strings.Repeat("; 10s", 360), false)
	w.shows(1, "failing on ops: 400")
	if attempts > 20 {
		t.Errorf("%d attempts in an hour", attempts)
	}
	w.play("b=critical > ops:b=critical", false)
	w.shows(1, "not delivered on ops: 400")

	attempts = 0
	w.play("b=warning > ops:b=warning; 1h", true)
	if attempts != 1 {
		t.Errorf("%d attempts, although only one message was new", attempts)
	}
	w.reply = nil
	w.config.Traits["ops"] = alert.Traits{Revision: "2"}
	w.play("1s > ops:a=critical", true)
	w.shows(1, "notified")
}

func TestPassedTestSendsWhatWaits(t *testing.T) {
	w := newWorld(t, pingOnly)
	w.config.Traits = map[string]alert.Traits{"ops": {Revision: "1"}}
	w.reply = reject("a")
	w.play("a=critical; b=critical > ops:b=critical", false)
	w.shows(1, "not delivered on ops: 400")
	w.reply, w.broken = nil, map[string]alert.Attempt{"ops": {Error: "429", Failure: busy(time.Hour)}}
	w.play("gw=critical; 1m", false)
	w.broken = nil
	w.Operate(w.now, alert.Request{Channel: "ops"})
	w.play("0s > ops:gw=critical ops:a=critical", false)
	if w.failingChannels() != 0 {
		t.Error("the channel still fails")
	}
}

func TestOutageOutlastsOnlyProblemsThatNobodyWasTold(t *testing.T) {
	w := newWorld(t, pingOnly)
	w.play("a=critical > ops:a=critical", false)
	w.broken = map[string]alert.Attempt{"ops": {Error: "503"}}
	w.play("a=ok gw=critical gw2=critical gw2=ok"+strings.Repeat("; 1h", 200), false)
	w.broken = nil
	if got := strings.Fields(w.step("5m")); !slices.Equal(slices.Sorted(slices.Values(got)), []string{"ops:a=ok", "ops:gw=critical"}) {
		t.Errorf("sent %q", got)
	}
}

func TestHeartbeatStopsWhileNobodyCanBeTold(t *testing.T) {
	refused, down := alert.Attempt{Error: "400", Failure: refusal}, alert.Attempt{Error: "503"}
	partial := alert.Attempt{Error: "550", Partial: true, Done: []string{"ann"}}
	for name, c := range map[string]struct {
		mail, ops alert.Attempt
		beats     bool
	}{
		"abandoned":       {refused, refused, false},
		"down":            {down, down, false},
		"mixed":           {refused, down, false},
		"refused":         {alert.Attempt{Error: "403", Failure: refusal}, refused, false},
		"a long pause":    {alert.Attempt{Error: "429", Failure: busy(time.Hour)}, refused, false},
		"one works":       {refused, alert.Attempt{}, true},
		"some recipients": {partial, refused, true},
	} {
		for _, failover := range []bool{false, true} {
			w := newWorld(t, "routes: [{name: r, channels: [mail, ops], group_wait: 0s}]")
			w.config.Traits = map[string]alert.Traits{"mail": {}, "ops": {}, "alive": {Heartbeat: time.Minute}}
			w.broken = map[string]alert.Attempt{"mail": c.mail, "ops": c.ops}
			w.step("a=critical a=ok")
			for range 40 {
				w.step("5s")
				if failover {
					w.failover()
				}
			}
			if got := w.step("1m"); strings.Contains(got, "alive") != c.beats {
				t.Errorf("%s, failover %t: sent %q", name, failover, got)
			}
			w.broken = nil
			w.step("1h b=critical")
			if !strings.Contains(w.step("5m")+w.step("5m"), "alive") {
				t.Errorf("%s, failover %t: the heartbeat did not resume", name, failover)
			}
		}
	}
}

func TestPeakStartsNoJob(t *testing.T) {
	w := newWorld(t, "routes: [{name: r, channels: [fix, ops], priorities: critical}]")
	w.config.Traits = map[string]alert.Traits{"fix": {Job: true}}
	w.play("a=critical a=warning; 30s > ops:a=critical ops:a=warning; 1h", true)
}

func TestEscalationAndFailingChannel(t *testing.T) {
	w := newWorld(t, "routes: [{name: r, alerts: ping, channels: ops, group_wait: 0s, escalate: [{after: 10m, channels: boss}]}]")
	w.broken = map[string]alert.Attempt{"ops": {Error: "503"}}
	w.play("a=critical; 5m b=critical; 5m > boss:a=critical", true)
	w.broken = nil
	w.play("1m > ops:a=critical ops:b=critical; 599s; 1s > boss:b=critical", true)
}

func TestJobChannel(t *testing.T) {
	w := newWorld(t, "routes: [{name: r, channels: fix, group_wait: 15s, repeat: 1m}]")
	w.config.Traits = map[string]alert.Traits{"fix": {Job: true, PerAlert: true}}
	w.play("a=critical b=critical; 2s a=ok; 13s > fix:b=critical; 1h", true)
}

func TestClockSteps(t *testing.T) {
	for _, step := range []time.Duration{-30 * time.Minute, 48 * time.Hour} {
		w := newWorld(t, "routes: [{name: r, alerts: ping, channels: [mail, ops], group_wait: 0s, escalate: [{after: 10m, channels: boss}]}]")
		w.broken = map[string]alert.Attempt{"mail": {Error: "503"}}
		w.Accept(w.now, alert.Input{Signals: []alert.Signal{{Name: "ping", Node: "a", Priority: alert.Critical, Expire: time.Hour}}})
		w.play("> ops:a=critical", false)
		w.now, w.broken = w.now.Add(step), nil
		w.Shift(step)
		w.play("0s; 1s > mail:a=critical; 598s; 1s > boss:a=critical; 50m > boss:a=ok mail:a=ok ops:a=ok", false)
		if a := must(alert.Explain(t.Context(), &w.log, 1)); !strings.HasPrefix(a.Status(), "expired after") {
			t.Error(a.Status())
		}
	}
}

func TestRenewal(t *testing.T) {
	w := newWorld(t, atOnce)
	w.config.Traits = map[string]alert.Traits{"ops": {Renew: true}}
	w.play("0s; a=critical b=warning > ops:a=critical ops:b=warning; acknowledge; 59s; 1s > ops:a=critical,b=warning; b=ok > ops:b=ok; 1m > ops:a=critical", false)
}

// Release 49042ad wrote these documents: an alert whose message was delivered, and one whose message is failing.
func TestStoredByVersion2(t *testing.T) {
	w := newWorld(t, "routes: [{name: r, channels: ops, group_wait: 0s, escalate: [{after: 10m, channels: boss}]}]")
	b := must(record.Begin(t.Context(), &w.log, "alerts"))
	add := func(class, name, format string, args ...any) {
		text := strings.ReplaceAll(fmt.Sprintf(format, args...), "THEN", `"2027-01-04T07:55:00Z"`)
		b.Writes = append(b.Writes, record.Doc{Class: class, Name: name, Value: json.RawMessage(text)})
	}
	for i, node := range []string{"a", "b"} {
		add("alert", alert.DocName(uint64(i+1)), `{"id":%d,"source":"monitor","name":"ping","node":%q,"key":"","priority":"critical","message":"","count":1,
			"since":THEN,"changed_at":THEN,"notified":[{"channel":"ops","route":"r","priority":"critical","at":THEN}],
			"history":[{"at":THEN,"text":"critical: "},{"at":THEN,"text":"notification (new) to channel ops by route r","delivery":%[1]d}]}`, i+1, node)
	}
	add("sent message", alert.DocName(1), `{"number":1,"id":"o-1","status":"firing","route":"r","channel":"ops","at":THEN,"alerts":[],"attempts":1,"ended_at":THEN}`)
	add("outbox", alert.DocName(2), `{"number":2,"id":"o-2","status":"firing","route":"r","channel":"ops","at":THEN,"attempts":2,"error":"503","retry_at":THEN,
		"alerts":[{"id":2,"source":"monitor","name":"ping","node":"b","key":"","priority":"critical","message":"","since":THEN,"reason":"new"}]}`)
	add("alert counters", "alerts", `{"alerts":2,"messages":2}`)
	if err := w.log.Write(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	w.shows(1, "notified")
	w.shows(2, "failing on ops: 503")
	w.failover()
	w.play("0s > ops:b=critical; 299s; 1s > boss:a=critical; b=ok > ops:b=ok", true)
}

func TestOutcomeOutlastsItsMessage(t *testing.T) {
	for want, reply := range map[string]alert.Attempt{
		alert.StateNotified: {},
		alert.StateSkipped:  {Done: []string{alert.Notice{ID: 1}.Skipped()}},
		alert.StatePartial:  {Partial: true, Error: "550"},
	} {
		w := newWorld(t, pingOnly)
		w.reply = func(alert.Delivery) alert.Attempt { return reply }
		w.step("a=critical")
		b := must(record.Begin(t.Context(), &w.log, "test"))
		alert.Sent.Delete(&b, alert.DocName(1))
		if err := w.log.Write(t.Context(), b); err != nil {
			t.Fatal(err)
		}
		w.shows(1, want)
	}
}
