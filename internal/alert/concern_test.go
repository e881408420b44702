package alert_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
)

// report signals one problem of the check ping on node a, and returns the notices that were sent.
func (w *world) report(concern alert.Concern, kind alert.SignalKind, p alert.Priority) (notices []alert.Notice) {
	w.sent = nil
	subject := alert.Subject{Source: alert.FromMonitor, Name: "ping", Node: "a", Concern: concern}
	w.Accept(w.now, alert.Input{Signals: []alert.Signal{{Subject: subject, Kind: kind, Priority: p}}})
	w.settle()
	for _, m := range w.sent {
		notices = append(notices, m.Alerts...)
	}
	return notices
}

// Receivers know an alert by its identity, which must stay the same from its start to its end.
func TestOnlyTheSecondProblemHasItsOwnIdentity(t *testing.T) {
	w := newWorld(t, "routes: [{name: all, channels: [ops], group_wait: 0s}]")
	for i, step := range []struct {
		concern  alert.Concern
		kind     alert.SignalKind
		priority alert.Priority
		id       uint64 // of the alert that is sent, if any
		label    alert.Concern
	}{
		{"", alert.Current, alert.Warning, 1, ""}, // as release 0.6.0 raised it
		{alert.Threshold, alert.Claim, "", 0, ""},
		{alert.Threshold, alert.Current, alert.Warning, 0, ""},
		{alert.Failure, alert.Current, alert.Critical, 2, alert.Failure},
		{alert.Threshold, alert.Current, alert.OK, 1, ""},
		{alert.Threshold, alert.Current, alert.Warning, 3, ""},
		{alert.Failure, alert.Current, alert.OK, 2, alert.Failure},
		{alert.Threshold, alert.Current, alert.OK, 3, ""},
		{alert.Failure, alert.Current, alert.Critical, 4, ""},
	} {
		w.failover()
		got := w.report(step.concern, step.kind, step.priority)
		if step.id == 0 && len(got) == 0 {
			continue
		}
		if len(got) != 1 || got[0].ID != step.id {
			t.Fatalf("step %d: got %+v, want alert %d", i, got, step.id)
		}
		label := got[0].AllLabels(w.config.Nodes)[alert.LabelConcern]
		if got[0].Identity().Concern != step.label || label != string(step.label) {
			t.Errorf("step %d: got %+v with the label %q, want %q", i, got[0].Identity(), label, step.label)
		}
	}
}

func TestListOfSilencesNamesTheirProblems(t *testing.T) {
	for concern, want := range map[alert.Concern]string{
		"":              "web on a: failure and thresholds",
		alert.Failure:   "web on a: failure",
		alert.Threshold: "web on a: thresholds",
	} {
		subject := alert.Subject{Source: alert.FromMonitor, Name: "web", Node: "a", Concern: concern}
		got := alert.Silences.Row(&alert.Silence{Subject: &subject})[1]
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRecoveryOfALostAgent(t *testing.T) {
	heard := time.Date(2027, 1, 4, 2, 17, 44, 0, time.UTC)
	first, last := fact.Sentence("another agent is connected"), alertfact.AgentClosed.New(heard)
	a := alert.Alert{
		Source: alert.FromMonitor, Concern: alert.Failure,
		Problem: &alert.Problem{Priority: alert.Critical, Fact: last},
		History: []alert.Entry{{Priority: alert.Critical, Fact: alertfact.Line.New(fact.Sentence("critical"), first)}},
	}
	n := alert.Notice{Since: heard.Add(48 * time.Second), Was: a.WorstProblem()}
	if n.Was != last || !n.Began().Equal(heard) {
		t.Errorf("it was %q from %s", fact.Text(n.Was), n.Began())
	}
}
