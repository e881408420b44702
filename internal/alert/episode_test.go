package alert_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
)

func episodeWorld(t *testing.T) *world {
	t.Helper()
	w := newWorld(t, "routes: [{name: r, channels: [mail, pager]}]")
	w.config.Traits = map[string]alert.Traits{"mail": {Stateless: true}}
	w.settle()
	return w
}

func TestAlreadyOverIsTheLastMessage(t *testing.T) {
	w := episodeWorld(t)
	w.play("a=warning; 3s a=ok; 27s > mail:a=warning pager:a=warning; 1m > pager:a=ok; 1h", true)
	w.broken = map[string]alert.Attempt{"mail": {Error: "refused", Failure: busy(time.Minute)}}
	w.play("b=warning; 30s > pager:b=warning; b=ok; 30s > pager:b=ok", true)
	w.broken = nil
	w.play("1m > mail:b=warning; 1h", true)
}

func TestRestartHasNoRecovery(t *testing.T) {
	w := episodeWorld(t)
	restart := alert.Signal{Source: alert.FromMonitor, Name: "ping", Node: "a", Priority: alert.Warning, Degraded: true, Condition: alert.Restart}
	w.Accept(w.now, alert.Input{Signals: []alert.Signal{restart}})
	w.play("30s > mail:a=warning pager:a=warning; 10m a=ok; 30s > pager:a=ok; 1h", true)
}

func TestResultOfOwnAgentDoesNotWaitForItsHost(t *testing.T) {
	for fromHost, script := range map[bool]string{true: "> ops:a=critical", false: "; 1m > ops:a=critical"} {
		w := newWorld(t, atOnce+"dependencies: [{name: d, on: a, parents: a, alerts: [ping]}]")
		hang := alert.Signal{Source: alert.FromMonitor, Name: "db", Node: "a", Priority: alert.Critical, FromHost: fromHost}
		w.Accept(w.now, alert.Input{Signals: []alert.Signal{hang}})
		w.play(script, false)
	}
}
