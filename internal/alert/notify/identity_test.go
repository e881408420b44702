package notify

import (
	"maps"
	"testing"

	"github.com/futago/futago/internal/alert"
)

func TestVariablesReplaceNoLabelOfAlertmanager(t *testing.T) {
	n := alert.Notice{
		Source: alert.FromMonitor, Name: "ping", Node: "sw1",
		MoreLabels: map[string]string{"site": "osaka", "rack.row": "7", "severity": "low"},
	}
	want := map[string]string{"alertname": "ping", "instance": "sw1", "key": "", "source": "monitor", "severity": "critical", "site": "osaka", "rack_row": "7"}
	got := amLabels(n, alert.Critical)
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestRelayedHostsHaveTheirOwnIncidents(t *testing.T) {
	alpha := alert.Notice{Source: alert.FromRule, Name: "raid", Node: "loghost", Host: "alpha"}
	beta := alpha
	beta.Host = "beta"
	if dedupKey(alpha.Subject) == dedupKey(beta.Subject) || maps.Equal(amLabels(alpha, alert.Warning), amLabels(beta, alert.Warning)) {
		t.Error("two hosts share an incident")
	}
}
