package engine

import (
	"cmp"
	"container/heap"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// rooms are queues and nodes, where only so many run at once. Who finds one full stands in
// line, and nobody is overtaken. A job keeps its place in a queue while its runs wait for one
// on their nodes, never the other way round, so that they cannot block each other.
type rooms struct {
	byName map[string]*room
	opened []string // have got free places, or might have
}

type room struct {
	used int
	line []ticket
}

// ticket is a place in line for a job, or for one of its runs when there is a node.
type ticket struct {
	since   time.Time
	session string
	i       int
	node    futago.FacilityID
}

func queueRoom(name string) string         { return "queue " + name }
func nodeRoom(id futago.FacilityID) string { return "node " + string(id) }
func (r *room) free(limit int) bool        { return limit <= 0 || r.used < limit }
func (t ticket) compare(o ticket) int {
	return cmp.Or(t.since.Compare(o.since), strings.Compare(t.session, o.session), cmp.Compare(t.i, o.i), cmp.Compare(t.node, o.node))
}

func (r *rooms) room(name string) *room {
	if r.byName[name] == nil {
		r.byName[name] = &room{}
	}
	return r.byName[name]
}

// free reports whether somebody could go in now.
func (r *rooms) free(name string, limit int) bool {
	x := r.room(name)
	return x.free(limit) && len(x.line) == 0
}

// take takes a place whether there is a free one or not.
func (r *rooms) take(name string) { r.room(name).used++ }

// stand takes a place in line.
func (r *rooms) stand(name string, t ticket) {
	x := r.room(name)
	i, _ := slices.BinarySearchFunc(x.line, t, ticket.compare)
	x.line = slices.Insert(x.line, i, t)
}

// leave gives up a place in line.
func (r *rooms) leave(name string, t ticket) {
	x := r.room(name)
	if i, ok := slices.BinarySearchFunc(x.line, t, ticket.compare); ok {
		x.line = slices.Delete(x.line, i, i+1)
	}
}

// give gives a place back.
func (r *rooms) give(name string) {
	x := r.room(name)
	x.used--
	if len(x.line) > 0 {
		r.opened = append(r.opened, name)
	} else if x.used == 0 {
		delete(r.byName, name)
	}
}

// open has all lines looked at, since there may be more places now.
func (r *rooms) open() {
	from := len(r.opened)
	for name, x := range r.byName {
		if len(x.line) > 0 {
			r.opened = append(r.opened, name)
		}
	}
	slices.Sort(r.opened[from:])
}

// admit lets in who stands first in line in the first room that was opened, as many as fit.
func (e *Engine) admit() {
	name := e.rooms.opened[0]
	e.rooms.opened = e.rooms.opened[1:]
	x := e.rooms.room(name)
	for len(x.line) > 0 && x.free(e.limit(name)) {
		t := x.line[0]
		x.line = x.line[1:]
		x.used++
		e.sessions[t.session].admitted(t)
	}
}

// limit is how many places a room has, 0 for any number.
func (e *Engine) limit(name string) int {
	kind, id, _ := strings.Cut(name, " ")
	if kind == "queue" {
		return e.world.Places(id)
	}
	if n := e.node(futago.FacilityID(id)); n != nil {
		return n.JobSlots
	}
	return 0
}

// node returns a node by its id, nil when there is none.
func (e *Engine) node(id futago.FacilityID) *futago.Node {
	if list := e.world.Nodes(id); len(list) == 1 && list[0].ID == id {
		return list[0]
	}
	return nil
}

// alarm is when a job is to be looked at. Old ones stay in the heap and are passed over.
type alarm struct {
	at      time.Time
	session string
	i       int
}

// wake sets an alarm. Before their number doubles, old ones are removed: a deadline may be
// a month ahead, and its session over in a minute.
func (e *Engine) wake(a alarm) {
	if len(e.alarms) >= e.sweepAt {
		e.alarms = slices.DeleteFunc(e.alarms, func(a alarm) bool { return !e.awaits(a) })
		heap.Init(&e.alarms)
		e.sweepAt = max(2*len(e.alarms), 1000)
	}
	heap.Push(&e.alarms, a)
}

// alarms is a heap for [container/heap].
type alarms []alarm

func (a alarms) Len() int           { return len(a) }
func (a alarms) Less(i, j int) bool { return a[i].at.Before(a[j].at) }
func (a alarms) Swap(i, j int)      { a[i], a[j] = a[j], a[i] }
func (a *alarms) Push(x any)        { *a = append(*a, x.(alarm)) }
func (a *alarms) Pop() any {
	last := (*a)[len(*a)-1]
	*a = (*a)[:len(*a)-1]
	return last
}
