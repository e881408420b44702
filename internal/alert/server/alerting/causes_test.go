package alerting_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
)

// site is one seed of TestSimDependenciesUnderFailover: random parents, which may form cycles, and
// routes that each select some of the nodes.
type site struct {
	*tasktest.Sim
	world   *world
	parents map[futago.FacilityID][]futago.FacilityID
	teams   []team
	// acknowledged is when each alert was first acknowledged.
	acknowledged map[uint64]time.Time
}

type team struct {
	*tasktest.Receiver
	on []futago.FacilityID
}

const (
	dependencyWait = 6 * time.Second
	// ackDelay is how long an acknowledgement may take to reach a leader.
	ackDelay = time.Second + noticeTime
)

// Every route that selects a fault hears of it or of its cause.
func TestSimDependenciesUnderFailover(t *testing.T) {
	tasktest.Seeds(t, 4, func(s *tasktest.Sim) {
		x := newSite(s)
		for range 4 {
			for range 5 {
				[]func(){x.toggleNode, x.toggleNode, x.toggleNode, x.acknowledge, s.Disturb}[s.Rand.IntN(5)]()
				time.Sleep(s.Within(dependencyWait))
			}
			s.Heal()
			s.Leader()
			time.Sleep(2*noticeTime + 2*dependencyWait)
			x.verify()
		}
	})
}

func newSite(s *tasktest.Sim) *site {
	x := &site{Sim: s, world: newWorld(), parents: map[futago.FacilityID][]futago.FacilityID{}, acknowledged: map[uint64]time.Time{}}
	some := func(from []futago.FacilityID, most int) ([]futago.FacilityID, []byte) {
		list := slices.Clone(from)
		s.Rand.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
		list = list[:1+s.Rand.IntN(most)]
		text, err := json.Marshal(list)
		s.Must(err)
		return list, text
	}
	s.AddNodes(nodes...)
	for i, node := range nodes[1:] {
		parents, text := some(slices.Delete(slices.Clone(nodes), i+1, i+2), 1+i%2)
		x.parents[node] = parents
		s.Set(alert.Dependencies, `{"name":%q,"on":[%[1]q],"parents":%s,"wait":%q}`, node, text, dependencyWait)
	}
	for i := range 3 {
		name := fmt.Sprint("team", i)
		on, text := some(nodes, len(nodes))
		x.teams = append(x.teams, team{s.Channel(name), on})
		s.Set(alert.Routes, `{"name":%q,"on":%s,"channels":[%[1]q],"group_wait":"%[3]ds"}`, name, text, 2*i)
	}
	s.Note("the parents are %v", x.parents)
	s.OnCheck(x.world.check)
	s.Set(monitoring.Monitors, `{"name":"port","on":"linux","every":"2s","tcp":{"port":1}}`)
	return x
}

func (x *site) toggleNode() { x.Note("%s", x.world.toggle(nodes[x.Rand.IntN(len(nodes))])) }

// acknowledge takes one of the alerts that a team has been told of.
func (x *site) acknowledge() {
	told := x.teams[x.Rand.IntN(len(x.teams))].Notices("port")
	if len(told) == 0 {
		return
	}
	id := told[len(told)-1].ID
	if _, done := x.acknowledged[id]; !done {
		x.Heal()
		x.Leader()
		x.Note("acknowledge alert %d", id)
		_, err := x.Services().Alerts.OperateAlerts(x.Context(), tasktest.Actor(), alert.Operation{Action: alert.ActionAck, IDs: []uint64{id}})
		open := slices.ContainsFunc(x.Alerts(alert.Query{}), func(a alert.Alert) bool { return a.ID == id })
		if err != nil && !open {
			return
		}
		x.Must(err)
		x.acknowledged[id] = time.Now()
	}
}

// taken reports whether a node's latest alert was acknowledged, which also stops the messages that still wait for their group.
func (x *site) taken(node futago.FacilityID) bool {
	var latest uint64
	for _, team := range x.teams {
		for _, n := range team.Notices("port") {
			if n.Node == string(node) && n.Message == x.world.state(node).Message {
				latest = max(latest, n.ID)
			}
		}
	}
	return !x.acknowledged[latest].IsZero()
}

// verify compares what each team last heard with the nodes that are down now.
func (x *site) verify() {
	x.world.mu.Lock()
	defer x.world.mu.Unlock()
	downSince := func(node futago.FacilityID) (start time.Time) {
		if list := x.world.faults[node]; len(list) > 0 && list[len(list)-1].end.IsZero() {
			start = list[len(list)-1].start
		}
		return start
	}
	for i, team := range x.teams {
		last := map[futago.FacilityID]alert.Notice{}
		for _, n := range team.Notices("port") {
			last[futago.FacilityID(n.Node)] = n
		}
		// knows reports whether the team knows why a fault that began at a time was to be expected at a node.
		var knows func(node futago.FacilityID, began time.Time, path []futago.FacilityID) bool
		knows = func(node futago.FacilityID, began time.Time, path []futago.FacilityID) bool {
			if downSince(node).IsZero() || slices.Contains(path, node) {
				return false
			}
			if last[node].Priority == alert.Critical {
				at, acknowledged := x.acknowledged[last[node].ID]
				return path == nil || !acknowledged || began.Before(at.Add(ackDelay))
			}
			unknown := func(parent futago.FacilityID) bool { return !knows(parent, began, append(slices.Clip(path), node)) }
			return len(x.parents[node]) > 0 && !slices.ContainsFunc(x.parents[node], unknown)
		}
		for _, node := range team.on {
			switch since := downSince(node); {
			case !since.IsZero() && x.taken(node):
			case since.IsZero() && last[node].Priority == alert.Critical && !last[node].Flapping:
				x.Errorf("team %d has not heard that %s has recovered", i, node)
			case !since.IsZero() && !knows(node, since, nil):
				x.Errorf("team %d, with %v, knows neither that %s is down nor why; it has %+v", i, team.on, node, team.Notices("port"))
			}
		}
	}
}
