package batch

import (
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// QueuesNet reports whether a job holds a queue's slot while other jobs run within it.
func QueuesNet(j *futago.Job) bool {
	return j.Queue != "" && (j.Jobs != nil || j.Start != nil || j.Transfer != nil)
}

// CheckQueueOrder refuses units whose sessions could each hold a slot that another waits for.
// The turn of a unit with if_busy counts as a slot.
func CheckQueueOrder(units map[futago.JobID]*futago.JobUnit) error {
	cycle := newSlotGraph(units).cycle([]string{""})
	if cycle == nil {
		return nil
	}
	return blocked(cycle).WithAction("nest queues in the same order everywhere, also through start, and never within themselves")
}

// CheckQueueSources finds a queued net of one unit that could keep a slot from a job whose value it needs.
// Enough slots avoid that, so it is only a warning.
func CheckQueueSources(units map[futago.JobID]*futago.JobUnit, u *futago.JobUnit) error {
	g := newSlotGraph(units)
	order := newJobOrder(u)
	var cycle []string
	First(&u.Job, func(net *futago.Job) bool {
		if net.Queue == "" || net.Jobs == nil {
			return false
		}
		held := "queue " + net.Queue
		for _, j := range order.awaitedBy(net) {
			g.walk(held, &futago.Job{Queue: j.Queue, Start: j.Start})
		}
		clear(g.cleared)
		cycle = g.cycle([]string{held})
		return cycle != nil
	})
	if cycle == nil {
		return nil
	}
	return blocked(cycle).WithAction("make a queued net wait, with when, for the jobs whose values it uses")
}

func blocked(cycle []string) *futago.Error {
	waits := strings.Join(cycle[1:], ", whose holder waits for ")
	return futago.Errorf(futago.CodeInvalid, "sessions could block each other forever: the holder of %s waits for %s", cycle[0], waits)
}

func newSlotGraph(units map[futago.JobID]*futago.JobUnit) *slotGraph {
	g := &slotGraph{units: units, needs: map[string][]string{}, walked: map[heldJob]bool{}, cleared: map[string]bool{}}
	for _, id := range slices.Sorted(maps.Keys(units)) {
		g.enter("", units[id], "")
	}
	return g
}

// slotGraph has, for each slot, those that its holder may wait for. "" stands for holding none.
type slotGraph struct {
	units   map[futago.JobID]*futago.JobUnit
	needs   map[string][]string
	walked  map[heldJob]bool
	cleared map[string]bool
}

type heldJob struct {
	slot string
	job  *futago.Job
}

func (g *slotGraph) take(held, slot string) string {
	g.needs[held] = append(g.needs[held], slot)
	return slot
}

func (g *slotGraph) enter(held string, u *futago.JobUnit, part futago.JobID) {
	if u == nil {
		return
	}
	if u.IfBusy != "" {
		held = g.take(held, "the turn of unit "+string(u.ID))
	}
	if top := Find(&u.Job, part); top != nil && !g.walked[heldJob{held, top}] {
		g.walked[heldJob{held, top}] = true
		g.walk(held, top)
	}
}

func (g *slotGraph) walk(held string, j *futago.Job) {
	if j.Queue != "" {
		held = g.take(held, "queue "+j.Queue)
	}
	if j.Start != nil && held != "" {
		g.enter(held, g.units[j.Start.Unit], j.Start.Job)
	}
	for i := range j.Jobs {
		g.walk(held, &j.Jobs[i])
	}
}

// cycle returns a cycle that can be reached from the end of a path, or nil.
func (g *slotGraph) cycle(path []string) []string {
	last := path[len(path)-1]
	if g.cleared[last] {
		return nil
	}
	if i := slices.Index(path, last); i < len(path)-1 {
		return path[i:]
	}
	for _, next := range g.needs[last] {
		if found := g.cycle(append(path, next)); found != nil {
			return found
		}
	}
	g.cleared[last] = true
	return nil
}
