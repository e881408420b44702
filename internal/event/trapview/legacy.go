package trapview

import (
	"strings"

	"github.com/futago/futago/internal/futago"
)

// refusedByOlderRelease recognises what releases without the flag wrote. The prefixes are
// theirs and never change. While such a manager can lead, it looks for them in new traps too.
func refusedByOlderRelease(t *futago.Trap) bool {
	return t.Kind == futago.KindSNMPTrap &&
		(strings.HasPrefix(t.Problem, `community "`) || !t.Parsed && strings.HasPrefix(t.Message, "SNMPv3 message not accepted"))
}
