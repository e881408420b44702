package cli

import (
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// DrillToken is the name of a drill's own token.
const DrillToken = "of the local operator" //nolint:gosec // a name, not a secret

// DescribeSwitch explains a change of leader, with its phases only if verbose.
func DescribeSwitch(s futago.Switch, verbose bool) string {
	total := s.Total().D()
	if verbose || total == 0 {
		return Printable(s.String())
	}
	s.Detail = BriefDetail(s)
	s.Detect, s.Elect, s.Barrier, s.Address = 0, 0, 0, 0
	return Printable(s.String()) + "; that took " + max(total.Round(time.Millisecond), time.Millisecond).String()
}

// BriefDetail leaves out the mechanics of a drill.
func BriefDetail(s futago.Switch) string {
	if s.Drill && s.Cause != futago.CauseSilent {
		return "drill"
	}
	return strings.Replace(s.Detail, "token "+DrillToken, "a drill", 1)
}
