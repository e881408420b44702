package agents

import (
	"slices"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestOutdatedAgents(t *testing.T) {
	l := &List{all: map[string]*session{}, serving: map[futago.FacilityID][]*session{}}
	for name, version := range map[string]string{
		"first": "0.1.0 (abc)", "old": "0.7.0 (abc)", "previous": "0.8.0 (abc)", "later": "0.10.0 (abc)", "foreign": "mine",
	} {
		s := &session{agent: futago.Agent{Name: name}, poll: futago.AgentPoll{Version: version}, timed: true}
		l.all[name], l.serving[futago.FacilityID(name)] = s, []*session{s}
	}
	if got, _ := l.Outdated(); !slices.Equal(got, []string{"first", "old"}) {
		t.Errorf("got %q, want the two before 0.8.0", got)
	}
	if l.WatchesFiles("first") || !l.WatchesFiles("old") {
		t.Error("want only the agents from 0.5.0 on to watch files")
	}
}
