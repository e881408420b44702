package alert_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
)

// postSized has a Prometheus server send alerts with an annotation of a length.
func (w *world) postSized(name string, p alert.Priority, count, length int) {
	var in alert.Input
	for i := range count {
		in.Signals = append(in.Signals, alert.Signal{
			Source: alert.FromPrometheus, Name: name, Key: fmt.Sprint(i), Priority: p,
			Labels: map[string]string{alert.LabelName: name, "id": fmt.Sprint(i)}, Annotations: map[string]string{"text": strings.Repeat("x", length)},
		})
	}
	w.Accept(w.now, in)
	w.settle()
}

func TestOpenAlertsFollowTheMemory(t *testing.T) {
	const memory = 6 * 200 << 10
	open := func(length int) (*world, int) {
		w := newWorld(t, atOnce)
		w.SetMemory(memory)
		w.postSized("noise", alert.Warning, 100, length)
		return w, w.openByName()["noise"]
	}
	_, small := open(10)
	w, large := open(4000)
	if large < 25 || large > 31 || small < 2*large || small == 100 {
		t.Fatalf("200 KiB hold %d small alerts and %d large ones", small, large)
	}

	w.failover()
	w.SetMemory(memory / 2)
	w.postSized("noise", alert.Warning, 100, 4000)
	if got := w.openByName()["noise"]; got != large {
		t.Errorf("a smaller manager has %d of %d alerts", got, large)
	}

	w.flood(alert.FromRule, "link", alert.Critical, 1)
	if got := w.openByName(); got["link"] != 1 || got["noise"] != large-1 || got["too-many-alerts"] != 1 {
		t.Errorf("after a critical alert, these are open: %v", got)
	}
}

func TestAlertsDoNotGrowBeyondTheMemory(t *testing.T) {
	w := newWorld(t, atOnce)
	w.SetMemory(6 * 200 << 10)
	w.postSized("noise", alert.Warning, 50, 10)
	w.postSized("noise", alert.Warning, 50, 4000)
	grown := 0
	for _, a := range must(alert.List(t.Context(), &w.log, w.config.Nodes, alert.Query{Name: "noise"}, nil)).Alerts {
		if len(a.Annotations["text"]) > 10 {
			grown++
		}
	}
	if open := w.openByName()["noise"]; open != 50 || grown == 0 || grown > 20 {
		t.Errorf("%d of %d open alerts have grown", grown, open)
	}
}

func TestListSkipsAlertsWithoutALabel(t *testing.T) {
	w := newWorld(t, atOnce)
	w.postSized("noise", alert.Warning, 20, 10)
	w.flood(alert.FromRule, "link", alert.Critical, 1) // its labels are not stored
	page := must(alert.List(t.Context(), &w.log, w.config.Nodes, alert.Query{Label: alert.Label{Name: "id", Value: "1"}}, nil))
	if len(page.Alerts) != 2 || page.Alerts[0].Name != "link" || page.Alerts[1].Key != "1" {
		t.Errorf("got %d alerts", len(page.Alerts))
	}
}
