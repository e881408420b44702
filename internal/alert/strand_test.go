package alert_test

import (
	"testing"

	"github.com/futago/futago/internal/alert"
)

const jobsOnly = "routes: [{name: r, alerts: 'job-*', priorities: [info, critical], channels: ops, group_wait: 0s}]"

func (w *world) job(name string, p alert.Priority) {
	w.Accept(w.now, alert.Input{Signals: []alert.Signal{{Source: alert.FromSystem, Name: name, Key: "load", Priority: p}}})
}

func TestJobMessagesKeepTheirOrderInAnOutage(t *testing.T) {
	w := newWorld(t, jobsOnly)
	w.broken = map[string]alert.Attempt{"ops": {Error: "503"}}
	w.job("job-started", alert.Info)
	w.play("1s; 1m", true)
	w.job("job-result", alert.Critical)
	w.play("1s", true)
	w.broken = nil
	w.play("10m > ops:load=info ops:load=critical", true)
}

func TestQueuedStartDoesNotHideALostFailure(t *testing.T) {
	w := newWorld(t, "routes: [{name: r, alerts: ['job-*', ping], priorities: [info, critical], channels: ops, group_wait: 0s}]")
	w.reply = reject("")
	w.config.Traits = map[string]alert.Traits{"ops": {Revision: "1"}}
	w.job("job-result", alert.Critical)
	w.step("0s")
	w.job("job-started", alert.Info)
	w.play("1s; a=critical > ops:a=critical", false)
	w.shows(1, "not delivered on ops: 400")
	w.reply, w.config.Traits["ops"] = nil, alert.Traits{Revision: "2"}
	w.play("1m > ops:load=info ops:load=critical", true)
}
