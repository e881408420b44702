package alert_test

import (
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
)

func TestLostHistoryStartsNoQueuedJob(t *testing.T) {
	w := newWorld(t, "routes: [{name: r, channels: [fix, ops], group_wait: 0s}]")
	w.config.Traits = map[string]alert.Traits{"fix": {Job: true}}
	w.Accept(w.now, alert.Input{Signals: []alert.Signal{{Subject: alert.Subject{Source: alert.FromMonitor, Name: "ping", Node: "a"}, Priority: alert.Critical}}})
	w.commit() // which queues both messages
	b := must(record.Begin(t.Context(), &w.log, "gap"))
	if err := work.Unannounced.Put(&b, work.OnlyDoc, w.now); err != nil {
		t.Fatal(err)
	}
	if err := w.log.Write(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	w.failover()
	w.play("1m > ops:a=critical ops:=info; b=critical > fix:b=critical ops:b=critical; 1h; 1h", true)
}
