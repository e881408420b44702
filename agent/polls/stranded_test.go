package polls

import (
	"testing"

	"github.com/futago/futago/internal/futago"
)

// A poll that waits at the standby must not hide that no orders arrive.
func TestFailed_Stranded(t *testing.T) {
	refused := futago.Errorf(futago.CodeUnauthorized, "unknown agent")
	for name, c := range map[string]struct {
		play func(leader, standby *loop)
		want int
	}{
		"the leader refuses":            {func(a, _ *loop) { a.failed(refused) }, 1},
		"the leader is unreachable":     {func(a, _ *loop) { a.failed(errSilence); a.failed(errSilence) }, 1},
		"the new leader is unreachable": {func(a, b *loop) { b.failed(errSilence); a.answered(true); b.failed(errSilence) }, 1},
		"the standby is unreachable":    {func(_, b *loop) { b.failed(errSilence); b.failed(refused) }, 0},
		"a refusal outlasts silence":    {func(a, b *loop) { a.failed(refused); b.failed(errSilence) }, 1},
		"a failover":                    {func(a, b *loop) { a.failed(errSilence); b.ordered(); a.failed(errSilence) }, 0},
	} {
		k, all := newKeeper(t, "a:7700", "b:7700")
		agent := &idle{}
		k.Agent = agent
		all[0].ordered()
		all[1].answered(true)
		c.play(all[0], all[1])
		if agent.alone != c.want {
			t.Errorf("%s: %d reports, want %d", name, agent.alone, c.want)
		}
	}
}

func TestDeposed(t *testing.T) {
	_, all := newKeeper(t, "a:7700", "b:7700")
	a, b := all[0], all[1]
	b.deposed(5)
	b.ordered()
	if !a.deposed(4) {
		t.Error("an earlier term gives orders beside a later one")
	}
	if a.deposed(6) || a.deposed(0) {
		t.Error("a new leader, or one of an earlier release, is ignored")
	}
	b.failed(errSilence)
	if a.deposed(1) {
		t.Error("a restored cluster is ignored")
	}
}
