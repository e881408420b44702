package groups

import (
	"fmt"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
)

// Reason explains a group's current state. The stored reason announces the last transition.
// A completed start and a recovery in place are not transitions, so only the host's report shows them.
func Reason(_ private.Key, g *futago.GroupStatus) string {
	why, host := g.State.Why, string(g.State.Host)
	if g.Whole() != futago.GroupRunning {
		return why
	}
	if rest, found := strings.CutPrefix(why, "it stays on "+host+" as it is ("); found {
		_, failure, _ := strings.Cut(rest, "), though ")
		return "it runs again; earlier, " + failure
	}
	if obstacle, found := strings.CutPrefix(why, "it stays on "+host+": "); found {
		return fmt.Sprintf("it stayed on %s: %s", host, obstacle)
	}
	departure, arrival := "", why
	if i := strings.IndexAny(why, ";:"); i >= 0 && strings.HasPrefix(why[i:], "; ") { // a colon starts a monitor's own text
		departure, arrival = why[:i+2], why[i+2:]
	}
	if strings.HasPrefix(arrival, "it starts on "+host) {
		return departure + fmt.Sprintf("it was started on %s", host)
	}
	if cause, found := strings.CutPrefix(arrival, "it restarts on "+host+". Cause: "); found {
		return departure + fmt.Sprintf("it was restarted on %s. Cause: %s", host, cause)
	}
	if cause, found := strings.CutPrefix(arrival, "it resumes on "+host+". Cause: "); found {
		return departure + fmt.Sprintf("it resumed on %s. Cause: %s", host, cause)
	}
	if cause, found := strings.CutPrefix(arrival, "it fails over to "+host+". Cause: "); found {
		return departure + fmt.Sprintf("it failed over to %s. Cause: %s", host, cause)
	}
	return why
}
