package story

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

const (
	// longestOutage bounds the time without a leader, and longestDelay how late it makes anything.
	longestOutage = 15 * time.Second
	longestDelay  = 35 * time.Second
	// beat is the least time between two steps of a scene, so each of its faults outlasts that delay.
	beat = 40 * time.Second
)

// site is a simulated cluster, the world around it, and the ledger of what really happened.
type site struct {
	*tasktest.Sim
	ops *tasktest.Receiver
	// dice choose the disturbances, so that Rand makes the same story without them.
	dice      *rand.Rand
	steps     []step
	disturbed bool
	// mustTell has the messages that each subject must cause.
	mustTell map[string][]string
	// seen is what people have read, besides messages.
	seen []sighting
	// exits has the exit code of each node's commands, and ran counts them.
	exits, ran map[futago.FacilityID]int

	results sync.Map // what each node answers, as a []monitoring.Item
}

type step struct {
	at time.Duration
	do func()
}

// sighting is one thing that a person sees, with a time or duration that may be off by longestDelay.
type sighting struct {
	Topic, Text string
	Time        time.Duration
}

func newSite(s *tasktest.Sim) *site {
	w := &site{
		Sim: s, ops: s.RouteAll(), dice: rand.New(rand.NewPCG(s.Rand.Uint64(), 0)),
		mustTell: map[string][]string{}, exits: map[futago.FacilityID]int{}, ran: map[futago.FacilityID]int{},
	}
	s.OnCheck(func(_ context.Context, _ *monitoring.Check, n *futago.Node) monitoring.Result {
		items, _ := w.results.Load(n.ID)
		r := slices.Clone(items.([]monitoring.Item))
		for i := range r {
			r[i].Values = slices.Clone(r[i].Values)
		}
		return r
	})
	return w
}

// play runs some scenes at the same time, each on a new node whose ID ends in a suffix.
func (w *site) play(names []string, suffix string, disturbed bool) {
	w.playFrom(scenes, names, suffix, disturbed)
}

func (w *site) playFrom(scenes map[string]func(*scene), names []string, suffix string, disturbed bool) {
	w.disturbed = disturbed
	var length time.Duration
	for _, name := range names {
		c := &scene{site: w, node: futago.FacilityID(name + suffix), cursor: w.Within(beat)}
		c.then(func() { w.AddNodes(c.node) })
		scenes[name](c)
		c.then(c.dismantle)
		length = max(length, c.cursor)
	}
	for at := time.Duration(0); at < length+5*time.Second; at += 3 * time.Second {
		w.steps = append(w.steps, step{at, w.runCommands})
	}
	for at := time.Duration(0); disturbed && at < length-beat; {
		at += longestDelay + time.Duration(w.dice.Int64N(int64(beat)))
		w.steps = append(w.steps, step{at, w.disturb})
	}
	slices.SortStableFunc(w.steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	start := time.Now()
	for _, s := range w.steps {
		time.Sleep(time.Until(start.Add(s.at)))
		s.do()
	}
	w.steps = nil
}

func (w *site) disturb() {
	switch w.dice.IntN(3) {
	case 0:
		w.Transfer()
	case 1:
		w.Restart(w.Leader().Env.Member)
	default: // the election takes the rest
		w.Outage(time.Duration(w.dice.Int64N(int64(longestOutage / 2))))
	}
}

// runCommands is the agents of all nodes.
func (w *site) runCommands() {
	page, err := w.Replica().Store.Runs(w.Context(), futago.RunQuery{State: futago.RunStateOrdered, Limit: futago.MaxPage})
	w.Must(err)
	for _, r := range page.Runs {
		w.Must(w.Propose(&command.StartRun{Start: futago.RunStart{Run: r.Name, Facility: r.Facility, Request: "r"}}))
		w.ran[r.Facility]++
		result := futago.RunResult{Run: r.Name, Facility: r.Facility, Request: "r", End: futago.RunExited, ExitCode: w.exits[r.Facility]}
		w.Must(w.Propose(&command.EndRun{Result: result}))
	}
}

// checkLedger fails unless every fault was told, nothing else was, and nothing is still open.
func (w *site) checkLedger() {
	w.Helper()
	told := map[string][]string{}
	for _, m := range w.messages() {
		told[m.Topic] = append(told[m.Topic], m.Text)
	}
	if diff := gocmp.Diff(w.mustTell, told); diff != "" {
		w.Fatalf("messages (-want +got):\n%s", diff)
	}
	for _, a := range w.Alerts(alert.Query{}) {
		if !aboutCluster(a.Subject) {
			w.Errorf("%s is still open: %s", a.Title(), a.Message)
		}
	}
}
