package monitors

import (
	"fmt"
	"os/user"
	"testing"

	"github.com/futago/futago/agent/internal/policy"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

func TestTiedToAUnit(t *testing.T) {
	failing := monitoring.Item{Outcome: monitoring.Failed}
	units := map[string]monitoring.Item{
		"runs": {}, "stopped": failing, "gone": failing.Saying(alertfact.UnitMissing.New("db.service")),
		"crashing": failing.Saying(alertfact.UnitCrashing.New("db.service", nil, "db.service")),
	}
	results := map[string]monitoring.Item{"answers": {}, "refuses": {Outcome: monitoring.Failed, Message: "refused"}}
	for c, want := range map[[2]string]string{
		{"runs", "refuses"}: "^critical +refused$", {"stopped", "refuses"}: "^critical +db.service is not running$", {"gone", "refuses"}: "^critical +refused$",
		{"stopped", "answers"}: "^ok$", {"gone", "answers"}: "^ok$", {"crashing", "answers"}: "^critical +db.service keeps failing",
	} {
		monitoringtest.Expect(t, monitoringtest.Parse(t, "tcp: {port: 1}"), tied(monitoring.Result{results[c[1]]}, units[c[0]], "db.service"), want)
	}
}

func TestLocalChecksObeyThePolicy(t *testing.T) {
	own, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		policy     policy.Policy
		user, want string
	}{
		{policy.Policy{DenyRelay: true}, "monitor", "^unknown .*deny_relay"},
		{policy.Policy{DenyCommands: true}, own.Username, "^unknown .*deny_commands"},
		{policy.Policy{DenyCommands: true, DenyRoot: true}, "monitor", "^critical .*refuses connections"},
	} {
		m := monitoringtest.Parse(t, fmt.Sprintf("via: _agent, sql: {driver: mysql, socket: %s/none, user: %s}", t.TempDir(), c.user))
		agent := New(t.TempDir(), nil, nil)
		agent.Policy = c.policy
		check := agent.checker(&monitoring.Assignment{Check: m.Check, Target: &monitoring.Target{Local: true}})
		monitoringtest.Expect(t, m, check(t.Context()), c.want)
	}
}
