package takeover_test

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/failover/server/coordinator"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

func (w *site) status(group string) *futago.GroupStatus {
	list, err := coordinator.List(w.Context(), w.Replica(), w.Leader().Groups.Status)
	w.Must(err)
	i := slices.IndexFunc(list, func(g futago.GroupStatus) bool { return g.Name == group })
	if i < 0 {
		w.Fatalf("group %s is not listed", group)
	}
	return &list[i]
}

func (w *site) setWeb(start string) {
	g := read[futago.Group](w.Sim, "{name: web, resources: [{name: r, exec: {start: "+start+", stop: x}}]}")
	w.Must(w.Propose(&command.PutGroup{Group: g}))
	w.pass(4*time.Second, 5*time.Second)
}

// loseDefinition sets the plain group, loses that, and follows the advice. Nothing may interrupt the group.
func (w *site) loseDefinition(goBack func(old []byte)) {
	old := w.Backup()
	w.setWeb("new")
	stops := w.webStops
	goBack(old)
	w.pass(8*time.Second, 10*time.Second)
	if !fact.Is(w.status("web").NeedFact, groupfact.DefinitionLost) {
		w.Fatalf("got %+v, want the lost definition named", w.status("web"))
	}
	w.setWeb("new")
	g := w.status("web")
	next, err := placement.Operate(g.Group, g.State, futago.GroupWord{Verb: "release"}, "test", time.Now())
	w.Must(err)
	w.Must(w.Propose(&command.StepGroup{State: next}))
	w.pass(4*time.Second, 5*time.Second)
	g = w.status("web")
	if w.webStops != stops || g.Whole() != futago.GroupRunning || g.NeedFact != nil {
		w.Errorf("got %d stops and %+v, want it running without a restart", w.webStops-stops, g)
	}
}
