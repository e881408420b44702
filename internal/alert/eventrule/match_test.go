package eventrule

import (
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/compiled"
)

func TestMatch_SpaceAfterTag(t *testing.T) {
	v := newView(&futago.Trap{Kind: futago.KindSyslog, Message: " Invalid user x", Syslog: &futago.SyslogFields{App: "sshd"}}, nil)
	for pattern, want := range map[Pattern]bool{"^Invalid user": true, "^ Invalid": true, "^sshd: Invalid": true, "^user": false} {
		if _, got := must(newMatcher(Match{Pattern: pattern})).match(&compiled.Allowance{}, "r", v); got != want {
			t.Errorf("%q matches: %v", pattern, got)
		}
	}
}
