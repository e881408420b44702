package trigger

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/compiled"
)

func TestMatch_TagsAndRefusals(t *testing.T) {
	match := func(pattern string, t futago.Trap) map[string]string {
		re, _ := compiled.Regexp(pattern)
		x := Trigger{
			pattern: re,
			Event:   &futago.TriggerEvent{},
		}
		return x.Match(&compiled.Allowance{}, 1, time.Time{}, &t)
	}
	tagged := futago.Trap{Kind: futago.KindSyslog, Message: "sda failed", Syslog: &futago.SyslogFields{App: "smartd", ProcID: "7"}}
	for _, prefix := range []string{`^`, `^smartd: `, `^smartd\[7\]: `} {
		if got := match(prefix+`(?P<disk>\w+)`, tagged); got["disk"] != "sda" || got["message"] != tagged.Message {
			t.Errorf("%s: %v", prefix, got)
		}
	}
	for _, refused := range []futago.Trap{
		{Kind: futago.KindSNMPTrap, Parsed: true, Message: "coldStart", Problem: `community "old" is not accepted`},
		{Kind: futago.KindSNMPTrap, Message: "SNMPv3 message not accepted: unknown user"},
	} {
		if match("", refused) != nil {
			t.Errorf("%q starts a job", refused.Message)
		}
	}
}
