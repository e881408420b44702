package monitoring_test

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// problems feeds results such as "85", "failed" or "failed/95", and returns each change with its concern.
func problems(s *monitoring.State, p *monitoring.Policy, results string) string {
	var out []string
	for result := range strings.FieldsSeq(results) {
		item := monitoring.Item{Message: result}
		for part := range strings.SplitSeq(result, "/") {
			v, numeric := monitoring.ParseNumber(part)
			if numeric {
				item = item.With("value", v)
			} else {
				item.Outcome = monitoring.Outcome(part)
			}
		}
		changes := "-"
		for _, v := range s.Observe(p, monitoring.Result{item}) {
			if v.Claims {
				v.Priority = "claims"
			}
			changes += "," + string(v.Concern) + ":" + string(v.Priority)
		}
		out = append(out, strings.TrimPrefix(changes, "-,"))
	}
	return strings.Join(out, " ")
}

func TestFailureAndThresholdAreTwoProblems(t *testing.T) {
	for name, c := range map[string]struct{ fields, results, want string }{
		"an outage under a warning":        {"", "85 failed failed 85 1", "threshold:warning failure:critical - failure:ok threshold:ok"},
		"a dead host's values":             {"", "failed/100 1", "failure:critical failure:ok"},
		"an error page is no recovery":     {"", "85 failed/1 85", "threshold:warning failure:critical failure:ok"},
		"nor does it make a warning worse": {"", "85 failed/100 85", "threshold:warning failure:critical failure:ok"},
		"worse than the failure":           {"failure: warning", "failed/95 failed/1 1", "failure:warning,threshold:critical threshold:ok failure:ok"},
		"a warning of the check's own":     {"", "85 degraded/85 degraded/1 1", "threshold:warning failure:warning threshold:ok failure:ok"},
		"a RAID that rebuilds":             {"", "failed degraded 1", "failure:critical failure:warning failure:ok"},
		"a warning fails at its priority":  {"failure: warning, confirm: 2", "degraded degraded failed failed failed", "- failure:warning - failure:warning -"},
		"slow and down by turns":           {"confirm: 3", "85 failed 85", "- - threshold:warning"},
		"an outage needs its confirmation": {"confirm: 2", "95 95 failed 95 failed failed", "- threshold:critical - - - failure:critical"},
		"no data concerns the outage":      {"", "85 failed no-data 85", "threshold:warning failure:critical failure:unknown failure:ok"},
		"no data becomes either problem":   {"", "no-data 95 1", "failure:unknown threshold:claims,threshold:critical threshold:ok"},
	} {
		got := problems(&monitoring.State{}, policy(t, c.fields), c.results)
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// If the alert opened while the check still counted as answering, the next result would send it again.
func TestConfirmedOutageHasNoAnswer(t *testing.T) {
	for results, want := range map[string]bool{"1 failed": true, "1 85 failed": false, "1 no-data failed": false, "1 95 95 failed": true} {
		s, p := monitoring.State{}, policy(t, "confirm: 2")
		changes := problems(&s, p, results)
		answers := s.Answers(p)
		if answers == nil || *answers != want {
			t.Errorf("%s (%s): it must answer: %t", results, changes, want)
		}
	}
}

func TestUndividedAlerts(t *testing.T) {
	const results, want = "85 failed 85 1", ":warning :critical :warning :ok"
	query := monitoring.NewPolicy(monitoringtest.Parse(t, "promql: {query: x}, thresholds: {value: {warning: 80}}"))
	got := problems(&monitoring.State{}, query, results)
	if got != want {
		t.Errorf("a query: got %q, want %q", got, want)
	}
	for _, c := range []struct {
		stored       alert.Alert
		result, want string
	}{
		{alert.Alert{Priority: alert.Warning, Exceeded: []string{"value"}}, "85", "threshold:claims failure:critical"},
		{alert.Alert{Priority: alert.Critical}, "failed/100", "failure:claims -"},
	} {
		s, p := monitoring.State{}, policy(t, "")
		s.Adopt(p, &c.stored)
		got = problems(&s, p, c.result+" failed/100")
		if got != c.want {
			t.Errorf("an alert without a concern, then %s: got %q, want %q", c.result, got, c.want)
		}
	}
}

func TestChangedThresholdJudgesAfresh(t *testing.T) {
	disk := func(limits string) *monitoring.Policy {
		return monitoring.NewPolicy(monitoringtest.Parse(t, "disk: {}, thresholds: {used_percent: {"+limits+"}}"))
	}
	full := monitoring.Result{monitoring.Item{Key: "/backup"}.With("used_percent", 95.2)}
	old := disk("warning: 80, critical: 90, recover: 78")
	for limits, want := range map[string]string{
		"warning: 97, critical: 99, recover: 95": "ok: Disk usage is 95%, which its changed threshold allows",
		"warning: 92, critical: 99, recover: 90": "warning: Disk /backup is 95% full (above 92%)",
		"":                                       "removed: Disk usage is no longer checked, because its threshold was turned off",
	} {
		var s monitoring.State
		s.Observe(old, full)
		next := disk(limits)
		s.ChangePolicy(old, next)
		got := s.Observe(next, full)
		if len(got) != 1 || string(got[0].Priority)+": "+got[0].Message != want {
			t.Errorf("%s: got %+v, want %s", limits, got, want)
		}
	}
	var s monitoring.State
	s.Observe(old, full)
	s.ChangePolicy(old, disk("warning: 80, critical: 90, recover: 78"))
	got := s.Observe(old, monitoring.Result{monitoring.Item{Key: "/backup"}.With("used_percent", 79)})
	if len(got) != 1 || got[0].Priority != alert.Warning {
		t.Errorf("another edit has ended the wait for recover: %+v", got)
	}
}

func TestRoundingNeverCrossesTheLimit(t *testing.T) {
	for _, c := range []struct {
		check, metric, limits string
		value                 float64
		want                  string
	}{
		{"cpu: {}", "used_percent", "warning: 90", 95.234, "CPU usage is 95% (above 90%)"},
		{"cpu: {}", "used_percent", "warning: 90", 90.003, "CPU usage is 90.1% (above 90%)"},
		{"cpu: {}", "used_percent", "warning: 90, inclusive: true", 90, "CPU usage is 90% (at or above 90%)"},
		{"ping: {}", "latency_ms", "warning: 3000", 3004, "Response time is 3.1 s (above 3 s)"},
		{"ping: {}", "latency_ms", "warning: 500", 1260, "Response time is 1.3 s (above 500 ms)"},
		{"memory: {}", "available_bytes", "below: true, warning: 1073741824", 1073741000, "Available memory is 1023.9 MiB (below 1 GiB)"},
		{"memory: {}", "available_bytes", "below: true, warning: 900000000000", 1 << 36, "Available memory is 64 GiB (below 900 GB)"},
		{"tcp: {port: 1}", "certificate_days", "below: true, warning: 14", 13.9996, "The certificate expires in 13 days (below 14)"},
		{"tcp: {port: 1}", "certificate_days", "below: true, warning: 14", -2, "The certificate has expired"},
		{"command: {run: [x]}", "ratio", "warning: 0.5", 0.512, "ratio is 0.512 (above 0.5)"},
	} {
		p := monitoring.NewPolicy(monitoringtest.Parse(t, c.check+", thresholds: {"+c.metric+": {"+c.limits+"}}"))
		got := p.Judge(monitoring.Result{monitoring.Item{}.With(c.metric, c.value)})[0].Message
		if got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
