package monitoring_test

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
)

func TestCertificateIsJudgedByItsLifetime(t *testing.T) {
	const day = 24 * time.Hour
	for _, c := range []struct {
		life, left time.Duration
		want       alert.Priority
		says       string
	}{
		{156 * time.Hour, 80 * time.Hour, alert.OK, ""},
		{156 * time.Hour, 30 * time.Hour, alert.Warning, "1.2 days"},
		{90 * day, 25 * day, alert.OK, ""},
		{90 * day, 20*day + time.Hour, alert.Warning, "20 days"},
		{90 * day, 65 * time.Minute, alert.Critical, "in 1.0 h"},
	} {
		for _, name := range []string{"web-site", "tls-certificate"} {
			m := templates.Lookup(templates.All(nil), name).Monitors[0].Monitor
			end := time.Now().Add(c.left)
			item := monitoring.Item{}.With("latency_ms", 1).WithCertificate("shop", end.Add(-c.life), end)
			v := monitoring.NewPolicy(&m).Judge(monitoring.Result{item})[0]
			if v.Priority != c.want || !strings.Contains(v.Message, c.says) {
				t.Errorf("%s, %s of %s: got %s: %s", name, c.left, c.life, v.Priority, v.Message)
			}
		}
	}
}
