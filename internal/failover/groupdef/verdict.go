package groupdef

import (
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/failover/verdict"
)

// PausedCommands names the resources whose sambamon or nfsmon is paused on a host.
func PausedCommands(on *futago.GroupOnHost) []string { return withVerdict(on, verdict.Paused) }

// UnprovenCommands names the resources whose sambamon or nfsmon has not passed its latest check on a host.
func UnprovenCommands(on *futago.GroupOnHost) []string {
	return withVerdict(on, verdict.Expected, verdict.Checking, verdict.Failing, verdict.Failed)
}

func withVerdict(on *futago.GroupOnHost, states ...verdict.State) (names []string) {
	for _, r := range on.Resources {
		if slices.Contains(states, verdict.State(r.Verdict)) {
			names = append(names, r.Name)
		}
	}
	return names
}
