package groupdef

import (
	"slices"

	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/verdict"
	"github.com/futago/futago/internal/futago"
)

// PausedCommands names the resources whose sambamon or nfsmon is paused on a host.
func PausedCommands(on *futago.GroupOnHost) []string { return withVerdict(on, verdict.Paused) }

// UnprovenCommands names the resources whose sambamon or nfsmon has not passed its latest check on a host.
func UnprovenCommands(on *futago.GroupOnHost) []string {
	return withVerdict(on, verdict.Expected, verdict.Checking, verdict.Failing, verdict.Failed, verdict.Exited)
}

// BadVerdict describes a sambamon or nfsmon of a running group that is failing or has exited, or returns nil.
// No command reports success while there is one.
func BadVerdict(g *futago.GroupStatus) *futago.Fact {
	return findVerdict(g, func(r futago.ResourceOnHost) bool {
		return hasExited(r) || verdict.State(r.Verdict) == verdict.Failing
	})
}

// LastingBadVerdict is [BadVerdict] for a command whose exit has not ended its resource. The group does not react to that.
func LastingBadVerdict(g *futago.GroupStatus) *futago.Fact {
	return findVerdict(g, func(r futago.ResourceOnHost) bool { return hasExited(r) && r.Problem == "" })
}

func hasExited(r futago.ResourceOnHost) bool {
	state := verdict.State(r.Verdict)
	return state == verdict.Failed || state == verdict.Exited
}

func findVerdict(g *futago.GroupStatus, matches func(futago.ResourceOnHost) bool) *futago.Fact {
	on, _ := g.There()
	i := slices.IndexFunc(on.Resources, matches)
	if i < 0 || g.Whole() != futago.GroupRunning {
		return nil
	}
	return groupfact.BadVerdict.New(on.Host, on.Resources[i].Name, on.Resources[i].Verdict)
}

func withVerdict(on *futago.GroupOnHost, states ...verdict.State) (names []string) {
	for _, r := range on.Resources {
		if slices.Contains(states, verdict.State(r.Verdict)) {
			names = append(names, r.Name)
		}
	}
	return names
}
